package org.quorate.clusterfs.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.clusterfs.client.ClusterEvent;
import org.quorate.clusterfs.client.ClusterFsView;
import org.quorate.clusterfs.client.LockHolder;
import org.quorate.clusterfs.client.Watch;
import org.quorate.model.NodeName;
import org.quorate.testing.Suite;
import org.quorate.tree.batch.BatchResult;
import org.quorate.tree.batch.BatchSocket;
import org.quorate.tree.batch.BatchStep;
import org.quorate.tree.batch.Steps;

/** Three daemons on a real Corosync. Each test has a new cluster. */
@Tag(Suite.CLUSTERFS)
class ThreeNodesTest {
  private RealCluster cluster;

  @BeforeEach
  void form(@TempDir Path dir) throws Exception {
    cluster = new RealCluster(dir, 3);
    for (int i = 1; i <= 3; i++) {
      cluster.startCorosync(i);
      cluster.startDaemon(i);
    }
    cluster.awaitHealthy();
  }

  @AfterEach
  void end() throws Exception {
    System.out.println(cluster.logs());
    cluster.close();
  }

  private Path at(int node, String path) {
    return cluster.pve(node).resolve(path);
  }

  private void awaitContent(int node, String path, String content) {
    await()
        .atMost(Duration.ofSeconds(90))
        .pollInterval(Duration.ofMillis(2))
        .ignoreExceptions()
        .until(() -> Files.readString(at(node, path)).equals(content));
  }

  @Test
  void theThreadsAChangePassesThroughHaveCorosyncsPriority() throws Exception {
    await().untilAsserted(() -> assertRaised(Priorities.of(cluster.daemon(1))));
  }

  private static void assertRaised(List<String> known) {
    assertThat(known).contains("engine 2 99", "fuse-reader 2 99", "VM Thread 2 99");
    assertThat(known).anyMatch(thread -> thread.startsWith("cpg-") && thread.endsWith(" 2 99"));
    assertThat(known).contains("history 0 0");
  }

  @Test
  void whatOneNodeWritesTheOthersReadAtOnce() throws Exception {
    Files.createDirectories(at(1, "nodes/pve1/qemu-server"));
    for (int i = 0; i < 20; i++) {
      Files.writeString(at(1, "nodes/pve1/qemu-server/100.conf"), "memory: " + i + "\n");
      awaitContent(2, "nodes/pve1/qemu-server/100.conf", "memory: " + i + "\n");
      awaitContent(3, "nodes/pve1/qemu-server/100.conf", "memory: " + i + "\n");
    }
    assertThat(Files.readString(at(3, ".vmlist"))).contains("\"100\": { \"node\": \"pve1\"");
    assertThatThrownBy(
            () -> {
              Files.createDirectories(at(2, "nodes/pve2/qemu-server"));
              Files.writeString(at(2, "nodes/pve2/qemu-server/100.conf"), "a second one");
            })
        .isInstanceOf(FileAlreadyExistsException.class);
    Files.createDirectories(at(2, "nodes/pve2/qemu-server"));
    Files.move(
        at(3, "nodes/pve1/qemu-server/100.conf"),
        at(3, "nodes/pve2/qemu-server/100.conf"),
        StandardCopyOption.ATOMIC_MOVE);
    awaitContent(2, "qemu-server/100.conf", "memory: 19\n");
  }

  @Test
  void aBatchIsOneChangeThatEveryMountShowsAndOpenFilesKeepTheirContent() throws Exception {
    Path mount = Path.of("/etc/pve");
    Files.writeString(at(2, "file"), "old");
    Files.writeString(at(2, "gone"), "");
    List<BatchStep> steps =
        List.of(
            new BatchStep.Replace("file", "longer".getBytes(StandardCharsets.UTF_8)),
            new BatchStep.Remove("gone"),
            new BatchStep.Move("absent", "file"));
    try (BatchSocket socket = new BatchSocket(mount, cluster.socket(2));
        BatchSocket other = new BatchSocket(Path.of("/other"), cluster.socket(2));
        InputStream open = Files.newInputStream(at(2, "file"))) {
      assertThat(other.send(Path.of("/other"), Steps.of(steps), BatchSocket.PATIENCE)).isEmpty();
      assertThat(Files.size(at(2, "file"))).as("now cached by the kernel").isEqualTo(3);
      BatchResult result = socket.send(mount, Steps.of(steps), BatchSocket.PATIENCE).orElseThrow();
      assertThat(result.done()).isEqualTo(2);
      assertThat(result.unknown()).isZero();
      assertThat(Files.size(at(2, "file"))).isEqualTo(6);
      assertThat(at(2, "gone")).doesNotExist();
      assertThat(open).hasContent("old");
      assertThat(Priorities.of(cluster.daemon(2))).contains("batches 2 99");
    }
    awaitContent(1, "file", "longer");
    awaitContent(3, "file", "longer");
    assertThat(cluster.client(2).history("file", 1).getFirst().user()).isEqualTo("root");
  }

