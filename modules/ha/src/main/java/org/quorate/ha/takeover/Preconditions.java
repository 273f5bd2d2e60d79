package org.quorate.ha.takeover;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.quorate.ha.status.ServiceRecord;
import org.quorate.ha.status.ServiceState;
import org.quorate.model.GuestType;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/** The preconditions for handing over a node's HA; each obstacle is a complete sentence. */
public final class Preconditions {
  /** The versions whose files and commands are supported. */
  private static final List<String> VERSIONS = List.of("8", "9");

  /** With 'token: 1000' up to ten hosts stay below it. */
  private static final long TOKEN_QUICK_MS = 2_000;

  /** The number of token timeouts until Corosync has formed a new membership. */
  private static final double TOKENS_TO_NOTICE = 2.2;

  private Preconditions() {}

  /** Why Quorate's manager cannot take the node over now; empty = it can. */
  public static List<String> againstTakeover(HostFacts seen) {
    List<String> against = new ArrayList<>();
    Optional<String> major = seen.version().map(version -> version.replaceFirst("\\..*", ""));
    if (major.isEmpty()) {
      against.add("'pveversion' reports no version: check that this is a Proxmox VE host");
    } else if (!VERSIONS.contains(major.get())) {
      against.add(
          "this host runs Proxmox VE %s, but only %s are supported: upgrade it first"
              .formatted(seen.version().orElseThrow(), String.join(" and ", VERSIONS)));
    }
    if (!seen.watchdog()) {
      against.add(
          "watchdog-mux is not running: run 'systemctl start watchdog-mux', or check why it stopped");
    }
    against.addAll(againstAnyChange(seen));
    return against;
  }

  /** Why the node's HA cannot be handed over now, in either direction. */
  public static List<String> againstAnyChange(HostFacts seen) {
    if (!seen.quorate()) {
      return List.of("this node has no quorum: 'pvecm status' shows which nodes are missing");
    }
    List<String> against = new ArrayList<>();
    if (seen.status().disarm() != null) {
      against.add(
          "HA is disarmed, so the cluster would not register the change of HA manager: run"
              + " 'ha-manager crm-command arm-ha' first");
    }
    new TreeMap<>(seen.status().services())
        .forEach((sid, record) ->
            underWay(seen.self(), record)
                .ifPresent(
                    what -> against.add(sid + " " + what + ": wait until that has finished")));
    for (Map.Entry<ServiceId, String> lock : new TreeMap<>(seen.locks()).entrySet()) {
      if (seen.status().services().containsKey(lock.getKey())) {
        against.add(
            "%s is locked (%s): wait for its task, or '%s' if there is none"
                .formatted(
                    lock.getKey(), lock.getValue(), GuestType.commandFor("unlock", lock.getKey())));
      }
    }
    return against;
  }

  private static Optional<String> underWay(NodeName self, ServiceRecord record) {
    boolean here = record.node().equals(self) || self.equals(record.target());
    return here ? what(record.state()) : Optional.empty();
  }

  private static Optional<String> what(ServiceState state) {
    return switch (state) {
      case MIGRATE, RELOCATE, REQUEST_START_BALANCE -> Optional.of("is being migrated");
      case REQUEST_STOP -> Optional.of("is being stopped");
      case FENCE, RECOVERY -> Optional.of("is being recovered");
      case REQUEST_START, STARTED, STOPPED, FREEZE, ERROR -> Optional.empty();
    };
  }

  /** Notes for the administrator that do not prevent the takeover. */
  public static List<String> notes(HostFacts seen) {
    List<String> notes = new ArrayList<>();
    if (!seen.switchable().contains(seen.self())) {
      notes.add(
          seen.self()
              + " has no fence device in /etc/pve/ha/fence.cfg: if it fails, failover of its guests"
              + " still takes two minutes");
    }
    if (seen.tokenMs() > TOKEN_QUICK_MS) {
      notes.add(
          String.format(
              Locale.ROOT,
              "Corosync takes %.0f s to detect a host failure; 'token: 1000' in the 'totem'"
                  + " section of /etc/pve/corosync.conf reduces that to less than 3 s. Change it only"
                  + " while no host runs Quorate's HA manager ('quorate ha giveback'), because the links"
                  + " go down briefly",
              TOKENS_TO_NOTICE * seen.tokenMs() / 1_000));
    }
    List<NodeName> others =
        seen.foreign().stream().filter(node -> !node.equals(seen.self())).toList();
    if (!others.isEmpty()) {
      notes.add(
          "Proxmox VE's HA manager still manages "
              + String.join(", ", others.stream().map(NodeName::value).toList())
              + ": run 'quorate ha takeover' on these nodes next, one at a time");
    }
    if (seen.loneReturn() && !others.isEmpty()) {
      notes.add(
          "until all nodes are taken over, do not power on a node that still runs Proxmox VE's"
              + " HA manager unless the other nodes are online: if that node reaches only the"
              + " QDevice, it may start guests that are still running on another node");
    }
    return notes;
  }
}
