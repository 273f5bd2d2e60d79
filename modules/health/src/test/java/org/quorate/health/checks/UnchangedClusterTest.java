package org.quorate.health.checks;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.clusterfs.client.status.PublishedStatus;
import org.quorate.ha.explain.PastDecision;
import org.quorate.ha.files.DecisionLogJson;
import org.quorate.ha.files.HealthJson;
import org.quorate.ha.files.SituationFiles;
import org.quorate.ha.files.StartReportJson;
import org.quorate.ha.forecast.Capacity;
import org.quorate.ha.forecast.CapacityCache;
import org.quorate.ha.loss.NodeInterfaces;
import org.quorate.ha.manage.live.LiveCluster;
import org.quorate.ha.watchdog.WatchdogState;
import org.quorate.model.ServiceId;

/** Periodic work is skipped in a healthy cluster, and resumes with the first sign of a fault. */
class UnchangedClusterTest {
  @TempDir Path directory;
  private TestCluster cluster;

  @BeforeEach
  void threeNodes() throws IOException {
    cluster = new TestCluster(directory, 3);
    idle();
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  private void idle() throws IOException {
    for (int i = 0; i < 4; i++) {
      cluster.pass(Duration.ofSeconds(2));
      cluster.module.incidents().run();
    }
  }

  private Optional<?> inputs() throws IOException {
    return new CheckInputs(cluster.module.cluster()).ofGuests();
  }

  private void isNoticed(Executable change) throws Throwable {
    Optional<?> before = inputs();
    change.execute();
    assertThat(inputs()).isNotEqualTo(before);
  }

  private void guest(String fields) {
    cluster.publish(2, PublishedStatus.GUESTS, "{'100':{%s}}".formatted(fields).replace('\'', '"'));
  }

  @Test
  void timestampsAndMeasurementsAreNoChange() throws IOException {
    Optional<?> before = inputs();
    cluster.host(2).used = 50;
    cluster.storages(2, TestCluster.NAS, 60);
    guest("'status':'running','uptime':7,'cpu':0.3");
    cluster.pass(Duration.ofMinutes(1));
    assertThat(inputs()).isPresent().isEqualTo(before);
  }

  @Test
  void whatGuestsAndHaDaemonsReportIsAChange() throws Throwable {
    for (String fields :
        List.of(
            "'status':'stopped'", "'qmpstatus':'io-error'", "'held':3", "'status-reason':'x'")) {
      guest("");
      isNoticed(() -> guest(fields));
    }
    String probe =
        "{'guests':[{'sid':'vm:100','state':'suspect','strikes':2,'check':'agent','reason':''}]}";
    isNoticed(() -> cluster.publish(2, HealthJson.KEY, probe.replace('\'', '"')));
    isNoticed(() -> cluster.unpublish(3, PublishedStatus.GUESTS));
    isNoticed(() ->
        cluster.publish(2, StartReportJson.KEY, "{\"obstacles\":{},\"waiting\":[\"vm:100\"]}"));
    isNoticed(() -> cluster.files.write(cluster.files.managerStatus().withTimestamp(1)));
    idle();
    cluster.host(3).haRuns = false;
    isNoticed(() -> cluster.pass(Duration.ofSeconds(31)));
  }

  @Test
  void aLostNodeIsFollowedWhileOnlyTimePasses() throws IOException {

    cluster.host(3).member = false;
    assertThat(cluster.module.incidents().run()).isTrue();
    idle();
    idle();
    assertThat(cluster.module.incidents().incidents()).hasSize(1);
  }

  @Test
  void aDecisionIsNotifiedAtOnce() throws IOException {
    cluster.manager("started", "\"quorate_unresponsive\":[\"node2\"],");
    idle();
    var past =
        new PastDecision(
            cluster.now.getEpochSecond(),
            ServiceId.parse("vm:100"),
            "recovered from node2 to node1");
    cluster.publish(
        1,
        DecisionLogJson.KEY,
        new String(DecisionLogJson.bytes(List.of(past)), StandardCharsets.UTF_8));
    cluster.module.incidents().run();
    assertThat(cluster.module.queue().pending()).hasSize(1);
  }

  @Test
  void aQuarantineIsRecordedAtOnce() throws IOException {
    cluster.files.writeNewClusterDefaults();
    idle();
    cluster.manager(
        "started",
        "\"quorate_failures\":{\"node3\":{\"times\":[1,2,3],\"until\":%d}},"
            .formatted(cluster.now.getEpochSecond() + 600));
    cluster.module.incidents().run();
    assertThat(cluster.module.incidents().recorded().impairments()).hasSize(1);
  }

  @Test
  void aHoldIsRecordedAtOnce() throws IOException {
    ServiceId sid = ServiceId.parse("vm:100");
    cluster.holds.begin(sid);
    assertThat(cluster.holds.end(sid, "")).isPresent();
    cluster.module.incidents().run();
    assertThat(cluster.module.incidents().incidents()).hasSize(1);
  }

  private Capacity capacity(CapacityCache cache, long usedBytes, int most) throws IOException {
    cluster.publish(
        1,
        PublishedStatus.NODE,
        "{\"cpu\":0,\"maxcpu\":8,\"maxmem\":17179869184,\"mem\":%d}".formatted(usedBytes));
    return cache.of(new SituationFiles(cluster.files).read(new LiveCluster(cluster)), most);
  }

  @Test
  void theCapacityIsComputedOncePerSituation() throws IOException {
    CapacityCache cache = new CapacityCache();
    assertThat(capacity(cache, 1, 2))
        .isSameAs(capacity(cache, 2, 2))
        .isNotSameAs(capacity(cache, 2, 1));
    cluster.write("datacenter.cfg", "crs: ha=static\n");
    assertThat(capacity(cache, 1, 2)).isSameAs(capacity(cache, 2, 2));
    cluster.write("datacenter.cfg", "crs: ha=dynamic\n");
    assertThat(capacity(cache, 1, 2)).isNotSameAs(capacity(cache, 2, 2));
  }

  @Test
  void networksAndWatchdogsAreAChangeOfTheInfrastructure() {
    CheckInputs inputs = new CheckInputs(cluster.module.cluster());
    for (String key : List.of(NodeInterfaces.KEY, WatchdogState.KEY)) {
      Optional<?> before = inputs.ofInfrastructure();
      cluster.unpublish(2, key);
      assertThat(inputs.ofInfrastructure()).isNotEqualTo(before);
    }
  }

  @Test
  void aNodeThatIsNoLongerFirstRecordsNothing() throws IOException {
    cluster.host(1).refusal = "its disk is full";
    idle();
    cluster.host(3).member = false;
    assertThat(cluster.module.incidents().run()).isFalse();
    cluster.host(1).refusal = "";
    cluster.pass(Duration.ZERO);
    assertThat(cluster.module.incidents().run()).isTrue();
  }

  @Test
  void aWatchdogsCountdownIsNoChangeOfTheInfrastructure() {
    CheckInputs inputs = new CheckInputs(cluster.module.cluster());
    cluster.publish(2, WatchdogState.KEY, "armed by LRM, 27 s left, /dev/watchdog");
    Optional<?> before = inputs.ofInfrastructure();
    cluster.publish(2, WatchdogState.KEY, "armed by LRM, 26 s left, /dev/watchdog");
    assertThat(inputs.ofInfrastructure()).isEqualTo(before);
    cluster.publish(2, WatchdogState.KEY, "armed by LRM, 26 s left, none");
    assertThat(inputs.ofInfrastructure()).isNotEqualTo(before);
  }

  @Test
  void failoverDependsOnTheSizesOfNodesAndOnWhatChangesByItself() throws IOException {
    CheckInputs inputs = new CheckInputs(cluster.module.cluster());
    Optional<?> before = inputs.ofFailover();
    cluster.publish(2, PublishedStatus.NODE, "{\"cpu\":0,\"maxcpu\":8,\"maxmem\":1024,\"mem\":1}");
    assertThat(inputs.ofFailover()).isPresent().isNotEqualTo(before);
    cluster.write("datacenter.cfg", "crs: ha=dynamic\n");
    assertThat(inputs.ofFailover()).isEmpty();
    cluster.write("datacenter.cfg", "");
    cluster.write("replication.cfg", "local: 100-0\n\ttarget node1\n");
    assertThat(inputs.ofFailover()).isEmpty();
  }

  @Test
  void theFirstBackupJobIsRecordedAtOnce() throws Exception {
    for (int i = 0; i < 4; i++) {
      cluster.pass(Duration.ofSeconds(2));
      cluster.module.saveBackups();
    }
    cluster.write("nodes/node1/qemu-server/101.conf", "memory: 512\n");
    cluster.write("jobs.cfg", "vzdump: all\n\tschedule daily\n\tall 1\n\tstorage nas\n");
    cluster.module.saveBackups();
    assertThat(cluster.tree.exists("priv/health/backups-node1.json")).isTrue();
  }
}