  @Test
  void whatThreeNodesAppendToOneFileIsAllThere() throws Exception {
    Files.writeString(at(1, "notes"), "");
    awaitContent(2, "notes", "");
    awaitContent(3, "notes", "");
    try (ExecutorService nodes = Executors.newFixedThreadPool(3)) {
      List<Future<?>> writers = new ArrayList<>();
      for (int node = 1; node <= 3; node++) {
        Path file = at(node, "notes");
        String from = "node " + node + " line ";
        writers.add(
            nodes.submit(() -> {
              for (int line = 0; line < 20; line++) {
                Files.writeString(file, from + line + "\n", StandardOpenOption.APPEND);
              }
              return null;
            }));
      }
      for (Future<?> writer : writers) {
        writer.get();
      }
    }
    // A majority without node 1 may have acknowledged the last line.
    await().untilAsserted(() -> assertThat(Files.readAllLines(at(1, "notes"))).hasSize(60));
    List<String> lines = Files.readAllLines(at(1, "notes"));
    assertThat(lines).hasSize(60).doesNotHaveDuplicates();
    for (int node = 1; node <= 3; node++) {
      String from = "node " + node + " line ";
      assertThat(lines.stream().filter(line -> line.startsWith(from)))
          .containsExactlyElementsOf(IntStream.range(0, 20).mapToObj(i -> from + i).toList());
    }
    awaitContent(2, "notes", String.join("\n", lines) + "\n");
  }

  @Test
  void aLockHasOneHolderAndIsBrokenOnEveryNodeByItsDigest() throws Exception {
    Files.createDirectories(at(1, "priv/lock"));
    await().until(() -> Files.exists(at(2, "priv/lock")));
    Files.createDirectory(at(2, "priv/lock/test"));
    await().until(() -> Files.exists(at(1, "priv/lock/test")));
    assertThatThrownBy(() -> Files.createDirectory(at(1, "priv/lock/test")))
        .isInstanceOf(FileAlreadyExistsException.class);
    assertThat(cluster.space(1).run("touch", "/etc/pve/priv/lock/test"))
        .contains("Permission denied");
    assertThat(cluster.space(2).run("touch", "/etc/pve/priv/lock/test")).isEqualTo("0");
    await()
        .untilAsserted(() ->
            assertThat(cluster.client(1).lockHolder("priv/lock/test"))
                .isEqualTo(cluster.client(2).lockHolder("priv/lock/test")));
    LockHolder holder = cluster.client(1).lockHolder("priv/lock/test").orElseThrow();
    assertThat(holder.nodeid()).isEqualTo(2);
    assertThat(cluster.client(3).lockBreak("priv/lock/test", holder.digest())).isTrue();
    await().until(() -> !Files.exists(at(2, "priv/lock/test")));
    assertThat(cluster.client(1).lockBreak("priv/lock/test", holder.digest())).isFalse();
  }

  @Test
  void statusAndLogReachEveryNode() throws Exception {
    cluster.client(1).statusSet("lab", new byte[] {1, 2, 3});
    cluster.client(2).log(6, "root@pam", "lab", "said on two");
    await()
        .untilAsserted(() -> {
          assertThat(cluster.client(3).statusGet(new NodeName("pve1"), "lab"))
              .hasValueSatisfying(v -> assertThat(v).containsExactly(1, 2, 3));
          assertThat(cluster.client(3).logGet(20))
              .anyMatch(e -> e.message().equals("said on two") && e.node().equals("pve2"));
        });
  }

  @Test
  void aKilledDaemonMissesNothingWhenItIsBack() throws Exception {
    NodeName two = new NodeName("pve2");
    ClusterFsView onThree = new ClusterFsView(cluster.client(3));
    cluster.client(2).statusSet("before", new byte[] {1});
    await().until(() -> onThree.current(two, "before").isPresent());
    cluster.killDaemon(2);
    Files.writeString(at(1, "while-away"), "written meanwhile");
    cluster.startDaemon(2);
    awaitContent(2, "while-away", "written meanwhile");
    cluster.awaitHealthy();
    Files.writeString(at(2, "back"), "again");
    awaitContent(3, "back", "again");
    await().until(() -> onThree.current(two, "before").isEmpty());
    assertThat(onThree.published(two, "before")).as("the last known value").isPresent();
  }

