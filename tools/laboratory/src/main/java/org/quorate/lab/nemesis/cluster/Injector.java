package org.quorate.lab.nemesis.cluster;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.quorate.lab.cluster.NodeShell;
import org.quorate.lab.cluster.PreloadedFaults;
import org.quorate.lab.cluster.PreloadedFaults.Disk;
import org.quorate.lab.network.Cut;
import org.quorate.lab.network.Cuts;
import org.quorate.lab.plan.LabNode;
import org.quorate.lab.plan.LabPaths;
import org.quorate.lab.plan.Network;
import org.quorate.lab.process.ProcessId;
import org.quorate.lab.process.Waiting;
import org.quorate.lab.report.LabFailure;
import tools.jackson.databind.json.JsonMapper;

/** Injects one fault into a running node. */
final class Injector {
  private static final JsonMapper JSON = new JsonMapper();
  private static final String CLUSTERFS = "quorate-clusterfs";
  private static final String HA = "quorate-ha";
  private static final String API = "quorate-api";
  private static final String COROSYNC = "corosync";

  /** More than a lease, than a lock's lifetime, and than any timeout. */
  private static final List<Integer> CLOCK_STEPS_S = List.of(40, 150, 3600);

  /** The time that a command may take to report the node's clock. */
  private static final int CLOCK_TOLERANCE_S = 10;

  /** How far apart the nodes may return from an outage. */
  private static final int RETURN_MAX_S = 20;

  /** The lab's systemctl kills a service after 20 s. */
  private static final Duration COMMAND_LIMIT = Duration.ofSeconds(40);

  /**
   * A fault in effect.
   *
   * @param details what the seed chose, for the output; may be empty
   * @param hit whether the fault was observed to take effect; valid after its end
   * @param end ends the fault, also if the node was reset or is off
   */
  record Injected(String details, BooleanSupplier hit, Runnable end) {}

  private final LabPaths paths;
  private final NodeShell shell;
  private final PreloadedFaults preloaded;
  private final List<LabNode> members;
  private final LabNode node;
  private final LabNode peer;
  private final ProcessId host;

  /** For faults of {@code node}; {@code peer} is any other. */
  Injector(LabPaths paths, List<LabNode> members, LabNode node, LabNode peer) {
    this.paths = paths;
    this.shell = new NodeShell(paths);
    this.preloaded = new PreloadedFaults(paths, node);
    this.members = members;
    this.node = node;
    this.peer = peer;
    this.host = ProcessId.read(paths.pid1(node)).orElseThrow();
  }

  Injected inject(Fault fault, int choice) {
    int stepSeconds = CLOCK_STEPS_S.get(choice % CLOCK_STEPS_S.size());
    return switch (fault) {
      case PAUSE_CLUSTERFS -> pause(CLUSTERFS);
      case PAUSE_HA -> pause(HA);
      case PAUSE_API -> pause(API);
      case PAUSE_COROSYNC -> pause(COROSYNC);
      case CRASH_CLUSTERFS -> crash(CLUSTERFS);
      case CRASH_HA -> crash(HA);
      case CRASH_API -> crash(API);
      case CRASH_COROSYNC -> crash(COROSYNC);
      case STOP_CLUSTERFS -> stop(CLUSTERFS);
      case SLOW_DISK -> disk(Disk.SLOW);
      case HUNG_DISK -> disk(Disk.HUNG);
      case FAILING_DISK -> disk(Disk.FAILING);
      case CLOCK_FORWARD -> stepClock(stepSeconds);
      case CLOCK_BACK -> stepClock(-stepSeconds);
      // The QDevice is on the storage network. If both nodes reached it, neither would be at fault.
      case CUT -> cut(false, Network.LINK0, Network.LINK1, Network.STORAGE);
      case CUT_ONE_WAY -> cut(true, Network.LINK0, Network.LINK1, Network.STORAGE);
      case CUT_LINK -> cut(false, Network.LINK0);
      case CUT_NETWORKS -> cut(false, Network.values());
      case CUT_ALL -> cutAll(choice);
    };
  }

