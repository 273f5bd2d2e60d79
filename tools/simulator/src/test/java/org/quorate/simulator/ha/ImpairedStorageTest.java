package org.quorate.simulator.ha;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.quorate.ha.impairment.StoragePolicy;
import org.quorate.ha.status.RequestedState;
import org.quorate.ha.status.ServiceConfig;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.quorate.simulator.ha.fault.StorageAway;
import org.quorate.simulator.ha.invariant.OneOwnerPerGuest;
import org.quorate.simulator.ha.world.BrokenRules;
import org.quorate.simulator.ha.world.Demands;
import org.quorate.simulator.ha.world.World;

/** A node loses the storage of a guest's disks, and half of the processes there hang in a write. */
class ImpairedStorageTest {
  private static final int SEEDS = 10;
  private static final ServiceId GUEST = new ServiceId("vm", "100");
  private static final NodeName HOME = new NodeName("node3");

  private final List<String> story = new ArrayList<>();

  /** The violation of each seed. */
  private List<Optional<String>> runs(StoragePolicy policy, BrokenRules rules) {
    World.Shape shape =
        World.Shape.of(3, Map.of(GUEST, ServiceConfig.of(RequestedState.STARTED, HOME)), true)
            .with(Demands.NONE.withStorage(Map.of(GUEST, policy)));
    Plan plan = new Plan(shape, List.of(new Plan.Trouble(90_000, 390_000, new StorageAway(HOME))));
    Run.Terms terms =
        Run.Terms.usual().breaking(rules).checkingOnly(new OneOwnerPerGuest()).told(story::add);
    return LongStream.rangeClosed(1, SEEDS)
        .mapToObj(seed -> Run.of(seed, plan, terms).violation())
        .toList();
  }

  @Test
  void aGuestIsRelocatedOnlyWhenItsPolicySaysSoAndItHasEnded() {
    assertThat(runs(StoragePolicy.RELOCATE, BrokenRules.NONE)).allMatch(Optional::isEmpty);
    long moved = story.stream().filter(line -> line.contains("config of vm:100 moves")).count();
    assertThat(moved).isBetween(1L, SEEDS - 1L);
    story.clear();
    assertThat(runs(StoragePolicy.TELL, BrokenRules.NONE)).allMatch(Optional::isEmpty);
    assertThat(story).noneMatch(line -> line.contains("config of vm:100 moves"));
  }

  @Test
  void aGuestThatMovesBeforeItEndedRunsTwice() {
    BrokenRules hasty =
        new BrokenRules() {
          @Override
          public boolean movesWhatStillRuns() {
            return true;
          }
        };
    assertThat(runs(StoragePolicy.RELOCATE, hasty)).anyMatch(Optional::isPresent);
  }
}
