package org.quorate.guest.replication;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import org.quorate.guest.replication.Replica.Input;
import org.quorate.guest.replication.Replica.Phase;

/**
 * A guest that writes to two disks, and the node that keeps their replica: the machines decide, and
 * at any step a node, a daemon or an answer is lost.
 */
final class ReplicatedWorld {
  private static final int DISKS = 2;
  private static final int BLOCKS = 6;
  private static final int JOB = 0;

  private final Random random;
  private final List<String> story = new ArrayList<>();
  private double trouble = 0.04;
  private boolean careful = true;
  private int written;
  private int wholeRounds;
  private int resumedRounds;

  private final int[][] disks = new int[DISKS][BLOCKS];
  private final List<Map<String, BitSet>> bitmaps = new ArrayList<>();
  private final Map<String, int[][]> moments = new HashMap<>();

  private Point latest = Point.of(0, 0);

  private Replica replica = Replica.NONE;
  private int[][] kept = new int[DISKS][BLOCKS];

  /** What arrives: a block that did not come is null, and the replica's shows through. */
  private Integer[][] arriving = new Integer[DISKS][BLOCKS];

  /** The source's daemon, or its guest, is gone in the middle of a round. */
  private static final class Lost extends RuntimeException {
    private static final long serialVersionUID = 1L;
  }

  ReplicatedWorld(long seed) {
    random = new Random(seed);
    for (int disk = 0; disk < DISKS; disk++) {
      bitmaps.add(new TreeMap<>());
    }
  }

  /** A target that writes what comes into the replica itself. */
  ReplicatedWorld withoutCare() {
    careful = false;
    return this;
  }

  void endTrouble() {
    trouble = 0;
    story.add("the trouble ends");
  }

  int wholeRounds() {
    return wholeRounds;
  }

  int resumedRounds() {
    return resumedRounds;
  }

  String story() {
    return String.join("\n", story);
  }

  private boolean happens() {
    return random.nextDouble() < trouble;
  }

  /** The guest goes on, and things break. */
  private void meanwhile() {
    for (int i = random.nextInt(3); i > 0; i--) {
      int disk = random.nextInt(DISKS);
      int block = random.nextInt(BLOCKS);
      disks[disk][block] = ++written;
      bitmaps.get(disk).values().forEach(bitmap -> bitmap.set(block));
    }
    if (happens()) {
      story.add("the target restarts in " + replica.phase());
      if (replica.phase() == Phase.WRITING) {
        arriving = new Integer[DISKS][BLOCKS];
      }
      replica = replica.step(Input.RESTART, Optional.empty());
    }
    if (happens()) {
      story.add("the source's daemon dies");
      throw new Lost();
    }
    if (happens()) {
      story.add("the source loses its power");
      bitmaps.forEach(Map::clear);
      throw new Lost();
    }
    requireWhole();
  }

  /** What whoever needs the replica now would get. */
  private int[][] found() {
    return replica.phase() == Phase.COMPLETE ? merged() : kept;
  }

  private int[][] merged() {
    int[][] merged = new int[DISKS][];
    for (int disk = 0; disk < DISKS; disk++) {
      merged[disk] = kept[disk].clone();
      for (int block = 0; block < BLOCKS; block++) {
        Integer came = arriving[disk][block];
        merged[disk][block] = came == null ? merged[disk][block] : came;
      }
    }
    return merged;
  }

  private void requireWhole() {
    Optional<Point> shown =
        replica.phase() == Phase.COMPLETE ? replica.arriving() : replica.whole();
    if (shown.isPresent()) {
      int[][] moment = moments.getOrDefault(shown.get().id(), new int[0][]);
      if (!Arrays.deepEquals(found(), moment)) {
        throw new AssertionError(
            "the replica is "
                + Arrays.deepToString(found())
                + ", its moment was "
                + Arrays.deepToString(moment));
      }
    }
  }

  void requireUpToDate() {
    requireWhole();
    if (!replica.has(latest)) {
      throw new AssertionError("the last round did not bring it up to date");
    }
  }

  void round() {
    Round round = Round.begin(0);
    Sent sent = new Sent();
    story.add("a round begins");
    try {
      while (!round.over()) {
        meanwhile();
        Round.Answer answer = sent.carryOut(round.stage());
        story.add(round.stage() + " " + answer);
        round = round.answered(answer, "trouble", answer == Round.Answer.UNKNOWN ? 99_999_999 : 0);
      }
      wholeRounds += round.stage() == Round.Stage.WHOLE ? 1 : 0;
    } catch (Lost gone) {
      story.add("the round is gone");
    }
  }

