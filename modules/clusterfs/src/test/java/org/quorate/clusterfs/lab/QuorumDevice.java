package org.quorate.clusterfs.lab;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A cluster's quorum device: corosync-qnetd on the witness, corosync-qdevice on the nodes. */
final class QuorumDevice {
  /**
   * No real-time priority: Corosync rotates its token continuously until the device has voted, and
   * other nodes and other tests' clusters share the CPUs here.
   */
  static final List<String> COROSYNC =
      List.of(
          "setsid",
          "bash",
          "-c",
          "echo -20 >/proc/self/autogroup;"
              + " exec nice -n -20 setpriv --bounding-set -sys_nice corosync -f");

  private static final Duration PATIENCE = Duration.ofSeconds(30);

  private final RealCluster cluster;
  private final Path witnessLog;
  private final Map<Integer, Process> devices = new HashMap<>();
  private Process witness;

  QuorumDevice(RealCluster cluster, Path dir) {
    this.cluster = cluster;
    this.witnessLog = dir.resolve("qnetd.log");
  }

  /**
   * The content of the section {@code quorum} of corosync.conf; without TLS, so no certificates are
   * needed.
   */
  static String configuration(String host) {
    return """
      device {
        model: net
        votes: 1
        net {
          tls: off
          host: %s
          algorithm: ffsplit
        }
      }
    """
        .formatted(host);
  }

  void startWitness() throws IOException, InterruptedException {
    cluster.witness().run("mkdir", "-p", "/run/corosync-qnetd");
    witness = cluster.witness().start(witnessLog, List.of("corosync-qnetd", "-f", "-s", "off"));
  }

  /** Before Corosync starts: adds a heuristic that lets {@link #delayVotes} work on this node. */
  void addHeuristic(int node) throws IOException {
    Path directory = cluster.space(node).root().resolve("etc/corosync");
    Files.writeString(directory.resolve("heuristic"), "true\n");
    Path file = directory.resolve("corosync.conf");
    String heuristics = "heuristics {\nmode: sync\nexec_wait: /bin/sh /etc/corosync/heuristic\n}\n";
    Files.writeString(file, Files.readString(file).replace("net {", heuristics + "net {"));
  }

  /** Corosync accepts no message while it waits for the vote of a new ring. */
  void delayVotes(int node, Duration delay) throws IOException {
    Files.writeString(
        cluster.space(node).root().resolve("etc/corosync/heuristic"),
        "sleep " + delay.toSeconds() + "\n");
  }

  void killWitness() throws InterruptedException {
    witness.destroyForcibly().waitFor();
  }

  /** Starts the device once Corosync responds; otherwise the device would exit. */
  void start(int node) throws IOException, InterruptedException {
    Space space = cluster.space(node);
    await()
        .atMost(PATIENCE)
        .until(() -> space.run("corosync-cmapctl", "-g", "totem.version").startsWith("0"));
    space.run("mkdir", "-p", "/run/corosync-qdevice");
    devices.put(node, space.start(cluster.log(node, "qdevice"), List.of("corosync-qdevice", "-f")));
  }

  void kill(int node) throws InterruptedException {
    devices.get(node).destroyForcibly().waitFor();
  }

  /** As systemd stops it. */
  void stop(int node) throws InterruptedException {
    devices.get(node).destroy();
    devices.get(node).waitFor();
  }
}
