package org.quorate.backup.boottest;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.quorate.backup.WiredBackups;
import org.quorate.backup.job.BackupDefaults;
import org.quorate.backup.job.BackupReport;
import org.quorate.backup.job.BackupRequest;
import org.quorate.backup.job.BackupRunner;
import org.quorate.backup.scratch.BackupHost;
import org.quorate.datastore.BackupId;
import org.quorate.datastore.BackupWriter;
import org.quorate.datastore.BootTest;
import org.quorate.datastore.BootTest.State;
import org.quorate.guest.NodeParts;
import org.quorate.model.Message;
import org.quorate.model.Progress;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.operations.journal.Journal;
import org.quorate.storage.VolumeId;
import org.quorate.testing.Suite;

/** Boot tests of a real Linux with the real guest agent. */
@Tag(Suite.DATASTORE)
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class BootTestsTest {
  private static final String DISK = "virtio0: disks:100/vm-100-disk-0.raw,size=40M\n";
  private static final String PLAIN = "agent: 1\nmemory: 256\n" + DISK;
  private static final String UEFI =
      PLAIN
          + """
          bios: ovmf
          efidisk0: disks:100/vm-100-disk-1.raw,efitype=4m
          tpmstate0: disks:100/vm-100-disk-2.raw,version=v2.0
          """;

  @TempDir private static Path directory;
  private static BackupHost host;

  @BeforeAll
  static void buildGuest() throws Exception {
    host = new BackupHost(directory);
    try (InputStream script = BootTestsTest.class.getResourceAsStream("agent-guest.bash")) {
      host.bash(new String(script.readAllBytes(), UTF_8));
    }
  }

  private static BootTests tests(BackupHost node) {
    return new BootTests(
        node.settings,
        node.storages,
        new WiredBackups(NodeParts.of(node.settings, node.storages)).launchPlanner().names(),
        node.scratch,
        InstantSource.system());
  }

  private static BootTest expect(VolumeId volume, int seconds, State state, String reason)
      throws Exception {
    BootTest result =
        tests(host).run(volume, Optional.of(Duration.ofSeconds(seconds)), Progress.SILENT);
    assertThat(result.state()).as(result.toString()).isEqualTo(state);
    assertThat(result.reason().text()).contains(reason);
    assertThat(BootTest.read(host.store, volume.backupId().orElseThrow())).contains(result);
    return result;
  }

  @AfterEach
  void nothingIsLeft() {
    assertThat(host.processes()).isEmpty();
    assertThat(host.files()).isEmpty();
  }

  @Test
  void aUefiGuestWithATpmPasses() throws Exception {
    VolumeId volume =
        host.backUpVm(
            UEFI
                + """
                ide0: disks:100/vm-100-disk-3.raw
                ide1: none,media=cdrom
                ide2: disks:100/vm-100-cloudinit.raw,media=cdrom
                sata0: disks:100/vm-100-disk-4.raw
                scsi0: disks:100/vm-100-disk-5.raw
                scsi1: disks:100/vm-100-disk-6.raw,backup=0
                unused0: disks:100/vm-100-disk-7.raw
                boot: order=virtio0
                """,
            Map.of(
                "virtio0",
                "boots.img",
                "efidisk0",
                "efi.img",
                "tpmstate0",
                "tpm.img",
                "ide0",
                "blank.img",
                "sata0",
                "blank.img",
                "scsi0",
                "blank.img"));
    assertThat(expect(volume, 300, State.PASSED, "").time()).isPositive();
  }

  @Test
  void aSilentGuestFailsAndItsAbsentDisksAreNamed() throws Exception {
    VolumeId volume =
        host.backUp(
            PLAIN + "scsi1: disks:100/vm-100-disk-3.raw,backup=0\n",
            Map.of("virtio0", "blank.img"));
    assertThat(expect(volume, 1, State.FAILED, "did not answer within 1 s").reason().text())
        .endsWith("does not include scsi1");
  }

  @ParameterizedTest
  @CsvSource({"agent: 1", "agent: 0"})
  void aBackupThatARestoreRefusesFailsAndIsDamaged(String agent) throws Exception {
    VolumeId volume =
        host.backUp(
            agent + "\n" + DISK + "#qmdump#map:scsi1:drive-scsi1:disks:raw:\n",
            Map.of("virtio0", "blank.img"));
    expect(volume, 1, State.FAILED, "names a disk that it lacks");
    assertThat(
            host.storages.stored(volume.storage()).find(volume).orElseThrow().details().isDamaged())
        .isTrue();
  }

  @Test
  void aMissingChunkFails() throws Exception {
    host.bash("head -c 2M /dev/urandom >random.img");
    VolumeId volume = host.backUp(PLAIN, Map.of("virtio0", "random.img"));
    Path chunk = host.chunkAt(volume, "virtio0", 0);
    Files.delete(chunk);
    expect(volume, 300, State.FAILED, chunk.getFileName().toString());
  }

  @ParameterizedTest
  @CsvSource({
    "agent: 0,no guest agent",
    "agent: 1;memory: 4000000,available memory",
    "agent: 1;args: -kernel /k,kernel from 'args'",
    "agent: 1;machine: pc-q35-99.0,99.0"
  })
  void anObstacleIsNoFailure(String options, String reason) throws Exception {
    expect(
        host.backUp(DISK + options.replace(';', '\n') + "\n", Map.of("virtio0", "blank.img")),
        1,
        State.NOT_TESTED,
        reason);
  }

  @Test
  void aContainerIsNotTested() throws Exception {
    try (BackupWriter writer = host.store.begin()) {
      writer.addBlob("pct.conf.blob", "arch: amd64\n".getBytes(UTF_8));
      expect(
          VolumeId.of(
              new StorageId("ds"),
              writer.commit(new BackupId("ct", "200", Instant.ofEpochSecond(1_700_000_000)))),
          1,
          State.NOT_TESTED,
          "only the backups of VMs");
    }
  }

  @Test
  void aJobReportsAFailedTestAndKeepsTheBackupThatBooted() throws Exception {
    host.bash(
        "mkdir -p disks/images/101 pve/nodes/node1/qemu-server; cp boots.img disks/images/101/vm-101-disk-0.raw");
    Files.writeString(
        directory.resolve("pve/nodes/node1/qemu-server/101.conf"), PLAIN.replace("100", "101"));
    WiredBackups guests = new WiredBackups(NodeParts.of(host.settings, host.storages));
    List<BackupReport> reports = new ArrayList<>();
    BackupRunner runner =
        new BackupRunner(
            List.of(
                new BackupRunner.Source(
                    guests.driver(), guests.backups()::take, Optional.of(tests(host)::run))),
            host.storages,
            Journal.in(directory.resolve("journal")),
            host.settings.node(),
            _ -> false,
            _ -> List.of(),
            () -> "demo",
            InstantSource.system(),
            () -> BackupDefaults.NONE,
            (report, _) -> reports.add(report));
    BackupRequest request =
        BackupRequest.of(
            Map.of(
                "vmid", "101", "storage", "ds", "boot-test", "1", "prune-backups", "keep-last=1"));
    runner.run(request, List.of(new VmId(101)), _ -> true, Progress.SILENT);
    host.bash("cmp boots.img disks/images/101/*.raw; cp halts.img disks/images/101/*.raw");
    assertThatThrownBy(
            () -> runner.run(request, List.of(new VmId(101)), _ -> true, Progress.SILENT))
        .isInstanceOf(IOException.class);

    assertThat(reports.getFirst().failed()).isFalse();
    assertThat(reports.getLast().guests().getFirst().error().text())
        .contains("boot test", "powered off");
    List<State> kept = new ArrayList<>();
    for (BackupId id : host.store.list("vm", "101")) {
      kept.add(BootTest.read(host.store, id).orElseThrow().state());
    }
    assertThat(kept).containsExactly(State.PASSED, State.FAILED);
  }

  @Test
  void theVmHasNothingOfTheHostAndEndsWithItsDaemon() throws Exception {
    String attached =
        """
        args: -smbios type=11,value=absent
        hookscript: absent:snippets/hook
        hostpci0: mapping=absent
        ide2: absent:iso/a.iso,media=cdrom
        ivshmem: size=1,name=absent
        net0: virtio=02:00:00:00:00:01,bridge=absent
        scsi2: /dev/absent,backup=0
        serial0: /dev/absent
        usb0: mapping=absent
        virtiofs0: absent
        """;
    VolumeId volume =
        host.backUp(
            UEFI + attached,
            Map.of("virtio0", "blank.img", "efidisk0", "efi.img", "tpmstate0", "tpm.img"));
    host.killDaemonAndExpectNothingLeft(
        Daemon.class,
        volume,
        running ->
            assertThat(running)
                .hasSize(2)
                .allSatisfy(line ->
                    assertThat(line).doesNotContain("absent", "netdev", "vm-100", "qemu-server")));
  }

  static final class Daemon implements Progress {
    public static void main(String[] arguments) throws Exception {
      System.out.println(
          tests(new BackupHost(Path.of(arguments[0])))
              .run(VolumeId.parse(arguments[1]), new Daemon()));
    }

    @Override
    public void line(String text) {
      System.out.println(text);
    }

    @Override
    public void warn(String text) {
      line(text);
    }
  }

  @Test
  void aShortTimeLimitDoesNotReplaceAPass() throws Exception {
    VolumeId volume = host.backUp(PLAIN, Map.of("virtio0", "blank.img"));
    BootTest passed = new BootTest(State.PASSED, 1, 30, Message.EMPTY);
    passed.write(host.store, volume.backupId().orElseThrow());

    assertThat(tests(host).run(volume, Optional.of(Duration.ofSeconds(1)), Progress.SILENT).state())
        .isEqualTo(State.FAILED);
    assertThat(BootTest.read(host.store, volume.backupId().orElseThrow())).contains(passed);
  }
}
