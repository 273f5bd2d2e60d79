package org.quorate.vm.cloudinit;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.quorate.guest.DnsSettings;
import org.quorate.guest.config.Net;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;
import org.quorate.model.VmId;
import org.quorate.model.config.Flag;
import org.quorate.vm.config.IpConfig;
import org.quorate.vm.config.OsType;
import org.quorate.vm.config.SshKeys;

/**
 * The files of a cloud-init drive in the NoCloud or OpenStack config drive layout. All but the
 * oldest formats are JSON, which is valid YAML, so that user input is always read as a string.
 *
 * @param label the volume label, by which the guest finds the drive
 * @param files contents by path
 */
public record Seed(String label, SortedMap<String, String> files) {

  /**
   * Generates the files from a guest's options, deterministically.
   *
   * @param custom the custom snippets, by part
   * @param host the DNS settings for a guest with a static address and no name server
   */
  public static Seed of(
      VmId vmid, SortedMap<String, String> values, Map<String, String> custom, DnsSettings host) {
    boolean windows = OsType.isWindows(values);
    String type = values.getOrDefault("citype", windows ? "configdrive2" : "nocloud");
    Map<String, Object> data = userData(vmid, values);
    if ("root".equals(values.get("ciuser"))) {
      data.put("disable_root", false); // by default, root's keys only print a message
    }
    String user = userText(data, custom);
    DnsSettings dns =
        resolver(values).or(hasStaticAddress(values) ? unscoped(host) : DnsSettings.NONE);
    return switch (type) {
      case "nocloud" -> noCloud(vmid, values, custom, user, dns);
      case "configdrive2" -> configDrive(vmid, values, custom, user, dns);
      default ->
          throw new InvalidInput(
              Message.of(
                  "cloudinit.type-unsupported",
                  "citype '{type}' is not supported: use nocloud or configdrive2",
                  Quoted.of(type)));
    };
  }

  private static Seed noCloud(
      VmId vmid,
      SortedMap<String, String> values,
      Map<String, String> custom,
      String user,
      DnsSettings dns) {
    SortedMap<String, String> files = new TreeMap<>();
    Function<DnsSettings, String> network =
        names ->
            custom.getOrDefault(
                "network", Json.text(NetworkConfig.versionOne(cards(values), names)));
    files.put("user-data", user);
    files.put("network-config", network.apply(dns));
    files.put("vendor-data", custom.getOrDefault("vendor", ""));
    files.put(
        "meta-data",
        custom.getOrDefault(
            "meta", Json.text(Map.of("instance-id", instanceId(vmid, values, custom, network)))));
    return new Seed("cidata", files);
  }

  private static Seed configDrive(
      VmId vmid,
      SortedMap<String, String> values,
      Map<String, String> custom,
      String user,
      DnsSettings dns) {
    SortedMap<String, String> files = new TreeMap<>();
    Function<DnsSettings, String> network =
        names -> custom.getOrDefault("network", NetworkConfig.interfaces(cards(values), names));
    Map<String, Object> meta = new LinkedHashMap<>();
    meta.put("uuid", instanceId(vmid, values, custom, network));
    meta.put("hostname", name(vmid, values));
    meta.put("network_config", Map.of("content_path", "/content/0000"));
    List<String> keys = keys(values);
    if (!keys.isEmpty()) {
      Map<String, String> numbered = new LinkedHashMap<>();
      keys.forEach(key -> numbered.put("key-" + numbered.size(), key));
      meta.put("public_keys", numbered);
    }
    files.put("openstack/latest/user_data", user);
    files.put("openstack/content/0000", network.apply(dns));
    files.put("openstack/latest/meta_data.json", custom.getOrDefault("meta", Json.text(meta)));
    Optional.ofNullable(custom.get("vendor"))
        .ifPresent(vendor -> files.put("openstack/latest/vendor_data.json", vendor));
    return new Seed("config-2", files);
  }

  /**
   * A new ID makes cloud-init replace the guest's SSH host keys. It therefore covers only what the
   * options say, and no default that depends on the node or the release.
   */
  private static String instanceId(
      VmId vmid,
      SortedMap<String, String> values,
      Map<String, String> custom,
      Function<DnsSettings, String> network) {
    return SettingsDigest.of(
        userText(userData(vmid, values), custom), network.apply(resolver(values)), vmid);
  }

  private static String userText(Map<String, Object> data, Map<String, String> custom) {
    return custom.getOrDefault("user", "#cloud-config\n" + Json.text(data));
  }

  private static boolean hasStaticAddress(SortedMap<String, String> values) {
    return cards(values).stream()
        .flatMap(card -> Stream.concat(card.config().ip4().stream(), card.config().ip6().stream()))
        .anyMatch(ip -> ip.contains("/"));
  }

  /** The zone of a link-local address names an interface of the host. */
  private static DnsSettings unscoped(DnsSettings host) {
    return new DnsSettings(
        host.servers().stream().filter(server -> !server.contains("%")).toList(), host.domains());
  }

  private static Map<String, Object> userData(VmId vmid, SortedMap<String, String> values) {
    Map<String, Object> data = new LinkedHashMap<>();
    String name = name(vmid, values);
    data.put("hostname", name.replaceFirst("\\..*", ""));
    data.put("manage_etc_hosts", true);
    Optional<String> domain = Optional.ofNullable(values.get("searchdomain"));
    if (name.contains(".")) {
      data.put("fqdn", name);
    } else {
      domain.ifPresent(first -> data.put("fqdn", name + "." + first.strip().split("[ ,]")[0]));
    }
    Optional.ofNullable(values.get("ciuser")).ifPresent(user -> data.put("user", user));
    Optional.ofNullable(values.get("cipassword"))
        .ifPresent(password -> data.put("password", password));
    List<String> keys = keys(values);
    if (!keys.isEmpty()) {
      data.put("ssh_authorized_keys", keys);
    }
    data.put("chpasswd", Map.of("expire", false));
    data.put("users", List.of("default"));
    data.put("package_upgrade", !Flag.isOff(values.getOrDefault("ciupgrade", "")));
    return data;
  }

  private static String name(VmId vmid, SortedMap<String, String> values) {
    return values.getOrDefault("name", "vm" + vmid);
  }

  private static List<String> keys(SortedMap<String, String> values) {
    return SshKeys.lines(values.getOrDefault("sshkeys", ""));
  }

  private static DnsSettings resolver(SortedMap<String, String> values) {
    return new DnsSettings(
        words(values.getOrDefault("nameserver", "")),
        words(values.getOrDefault("searchdomain", "")));
  }

  private static List<String> words(String text) {
    return text.isBlank() ? List.of() : List.of(text.strip().split("[ ,;]+"));
  }

  /** The network interfaces in order; one without addresses uses DHCP. */
  private static List<NetworkConfig.Nic> cards(SortedMap<String, String> values) {
    SortedMap<Integer, IpConfig> addresses = IpConfig.in(values);
    List<NetworkConfig.Nic> cards = new ArrayList<>();
    for (Net net : Net.in(values)) {
      IpConfig config = addresses.getOrDefault(net.index(), IpConfig.DHCP);
      boolean none = config.ip4().isEmpty() && config.ip6().isEmpty();
      net.mac()
          .ifPresent(mac ->
              cards.add(
                  new NetworkConfig.Nic("eth" + net.index(), mac, none ? IpConfig.DHCP : config)));
    }
    return cards;
  }
}
