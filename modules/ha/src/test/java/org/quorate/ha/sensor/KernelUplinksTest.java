package org.quorate.ha.sensor;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.quorate.ha.impairment.Facility;
import org.quorate.ha.impairment.ImpairmentSettings;
import org.quorate.ha.impairment.SensorReading;
import org.quorate.linux.kernel.NetworkChanges;
import org.quorate.linux.kernel.SystemCalls;
import org.quorate.linux.process.Program;
import org.quorate.testing.Suite;

/** Uplinks and probes on the real kernel. The suite gives the JVM a network of its own. */
@Tag(Suite.CONTAINERS)
@Isolated
class KernelUplinksTest {
  private static final Facility BRIDGE = Facility.uplink("upbr0");

  @TempDir Path root;
  private Sensor sensor;
  private final NetworkChanges changes = new NetworkChanges();

  private static void run(String script) throws Exception {
    Program.Result result = Program.run(List.of("sh", "-ec", script), Duration.ofMinutes(1));
    assertThat(result.exitCode()).as(result.errors()).isZero();
  }

  @BeforeEach
  void connect() throws Exception {
    for (String name : List.of("sys", "proc", "usr")) {
      Files.createSymbolicLink(root.resolve(name), Path.of("/", name));
    }
    run(
        """
        ip netns add upswitch
        ip link add upbr0 group 77 up type bridge mcast_snooping 0
        ip link add up0 group 77 up master upbr0 type veth peer name port netns upswitch
        ip link add veth977i0 group 77 up master upbr0 type veth peer name guest netns upswitch
        ip -n upswitch link set port up
        ip -n upswitch link set guest arp off up
        """);
    sensor =
        new UplinkSensor(
            root, root.resolve("run"), SystemCalls::bootMs, Runnable::run, changes::mayHaveChanged);
    until(() -> assertThat(read().working()).contains(BRIDGE));
  }

  @AfterEach
  void disconnect() throws Exception {
    changes.close();
    run("ip link delete group 77; ip netns delete upswitch");
  }

  private SensorReading read() throws Exception {
    return sensor.read(ImpairmentSettings.REPORT_ONLY);
  }

  private static void until(ThrowingRunnable check) {
    Awaitility.await().untilAsserted(check);
  }

  @Test
  void aPortIsUnpluggedSetDownAndRemoved() throws Exception {
    run("ip -n upswitch link set port down");
    assertThat(read().faults()).containsEntry(BRIDGE, "no carrier on up0");
    run("ip link set up0 down");
    assertThat(read().faults()).containsEntry(BRIDGE, "up0 is down");
    run("ip link delete up0");
    assertThat(read().faults()).containsEntry(BRIDGE, "its uplink port was removed");
  }

  @Test
  void aPatchedBridgeSharesTheUplinkAndATunnelIsNone() throws Exception {
    run(
        """
        ip link add upbr1 group 77 up type bridge
        ip link add ln_up group 77 up master upbr1 type veth peer name pr_up
        ip link set pr_up master upbr0 up
        ip link add upbr2 group 77 up type bridge
        ip link add upvx group 77 up master upbr2 type vxlan id 7 dstport 4789
        """);
    Facility patched = Facility.uplink("upbr1");
    until(() ->
        assertThat(read().working())
            .contains(BRIDGE, patched)
            .doesNotContain(Facility.uplink("upbr2")));
    assertThat(read().notes()).singleElement().asString().contains("tunnels", "upbr2");
    run("ip -n upswitch link set port down");
    assertThat(read().faults()).containsOnlyKeys(BRIDGE, patched);
  }

  @Test
  void aReloadLastsUntilTheHolderOfTheLockDies() throws Exception {
    Path lock =
        Files.createFile(Files.createDirectories(root.resolve("run/network")).resolve(".lock"));
    Files.setLastModifiedTime(lock, FileTime.fromMillis(1000));
    ReloadWatch watch = new ReloadWatch(root);
    assertThat(watch.check(0)).isEqualTo(ReloadWatch.State.IDLE);
    Process holder =
        new ProcessBuilder("sh", "-c", "exec flock -F \"$0\" cat >\"$0\"", lock.toString()).start();
    try {
      until(() -> assertThat(watch.check(10_000)).isEqualTo(ReloadWatch.State.RELOADING));
      assertThat(watch.check(ReloadWatch.RELOAD_MAX_MS)).isEqualTo(ReloadWatch.State.RELOADING);
      assertThat(watch.check(2 * ReloadWatch.RELOAD_MAX_MS)).isEqualTo(ReloadWatch.State.OVERDUE);
    } finally {
      holder.destroyForcibly().waitFor();
    }
    assertThat(watch.check(2 * ReloadWatch.RELOAD_MAX_MS)).isEqualTo(ReloadWatch.State.IDLE);
  }

  @Test
  void probesNeedNoAddressOnTheBridgeAndFailOnlyAfterAnAnswer() throws Exception {
    Sensor probes = new UplinkProbeSensor(root, root.resolve("run"), Runnable::run);
    ImpairmentSettings both =
        ImpairmentSettings.parse("uplink-probes=upbr0@192.0.2.1;upbr0@2001:db8::1");
    SensorReading never = probes.read(both);
    assertThat(never.faults()).isEmpty();
    assertThat(never.notes()).hasSize(2).first().asString().contains("has not answered");
    run("for a in 192.0.2.1/24 2001:db8::1/64; do ip -n upswitch addr add $a dev port; done");
    SensorReading works = SensorReading.of(Map.of(), Set.of(BRIDGE));
    until(() -> assertThat(probes.read(both)).isEqualTo(works));
    run("ip addr add 192.0.2.2/24 dev upbr0; ip -n upswitch -6 addr flush dev port");
    assertThat(probes.read(both)).isEqualTo(works);
    run("ip -n upswitch addr flush dev port");
    Sensor restarted = new UplinkProbeSensor(root, root.resolve("run"), Runnable::run);
    assertThat(restarted.read(ImpairmentSettings.REPORT_ONLY)).isEqualTo(SensorReading.NOTHING);
    assertThat(restarted.read(both).faults())
        .containsEntry(BRIDGE, "no answer from 192.0.2.1, 2001:db8::1");
    Files.delete(root.resolve("usr"));
    assertThat(restarted.read(both).unknown()).containsOnly(BRIDGE);
    assertThat(restarted.read(both).notes()).first().asString().contains("iputils-arping");
  }
}
