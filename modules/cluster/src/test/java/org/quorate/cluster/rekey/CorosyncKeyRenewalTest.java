package org.quorate.cluster.rekey;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.cluster.config.ClusterFiles;
import org.quorate.cluster.config.ClusterState;
import org.quorate.cluster.config.ExposedKey;
import org.quorate.cluster.config.QuorumGuard;
import org.quorate.clusterfs.client.ClusterInfo;
import org.quorate.clusterfs.client.ClusterNode;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;

/**
 * Three nodes replace their key. Corosync is modelled as 3.1 behaves: a ring consists of the nodes
 * that run with the same key, and at a reload each of them reads its own file.
 */
class CorosyncKeyRenewalTest {
  private static final String CONF =
      """
      totem {
        cluster_name: demo
        config_version: 1
      }
      nodelist {
      %s}
      """;

  @TempDir private Path directory;
  private final List<Node> nodes = new ArrayList<>();
  private Path etcPve;

  /** The requests and reloads until all daemons die. */
  private final AtomicInteger stepsLeft = new AtomicInteger(Integer.MAX_VALUE);

  private volatile boolean split;

  private final class Node implements LocalCorosyncKey.Daemon {
    final NodeName name;
    final ClusterFiles files;
    final CorosyncKeyRenewal renewal;
    volatile String running;
    volatile boolean online = true;
    volatile boolean canReload = true;
    volatile boolean reloaded = true;
    volatile Predicate<KeyRequest> answers = _ -> true;

    Node(int id, String conf, byte[] key) throws IOException {
      name = new NodeName("node" + id);
      files = new ClusterFiles(etcPve, directory.resolve(name.value()), directory);
      files.writeLocal(conf.getBytes(UTF_8), key);
      running = stored();
      renewal =
          new CorosyncKeyRenewal(
              files,
              new ClusterState(this::info, () -> true),
              this,
              (_, to, request) -> {
                Node other =
                    nodes.stream().filter(node -> node.name.equals(to)).findFirst().orElseThrow();
                step();
                if (!other.online || !other.answers.test(request)) {
                  throw new IOException("no answer");
                }
                return other.renewal.local().answer(request);
              });
    }

    String stored() throws IOException {
      return HexFormat.of().formatHex(Files.readAllBytes(files.authKey()));
    }

    boolean sees(Node other) {
      return other.online && other.running.equals(running);
    }

    ClusterInfo info() {
      return new ClusterInfo(
          name,
          1,
          true,
          true,
          true,
          false,
          "demo",
          1,
          1,
          nodes.stream()
              .map(node -> new ClusterNode(node.name, 1, sees(node), sees(node), ""))
              .toList());
    }

    @Override
    public void reload() throws IOException {
      step();
      List<Node> ring = nodes.stream().filter(this::sees).toList();
      for (Node node : ring) {
        node.reloaded = node.canReload;
        node.running = node.canReload ? node.stored() : node.running;
      }
      split |= !ring.stream().allMatch(this::sees);
    }

    @Override
    public boolean hasReloaded() {
      return reloaded;
    }
  }

  private void step() throws IOException {
    if (stepsLeft.getAndDecrement() <= 0) {
      throw new IOException("the daemon has died");
    }
  }

  private String before = "";

  @BeforeEach
  void aNodeWasRemoved() throws IOException {
    etcPve = directory.resolve("pve");
    String conf =
        CONF.formatted(
            IntStream.rangeClosed(1, 3)
                .mapToObj(id ->
                    "node {\nname: node%d\nnodeid: %1$d\nring0_addr: 192.0.2.%1$d\n}\n"
                        .formatted(id))
                .collect(Collectors.joining()));
    byte[] key = ClusterFiles.newAuthKey();
    for (int id = 1; id <= 3; id++) {
      nodes.add(new Node(id, conf, key));
    }
    before = nodes.getFirst().running;
    ExposedKey.markAll(etcPve, new NodeName("node4"));
  }

