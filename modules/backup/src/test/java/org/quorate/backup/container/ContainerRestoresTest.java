package org.quorate.backup.container;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.quorate.container.config.ContainerConfig;
import org.quorate.container.setup.Credentials;
import org.quorate.guest.volume.GuestPlacement;
import org.quorate.model.Refused;
import org.quorate.model.StorageId;
import org.quorate.model.config.FileText;
import org.quorate.storage.VolumeId;
import org.quorate.testing.Suite;

@Tag(Suite.CONTAINERS)
class ContainerRestoresTest extends WithCopyNode {
  private static final String ROOT =
      "ostype: unmanaged\nrootfs: store:100/vm-100-disk-0.raw,size=32M\n";

  @Test
  void anArchiveOfPlainTarIsRestoredAndStarts() throws Exception {
    node.restore(
        node.plainArchive(
            "#notes\n"
                + ROOT
                + "unprivileged: 1\nlock: backup\nunused0: store:100/vm-100-disk-9.raw\n"),
        CT,
        false,
        Map.of("memory", "64"));
    assertThat(node.log).contains("archive: no digests, not verified");
    assertThat(node.config(CT).text())
        .isEqualTo(
            "#notes\nmemory: 64\nostype: unmanaged\nrootfs: store:900500/vm-900500-disk-0.raw,size=32M\nunprivileged: 1\n");
    node.start();
    assertThat(node.notes(CT)).isEqualTo("first first");
  }

  @Test
  void aPrivilegedArchiveIsRestoredWithEitherIdMap() throws Exception {
    Path archive = node.plainArchive(ROOT);
    node.restore(archive, CT, false, Map.of());
    node.restore(archive, OTHER, false, Map.of("unprivileged", "1"));
    assertThat(node.inTree(CT, "stat -c %u note")).isEqualTo("33");
    assertThat(node.inTree(OTHER, "stat -c %u note")).isEqualTo("100033");
  }

  @Test
  void nothingIsUnpackedIntoABindMount() throws Exception {
    Path host = Files.createDirectory(directory.resolve("host"));
    node.restore(node.plainArchive(ROOT + "mp0: " + host + ",mp=/data\n"), CT, false, Map.of());
    assertThat(host).isEmptyDirectory();
    assertThat(node.config(CT).get("mp0")).contains(host + ",mp=/data");
  }

  @Test
  void aReplacedContainerKeepsEveryVolumeThatTheBackupLacks() throws Exception {
    node.container("pool", "32M", "mp1: pool:vm-7000-disk-2,mp=/scratch,size=32M\n");
    ContainerConfig before = node.config(CT);
    Path archive = node.backUp(Map.of());
    node.containers.snapshots().take(CT, "old", "", node);
    node.inTree(CT, "echo second >note; echo second >data/note; echo kept >scratch/note");
    node.wiring.store.write(
        CT, node.config(CT).with(before.mountPoint("mp0").orElseThrow().without("backup")));

    node.restore(archive, CT, true, Map.of());
    assertThat(node.inTree(CT, "cat note data/note scratch/note")).isEqualTo("first\nfirst\nkept");
    assertThat(node.config(CT).unusedVolumes().values())
        .containsExactly(before.mountedVolumes().get("mp0"));
    assertThat(node.config(CT).volumes()).doesNotContain(before.mountedVolumes().get("rootfs"));
    assertThat(node.volumeFiles(CT)).noneMatch(name -> name.contains("@"));
    node.assertClean();
  }

  @Test
  void aRestoreThatFailsLeavesTheContainerAsItWas() throws Exception {
    node.container("store", "32M", "");
    node.inTree(CT, "head -c 12M /dev/urandom >large; chown 100000:100000 large");
    Path archive = node.backUp(Map.of());
    node.writeNotes(CT, "second");
    String before = node.config(CT).text();

    assertThatThrownBy(() -> node.restore(archive, CT, true, Map.of("rootfs", "store:0.008")))
        .hasMessageContaining("cannot unpack");
    node.hook =
        step -> {
          if (step.startsWith("archive: ")) {
            Files.setLastModifiedTime(archive, FileTime.fromMillis(0));
          }
        };
    assertThatThrownBy(() -> node.restore(archive, CT, true, Map.of()))
        .hasMessageContaining("changed during the restore");
    byte[] bytes = Files.readAllBytes(archive);
    bytes[bytes.length / 2] ^= 1;
    Files.write(archive, bytes);
    assertThatThrownBy(() -> node.restore(archive, CT, true, Map.of()))
        .hasMessageContaining("damaged");

    assertThat(node.config(CT).text()).isEqualTo(before);
    assertThat(node.notes(CT)).isEqualTo("second second");
    node.assertClean();
  }

