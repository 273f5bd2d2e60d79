package org.quorate.simulator.clusterfs;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * A counterexample of the Spin model, as bin/test-epoch-model stores it: the line "cluster" with
 * the four numbers below, then lines of a {@link Step} and its hosts.
 *
 * @param deviceVotes 0 without a quorum device
 * @param firstVotes the votes of host 1; each other host has one
 * @param removedVotes those that were removed from the configuration before the first round
 */
record Trail(
    int hosts, int deviceVotes, int firstVotes, int removedVotes, List<Trail.Round> rounds) {
  enum Step {
    /** A round begins with these members. */
    ROUND,
    /** Their processes left the previous round's group before that. */
    REJOIN,
    /** Corosync counts these hosts, and the device votes for them. It refuses the others, ... */
    VOTE,
    /** ... except these, which are paused and lose their connection to it. */
    PAUSE,
    /** An operator lowers the expected votes to those of these hosts. */
    LOWER,
    /** These hosts left the ring, and are still counted after the members' second heartbeat. */
    RECOUNT,
    /** Their processes leave the group. */
    LEAVE,
    /** Their processes are silent, and do not receive their exclusion. */
    EXCLUDE,
    /** These members take the leader's tree, and the round ends before they learn the votes. */
    ADOPT,
    /** The epoch opens, and these members store it. */
    ENTER,
    /** These members store a change that may be lost. */
    UNTRACKED,
    /** These members store a change, which is acknowledged. */
    CHANGE,
    /** Their processes crash at the end of the round. */
    RESTART,
    /** These hosts stay in their open epoch during the round, and then have quorum again, ... */
    REGAIN,
    /** ... with the expected votes lowered to those of these hosts. */
    EXPECT
  }

  record Round(Map<Step, SortedSet<Integer>> steps) {
    /** Empty if the round has no such step. */
    SortedSet<Integer> hosts(Step step) {
      return steps.getOrDefault(step, new TreeSet<>());
    }

    boolean has(Step step) {
      return steps.containsKey(step);
    }
  }

  static Trail named(String name) {
    try (InputStream in = Trail.class.getResourceAsStream("trails/" + name + ".txt")) {
      return parse(
          new String(Objects.requireNonNull(in, name).readAllBytes(), StandardCharsets.UTF_8));
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }

  private static Trail parse(String text) {
    List<String> lines = text.lines().toList();
    List<Round> rounds = new ArrayList<>();
    for (String line : lines.subList(1, lines.size())) {
      Step step = Step.valueOf(line.substring(0, line.indexOf(' ')).toUpperCase(Locale.ROOT));
      if (step == Step.ROUND) {
        rounds.add(new Round(new EnumMap<>(Step.class)));
      }
      rounds.getLast().steps().put(step, new TreeSet<>(numbers(line)));
    }
    List<Integer> cluster = numbers(lines.getFirst());
    return new Trail(cluster.get(0), cluster.get(1), cluster.get(2), cluster.get(3), rounds);
  }

  private static List<Integer> numbers(String line) {
    return Stream.of(line.split(" ")).skip(1).map(Integer::valueOf).toList();
  }
}
