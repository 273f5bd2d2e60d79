package org.quorate.ha.daemon;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.ha.explain.EvacuationOrder;
import org.quorate.ha.files.ImpairmentJson;
import org.quorate.ha.impairment.Facility;
import org.quorate.ha.impairment.ImpairmentSettings;
import org.quorate.ha.impairment.SensorReading;
import org.quorate.ha.sensor.Sensor;
import org.quorate.ha.storage.NodeReset;
import org.quorate.model.ServiceId;
import org.quorate.testing.Suite;

/** Real daemons, one of whose nodes holds writes for a storage that it has lost. */
@Tag(Suite.SLOW)
class StorageResetTest {
  private static final ServiceId BLOCKED = ServiceId.parse("vm:100");
  private static final ServiceId WORKING = ServiceId.parse("vm:101");
  private static final ServiceId UNMANAGED = ServiceId.parse("ct:102");
  private static final Facility NAS = Facility.storage("nas");

  private static final Duration LIMIT = Duration.ofMinutes(2);

  @TempDir Path directory;
  private FakeCluster cluster;

  private final class FakeHost implements StorageRounds.Look, Sensor {
    private final int id;

    FakeHost(int id) {
      this.id = id;
    }

    @Override
    public List<Sensor> sensors() {
      return List.of(this);
    }

    @Override
    public String name() {
      return "storages";
    }

    @Override
    public Duration period() {
      return Duration.ofSeconds(1);
    }

    @Override
    public Duration timeout() {
      return Duration.ofMinutes(1);
    }

    @Override
    public SensorReading read(ImpairmentSettings settings) {
      return id == 1 && cluster.running.containsKey(BLOCKED)
          ? SensorReading.of(Map.of(NAS, ""), Set.of())
          : SensorReading.of(Map.of(), Set.of(NAS));
    }

    @Override
    public boolean canEnd(ServiceId sid) {
      return false;
    }

    @Override
    public NodeReset.Workload workload() {
      Map<ServiceId, Integer> here = new HashMap<>(cluster.running);
      here.values().retainAll(Set.of(id));
      return new NodeReset.Workload(here.keySet(), Optional.empty());
    }
  }

  @BeforeEach
  void threeNodes() throws IOException {
    cluster = new FakeCluster(directory);
    cluster.hosts = FakeHost::new;
    cluster.migrates = true;
    cluster.beforeStop = () -> cluster.violations.add("a guest was stopped");
    write(
        "corosync.conf",
        "totem {\n}\nquorum {\nprovider: corosync_votequorum\n}\nnodelist {\n"
            + Stream.of(1, 2, 3)
                .map("node {\nname: node%1$d\nnodeid: %1$d\n}\n"::formatted)
                .collect(Collectors.joining())
            + "}\n");
    write("quorate.cfg", "impairments: storage=relocate,storage-reset=1,storage-grace=10\n");
    write("storage.cfg", "dir: nas\n\tpath /nas\n\tshared 1\n");
    write("ha/resources.cfg", "vm: 100\n\tstate started\n\nvm: 101\n\tstate started\n");
    write("nodes/node1/qemu-server/100.conf", "scsi0: nas:100/vm-100-disk-0.raw\n");
    write("nodes/node1/qemu-server/101.conf", "memory: 96\n");
  }

  @AfterEach
  void end() {
    cluster.close();
  }

  @Test
  void theNodeIsResetOnlyWhenNoWorkingGuestIsLeft() {
    cluster.running.put(UNMANAGED, 1);
    List.of(1, 2, 3).forEach(cluster::start);
    awaitLog("is not reset: ct:102 runs on it outside HA");
    await()
        .atMost(LIMIT)
        .untilAsserted(() ->
            assertThat(
                    cluster
                        .clusterOf(2)
                        .published(FakeCluster.name(1), ImpairmentJson.KEY)
                        .orElseThrow())
                .asString()
                .contains("ct:102"));
    assertThat(cluster.running).containsEntry(WORKING, 1);

    cluster.running.remove(UNMANAGED);
    awaitLog("the watchdog will reset node1 for vm:100");

    assertThat(cluster.running).containsEntry(BLOCKED, 1).doesNotContainEntry(WORKING, 1);
    assertThat(cluster.watchdogs).contains(1);
    assertThat(cluster.decisions.stream().flatMap(past -> EvacuationOrder.of(past).stream()))
        .extracting(
            EvacuationOrder::sid,
            EvacuationOrder::node,
            EvacuationOrder::fault,
            EvacuationOrder::live)
        .containsExactly(
            tuple(WORKING, "node1", "cannot reach storage 'nas'", true),
            tuple(BLOCKED, "node1", "cannot reach storage 'nas'", false));
    assertThat(cluster.holdsLock(1)).as("until the reset").isTrue();
    assertThat(cluster.violations).isEmpty();
  }

  private void awaitLog(String text) {
    await()
        .atMost(LIMIT)
        .untilAsserted(() -> assertThat(cluster.log).anyMatch(line -> line.contains(text)));
  }

  private void write(String path, String text) throws IOException {
    Files.writeString(cluster.etcPve.resolve(path), text);
  }
}
