package org.quorate.api.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;
import static org.assertj.core.api.Assertions.tuple;
import static org.quorate.api.released.ReleasedNode.LOCK;
import static org.quorate.api.released.ReleasedNode.PREVIEW;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.access.users.UserFile;
import org.quorate.api.overview.NoticeMethods;
import org.quorate.api.wiring.GuestModulesWiring;
import org.quorate.backup.job.BackupJobList;
import org.quorate.cluster.options.OptionStore;
import org.quorate.guest.GuestConfig;
import org.quorate.ha.files.HaFiles;
import org.quorate.health.protection.RecoveryTargets;
import org.quorate.host.hardware.CustomCpuModels;
import org.quorate.metrics.push.MetricServers;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.model.config.Section;
import org.quorate.storage.node.NewDirectories;
import org.quorate.storage.node.StorageStatus;
import org.quorate.storage.node.Storages;
import org.quorate.tree.SectionFile;
import org.quorate.tree.Tree;

/** The configuration files that the releases wrote keep their meaning. */
class ReleasedSettingsTest {
  @TempDir private Path directory;
  private ReleasedNode node;
  private Tree tree;

  private void unpack(String release, String name) throws Exception {
    node = ReleasedNode.unpack(release, name, directory);
    tree = node.tree();
  }

  @AfterEach
  void close() {
    tree.close();
  }

  /** Each module reports the lines of its files that it skips or does not understand. */
  @ParameterizedTest
  @CsvSource({"0.3.0, node1", "0.4.0-preview, node1", "0.4.0-preview, far1", "0.4.0, far1"})
  void noLineIsIgnored(String release, String name) throws Exception {
    unpack(release, name);

    assertThat(new NoticeMethods(new HaFiles(tree)).all())
        .extracting(one -> one.located().text())
        .isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"0.3.0, 18", "0.4.0-preview, 9", "0.4.0, 9"})
  void everyGuestsConfigurationIsRead(String release, int count) throws Exception {
    unpack(release, "node1");
    GuestModulesWiring guests = node.guests();
    List<GuestConfig> configs = new ArrayList<>(guests.vms.runtime.store.readAll().values());
    configs.addAll(guests.containers.store.readAll().values());

    assertThat(configs).hasSize(count);
    assertThat(guests.vms.runtime.store.require(new VmId(103)).snapshots()).isNotEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "0.3.0, 100, sat 03:00, dumps",
    "0.4.0-preview, 102, sun 03:00, plain",
    "0.4.0, 100, sun 23:00, plain"
  })
  void theBackupJobsKeepTheirGuestsAndStorages(
      String release, int first, String schedule, String storage) throws Exception {
    unpack(release, "node1");
    BackupJobList jobs = BackupJobList.of(tree);

    assertThat(jobs.all())
        .extracting(
            Section::id,
            job -> jobs.planned(job).guests(),
            job -> jobs.planned(job).storage().value())
        .containsExactly(
            tuple("nightly", List.of(new VmId(first), new VmId(103)), "dumps"),
            tuple("weekly", List.of(new VmId(202), new VmId(203)), storage));
    assertThat(jobs.job("weekly").get("schedule")).contains(schedule);
  }

  @Test
  void theNotesMetricServerAndCpuModelAreRead() throws Exception {
    unpack("0.3.0", "node1");
    OptionStore options = new OptionStore(tree, LOCK);

    assertThat(options.read(OptionStore.DATACENTER).values())
        .containsOnly(entry("description", "Notiz ü\n"));
    assertThat(options.read(OptionStore.pathOf(node.name())).values())
        .containsOnly(entry("description", "Rack 3: links 100%\nzweite Zeile\n"));
    assertThat(new MetricServers(tree, LOCK).get("graph").properties())
        .containsOnly(entry("server", "10.89.0.254"), entry("port", "2003"));
    assertThat(
            new CustomCpuModels(new SectionFile(tree, LOCK, CustomCpuModels.FILE), (_, _) -> {})
                .get("mine"))
        .containsEntry("reported-model", "qemu64");
    UserFile users = UserFile.parse(tree.read(UserFile.PATH).orElseThrow());
    assertThat(users.group("ops").orElseThrow().comment()).isEqualTo("Größe: 100% a%20b");
    assertThat(users.pool("shop").orElseThrow().guests()).containsExactlyInAnyOrder("100", "201");
  }

  @Test
  void theRecoveryTargetsAreRead() throws Exception {
    unpack(PREVIEW, "node1");
    Section target = RecoveryTargets.read(tree).file().section("204").orElseThrow();

    assertThat(target.get("site-rpo").flatMap(RecoveryTargets::seconds)).contains(8 * 86_400L);
    assertThat(target.get("site-rto").flatMap(RecoveryTargets::seconds)).contains(1800L);
  }

  /** An empty directory in its place would hide that a disk is not mounted. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void onlyADirectoryThatTheNodeNeverHadIsCreated(boolean recorded) throws Exception {
    unpack(PREVIEW, "far1");
    Path record = node.state().resolve("storage-directories");
    Files.writeString(
        record, recorded ? Files.readString(record).replace("/var/", directory + "/var/") : "");
    Path vault = directory.resolve("var/lib/vault");
    Files.move(vault, directory.resolve("unmounted"));
    Storages storages = node.storages();

    var row =
        new StorageStatus(
                storages, node.name(), Optional.of(new NewDirectories(storages, node.state())))
            .row(storages.definition(new StorageId("vault")), StorageStatus.Parts.NONE);

    assertThat(Files.exists(vault)).isEqualTo(!recorded);
    assertThat(row.active()).isEqualTo(!recorded);
  }
}