  @Test
  void aKilledCorosyncMakesItsNodeReadOnlyUntilItIsBack() throws Exception {
    List<ClusterEvent> events = new CopyOnWriteArrayList<>();
    try (Watch watch = cluster.client(3).watch(events::add)) {
      await().until(() -> events.size() >= 2);
      long killed = System.nanoTime();
      cluster.killCorosync(3);
      await()
          .pollInterval(Duration.ofMillis(1))
          .until(
              () -> events.getLast() instanceof ClusterEvent.Info info && !info.info().quorate());
      System.out.printf(
          "own corosync killed: watcher told after %,d us%n", (System.nanoTime() - killed) / 1000);
    }
    assertThatThrownBy(() -> Files.writeString(at(3, "no"), "x"))
        .isInstanceOf(AccessDeniedException.class);
    assertThat(cluster.space(3).run("stat", "-c", "%a", "/etc/pve/corosync.conf", "/etc/pve"))
        .isEqualTo("0 440\n555");
    Files.writeString(at(1, "majority-goes-on"), "yes");
    cluster.startCorosync(3);
    awaitContent(3, "majority-goes-on", "yes");
    cluster.awaitHealthy();
    Files.writeString(at(3, "yes"), "x");
  }

  @Test
  void anIsolatedNodeIsReadOnlyAndTakesTheMajoritysDataWhenHealed() throws Exception {
    List<ClusterEvent> events = new CopyOnWriteArrayList<>();
    try (Watch watch = cluster.client(1).watch(events::add)) {
      await().until(() -> events.size() >= 2);
      long cut = System.nanoTime();
      cluster.isolate(3, true);
      await()
          .pollInterval(Duration.ofMillis(1))
          .until(() ->
              events.getLast() instanceof ClusterEvent.Info info
                  && info.info().nodes().stream().filter(n -> n.member()).count() == 2);
      System.out.printf(
          "node cut off: the majority's watcher told after %,d ms%n",
          (System.nanoTime() - cut) / 1_000_000);
    }
    await().until(() -> !cluster.client(3).info().quorate());
    assertThatThrownBy(() -> Files.writeString(at(3, "minority"), "x"))
        .isInstanceOf(FileSystemException.class);
    Files.writeString(at(2, "of-the-majority"), "x");
    cluster.isolate(3, false);
    awaitContent(3, "of-the-majority", "x");
    cluster.awaitHealthy();
    assertThat(at(1, "minority")).doesNotExist();
    for (int i = 1; i <= 3; i++) {
      assertThat(cluster.client(i).info().version()).isEqualTo(cluster.client(1).info().version());
    }
  }

  /** As when nodes join: each is given its vote by a new corosync.conf. */
  @Test
  void noChangeFailsWhileCorosyncCountsANewVote() throws Exception {
    AtomicBoolean over = new AtomicBoolean();
    Path file = at(1, "busy");
    try (ExecutorService writer = Executors.newSingleThreadExecutor()) {
      Future<Integer> written =
          writer.submit(() -> {
            int count = 0;
            while (!over.get()) {
              Files.writeString(file, "line " + count++);
              Thread.sleep(20); // changes have priority over everything else on the host
            }
            return count;
          });
      try {
        for (String votes : List.of("110", "100", "110", "111")) {
          load(votes);
        }
      } finally {
        over.set(true);
      }
      assertThat(written.get()).isPositive();
    }
    cluster.awaitHealthy();
  }

  /** Loads a corosync.conf in which the nodes have these votes. */
  private void load(String votes) throws Exception {
    long version = cluster.client(1).info().configVersion() + 1;
    String text =
        Files.readString(at(1, "corosync.conf"))
            .replaceFirst("config_version: \\d+", "config_version: " + version);
    for (int node = 1; node <= votes.length(); node++) {
      text =
          text.replaceFirst(
              "nodeid: " + node + "(\\s+)quorum_votes: \\d",
              "nodeid: " + node + "$1quorum_votes: " + votes.charAt(node - 1));
    }
    Files.writeString(at(1, "corosync.conf.new"), text);
    Files.move(at(1, "corosync.conf.new"), at(1, "corosync.conf"), StandardCopyOption.ATOMIC_MOVE);
    for (int i = 1; i <= 3; i++) {
      int node = i;
      await().until(() -> cluster.client(node).info().configVersion() == version);
    }
  }

  @Test
  void aNewCorosyncConfReachesEveryNodeAndIsLoaded() throws Exception {
    long version = cluster.client(2).info().configVersion();
    String text = Files.readString(at(2, "corosync.conf"));
    String newer = text.replace("config_version: " + version, "config_version: " + (version + 1));
    Files.writeString(at(2, "corosync.conf.new"), newer);
    Files.move(at(2, "corosync.conf.new"), at(2, "corosync.conf"), StandardCopyOption.ATOMIC_MOVE);
    for (int i = 1; i <= 3; i++) {
      int node = i;
      await().until(() -> cluster.client(node).info().configVersion() == version + 1);
      assertThat(cluster.space(node).root().resolve("etc/corosync/corosync.conf"))
          .hasContent(newer);
    }
    cluster.awaitHealthy();
  }
}
