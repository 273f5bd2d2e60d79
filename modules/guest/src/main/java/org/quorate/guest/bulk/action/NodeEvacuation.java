package org.quorate.guest.bulk.action;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.quorate.guest.MigrationVerdict;
import org.quorate.guest.Startup;
import org.quorate.guest.bulk.BulkScheduler;
import org.quorate.model.GuestType;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.ServiceId;
import org.quorate.model.VmId;

/**
 * Migrates a node's guests to other nodes: running VMs live, running containers with a restart,
 * stopped guests offline, and HA-managed guests through a request to HA.
 */
final class NodeEvacuation {
  private final NodeGuests guests;
  private final Map<GuestType, EvacuationDriver> migrations;
  private final HaControl ha;

  /** Whether to copy the local disks of running guests. */
  private final boolean copies;

  /** How many guests each node was given by this task; changed by its threads. */
  private final Map<NodeName, Integer> given = new HashMap<>();

  NodeEvacuation(
      NodeGuests guests,
      Map<GuestType, EvacuationDriver> migrations,
      HaControl ha,
      boolean copies) {
    this.guests = guests;
    this.migrations = migrations;
    this.ha = ha;

    this.copies = copies;
  }

  /**
   * @param target for all guests; empty to choose a suitable node for each
   * @param workers the number of parallel migrations
   */
  void run(GuestSelection selection, Optional<NodeName> target, int workers, Progress log)
      throws IOException, InterruptedException {
    BulkOutcome outcome = new BulkOutcome(log);
    SortedMap<VmId, Startup> leaving = new TreeMap<>();
    SortedMap<VmId, BulkGuest> local = guests.local();
    for (VmId vmid : local.keySet()) {
      if (selection.has(vmid)) {
        leaving.put(vmid, Startup.UNSAID);
      }
    }
    selection.named().stream().filter(vmid -> !leaving.containsKey(vmid)).forEach(outcome::notHere);
    new BulkPasses(local, selection, " was not migrated: ", outcome, log)
        .run(
            leaving, due -> BulkScheduler.toStart(due, workers), guest -> move(guest, target, log));
    List<BulkGuest> left =
        guests.local().values().stream().filter(guest -> selection.has(guest.vmid())).toList();
    GuestType usual = guests.drivers().getFirst().type();
    String noun =
        left.stream().allMatch(guest -> guest.driver().type() == usual) ? usual.label() : "guest";
    String count = left.isEmpty() ? "no" : Integer.toString(left.size());
    log.line(count + " " + noun + (left.size() == 1 ? " remains" : "s remain") + " on this node");
    outcome.requireSuccess();
  }

  private void move(BulkGuest leaving, Optional<NodeName> target, Progress log)
      throws IOException, InterruptedException {
    EvacuationDriver driver = migrations.get(leaving.driver().type());
    if (driver == null) {
      throw new Refused(
          Message.of("bulk.type-unsupported", "this node cannot migrate guests of its type"));
    }
    EvacuationDriver.Candidate guest = driver.candidate(leaving.vmid(), copies);
    ServiceId sid = leaving.service();
    NodeName to =
        target.isPresent() ? target.get() : choose(driver, guest, impaired(sid, driver), log);
    ha.impairment(sid, to)
        .filter(one -> target.isPresent() || one.avoided())
        .ifPresent(one -> log.warn(leaving.label() + ": " + one.text()));
    if (ha.controls(sid)) {
      ha.migrate(sid, to);
      log.line(BulkResult.LEFT_TO_HA.line(leaving.label()) + " migration to node '" + to + "'");
      return;
    }
    guest.migrate(to, new GuestProgress(log, leaving));
    log.line(BulkResult.MIGRATED.line(leaving.label()) + " '" + to + "'");
  }

  private Map<NodeName, HaControl.ImpairedTarget> impaired(ServiceId sid, EvacuationDriver driver)
      throws IOException {
    Map<NodeName, HaControl.ImpairedTarget> impaired = new HashMap<>();
    for (NodeName node : driver.targets()) {
      ha.impairment(sid, node).ifPresent(one -> impaired.put(node, one));
      ha.moveRefusal(sid, node)
          .ifPresent(why -> impaired.put(node, new HaControl.ImpairedTarget(why, true, false)));
    }
    return impaired;
  }

  /**
   * Chooses the suitable node that has received the fewest guests; one that is impaired or could
   * not be checked only if there is no other.
   */
  NodeName choose(
      EvacuationDriver driver,
      EvacuationDriver.Candidate guest,
      Map<NodeName, HaControl.ImpairedTarget> impairments,
      Progress log)
      throws IOException, InterruptedException {
    List<NodeName> silent = new ArrayList<>();
    try {
      return chooseNow(driver, guest, impairments, silent::add);
    } catch (Refused none) {
      if (silent.isEmpty()) {
        throw none;
      }
    }
    // They may have just booted.
    return driver.awaitAny(silent, () -> chooseNow(driver, guest, impairments, _ -> {}), log);
  }

  /**
   * @param silent receives the nodes that are refused only because they did not answer
   */
  private NodeName chooseNow(
      EvacuationDriver driver,
      EvacuationDriver.Candidate guest,
      Map<NodeName, HaControl.ImpairedTarget> impairments,
      Consumer<NodeName> silent)
      throws IOException {
    List<NodeName> verified = new ArrayList<>();
    List<NodeName> unchecked = new ArrayList<>();
    List<NodeName> avoided = new ArrayList<>();
    Map<NodeName, Message> why = new LinkedHashMap<>();
    for (NodeName node : driver.targets()) {
      HaControl.ImpairedTarget impaired = impairments.get(node);
      if (impaired != null && impaired.barred()) {
        why.put(node, impaired.text());
        continue;
      }
      MigrationVerdict verdict = guest.forecast(node);
      if (!verdict.refusals().isEmpty()) {
        why.put(node, verdict.refusals().getFirst());
        if (verdict.isUncertain()) {
          silent.accept(node);
        }
      } else if (impaired != null && impaired.avoided()) {
        avoided.add(node);
      } else {
        (verdict.unknown().isEmpty() ? verified : unchecked).add(node);
      }
    }
    List<NodeName> able =
        !verified.isEmpty() ? verified : unchecked.isEmpty() ? avoided : unchecked;
    synchronized (given) {
      NodeName chosen =
          able.stream()
              .min(Comparator.comparingInt(node -> given.getOrDefault(node, 0)))
              .orElseThrow(() -> new Refused(text(why)));
      given.merge(chosen, 1, Integer::sum);
      return chosen;
    }
  }

  /** A reason that several nodes all have, such as the guest's lock, is given once. */
  private static Message text(Map<NodeName, Message> why) {
    if (why.isEmpty()) {
      return Message.of("bulk.no-other-node", "there is no other node");
    }
    return why.size() > 1 && why.values().stream().map(Message::text).distinct().count() == 1
        ? why.values().iterator().next()
        : Message.joined(
            "; ",
            why.entrySet().stream()
                .map(node -> Message.verbatim(node.getKey().value()).then(": ", node.getValue()))
                .toList());
  }
}
