package org.quorate.simulator.ha.world;

import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.quorate.ha.crm.PlacementReading;
import org.quorate.ha.files.StorageOutages;
import org.quorate.ha.lrm.Remedy;
import org.quorate.ha.placement.StorageConstraints;
import org.quorate.ha.placement.StoragePolicy;
import org.quorate.ha.storage.ImpairedServices;
import org.quorate.ha.storage.StorageWatch;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/** Runs storage monitoring, modelled on {@code ha.daemon.StorageRounds}. */
final class StorageLoop {
  private static final long PERIOD_MS = 5_000;
  private static final String STORAGE = "disks";

  private final HaProcess process;
  private final World world;
  private final SimNode self;
  private final LrmLoop lrm;
  private final Map<ServiceId, Remedy> open = new TreeMap<>();
  private final Set<ServiceId> taken = new HashSet<>();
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
    if (self.storageValues.show(new StorageOutages(away ? Map.of(STORAGE, 0L) : Map.of()).text())) {
      self.reportedStorage(away);
    }
    Map<ServiceId, StorageWatch.Impaired> impaired =
        away && self.quorate()
            ? lrm.lastRound()
                .map(
                    last ->
                        ImpairedServices.of(
                            placement(self), last.reading(), last.after(), told(self).keySet()))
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

  private static Map<NodeName, StorageOutages> told(SimNode by) {
    List<NodeName> members = List.copyOf(by.members());
    return StorageOutages.shown(
        members,
        (node, key) ->
            by.storageValues.of(node).map(text -> text.getBytes(StandardCharsets.UTF_8)));
  }

  /** Where the guests' disks are, as that node knows. */
  static StorageConstraints places(SimNode by) {
    TreeMap<NodeName, String> without = new TreeMap<>();
    told(by)
        .forEach(
            (node, absences) -> {
              if (!absences.seconds().isEmpty()) {
                without.put(node, "cannot reach its storage");
              }
            });
    if (without.isEmpty()) {
      return StorageConstraints.NONE;
    }
    Map<ServiceId, StorageConstraints.Guest> guests = new TreeMap<>();
    for (ServiceId sid : new TreeSet<>(by.tree.services().keySet())) {
      StoragePolicy policy = by.world.demands.storage().getOrDefault(sid, StoragePolicy.TELL);
      guests.put(sid, new StorageConstraints.Guest(policy, true, without));
    }
    return new StorageConstraints(guests);
  }

  private static PlacementReading placement(SimNode by) {
    return CrmLoop.placement(by.world.rules, by.tree, by);
  }
}
