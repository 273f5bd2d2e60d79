package org.quorate.guest.bulk.action;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.quorate.guest.bulk.Turns;
import org.quorate.guest.config.Startup;
import org.quorate.guest.config.VmConfig;
import org.quorate.guest.migration.MigrationOptions;
import org.quorate.guest.migration.TargetStorages;
import org.quorate.guest.migration.check.MigrationPreconditions;
import org.quorate.guest.vm.Guests;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.ServiceId;
import org.quorate.model.VmId;

/**
 * Moves a node's guests to the others: live those that run, by their file those that do not, and
 * those that HA steers by an order to HA.
 */
final class NodeEvacuation {
  private final Guests guests;
  private final HaControl ha;
  private final Supplier<String> datacenter;

  /** Whether running guests take disks along that only this node has. */
  private final boolean copies;

  /** How many guests each node was given by this task; changed by its threads. */
  private final Map<NodeName, Integer> given = new HashMap<>();

  NodeEvacuation(Guests guests, HaControl ha, Supplier<String> datacenter, boolean copies) {
    this.guests = guests;
    this.ha = ha;
    this.datacenter = datacenter;
    this.copies = copies;
  }

  /**
   * @param target for all of them; empty for whichever node can take each
   * @param workers guests at a time
   */
  void run(GuestSelection selection, Optional<NodeName> target, int workers, Progress log)
      throws IOException, InterruptedException {
    SortedMap<VmId, Startup> leaving = new TreeMap<>();
    for (VmId vmid : guests.driver().local()) {
      if (selection.has(vmid)) {
        leaving.put(vmid, Startup.UNSAID);
      }
    }
    selection.named().stream()
        .filter(vmid -> !leaving.containsKey(vmid))
        .forEach(vmid -> log.warn("VM " + vmid + " is not on this node"));
    TurnRunner.run(Turns.toStart(leaving, workers), vmid -> move(vmid, target, log), log);
    long left = guests.driver().local().stream().filter(selection::has).count();
    log.line(left == 0 ? "no VM is left here" : left + " VMs are still here");
  }

  private boolean move(VmId vmid, Optional<NodeName> target, Progress log)
      throws InterruptedException {
    try {
      VmConfig config = guests.config(vmid);
      boolean running = guests.driver().running(vmid);
      NodeName to = target.isPresent() ? target.get() : choose(vmid, config, running);
      ServiceId sid = BulkActions.service(vmid);
      if (ha.controls(sid)) {
        ha.migrate(sid, to);
        log.line("VM " + vmid + ": HA is asked to move it to node '" + to + "'");
        return true;
      }
      MigrationOptions usual = MigrationOptions.of(-1, Optional.empty(), config, datacenter.get());
      MigrationPreconditions conditions = guests.migrationConditions();
      MigrationOptions terms =
          copies && conditions.needsCopies(vmid, config, to, TargetStorages.SAME)
              ? usual.withLocalDisks()
              : usual;
      if (running) {
        conditions.check(vmid, to, false, terms);
        guests.liveMigration().migrate(vmid, to, terms, false, new GuestProgress(log, vmid));
      } else {
        guests.driver().migrateOffline(vmid, to, terms, false, new GuestProgress(log, vmid));
      }
      return true;
    } catch (IOException | RuntimeException stays) {
      log.warn("VM " + vmid + " stays: " + stays.getMessage());
      return false;
    }
  }

  /** Of the nodes that can take the guest the one that was given the fewest. */
  private NodeName choose(VmId vmid, VmConfig config, boolean running) throws IOException {
    List<NodeName> able = new ArrayList<>();
    List<String> why = new ArrayList<>();
    for (NodeName node : guests.migrationConditions().others()) {
      List<String> reasons =
          guests.migrationConditions().reasons(vmid, config, node, running, copies);
      if (reasons.isEmpty()) {
        able.add(node);
      } else {
        why.add(node + ": " + reasons.getFirst());
      }
    }
    synchronized (given) {
      NodeName chosen =
          able.stream()
              .min(Comparator.comparingInt(node -> given.getOrDefault(node, 0)))
              .orElseThrow(
                  () ->
                      new Refused(
                          why.isEmpty() ? "there is no other node" : String.join("; ", why)));
      given.merge(chosen, 1, Integer::sum);
      return chosen;
    }
  }
}
