package org.quorate.simulator.clusterfs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.quorate.clusterfs.DeviceLink;
import org.quorate.clusterfs.Group;
import org.quorate.clusterfs.epoch.Rules;
import org.quorate.clusterfs.epoch.Safeguard;
import org.quorate.clusterfs.wire.EpochMessage;
import org.quorate.simulator.clusterfs.world.BrokenRules;
import org.quorate.testing.Seeds;

/**
 * Replays the counterexamples of the Spin model (docs/internals/epoch-model.md): the real machines
 * lose an acknowledged change without the rule, and keep it with the rule.
 */
class EpochModelTest {
  /** A seed decides the delays, and a few let a process rejoin before the trail continues. */
  private static final int SEEDS_TO_LOSE = 20;

  /** The trails that lose a change although no rule is broken. */
  private static final List<String> LIMITS = List.of("one-node-majority", "two-removed-votes");

  /** The trail that loses a change only if a second rule is broken too. */
  private static final String GUARDED_TWICE = "regain-lowered";

  /** The rule that each trail needs to be broken. */
  private static final Map<String, BrokenRules> FAULTS = new TreeMap<>();

  static {
    omit("early-unbroken", Safeguard.EPOCH_IS_STORED);
    omit("lowered-is-strong", Safeguard.LOWERED_IS_WEAK);
    omit("weak-unbroken", Safeguard.WEAK_DISCONTINUES);
    omit("leaver-unbroken", Safeguard.LEAVING_DISCONTINUES);
    omit("unnoticed-silence", Safeguard.SILENCE_DISCONTINUES);
    omit("absence-suffices", Safeguard.ABSENCE_NEEDS_EVIDENCE);
    omit("any-outsider", Safeguard.OUTSIDERS_NEED_EVIDENCE);
    omit("stale-evidence", Safeguard.EVIDENCE_ENDS_WITH_RING);
    omit("removed-node", Safeguard.ONE_VOTE_MAY_GO);
    omit("recount-suffices", Safeguard.RECOUNT_NEEDS_LAST_EPOCH);
    omit("regain-unconfirmed", Safeguard.REGAIN_NEEDS_REQUEST);
    FAULTS.put(
        "no-device-guard",
        new BrokenRules() {
          @Override
          public DeviceLink link(DeviceLink really) {
            return new DeviceLink.Up("always", 0);
          }
        });
    FAULTS.put(
        "missed-refusal",
        new BrokenRules() {
          @Override
          public boolean quorate(boolean really) {
            return true;
          }
        });
    FAULTS.put(
        "rank-by-epoch",
        new BrokenRules() {
          /** Without these announcements the members elect as 0.3.0 does. */
          @Override
          public boolean carries(int host, Group group, byte[] message) {
            return group != Group.DCDB || !TrailPlayer.isKind(message, EpochMessage.Kind.BATCHES);
          }
        });
  }

  private static void omit(String trail, Safeguard safeguard) {
    FAULTS.put(trail, without(safeguard));
  }

  private static BrokenRules without(Safeguard... safeguards) {
    return new BrokenRules() {
      @Override
      public Rules rules() {
        return Rules.without(safeguards);
      }
    };
  }

  static Stream<String> faults() {
    return FAULTS.keySet().stream();
  }

  private static Stream<String> losses(String trail, BrokenRules broken, int seeds) {
    return LongStream.rangeClosed(1, seeds)
        .boxed()
        .flatMap(seed ->
            TrailPlayer.lostFiles(Trail.named(trail), broken, seed).stream()
                .map(file -> file + ", seed " + seed));
  }

  @ParameterizedTest
  @MethodSource("faults")
  void aChangeIsLostOnlyWithoutTheRule(String trail) {
    assertThat(losses(trail, FAULTS.get(trail), SEEDS_TO_LOSE).findFirst())
        .as("a loss in %s without the rule", trail)
        .isPresent();
    assertThat(losses(trail, BrokenRules.NONE, Seeds.repetitions(2, 100)))
        .as("losses in %s with the rule", trail)
        .isEmpty();
  }

  /**
   * Unlike the model, the machines lose nothing in this trail without its rule. Lowered votes would
   * let the node acknowledge its request alone, but the request must first be ordered, and the ring
   * of its epoch is broken.
   */
  @Test
  void regainingUnderLoweredVotesLosesAChangeOnlyWithoutBothRules() {
    Safeguard votes = Safeguard.REGAIN_NEEDS_CONFIGURED_VOTES;
    Safeguard request = Safeguard.REGAIN_NEEDS_REQUEST;
    assertThat(losses(GUARDED_TWICE, without(votes, request), SEEDS_TO_LOSE).findFirst())
        .as("a loss without both rules")
        .isPresent();
    for (BrokenRules broken : List.of(without(votes), without(request), BrokenRules.NONE)) {
      assertThat(losses(GUARDED_TWICE, broken, Seeds.repetitions(2, 100)))
          .as("losses without %s", broken.rules().omitted())
          .isEmpty();
    }
  }

  /** In about one run of ten, a node enters the common epoch before it learns the new votes. */
  @Test
  void votesThatWereLoweredBeforeARoundDoNotCountInIt() {
    assertThat(losses("weak-unbroken", BrokenRules.NONE, 60)).isEmpty();
  }

  /** When this fails, the limit is gone: remove it from the documents. */
  @ParameterizedTest
  @FieldSource("LIMITS")
  void aKnownLimitLosesAChange(String trail) {
    assertThat(losses(trail, BrokenRules.NONE, SEEDS_TO_LOSE).findFirst()).isPresent();
  }

  @Test
  void everyCounterexampleIsReplayed() throws IOException {
    List<String> searches = Files.readAllLines(Path.of("src/test/spin/searches.txt"));
    assertThat(
            searches.stream()
                .filter(line -> line.startsWith("fails "))
                .map(line -> line.split(" +")[1]))
        .containsExactlyInAnyOrderElementsOf(
            Stream.of(FAULTS.keySet(), LIMITS, List.of(GUARDED_TWICE))
                .flatMap(Collection::stream)
                .toList());
  }
}
