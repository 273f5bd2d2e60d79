package org.quorate.guest.firewall;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.quorate.model.GuestType;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.VmId;
import org.quorate.model.config.Flag;
import org.quorate.model.config.PropertyString;

/** Finds the network devices that are on a bridge and have {@code firewall=1}. */
public final class FilteredPorts {
  private static final Pattern KEY = Pattern.compile("net[0-9]{1,2}");
  private static final Pattern MAC = Pattern.compile("\\p{XDigit}{2}(:\\p{XDigit}{2}){5}");

  /** For a device that has no address yet: no frame passes its MAC filter. */
  private static final String NO_MAC = "00:00:00:00:00:00";

  private FilteredPorts() {}

  /** Skips malformed options, with which no guest starts. */
  public static List<GuestFirewall.Port> of(
      GuestType type, VmId vmid, Map<String, String> options) {
    List<GuestFirewall.Port> ports = new ArrayList<>();
    options.forEach((key, value) -> {
      if (value.contains("firewall") && KEY.matcher(key).matches()) {
        try {
          PropertyString device =
              PropertyString.parse(value, type == GuestType.VM ? "model" : "name");
          of(type, vmid, Integer.parseInt(key.substring("net".length())), device)
              .ifPresent(ports::add);
        } catch (InvalidInput malformed) {
          // The start reports it.
        }
      }
    });
    ports.sort(Comparator.comparingInt(GuestFirewall.Port::index));
    return ports;
  }

  /** The numbers of these devices. */
  public static List<Integer> indexes(GuestType type, VmId vmid, Map<String, String> options) {
    return of(type, vmid, options).stream().map(GuestFirewall.Port::index).toList();
  }

  /** For the properties of {@code netN}. A flag that is no boolean counts as set. */
  public static Optional<GuestFirewall.Port> of(
      GuestType type, VmId vmid, int index, PropertyString device) {
    if (!Flag.guards(device.get("firewall")) || device.get("bridge").isEmpty()) {
      return Optional.empty();
    }
    boolean vm = type == GuestType.VM;
    // A VM's address usually has the name of the model as its key.
    String mac =
        Stream.concat(
                device.get(vm ? "macaddr" : "hwaddr").stream(), device.asMap().values().stream())
            .filter(MAC.asMatchPredicate())
            .findFirst()
            .orElse(NO_MAC);
    List<String> addresses =
        Stream.of("ip", "ip6")
            .flatMap(key -> device.get(key).stream())
            .filter(address -> !vm && address.contains("/"))
            .map(address -> address.substring(0, address.indexOf('/')))
            .toList();
    String segment =
        device.get("bridge").orElseThrow() + device.get("tag").map(tag -> "." + tag).orElse("");
    return Optional.of(
        new GuestFirewall.Port(
            index, (vm ? "tap" : "veth") + vmid + "i" + index, mac, addresses, segment));
  }

  /**
   * Names the devices that lose {@code firewall=1} by a change of the options, or come back without
   * it, if the guest had a filtered one.
   */
  public static Optional<Message> loss(
      GuestType type, VmId vmid, Map<String, String> before, Map<String, String> after) {
    Set<String> opened = unfiltered(type, vmid, after);
    opened.removeAll(unfiltered(type, vmid, before));
    return opened.isEmpty() || of(type, vmid, before).isEmpty()
        ? Optional.empty()
        : Optional.of(
            Message.of(
                "guest.firewall-lost",
                "the firewall does not filter {devices} afterwards, because {devices|it lacks|they lack} firewall=1",
                opened));
  }

  /** The keys of the other network devices. */
  public static Set<String> unfiltered(GuestType type, VmId vmid, Map<String, String> options) {
    Set<String> keys = new TreeSet<>(options.keySet());
    keys.removeIf(key -> !KEY.matcher(key).matches());
    of(type, vmid, options).forEach(port -> keys.remove("net" + port.index()));
    return keys;
  }

  /** Why these options cannot be filtered, such as a VM's user networking; empty if they can. */
  public static Optional<Message> unbridged(Map<String, String> options) {
    return options.entrySet().stream()
        .filter(option -> lacksBridge(option.getKey(), option.getValue()))
        .map(Map.Entry::getKey)
        .min(Comparator.naturalOrder())
        .map(key ->
            Message.of(
                "guest.firewall-without-bridge",
                "{key} cannot be filtered without a bridge: connect it to a Linux bridge, or set firewall=0",
                key));
  }

  /** Whether an option is a network device with {@code firewall=1} and no bridge. */
  public static boolean lacksBridge(String key, String value) {
    if (!value.contains("firewall") || !KEY.matcher(key).matches()) {
      return false;
    }
    try {
      PropertyString device = PropertyString.parse(value, "model");
      return Flag.guards(device.get("firewall")) && device.get("bridge").isEmpty();
    } catch (InvalidInput malformed) {
      return false; // the start reports it
    }
  }
}
