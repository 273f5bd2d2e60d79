package org.quorate.bench.clusterfs;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import org.quorate.bench.node.EtcdProgram;
import org.quorate.bench.node.Measure;
import org.quorate.lab.bare.BareCluster;
import org.quorate.lab.bare.BareNode;
import org.quorate.lab.process.Waiting;
import org.quorate.lab.report.LabFailure;

/**
 * Compares one writer's changes of {@code /etc/pve} with an etcd cluster on the same nodes, network
 * and disk. The writer runs on each node in turn, since both are fastest on their leader.
 */
final class BesideEtcd {
  private static final double REPLACE_MIN = 0.5;
  private static final double IN_PLACE_MIN = 1;
  private static final int PEER_PORT = 2380;
  private static final Duration START_LIMIT = Duration.ofSeconds(30);

  /** For each kind of write: the first client also warms up the daemons. */
  private static final double FIRST_WARM_UP_SECONDS = 3;

  private static final double WARM_UP_SECONDS = 1.5;

  /** The client's JVM has only the compiler that {@code quorate-ha} has. */
  private static final Map<String, String> LIKE_HA =
      Map.of("JAVA_TOOL_OPTIONS", "-XX:TieredStopAtLevel=1");

  private final Report report;
  private final BareCluster nodes;

  BesideEtcd(Report report, BareCluster nodes) {
    this.report = report;
    this.nodes = nodes;
  }

  /**
   * @param seconds for each kind of write, on all nodes together
   */
  void measure(double seconds) {
    List<Process> members = nodes.nodes().stream().map(this::startEtcd).toList();
    Runtime.getRuntime()
        .addShutdownHook(new Thread(() -> members.forEach(Process::destroyForcibly)));
    List<Measure> all = new ArrayList<>();
    try {
      new Waiting("etcd to elect a leader", log(nodes.node(1)).toString(), START_LIMIT)
          .until(() -> nodes.nodes().stream().allMatch(BesideEtcd::isReady));
      for (BareNode node : nodes.nodes()) {
        List<String> arguments =
            List.of(
                EtcdProgram.ETCD,
                Double.toString(seconds / nodes.nodes().size()),
                Double.toString(all.isEmpty() ? FIRST_WARM_UP_SECONDS : WARM_UP_SECONDS));
        all.addAll(Client.start(node, EtcdProgram.class, arguments, LIKE_HA).result());
      }
    } finally {
      members.forEach(member -> member.destroyForcibly().onExit().join());
    }
    report.say("");
    report.say("one writer on each node in turn, 1 kB each, beside a three-node etcd");
    double etcd = rate(all, EtcdProgram.ETCD);
    report.value("etcd: a value stored over gRPC", etcd, "/s", null);
    compare(
        "a file replaced as the daemons do it", rate(all, EtcdProgram.REPLACE), etcd, REPLACE_MIN);
    compare(
        "a file written in place through the mount",
        rate(all, EtcdProgram.IN_PLACE),
        etcd,
        IN_PLACE_MIN);
  }

  private void compare(String what, double rate, double etcd, double wanted) {
    Aim aim = new Aim(String.format(Locale.ROOT, ">= %.1f", wanted), rate / etcd >= wanted);
    report.value(what, rate, "/s", null);
    report.value(what + ", of etcd's rate", rate / etcd, "", aim);
  }

  private static double rate(List<Measure> all, String what) {
    List<Measure> turns = all.stream().filter(turn -> turn.what().equals(what)).toList();
    long failed = turns.stream().mapToLong(Measure::failed).sum();
    if (failed > 0) {
      throw new LabFailure("%d writes of the kind '%s' failed.".formatted(failed, what));
    }
    return turns.stream().mapToLong(Measure::operations).sum()
        * 1e9
        / turns.stream().mapToLong(Measure::nanos).sum();
  }

  /** With etcd's defaults, apart from its addresses. */
  private Process startEtcd(BareNode node) {
    String clients = "http://127.0.0.1:" + EtcdProgram.PORT;
    String cluster =
        nodes.nodes().stream()
            .map(member -> member.name() + "=" + peerUrl(member))
            .collect(Collectors.joining(","));
    return node.start(
        List.of(
            "etcd",
            "--name=" + node.name(),
            "--data-dir=" + node.databaseDirectory().resolveSibling("etcd"),
            "--listen-client-urls=" + clients,
            "--advertise-client-urls=" + clients,
            "--listen-peer-urls=" + peerUrl(node),
            "--initial-advertise-peer-urls=" + peerUrl(node),
            "--initial-cluster=" + cluster),
        log(node),
        Map.of());
  }

  private static String peerUrl(BareNode node) {
    return "http://" + node.address() + ":" + PEER_PORT;
  }

  private static Path log(BareNode node) {
    return node.daemonLog().resolveSibling("etcd.log");
  }

  private static boolean isReady(BareNode node) {
    try {
      return Files.readString(log(node)).contains("ready to serve client requests");
    } catch (IOException starting) {
      return false;
    }
  }
}
