package org.quorate.model;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** The kinds of guest, and how each is spelled in the API, in /etc/pve and in HA resource IDs. */
public enum GuestType {
  VM("qemu", "qemu-server", "vm"),
  CONTAINER("lxc", "lxc", "ct");

  private final String apiName;
  private final String directory;
  private final String serviceType;

  GuestType(String apiName, String directory, String serviceType) {
    this.apiName = apiName;
    this.directory = directory;
    this.serviceType = serviceType;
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

  /** The {@link #directory} of every type. */
  public static List<String> directories() {
    return Arrays.stream(values()).map(GuestType::directory).toList();
  }
}