  @Test
  void aRunningOrProtectedContainerIsNotReplacedNorOneWithoutForce() throws Exception {
    node.container("store", "0T", "");
    Path archive = node.backUp(Map.of());
    assertThatThrownBy(() -> node.restore(archive, CT, false, Map.of()))
        .hasMessageContaining("--force 1");
    node.start();
    assertThatThrownBy(() -> node.restore(archive, CT, true, Map.of()))
        .hasMessageContaining("it is running");
    node.wiring.store.write(CT, node.config(CT).with("protection", "1"));
    assertThatThrownBy(() -> node.restore(archive, CT, true, Map.of()))
        .hasMessageContaining("is protected");
  }

  @Test
  void aTemplateIsRestoredAsATemplate() throws Exception {
    node.container("pool", "32M", "");
    node.containers.templates().convert(CT, node);
    node.restore(node.backUp(Map.of()), OTHER, false, Map.of());
    assertThat(node.config(OTHER).volumes()).hasSize(2).allMatch(VolumeId::isBase);
    assertThat(node.notes(OTHER)).isEqualTo("first first");
    node.assertClean();
  }

  @Test
  void rightsAndRootsPartsAreCheckedBeforeAnythingIsCreated() throws Exception {
    ContainerRestores restores = node.containers.restores();
    ContainerRestores.Request tenant =
        new ContainerRestores.Request(
            Map.of(),
            Optional.of(new StorageId("pool")),
            false,
            true,
            Credentials.NONE,
            false,
            0,
            false,
            true);
    Path hooked = node.plainArchive(ROOT + "unprivileged: 1\nlxc.hook.pre-start: /bin/true\n");
    assertThatThrownBy(
            () -> restores.restore(hooked, CT, tenant, _ -> {}, GuestPlacement.NONE, node))
        .hasMessageContaining("only root@pam");
    Path plain =
        node.plainArchive(
            ROOT + "unprivileged: 1\nnet0: name=eth0,bridge=vmbr9,hwaddr=02:00:00:00:00:01\n");
    assertThatThrownBy(() ->
            restores.restore(
                plain,
                CT,
                tenant,
                plan -> {
                  throw new Refused(plan.text());
                },
                GuestPlacement.NONE,
                node))
        .hasMessageContainingAll("rootfs: pool:0.03125", "bridge=vmbr9")
        .hasMessageNotContaining("02:00:00:00:00:01");
    assertThat(node.containers.configs().local()).isEmpty();
    node.assertClean();
  }

  @Test
  void aReplacedContainerStaysOnItsStoragesUnlessOneIsGiven() throws Exception {
    CopyNode.sh(directory, "sed -i 's/content iso/content rootdir/' pve/storage.cfg");
    Path archive =
        node.plainArchive(
            ROOT
                + "mp0: gone:vm-100-disk-1,mp=/data,backup=1,size=32M\n"
                + "mp1: gone:vm-100-disk-2,mp=/removed,backup=1,size=32M\n");
    node.restore(archive, CT, false, Map.of("rootfs", "pool:0.03", "mp5", "store:0.03,mp=/data"));
    ContainerRestores restores = node.containers.restores();
    ContainerRestores.Request force = CopyNode.request(true, Map.of());

    restores.restore(
        archive,
        CT,
        force,
        checked ->
            assertThat(checked.text()).contains("rootfs: pool:", "mp0: store:", "mp1: pool:"),
        GuestPlacement.NONE,
        node);

    assertThat(node.config(CT).text()).contains("rootfs: pool:", "mp0: store:", "mp1: pool:");
    assertThat(restores.check(archive, OTHER, force).text()).contains("rootfs: local:");
    ContainerRestores.Request elsewhere =
        new ContainerRestores.Request(
            Map.of(),
            Optional.of(new StorageId("local")),
            true,
            false,
            Credentials.NONE,
            false,
            0,
            true,
            true);
    assertThat(restores.check(archive, CT, elsewhere).text()).doesNotContain("pool:", "store:");
  }

  @Test
  void aContainerWhoseStorageIsGoneIsRestoredToTheDefault() throws Exception {
    node.wiring.store.create(CT, ContainerConfig.parse("rootfs: gone:vm-900500-disk-0,size=32M\n"));
    node.restore(node.plainArchive(ROOT), CT, true, Map.of());
    assertThat(node.config(CT).text()).contains("rootfs: store:");
    assertThat(node.log).anyMatch(line -> line.contains("rootfs is restored to storage 'store'"));
  }

  @Test
  void theFirewallRulesAreRestoredAndNotTheContainersOwnFile() throws Exception {
    node.container("store", "32M", "");
    node.inTree(CT, "mkdir -p etc/vzdump; echo own >etc/vzdump/pct.fw");
    Optional<FileText> rules =
        Optional.of(FileText.of("[RULES]\n".getBytes(StandardCharsets.UTF_8)));
    node.wiring.store.rules(CT).set(rules);
    node.restore(node.backUp(Map.of()), OTHER, false, Map.of());
    assertThat(node.wiring.store.rules(OTHER).read()).isEqualTo(rules);
    assertThat(node.inTree(OTHER, "find etc -name pct.fw")).isEmpty();
  }
}
