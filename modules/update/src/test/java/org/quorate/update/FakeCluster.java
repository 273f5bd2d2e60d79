package org.quorate.update;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.quorate.cluster.status.ClusterResources;
import org.quorate.clusterfs.client.ClusterInfo;
import org.quorate.clusterfs.client.ClusterNode;
import org.quorate.clusterfs.client.ClusterView;
import org.quorate.clusterfs.client.LogEntry;
import org.quorate.clusterfs.client.status.CompressedJson;
import org.quorate.clusterfs.client.status.PublishedStatus;
import org.quorate.ha.files.HaFiles;
import org.quorate.health.checks.ClusterFacts;
import org.quorate.health.node.NodeReport;
import org.quorate.health.node.ReportingNodes;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.tree.Tree;
import org.quorate.update.agent.RunFile;

/** The replicated data of three healthy nodes. VM 100 and CT 200 run on node1. */
public final class FakeCluster implements ClusterView, AutoCloseable {
  public static final long GIB = 1L << 30;
  public static final String RUN_ID = "run";
  public static final String ATTEMPT_ID = "run-1";

  public final Tree tree;
  public final RunFile file;
  public final ClusterFacts facts;
  public final Set<String> offline = new HashSet<>();
  public boolean quorate = true;
  public Instant now = Instant.ofEpochSecond(1_800_000_000);
  private final Map<String, byte[]> values = new HashMap<>();

  public FakeCluster(Path directory) throws IOException {
    tree = new Tree(Files.createDirectories(directory.resolve("pve")), Duration.ofMinutes(1));
    file = new RunFile(tree, (_, edit) -> edit.call());
    facts =
        new ClusterFacts(
            this,
            new ReportingNodes(this, () -> now, () -> 0),
            new ClusterResources(this, tree.root(), _ -> 0),
            new HaFiles(tree),
            () -> now);
    StringBuilder corosync = new StringBuilder("nodelist {\n");
    for (int id = 1; id <= 3; id++) {
      String node = "node" + id;
      corosync.append("node {\nname: %s\nnodeid: %d\nquorum_votes: 1\n}\n".formatted(node, id));
      freeMemory(node, 8 * GIB);
      publish(node, PublishedStatus.GUESTS, "{}");
      report(node, "1.0");
      agent(node, NodeOrder.NONE);
    }
    write("corosync.conf", corosync + "}\nquorum {\nprovider: corosync_votequorum\n}\n");
    write("nodes/node1/qemu-server/100.conf", "memory: 1024\n");
    write("nodes/node1/lxc/200.conf", "memory: 512\n");
    publish(
        "node1",
        PublishedStatus.GUESTS,
        "{\"100\":{\"status\":\"running\"},\"200\":{\"status\":\"running\"}}");
  }

  /** An update that may shut guests down. */
  public static UpdateOptions options(Set<String> ignoredChecks) {
    return new UpdateOptions(true, "", UpdateOptions.Reboot.ALWAYS, true, ignoredChecks, 10);
  }

  /** Stores a run that has brought node1 to a step. */
  public UpdateRun store(String leader, NodeProgress.Step step) {
    long nowMs = now.toEpochMilli();
    return file.edit(_ ->
        new UpdateRun(
            RUN_ID,
            1,
            options(Set.of()),
            UpdateRun.State.RUNNING,
            leader,
            nowMs,
            List.of(NodeProgress.of("node1", nowMs).planned(1, true).in(step, nowMs)),
            UpdateRun.Suspended.NOTHING,
            Message.EMPTY,
            List.of()));
  }

  public UpdateRun run() throws IOException {
    return file.read().orElseThrow();
  }

  public void write(String path, String text) throws IOException {
    Path target = tree.root().resolve(path);
    Files.createDirectories(target.resolveSibling(""));
    Files.writeString(target, text);
  }

  public void freeMemory(String node, long bytes) {
    publish(
        node,
        PublishedStatus.NODE,
        "{\"maxcpu\":8,\"maxmem\":%d,\"mem\":%d}".formatted(16 * GIB, 16 * GIB - bytes));
  }

  /** The node's daemon runs version 1.0. */
  public void report(String node, String installedVersion) {
    NodeReport report =
        new NodeReport(
            now.toEpochMilli(),
            "1.0",
            Optional.of(installedVersion),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty());
    publish(node, NodeReport.KEY, CompressedJson.bytes(report));
  }

  public void agent(String node, NodeOrder done) {
    AgentStatus status = new AgentStatus("boot", ATTEMPT_ID, done, Message.EMPTY, Map.of(), false);
    publish(node, AgentStatus.KEY, CompressedJson.bytes(status));
  }

  public void publish(String node, String key, String value) {
    publish(node, key, value.getBytes(UTF_8));
  }

  public void publish(String node, String key, byte[] value) {
    values.put(node + " " + key, value);
  }

  @Override
  public ClusterInfo info() {
    List<ClusterNode> nodes = IntStream.rangeClosed(1, 3).mapToObj(this::node).toList();
    // The viewer counts as online, and no test takes node3 away.
    return new ClusterInfo(
        new NodeName("node3"), 3, true, quorate, true, false, "test", 1, 1, nodes);
  }

  private ClusterNode node(int id) {
    boolean member = !offline.contains("node" + id);
    return new ClusterNode(new NodeName("node" + id), id, member, member, "");
  }

  @Override
  public Optional<byte[]> published(NodeName node, String key) {
    return Optional.ofNullable(values.get(node.value() + " " + key));
  }

  @Override
  public List<LogEntry> log(int max) {
    return List.of();
  }

  @Override
  public void close() {
    tree.close();
  }
}
