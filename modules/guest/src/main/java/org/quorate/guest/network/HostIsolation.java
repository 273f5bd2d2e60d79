package org.quorate.guest.network;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.quorate.linux.kernel.AddressedInterfaces;
import org.quorate.model.Message;
import org.quorate.model.io.ErrorText;
import org.quorate.model.io.ExplainedIOException;
import org.quorate.model.io.ReadLimit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the host out of its guests' VLANs. Linux gives every interface that comes up a link-local
 * IPv6 address, accepts router advertisements on it, and answers there for all of its IPv4
 * addresses (the kernel's "IP Sysctl").
 */
final class HostIsolation {
  private static final Logger log = LoggerFactory.getLogger(HostIsolation.class);
  private static final Path NET = Path.of("/proc/sys/net");

  private static final String NO_ARP_REPLIES = "8";

  private HostIsolation() {}

  /**
   * Isolates a guest's port, if that is possible; call before it comes up. Its bridge takes the
   * guest's frames in any case.
   */
  static void apply(String name) {
    try {
      require(name);
    } catch (IOException readOnly) { // as in a container
      log.warn("{}", ErrorText.describe(readOnly));
    }
  }

  /** For an interface on which the host would answer the guests. */
  static void require(String name) throws IOException {
    for (Map.Entry<Path, String> setting : settings(name).entrySet()) {
      set(setting.getKey(), setting.getValue());
    }
  }

  /** The kernel settings that isolate an interface. */
  static Map<Path, String> settings(String name) {
    Map<Path, String> settings = new LinkedHashMap<>();
    settings.put(NET.resolve("ipv6/conf").resolve(name).resolve("disable_ipv6"), "1");
    settings.put(NET.resolve("ipv4/conf").resolve(name).resolve("arp_ignore"), NO_ARP_REPLIES);
    // On an interface without an address, any reverse path filter drops all that is for the host.
    settings.put(NET.resolve("ipv4/conf").resolve(name).resolve("rp_filter"), "1");
    return settings;
  }

  /**
   * Whether the host has an address of its own on the interface. An administrator may have defined
   * {@code vmbr0v5} to reach the host in that VLAN.
   */
  static boolean hasAddress(String name) throws IOException {
    return addressed().contains(name);
  }

  /** The interfaces for which {@link #hasAddress} is true. */
  static Set<String> addressed() throws IOException {
    return AddressedInterfaces.names();
  }

  /** Gives an isolated interface the host's defaults again; any other keeps its settings. */
  static void lift(String name) throws IOException {
    if (get(NET.resolve("ipv4/conf").resolve(name).resolve("arp_ignore")).equals(NO_ARP_REPLIES)) {
      restore("ipv6/conf", name, "disable_ipv6");
      restore("ipv4/conf", name, "rp_filter");
      restore("ipv4/conf", name, "arp_ignore");
    }
  }

  private static void restore(String family, String name, String setting) throws IOException {
    Path all = NET.resolve(family);
    set(all.resolve(name).resolve(setting), get(all.resolve("default").resolve(setting)));
  }

  private static String get(Path setting) throws IOException {
    try {
      return ReadLimit.DEFAULT.readString(setting).strip();
    } catch (NoSuchFileException gone) {
      return "";
    }
  }

  private static void set(Path setting, String value) throws IOException {
    try {
      if (!get(setting).equals(value)) {
        Files.writeString(setting, value, StandardOpenOption.WRITE);
      }
    } catch (NoSuchFileException noSuchProtocol) {
      log.debug("kernel setting {} does not exist: skipped", setting);
    } catch (IOException refused) {
      throw new ExplainedIOException(
          Message.of(
              "network.host-isolation",
              "cannot set {setting}, which keeps guests from reaching the host: {reason}. Make /proc/sys/net writable",
              setting,
              ErrorText.reason(refused)),
          refused);
    }
  }
}