  private Injected pause(String daemon) {
    String pid = pid(daemon);
    boolean hit =
        succeeds("kill", "-STOP", pid)
            && eventually(() -> succeeds("grep", "-q", "^State:.T", "/proc/" + pid + "/status"));
    return new Injected("", () -> hit, () -> succeeds("kill", "-CONT", pid));
  }

  private Injected crash(String daemon) {
    String pid = pid(daemon);
    boolean hit = succeeds("kill", "-KILL", pid) && eventually(() -> !succeeds("kill", "-0", pid));
    return new Injected("", () -> hit, () -> {});
  }

  private Injected stop(String daemon) {
    String pid = pid(daemon);
    var unused = succeeds("systemctl", "stop", daemon); // the node may be fenced meanwhile
    boolean hit = !succeeds("kill", "-0", pid);
    return new Injected("", () -> hit, () -> succeeds("systemctl", "start", daemon));
  }

  private Injected disk(Disk state) {
    int hits = preloaded.diskHits();
    preloaded.setDisk(state);
    return new Injected(
        "", () -> preloaded.diskHits() > hits, () -> preloaded.setDisk(Disk.HEALTHY));
  }

  /** The end of this fault is a step in the other direction. */
  private Injected stepClock(int seconds) {
    boolean reached = Stream.of(CLUSTERFS, HA, API).allMatch(preloaded::reach);
    preloaded.setClockOffset(seconds);
    String time =
        shell
            .command(node, "pvesh", "get", "/nodes/localhost/time", "--output-format", "json")
            .run()
            .out();
    long offset = JSON.readTree(time).path("time").asLong(0) - Instant.now().getEpochSecond();
    boolean hit = reached && Math.abs(offset - seconds) <= CLOCK_TOLERANCE_S;
    return new Injected(
        " by " + Math.abs(seconds) + " s", () -> hit, () -> preloaded.setClockOffset(0));
  }

  private Injected cut(boolean oneWay, Network... networks) {
    Cuts cuts = new Cuts(paths.cutsFile());
    boolean connected = reachesPeer();
    cuts.add(Stream.of(networks).map(network -> new Cut(node, network, oneWay)).toList());
    boolean hit = connected && !reachesPeer();
    return new Injected("", () -> hit, () -> cuts.heal(Optional.of(node)));
  }

  /** The nodes return one after another, this one last. */
  private Injected cutAll(int choice) {
    boolean management = choice % 2 == 0;
    Duration spread = Duration.ofSeconds(choice % (RETURN_MAX_S + 1));
    Cuts cuts = new Cuts(paths.cutsFile());
    boolean connected = reachesPeer();
    cuts.add(
        members,
        Stream.of(Network.values())
            .filter(one -> management || one != Network.MANAGEMENT)
            .toList());
    boolean hit = connected && !reachesPeer();
    return new Injected(
        " (management %s, return within %d s)"
            .formatted(management ? "down" : "up", spread.toSeconds()),
        () -> hit,
        () -> {
          for (LabNode member : members) {
            if (!member.equals(node)) {
              cuts.heal(Optional.of(member));
              Waiting.pause(spread.dividedBy(members.size() - 1));
            }
          }
          cuts.heal(Optional.of(node));
        });
  }

  private boolean reachesPeer() {
    return succeeds("busybox", "ping", "-c", "1", "-W", "1", peer.address(Network.LINK0));
  }

  private String pid(String daemon) {
    return shell
        .pid(node, daemon)
        .orElseThrow(() -> new LabFailure(daemon + " does not run on " + node.name() + "."));
  }

  /** Runs nothing once the node has been reset, because its process IDs then mean others. */
  private boolean succeeds(String... argv) {
    try {
      return host.alive() && shell.command(node, argv).within(COMMAND_LIMIT).run().ok();
    } catch (LabFailure poweredOff) {
      return false;
    }
  }

  private boolean eventually(BooleanSupplier seen) {
    try {
      new Waiting("the signal's effect", node.name(), COMMAND_LIMIT).until(seen);
      return true;
    } catch (LabFailure timeout) {
      return false;
    }
  }
}
