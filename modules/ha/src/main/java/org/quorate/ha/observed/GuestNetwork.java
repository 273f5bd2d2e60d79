package org.quorate.ha.observed;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.quorate.model.config.GuestSummary;

/**
 * A bridge, or a VLAN on it, to which a guest is connected.
 *
 * @param vlan 0 for the bridge's untagged frames
 */
public record GuestNetwork(String bridge, int vlan) {
  /** A trunk with more VLANs most likely names a range of which few exist. */
  private static final int TRUNK_VLANS_MAX = 16;

  private static final int VLAN_MAX = 4094;

  public String name() {
    return vlan == 0 ? bridge : bridge + " VLAN " + vlan;
  }

  public Subject subject() {
    return new Subject(Subject.Kind.GUEST_NETWORK, name());
  }

  /** Reads any configuration, of a VM or a container. */
  public static List<GuestNetwork> of(GuestSummary config) {
    return config.settings().entrySet().stream()
        .filter(option -> option.getKey().matches("net[0-9]+"))
        .flatMap(option -> ofDevice(option.getValue()))
        .distinct()
        .toList();
  }

  private static Stream<GuestNetwork> ofDevice(String value) {
    Map<String, String> properties = new HashMap<>();
    for (String property : value.split(",", -1)) {
      String[] parts = property.strip().split("=", 2);
      properties.put(parts[0], parts.length == 2 ? parts[1] : "");
    }
    String bridge = properties.getOrDefault("bridge", "");
    List<Integer> trunk = vlans(properties.getOrDefault("trunks", ""));
    List<Integer> all = new ArrayList<>(vlans(properties.getOrDefault("tag", "")));
    if (trunk.size() <= TRUNK_VLANS_MAX) {
      all.addAll(trunk);
    }
    if (all.isEmpty()) {
      all.add(0);
    }
    return bridge.matches("[A-Za-z0-9_][A-Za-z0-9_.-]{0,14}")
        ? all.stream().map(vlan -> new GuestNetwork(bridge, vlan))
        : Stream.empty();
  }

  private static List<Integer> vlans(String list) {
    return Stream.of(list.split(";", -1))
        .filter(item -> item.matches("[0-9]{1,4}(-[0-9]{1,4})?"))
        .map(item -> item.split("-", -1))
        .flatMapToInt(range ->
            IntStream.rangeClosed(
                Integer.parseInt(range[0]), Integer.parseInt(range[range.length - 1])))
        .filter(vlan -> vlan >= 1 && vlan <= VLAN_MAX)
        .limit(TRUNK_VLANS_MAX + 1)
        .boxed()
        .toList();
  }
}
