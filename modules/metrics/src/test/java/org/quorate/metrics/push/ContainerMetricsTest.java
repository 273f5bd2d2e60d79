package org.quorate.metrics.push;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.metrics.store.MetricStore;
import org.quorate.model.GuestType;
import org.quorate.model.NodeName;
import org.quorate.model.VmId;

/** A container's metrics have the names of a VM's, and its own type. */
class ContainerMetricsTest {
  private static final Instant NOW = Instant.ofEpochSecond(1_800_000_000L);
  private static final List<Map<String, Object>> ROWS =
      List.of(Map.of("type", "lxc", "vmid", 200, "node", "node1", "name", "db", "mem", 5));

  @Test
  void forInfluxDbAndGraphite() {
    Measurement measurement = Measurement.of(ROWS).getFirst();
    assertThat(measurement.influx(1))
        .isEqualTo("system,host=db,nodename=node1,object=lxc,vmid=200 mem=5 1000000000\n");
    assertThat(measurement.graphite("pve", 1)).containsExactly("pve.lxc.200.mem 5 1\n");
  }

  @Test
  void forOpenTelemetry() {
    assertThat(OtlpRequest.of(ROWS, Map.of(), NOW).toString())
        .contains("proxmox_vm_mem", "lxc", "200");
  }

  @Test
  void inTheExportedHistory(@TempDir Path directory) throws IOException {
    try (MetricStore history = MetricStore.open(directory, Set::of, () -> NOW)) {
      history.guest(GuestType.VM, new VmId(100), Map.of("cpu", 1));
      history.guest(GuestType.CONTAINER, new VmId(200), Map.of("cpu", 1));
      assertThat(history.lastHour(new NodeName("node1"))).containsOnlyKeys("qemu/100", "lxc/200");
    }
  }
}
