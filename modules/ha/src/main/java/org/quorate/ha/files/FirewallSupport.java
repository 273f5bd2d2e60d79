package org.quorate.ha.files;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.quorate.ha.placement.HostConstraints;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.quorate.model.VmId;
import org.quorate.model.config.FirewallPaths;
import org.quorate.model.config.Flag;
import org.quorate.model.config.GuestSummary;

/**
 * Keeps guests whose firewall is enforced away from nodes with Quorate 0.3.0, which has none. Each
 * LRM announces in its {@code lrm_status} whether its node has one.
 *
 * @param guarded the services whose firewall is enabled; empty unless some node has none
 */
record FirewallSupport(Set<NodeName> capable, Set<ServiceId> guarded) {
  static final FirewallSupport UNRESTRICTED = new FirewallSupport(Set.of(), Set.of());

  /** In any section: HA does not depend on the firewall's parser. */
  private static final Pattern ENABLE = Pattern.compile("(?im)^\\h*enable\\h*:\\h*([^\\s#]*)");

  static FirewallSupport read(HaFiles files, Set<ServiceId> services) throws IOException {
    if (files.isBesideProxmoxVe() || files.tree().read(FirewallPaths.ENFORCED).isEmpty()) {
      return UNRESTRICTED;
    }
    Set<NodeName> nodes = new TreeSet<>();
    files.tree().list("nodes").forEach(name -> NodeName.of(name).ifPresent(nodes::add));
    Set<NodeName> capable = new TreeSet<>();
    for (NodeName node : nodes) {
      if (!lacks(files, node)) {
        capable.add(node);
      }
    }
    if (capable.equals(nodes) || !isEnabled(files, FirewallPaths.CLUSTER)) {
      return UNRESTRICTED;
    }
    Set<ServiceId> guarded = new TreeSet<>();
    for (ServiceId sid : services) {
      if (VmId.isValid(sid.name())
          && isEnabled(files, FirewallPaths.guest(VmId.parse(sid.name())))) {
        guarded.add(sid);
      }
    }
    return new FirewallSupport(capable, guarded);
  }

  /** A doubtful switch counts as on, and an unreadable file must not stop the other failovers. */
  private static boolean isEnabled(HaFiles files, String path) {
    try {
      return ENABLE
          .matcher(files.tree().read(path).orElse(""))
          .results()
          .anyMatch(option -> !Flag.isOff(option.group(1)));
    } catch (IOException unreadable) {
      return true;
    }
  }

  /** Whether one of the guest's network devices has {@code firewall=1}. */
  static boolean isRequested(GuestSummary config) {
    return config.settings().entrySet().stream()
        .filter(option -> option.getKey().startsWith("net"))
        .flatMap(option -> Stream.of(option.getValue().split(",", -1)))
        .anyMatch(part ->
            part.startsWith("firewall=") && !Flag.isOff(part.substring("firewall=".length())));
  }

  /** For a guest that has such a device. */
  List<HostConstraints.Tie> ties(ServiceId sid) {
    return guarded.contains(sid)
        ? List.of(
            new HostConstraints.Tie(
                Message.of(
                    "placement.firewall-support", "it needs a Quorate version with a firewall"),
                capable))
        : List.of();
  }

  private static boolean lacks(HaFiles files, NodeName node) throws IOException {
    try {
      return files.lrmStatus(node).filter(status -> !status.hasFirewall()).isPresent();
    } catch (InvalidInput damaged) {
      return false; // its LRM rewrites the file before it starts anything
    }
  }
}
