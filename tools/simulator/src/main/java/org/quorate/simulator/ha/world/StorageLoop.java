package org.quorate.simulator.ha.world;

import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.quorate.ha.crm.PlacementReading;
import org.quorate.ha.files.ImpairmentJson;
import org.quorate.ha.impairment.Facility;
import org.quorate.ha.impairment.ImpairmentReport;
import org.quorate.ha.impairment.ImpairmentSettings;
import org.quorate.ha.impairment.ImpairmentWatch;
import org.quorate.ha.impairment.Impairments;
import org.quorate.ha.impairment.SensorReading;
import org.quorate.ha.lrm.Remedy;
import org.quorate.ha.storage.ImpairedServices;
import org.quorate.ha.storage.StorageWatch;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/** Runs storage monitoring, modelled on {@code ha.daemon.StorageRounds}. */
final class StorageLoop {
  private static final long PERIOD_MS = 5_000;
  private static final Facility STORAGE = Facility.storage("disks");

  private final HaProcess process;
  private final World world;
  private final SimNode self;
  private final LrmLoop lrm;
  private final Map<ServiceId, Remedy> open = new TreeMap<>();
  private final Set<ServiceId> taken = new HashSet<>();
  private ImpairmentWatch watch = ImpairmentWatch.INITIAL;
  private StorageWatch.Memory memory = StorageWatch.Memory.NOTHING;

  StorageLoop(HaProcess process, LrmLoop lrm) {
    this.process = process;
    this.world = process.world;
    this.self = process.node;
    this.lrm = lrm;
  }

  /** A foreign daemon monitors no storage. */
  void start() {
    if (process.profile == Profile.FAST && !world.demands.storage().isEmpty()) {
      round();
    }
  }

  /** The pending remedies. */
  Map<ServiceId, Remedy> remedies() {
    return open;
  }

  /** The LRM carries it out. */
  boolean take(ServiceId sid) {
    return open.remove(sid) != null && taken.add(sid);
  }

  private void round() {
    boolean away = self.lacksStorage();
    SensorReading reading =
        away
            ? SensorReading.of(Map.of(STORAGE, ""), Set.of())
            : SensorReading.of(Map.of(), Set.of(STORAGE));
    long nowMs = self.clock.monotonicMs();
    watch = watch.step(reading, ImpairmentSettings.REPORT_ONLY, nowMs);
    if (self.storageValues.show(ImpairmentJson.text(watch.report(reading, nowMs)))) {
      self.reportedStorage(away);
    }
    Map<ServiceId, StorageWatch.Impaired> impaired =
        away && self.quorate()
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
        open.put(sid, Remedy.RELOCATE);
        lrm.wake();
      }
      case StorageWatch.Command.Withdraw(ServiceId sid) -> open.remove(sid);
      case StorageWatch.Command.Tell(ServiceId sid, String sentence) ->
          world.tell(() -> sid + " on " + self.name + " " + sentence);
    }
  }

  private static Map<NodeName, ImpairmentReport> told(SimNode by) {
    List<NodeName> members = List.copyOf(by.members());
    return ImpairmentJson.shown(
        members,
        (node, key) ->
            by.storageValues.of(node).map(text -> text.getBytes(StandardCharsets.UTF_8)));
  }

  /** Where the guests' disks are, as that node knows. */
  static Impairments places(SimNode by) {
    Map<NodeName, ImpairmentReport> reports = told(by);
    if (reports.isEmpty()) {
      return Impairments.NONE;
    }
    Map<ServiceId, Set<Facility>> needs = new TreeMap<>();
    by.tree.services().keySet().forEach(sid -> needs.put(sid, Set.of(STORAGE)));
    return new Impairments(
        ImpairmentSettings.REPORT_ONLY, reports, Set.of(), needs, by.world.demands.storage());
  }

  private static PlacementReading placement(SimNode by) {
    return CrmLoop.placement(by.world.rules, by.tree, by);
  }
}
