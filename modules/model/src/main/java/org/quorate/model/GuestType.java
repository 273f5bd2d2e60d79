package org.quorate.model;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The kinds of guest, and how each is spelled in the API, /etc/pve, HA resource IDs and messages.
 */
public enum GuestType {
  VM("qemu", "qemu-server", "vm", "VM", "qm"),
  CONTAINER("lxc", "lxc", "ct", "CT", "pct");

  private final String apiName;
  private final String directory;
  private final String serviceType;
  private final String label;
  private final String command;

  GuestType(String apiName, String directory, String serviceType, String label, String command) {
    this.apiName = apiName;
    this.directory = directory;
    this.serviceType = serviceType;
    this.label = label;
    this.command = command;
  }

  /** The name in REST paths, resource lists and backup names: {@code qemu} or {@code lxc}. */
  public String apiName() {
    return apiName;
  }

  /** The directory of the configurations below a node's: {@code qemu-server} or {@code lxc}. */
  public String directory() {
    return directory;
  }

  /** The type in an HA resource ID: {@code vm} or {@code ct}. */
  public String serviceType() {
    return serviceType;
  }

  /** {@code VM} or {@code CT}. */
  public String label() {
    return label;
  }

  /** A guest's name in messages: {@code VM 100} or {@code CT 100}. */
  public String label(VmId vmid) {
    return label + " " + vmid;
  }

  /** A command for a guest, as a remedy in messages: {@code qm unlock 100}. */
  public String command(String subcommand, VmId vmid) {
    return command + " " + subcommand + " " + vmid;
  }

  /** The command for an HA resource, such as {@code pct unlock 100}. */
  public static String commandFor(String subcommand, ServiceId sid) {
    return of(sid).orElse(VM).command + " " + subcommand + " " + sid.name();
  }

  /** The HA resource ID of a guest of this type. */
  public ServiceId service(VmId vmid) {
    return new ServiceId(serviceType, vmid.toString());
  }

  /** Whether the HA resource is a guest of this type. */
  public boolean matches(ServiceId sid) {
    return serviceType.equals(sid.type());
  }

  /** The directory of a node's configurations, relative to /etc/pve. */
  public String configDirectory(NodeName node) {
    return "nodes/" + node + "/" + directory;
  }

  /** The configuration file of a guest, relative to /etc/pve. */
  public String configPath(NodeName node, VmId vmid) {
    return configDirectory(node) + "/" + vmid + ".conf";
  }

  /** The type of an HA resource; empty if the resource is not a guest. */
  public static Optional<GuestType> of(ServiceId sid) {
    return Arrays.stream(values()).filter(type -> type.matches(sid)).findFirst();
  }

  /** The type with this {@link #apiName}; empty for any other value, such as {@code node}. */
  public static Optional<GuestType> ofApiName(String name) {
    return Arrays.stream(values()).filter(type -> type.apiName.equals(name)).findFirst();
  }

  /** The type of the guest that a row of {@code /cluster/resources} describes. */
  public static GuestType ofRow(Map<?, ?> row) {
    return ofApiName(String.valueOf(row.get("type"))).orElse(VM);
  }

  /** Whether a path relative to /etc/pve is in one of the node's directories of guests. */
  public static boolean isConfigOf(NodeName node, String path) {
    return Arrays.stream(values())
        .anyMatch(type -> path.startsWith(type.configDirectory(node) + "/"));
  }

  /** The {@link #directory} of every type. */
  public static List<String> directories() {
    return Arrays.stream(values()).map(GuestType::directory).toList();
  }
}
