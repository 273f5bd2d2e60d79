package org.quorate.simulator.ha.world;

import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.quorate.ha.crm.PlacementReading;
import org.quorate.ha.impairment.Disturbances;
import org.quorate.ha.lrm.Remedy;
import org.quorate.ha.storage.ImpairedServices;
import org.quorate.ha.storage.StorageWatch;
import org.quorate.model.ServiceId;

/** Runs storage monitoring, modelled on {@code ha.daemon.StorageRounds}. */
final class StorageLoop {
  private static final long PERIOD_MS = 5_000;

  private final HaProcess process;
  private final World world;
  private final SimNode self;
  private final LrmLoop lrm;
  private final Map<ServiceId, Remedy> open = new TreeMap<>();
  private final Set<ServiceId> taken = new HashSet<>();
  private final ImpairmentLoop reports;
  private StorageWatch.Memory memory = StorageWatch.Memory.NOTHING;

  /** As of the last order. */
  private Disturbances past = Disturbances.NONE;

  StorageLoop(HaProcess process, LrmLoop lrm) {
    this.process = process;
    this.world = process.world;
    this.self = process.node;
    this.lrm = lrm;
    this.reports = new ImpairmentLoop(process);
  }

  /** A foreign daemon monitors no storage. */
  void start() {
    if (process.profile == Profile.FAST && world.demands.monitoring().isEnabled()) {
      reports.start();
      round();
    } else if (process.profile == Profile.FAST && !world.demands.storage().isEmpty()) {
      round();
    }
  }

  /** The pending remedies. */
  Map<ServiceId, Remedy> remedies() {
    return open.isEmpty() || past.equals(process.holds.disturbances()) ? open : Map.of();
  }

  /** The LRM carries it out. */
  boolean take(ServiceId sid) {
    return open.remove(sid) != null && taken.add(sid);
  }

  private void round() {
    if (!world.demands.monitoring().isEnabled()) {
      reports.round(true); // the storage alone needs no round every second
    }
    Map<ServiceId, StorageWatch.Impaired> impaired =
        reports.confirmsStorageFault() && self.quorate()
            ? lrm.lastRound()
                .map(last -> ImpairedServices.of(placement(self), last.reading(), last.after()))
                .orElse(Map.of())
            : Map.of();
    StorageWatch.Stepped stepped =
        StorageWatch.step(memory, impaired, Set.copyOf(taken), self.clock.monotonicMs());
    taken.clear();
    memory = stepped.memory();
    stepped.commands().forEach(this::carryOut);
    process.later(PERIOD_MS, this::round);
  }

  private void carryOut(StorageWatch.Command command) {
    switch (command) {
      case StorageWatch.Command.Relocate(ServiceId sid, String reason) -> {
        world.tell(() -> self.name + " orders the relocation of " + sid + ": " + reason);
        world.witnesses.leavesForStorage(world, self, sid);
        open.put(sid, Remedy.RELOCATE);
        past = process.holds.disturbances();
        lrm.wake();
      }
      case StorageWatch.Command.Withdraw(ServiceId sid) -> open.remove(sid);
      case StorageWatch.Command.Tell(ServiceId sid, String sentence) ->
          world.tell(() -> sid + " on " + self.name + " " + sentence);
    }
  }

  private static PlacementReading placement(SimNode by) {
    return CrmLoop.placement(by.world.rules, by.tree, by);
  }
}