  @AfterEach
  void noReloadHasSplitARing() {
    assertThat(split).isFalse();
  }

  private void renew() throws IOException, InterruptedException {
    nodes.getFirst().renewal.renewIfExposed(Progress.SILENT);
  }

  private void allHaveOneKey(boolean renewed) throws IOException {
    for (Node node : nodes) {
      assertThat(List.of(node.running, node.stored())).containsOnly(nodes.getFirst().running);
      assertThat(node.renewal.isSwitching()).isFalse();
    }
    assertThat(nodes.getFirst().running.equals(before)).isNotEqualTo(renewed);
    assertThat(ExposedKey.COROSYNC.removal(etcPve).isEmpty()).isEqualTo(renewed);
  }

  @Test
  void allNodesGetANewKey() throws Exception {
    renew();
    allHaveOneKey(true);
  }

  @Test
  void onRequestTheKeyIsReplacedWithoutARecordedRemoval() throws Exception {
    ExposedKey.COROSYNC.replacedAfter(etcPve, ExposedKey.COROSYNC.removal(etcPve));
    renew();
    assertThat(nodes).allMatch(node -> node.running.equals(before));
    nodes.getFirst().renewal.renew(Progress.SILENT);
    allHaveOneKey(true);
  }

  @ParameterizedTest
  @ValueSource(strings = {"offline", "joining", "older release", "failing reload", "keyfile"})
  void nothingChangesUnlessEveryNodeCanTakePart(String obstacle) throws Exception {
    Node last = nodes.getLast();
    switch (obstacle) {
      case "offline" -> last.online = false;
      case "joining" ->
          Files.createFile(
              Files.createDirectory(etcPve.resolve("priv/quorate-joining")).resolve("node3"));
      case "older release" -> last.answers = _ -> false;
      case "failing reload" -> last.canReload = false;
      default ->
          Files.writeString(
              last.files.localConf(),
              Files.readString(last.files.localConf())
                  .replace("totem {", "totem {\nkeyfile: /etc/other"));
    }
    assertThatThrownBy(this::renew).hasMessageContaining("is kept").hasMessageContaining("node3");
    allHaveOneKey(false);
  }

  @Test
  void aReloadThatFailedBeforeItsCauseWasRepairedIsNoObstacle() throws Exception {
    nodes.getLast().reloaded = false;
    renew();
    allHaveOneKey(true);
  }

  @Test
  void corosyncDoesNotReloadWhileAMemberLacksTheKey() throws Exception {
    nodes.getLast().answers = request -> request.key().reveal().isEmpty();
    assertThatThrownBy(this::renew).hasMessageContaining("keeps its old key");
    assertThat(nodes).allMatch(node -> node.running.equals(before));
    Node first = nodes.getFirst();
    assertThatThrownBy(() ->
            new QuorumGuard(first.files, new ClusterState(first::info, () -> true))
                .write(first.files.localCluster().orElseThrow()))
        .hasMessageContaining("key is being replaced");
    nodes.getLast().answers = _ -> true;
    renew();
    allHaveOneKey(true);
  }

  /** The daemons die at each step in turn; after a power failure, each node runs with its file. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anInterruptedChangeIsCompleted(boolean powerFailure) throws Exception {
    for (int steps = 0; steps < 10; steps++) {
      ExposedKey.markAll(etcPve, new NodeName("node4"));
      before = nodes.getFirst().running;
      stepsLeft.set(steps);
      assertThatThrownBy(this::renew).as("after %d steps", steps).hasMessageContaining("has died");
      stepsLeft.set(Integer.MAX_VALUE);
      for (Node node : nodes) {
        node.running = powerFailure ? node.stored() : node.running;
      }
      for (int round = 0; round < 2; round++) {
        for (Node node : nodes.reversed()) {
          node.renewal.resume();
        }
      }
      assertThat(nodes).as("after %d steps", steps).allMatch(nodes.getFirst()::sees);
      renew();
      allHaveOneKey(true);
    }
  }
}
