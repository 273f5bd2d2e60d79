package org.quorate.simulator.clusterfs;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.quorate.simulator.clusterfs.fault.AsymmetricLinkLoss;
import org.quorate.simulator.clusterfs.fault.CorosyncRestart;
import org.quorate.simulator.clusterfs.fault.DisturbedRing;
import org.quorate.simulator.clusterfs.fault.EarlierRelease;
import org.quorate.simulator.clusterfs.fault.FailingDisk;
import org.quorate.simulator.clusterfs.fault.Fault;
import org.quorate.simulator.clusterfs.fault.FrozenHost;
import org.quorate.simulator.clusterfs.fault.LowerExpectedVotes;
import org.quorate.simulator.clusterfs.fault.OldDatabase;
import org.quorate.simulator.clusterfs.fault.PacketLoss;
import org.quorate.simulator.clusterfs.fault.Partition;
import org.quorate.simulator.clusterfs.fault.PausedProcess;
import org.quorate.simulator.clusterfs.fault.PowerCut;
import org.quorate.simulator.clusterfs.fault.ProcessCrash;
import org.quorate.simulator.clusterfs.fault.RepeatedStalls;
import org.quorate.simulator.clusterfs.fault.ReplacedHost;
import org.quorate.simulator.clusterfs.fault.SlowDisk;
import org.quorate.simulator.clusterfs.fault.StoppedProcess;
import org.quorate.simulator.clusterfs.fault.WitnessMoves;
import org.quorate.simulator.clusterfs.world.World;

/**
 * The plan of one run: a cluster and its fault schedule.
 *
 * @param troubleMs from the start of the workload until all faults are healed
 * @param quietPercent how often a user pauses
 * @param patient users start only after all daemons have first formed a cluster
 */