  /** One round's work, in pieces as small as what can be lost. */
  private final class Sent {
    private Replica there = Replica.NONE;
    private Point point = Point.of(0, 0);
    private final List<Basis> bases = new ArrayList<>();
    private final List<BitSet> left = new ArrayList<>();
    private int[][] moment = new int[0][];

    Round.Answer carryOut(Round.Stage stage) {
      return switch (stage) {
        case ASK -> ask();
        case TAKE -> take();
        case SEND -> send();
        case COMMIT -> commit();
        case KEEP -> keep();
        case WHOLE, FAILED -> throw new IllegalStateException();
      };
    }

    private Round.Answer ask() {
      if (replica.phase() == Phase.COMPLETE) {
        apply();
        return Round.Answer.GOING_ON;
      }
      there = replica;
      return happens() ? Round.Answer.NOT_DONE : Round.Answer.DONE;
    }

    private Round.Answer take() {
      for (Map<String, BitSet> own : bitmaps) {
        Basis.useless(JOB, there, own.keySet()).forEach(own::remove);
        bases.add(Basis.of(JOB, there, own.keySet()));
      }
      resumedRounds += bases.contains(Basis.REST) ? 1 : 0;
      point = Point.of(random.nextLong(), 0);
      latest = point;
      replica = replica.step(Input.OPEN, Optional.of(point));
      for (int disk = 0; disk < DISKS; disk++) {
        if (bases.get(disk) != Basis.REST) {
          arriving[disk] = new Integer[BLOCKS];
        }
        Optional<String> name = bases.get(disk).bitmap(JOB, there);
        BitSet all = new BitSet();
        all.set(0, BLOCKS);
        Map<String, BitSet> own = bitmaps.get(disk);
        left.add(name.map(n -> (BitSet) own.getOrDefault(n, all).clone()).orElse(all));
        own.put(Basis.since(JOB, point), new BitSet());
      }
      moment = new int[][] {disks[0].clone(), disks[1].clone()};
      moments.put(point.id(), moment);
      return Round.Answer.DONE;
    }

    private Round.Answer send() {
      for (int disk = 0; disk < DISKS; disk++) {
        for (int block = left.get(disk).nextSetBit(0); block >= 0; ) {
          meanwhile();
          boolean open =
              replica.phase() == Phase.WRITING && replica.arriving().equals(Optional.of(point));
          if (!open || happens()) {
            return Round.Answer.NOT_DONE;
          }
          if (careful) {
            arriving[disk][block] = moment[disk][block];
          } else {
            kept[disk][block] = moment[disk][block];
          }
          left.get(disk).clear(block);
          block = left.get(disk).nextSetBit(0);
        }
      }
      return Round.Answer.DONE;
    }

    private Round.Answer commit() {
      boolean arrived =
          replica.phase() == Phase.WRITING && replica.arriving().equals(Optional.of(point));
      if (arrived) {
        replica = replica.step(Input.COMPLETE, Optional.empty());
      }
      if (happens()) {
        return Round.Answer.UNKNOWN;
      }
      if (!replica.has(point)) {
        return Round.Answer.NOT_DONE;
      }
      if (random.nextBoolean()) {
        apply();
      }
      return Round.Answer.DONE;
    }

    private Round.Answer keep() {
      for (int disk = 0; disk < DISKS; disk++) {
        Map<String, BitSet> own = bitmaps.get(disk);
        BitSet lacking = (BitSet) left.get(disk).clone();
        lacking.or(own.getOrDefault(Basis.since(JOB, point), new BitSet()));
        own.put(Basis.lacking(JOB, point), lacking);
      }
      meanwhile();
      boolean arriving =
          replica.phase() == Phase.WRITING && replica.arriving().equals(Optional.of(point));
      if (!arriving) {
        return Round.Answer.NOT_DONE;
      }
      replica = replica.step(Input.KEEP, Optional.empty());
      return Round.Answer.DONE;
    }
  }

  /** May be broken off between two blocks, and begins anew then. */
  private void apply() {
    int[][] goal = merged();
    for (int disk = 0; disk < DISKS; disk++) {
      for (int block = 0; block < BLOCKS; block++) {
        kept[disk][block] = goal[disk][block];
        if (happens()) {
          return;
        }
      }
    }
    arriving = new Integer[DISKS][BLOCKS];
    replica = replica.step(Input.APPLIED, Optional.empty());
  }
}
