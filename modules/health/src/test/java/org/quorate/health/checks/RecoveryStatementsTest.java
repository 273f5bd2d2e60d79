package org.quorate.health.checks;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.cluster.status.ClusterResources;
import org.quorate.health.backup.BackupRecord;
import org.quorate.health.protection.GuestLoss;
import org.quorate.health.protection.OffsiteCopies;
import org.quorate.health.protection.RecoveryCost;
import org.quorate.health.protection.RecoveryTargets;
import org.quorate.model.VmId;
import org.quorate.model.config.Sites;
import org.quorate.model.json.StoredJson;
import org.quorate.remote.plan.GuestResult;
import org.quorate.remote.plan.PlanName;
import org.quorate.remote.plan.RunKind;
import org.quorate.remote.plan.RunResults;
import org.quorate.tree.remote.GuestIdentity;
import org.quorate.tree.remote.RemoteName;

/**
 * A statement has only what was measured or forecast, and a target is met only if that proves it.
 */
class RecoveryStatementsTest {
  private static final VmId WEB = new VmId(100);
  private TestCluster cluster;

  @BeforeEach
  void create(@TempDir Path directory) throws IOException {
    cluster = new TestCluster(directory, 3);
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  private RecoveryCost cost(GuestLoss loss) throws Exception {
    return cluster
        .module
        .protection()
        .of(WEB::equals)
        .getFirst()
        .losses()
        .get(loss.ordinal())
        .cost();
  }

  private List<String> findings(String targets) throws Exception {
    cluster.write(RecoveryTargets.FILE, targets);
    return cluster.module.protection().check().findings().stream()
        .map(finding -> finding.title().text())
        .toList();
  }

  private void replicated(long ageSeconds, GuestResult.State... newestFirst) {
    PlanName plan = new PlanName("shop");
    List<RunResults.GuestRun> runs =
        Stream.of(newestFirst)
            .map(state ->
                new RunResults.GuestRun(
                    plan,
                    RunKind.TEST,
                    cluster.now,
                    new GuestResult(
                        new GuestIdentity("0123456789abcdef"),
                        WEB,
                        "web",
                        state,
                        Optional.of(41_200L),
                        Optional.of(5L),
                        Optional.empty())))
            .toList();
    cluster.offsite =
        new OffsiteCopies(
            Map.of(
                WEB,
                new OffsiteCopies.Copy(
                    new RemoteName("lyon"),
                    Optional.of(cluster.now.minusSeconds(ageSeconds)),
                    Optional.of(plan),
                    runs,
                    true,
                    List.of(),
                    Optional.empty())),
            Map.of(),
            Set.of());
  }

  @Test
  void anHaGuestOnSharedStorageSurvivesOnlyAHostFailure() throws Exception {
    RecoveryCost host = cost(GuestLoss.HOST);
    assertThat(host.recovery()).isEqualTo(RecoveryCost.Recovery.AUTOMATIC);
    assertThat(host.downtime().orElseThrow()).isPositive();
    assertThat(host.dataLoss()).contains(0L);
    assertThat(host.shown()).isEmpty();
    assertThat(cost(GuestLoss.SITE).recovery()).isEqualTo(RecoveryCost.Recovery.NONE);
    assertThat(cost(GuestLoss.DELETION).recovery()).isEqualTo(RecoveryCost.Recovery.NONE);

    assertThat(findings("target: 100\n\thost-rto 1h\n\thost-rpo 0\n")).isEmpty();
    assertThat(findings("target: 100\n\thost-rto 1s\n"))
        .singleElement()
        .asString()
        .contains("misses its target for a host failure: it would be down for");
    cluster.guest("scsi0: local:100/vm-100-disk-0.raw\n");
    assertThat(cost(GuestLoss.HOST).recovery()).isEqualTo(RecoveryCost.Recovery.NONE);
    assertThat(findings("target: 100\n\thost-rto 1h\n")).hasSize(1);
  }

  @Test
  void aStretchedClusterSurvivesTheLossOfItsSmallerSite() throws Exception {
    cluster.write(Sites.PATH, "site: a\n\tnodes node1,node3\n\nsite: b\n\tnodes node2\n");
    assertThat(cost(GuestLoss.SITE).recovery()).isEqualTo(RecoveryCost.Recovery.AUTOMATIC);
    cluster.write(Sites.PATH, "site: a\n\tnodes node1,node2\n\nsite: b\n\tnodes node3\n");
    assertThat(cost(GuestLoss.SITE).recovery()).isEqualTo(RecoveryCost.Recovery.NONE);
  }

  @Test
  void theDowntimeOfASiteFailureIsKnownOnlyWhileTheLastTestHasPassed() throws Exception {
    String targets = "target: 100\n\tsite-rto 1m\n\tsite-rpo 5m\n";
    replicated(30);
    assertThat(cost(GuestLoss.SITE).dataLoss()).contains(30L);
    assertThat(findings(targets)).singleElement().asString().contains("it is unknown whether");
    replicated(30, GuestResult.State.UNKNOWN, GuestResult.State.READY);
    assertThat(cost(GuestLoss.SITE).downtime()).contains(42L);
    assertThat(findings(targets)).isEmpty();
    replicated(30, GuestResult.State.FAILED, GuestResult.State.READY);
    assertThat(cost(GuestLoss.SITE).downtime()).isEmpty();
    replicated(600, GuestResult.State.READY);
    assertThat(findings(targets))
        .singleElement()
        .asString()
        .endsWith("it would lose the writes of 10 min, and its RPO is 5 min");
  }

  @Test
  void aDeletionCostsTheAgeOfTheNewerOfBackupAndRecoveryPoint() throws Exception {
    BackupRecord made = new BackupRecord(0, cluster.now.getEpochSecond() - 7200, 0, "");
    cluster.write(
        "priv/health/backups-node2.json", StoredJson.text(Map.of("guests", Map.of("100", made))));
    assertThat(cost(GuestLoss.DELETION).dataLoss()).contains(7200L);
    assertThat(cost(GuestLoss.DELETION).downtime()).isEmpty();
    replicated(9000);
    assertThat(cost(GuestLoss.DELETION).dataLoss()).contains(7200L);
    replicated(60, GuestResult.State.READY);
    assertThat(cost(GuestLoss.DELETION).dataLoss()).contains(60L);
    assertThat(cost(GuestLoss.DELETION).downtime()).as("a test omits the way back").isEmpty();
  }

  @Test
  void whatARemoteStillHasIsUnknownWithoutAJob() throws Exception {
    cluster.offsite = new OffsiteCopies(Map.of(), Map.of(WEB, new RemoteName("lyon")), Set.of());
    for (GuestLoss loss : List.of(GuestLoss.SITE, GuestLoss.DELETION)) {
      assertThat(cost(loss).recovery()).isEqualTo(RecoveryCost.Recovery.UNKNOWN);
      assertThat(cost(loss).how().text()).contains("'lyon' may have older recovery points");
    }
  }

  @Test
  void aGuestThatAnotherClusterOwnsHasNoStatement() throws Exception {
    cluster.offsite = new OffsiteCopies(Map.of(), Map.of(), Set.of(WEB));
    assertThat(cluster.module.protection().of(_ -> true)).isEmpty();
  }

  @Test
  void theKeptSourceOfAMigrationHasNoStatement() throws Exception {
    cluster.guest("lock: migrated\n");
    assertThat(cluster.module.protection().of(_ -> true)).isEmpty();
  }

  @Test
  void aGuestsValueOverridesItsPoolsAndABadLineDisablesOnlyItself() throws Exception {
    cluster.pools = List.of(new ClusterResources.Pool("shop", Set.of("100")));
    String pool = "target: pool/shop\r\n\thost-rto 1s\r\n\tsite-rpo soon\r\n\r\n";
    assertThat(findings(pool)).hasSize(1);
    assertThat(RecoveryTargets.read(cluster.tree).notices()).hasSize(1);
    assertThat(findings(pool + "target: 100\n\thost-rto 1H\n")).isEmpty();
  }
}