public record Plan(
    World.Shape shape, List<Trouble> troubles, long troubleMs, int quietPercent, boolean patient) {
  private static final int SHORT_MS = 12_000;

  /** Long enough for locks to expire. */
  private static final int LONG_MS = 200_000;

  private static final int LONG_PERCENT = 4;
  private static final int LOWERED_PERCENT = 6;
  private static final int RESTORED_PERCENT = 6;
  private static final int EARLIER_RELEASE_PERCENT = 15;
  private static final int REPLACED_PERCENT = 15;
  private static final int SICK_MEMBER_PERCENT = 30;
  private static final int SICK_MEMBER_MS = 36_000;
  private static final int STALLS_PERCENT = 12;
  private static final int STALLS_MS = 72_000;
  private static final int PACKET_LOSS_PERCENT = 12;
  private static final int FAULTS_MAX = 8;
  private static final int KINDS = 12;
  private static final int PATIENT_PERCENT = 85;

  /** A fault with its time, counted from the beginning of the workload. */
  public record Trouble(long atMs, long untilMs, Fault fault) {}

  /** Whether an operator lowers the expected votes. */
  boolean lowersVotes() {
    return troubles.stream().anyMatch(trouble -> trouble.fault() instanceof LowerExpectedVotes);
  }

  /** Whether a host loses its promises while other hosts also have faults. */
  boolean forgetsPromises() {
    boolean forgets = troubles.stream().anyMatch(trouble -> trouble.fault() instanceof OldDatabase);
    return forgets
        && !troubles.stream().allMatch(trouble -> trouble.fault() instanceof OldDatabase);
  }

  /** Generates a random plan; each plan enables a random subset of fault types (swarm testing). */
  static Plan random(SplittableRandom random) {
    int hosts =
        switch (random.nextInt(10)) {
          case 0, 1 -> 2;
          case 2, 3, 4, 5 -> 3;
          case 6 -> 4;
          case 7, 8 -> 5;
          default -> random.nextInt(6, World.DRAWN_HOSTS_MAX + 1);
        };
    return random(random, hosts);
  }

  /** The same for a given number of hosts. */
  static Plan random(SplittableRandom random, int hosts) {
    boolean witness = hosts == 2 ? random.nextInt(10) < 7 : random.nextInt(10) < 2;
    boolean longRun = random.nextInt(100) < LONG_PERCENT;
    int troubleMs = longRun ? LONG_MS : SHORT_MS;
    List<Integer> kinds = new ArrayList<>();
    for (int kind = 0; kind < KINDS; kind++) {
      if (random.nextBoolean()) {
        kinds.add(kind);
      }
    }
    List<Trouble> troubles = new ArrayList<>();
    int count = kinds.isEmpty() ? 0 : random.nextInt(1, FAULTS_MAX + 1);
    for (int i = 0; i < count; i++) {
      int kind = kinds.get(random.nextInt(kinds.size()));
      int at = random.nextInt(troubleMs);
      int lasts =
          random.nextInt(10) < 7 ? random.nextInt(50, 6_000) : random.nextInt(50, troubleMs);
      troubles.add(new Trouble(at, at + lasts, fault(kind, random, hosts)));
    }
    if (random.nextInt(100) < LOWERED_PERCENT) {
      int host = random.nextInt(1, hosts + 1);
      troubles.add(new Trouble(troubleMs / 2, troubleMs, new LowerExpectedVotes(host, 1)));
    }
    int quiet = longRun ? 90 : random.nextInt(0, 60);
    boolean patient = random.nextInt(100) < PATIENT_PERCENT;
    if (random.nextInt(100) < RESTORED_PERCENT) {
      int host = random.nextInt(1, hosts + 1);
      troubles.add(new Trouble(troubleMs / 4, troubleMs * 3L / 4, new OldDatabase(host)));
    }
    if (witness && random.nextBoolean()) {
      int host = random.nextInt(1, hosts + 1);
      int at = random.nextInt(troubleMs / 2);
      int until = at + random.nextInt(50, troubleMs / 2);
      troubles.add(new Trouble(at, until, new FrozenHost(host)));
      troubles.add(new Trouble(until - 1, troubleMs, new Partition(Set.of(host))));
    }
    if (random.nextInt(100) < EARLIER_RELEASE_PERCENT) {
      int at = random.nextInt(troubleMs / 2);
      Fault fault = new EarlierRelease(random.nextInt(1, hosts + 1));
      troubles.add(new Trouble(at, at + troubleMs / 2, fault));
    }
    if (hosts > 2 && !witness && random.nextInt(100) < REPLACED_PERCENT) {
      int at = random.nextInt(troubleMs / 2);
      Fault fault = new ReplacedHost(random.nextInt(1, hosts + 1));
      troubles.add(new Trouble(at, at + random.nextInt(50, troubleMs / 2), fault));
    }
    if (witness && !longRun && random.nextInt(100) < SICK_MEMBER_PERCENT) {
      troubles = withSickMember(troubles, random, hosts);
      troubleMs = SICK_MEMBER_MS;
      quiet = Math.max(quiet, 80);
    } else if (!longRun && random.nextInt(100) < STALLS_PERCENT) {
      Fault stalls = RepeatedStalls.random(random.nextInt(1, hosts + 1), random);
      troubles = after(stalls, STALLS_MS, troubles, random);
      troubleMs = STALLS_MS;
      quiet = Math.max(quiet, 90);
    }
    if (random.nextInt(100) < PACKET_LOSS_PERCENT) {
      int at = random.nextInt(troubleMs / 2);
      Fault loss = PacketLoss.random(random.nextInt(1, hosts + 1), random);
      troubles.add(new Trouble(at, random.nextInt(at + 1, troubleMs), loss));
    }
    return new Plan(new World.Shape(hosts, witness), troubles, troubleMs, quiet, patient);
  }

  /** One host fails in a whole cluster and stays in the ring; the other faults begin later. */
  private static List<Trouble> withSickMember(
      List<Trouble> others, SplittableRandom random, int hosts) {
    int host = random.nextInt(1, hosts + 1);
    Fault sickness =
        switch (random.nextInt(4)) {
          case 0 -> new StoppedProcess(host);
          case 1 -> new PausedProcess(host);
          case 2 -> new FailingDisk(host);
          default -> new SlowDisk(host, random.nextInt(2_000, 30_000));
        };
    return after(sickness, SICK_MEMBER_MS, others, random);
  }

  private static List<Trouble> after(
      Fault sickness, int troubleMs, List<Trouble> others, SplittableRandom random) {
    int at = SICK_MEMBER_MS / 6;
    int delay = at + random.nextInt(troubleMs - SICK_MEMBER_MS / 2);
    List<Trouble> all = new ArrayList<>();
    all.add(new Trouble(at, random.nextInt(at + 1, troubleMs), sickness));
    others.forEach(one -> all.add(new Trouble(one.atMs + delay, one.untilMs + delay, one.fault)));
    return all;
  }

  private static Fault fault(int kind, SplittableRandom random, int hosts) {
    int host = random.nextInt(1, hosts + 1);
    return switch (kind) {
      case 0, 1 -> new PowerCut(host);
      case 2, 3 -> new ProcessCrash(host);
      case 4 -> new PausedProcess(host);
      case 5, 6 -> {
        TreeSet<Integer> apart = new TreeSet<>();
        for (int i = random.nextInt(1, hosts); i > 0; i--) {
          apart.add(random.nextInt(1, hosts + 1));
        }
        yield new Partition(apart);
      }
      case 7 -> new AsymmetricLinkLoss(host, 1 + host % hosts);
      case 8 -> new SlowDisk(host, random.nextInt(20, 4_000));
      case 9 ->
          switch (random.nextInt(3)) {
            case 0 -> new FailingDisk(host);
            case 1 -> new DisturbedRing(host);
            default -> new SlowDisk(host, random.nextInt(20, 400));
          };
      case 10 -> new WitnessMoves(host);
      default -> new CorosyncRestart(host);
    };
  }
}
