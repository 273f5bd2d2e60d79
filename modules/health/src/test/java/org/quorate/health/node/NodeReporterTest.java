package org.quorate.health.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.awaitility.Awaitility.await;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.clusterfs.client.ClusterInfo;
import org.quorate.clusterfs.client.ClusterNode;
import org.quorate.clusterfs.client.ClusterView;
import org.quorate.clusterfs.client.LogEntry;
import org.quorate.model.NodeName;

class NodeReporterTest implements ClusterView {
  private static final NodeName NODE = new NodeName("localhost");

  @TempDir Path root;
  private final List<String> keys = new CopyOnWriteArrayList<>();
  private final Map<String, byte[]> values = new ConcurrentHashMap<>();
  private volatile List<ClusterNode> nodes = List.of();

  @Override
  public ClusterInfo info() {
    return new ClusterInfo(NODE, 1, false, true, true, false, "", 1, 1, nodes);
  }

  @Override
  public Optional<byte[]> published(NodeName node, String key) {
    return Optional.ofNullable(values.get(key));
  }

  @Override
  public List<LogEntry> log(int max) {
    return List.of();
  }

  private boolean publishes(NodeReporter reporter) throws Exception {
    keys.clear();
    reporter.publish();
    return keys.contains(NodeReport.KEY);
  }

  @Test
  void onlyAnUnchangedReportSkipsARound() throws Exception {
    NodeReporter reporter =
        new NodeReporter(
            NODE,
            new HostReadings(root, root),
            List::of,
            List::of,
            this,
            (key, value) -> {
              values.put(key, value);
              keys.add(key);
            },
            new ReportingNodes(this, InstantSource.system(), System::nanoTime),
            InstantSource.system());
    await().atMost(Duration.ofMinutes(1)).until(() -> !publishes(reporter));
    reporter.flush();
    await().until(() -> keys.contains(NodeReport.KEY));
    assertThat(publishes(reporter)).isTrue();
    values.clear(); // quorate-clusterfs has restarted

    assertThat(publishes(reporter)).isTrue();
    nodes = List.of(new ClusterNode(NODE, 1, true, true, ""));
    assertThat(publishes(reporter)).isTrue();
  }

  @Test
  void theNetworkIsReadAgainAfterAChangeOrAFailure() throws Exception {
    Path file = Files.writeString(root.resolve("interfaces"), "a");
    AtomicBoolean changed = new AtomicBoolean();
    AtomicInteger settings = new AtomicInteger();
    var reading =
        new NetworkReading<>(
            () -> changed.getAndSet(false), settings::get, () -> Files.readString(file));
    assertThat(reading.call()).isEqualTo("a");
    Files.writeString(file, "b");
    assertThat(reading.call()).isEqualTo("a");
    settings.set(1);
    assertThat(reading.call()).isEqualTo("b");
    Files.delete(file);
    changed.set(true);
    assertThatIOException().isThrownBy(reading::call);
    assertThatIOException().isThrownBy(reading::call);
  }
}
