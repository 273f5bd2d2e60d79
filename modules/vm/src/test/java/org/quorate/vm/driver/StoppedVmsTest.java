package org.quorate.vm.driver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.guest.ConfigChange;
import org.quorate.guest.GuestLocks;
import org.quorate.guest.NodeParts;
import org.quorate.guest.StartOptions;
import org.quorate.guest.settings.GuestSettings;
import org.quorate.model.InvalidInput;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.storage.node.Storages;
import org.quorate.vm.WiredVms;
import org.quorate.vm.config.VmConfig;

/** Stopped guests are created, changed and destroyed on a real file system. */
class StoppedVmsTest {
  private static final VmId VM = new VmId(100);
  private static final NodeName NODE = new NodeName("node1");

  @TempDir Path dir;
  private WiredVms guests;

  @BeforeEach
  void aNode() throws IOException {
    Assumptions.assumeTrue(
        Files.isExecutable(Path.of("/usr/bin/qemu-system-x86_64")), "qemu-system-x86 is missing");
    Files.createDirectories(dir.resolve("pve"));
    Files.writeString(
        dir.resolve("pve/storage.cfg"),
        "dir: store\n\tpath " + dir.resolve("store") + "\n\tcontent images\n");
    guests =
        new WiredVms(
            NodeParts.of(
                GuestSettings.of(NODE, dir.resolve("pve"), dir.resolve("run")),
                new Storages(dir.resolve("pve/storage.cfg"), NODE)));
  }

  private void create(Map<String, String> options) throws Exception {
    guests.creation().create(VM, options, Progress.SILENT);
  }

  private void set(ConfigChange change) throws Exception {
    guests.changes().set(VM, change, Progress.SILENT);
  }

  @Test
  void creatingRewritesTheConfigurationBeforeItEnds() throws Exception {
    create(Map.of("virtio0", "store:0.01", "net0", "virtio,bridge=vmbr0", "memory", "64"));
    VmConfig config = guests.config(VM);
    assertThat(config.get("virtio0")).contains("store:100/vm-100-disk-0.raw,size=11M");
    assertThat(config.get("net0").orElseThrow())
        .matches("virtio=BC:24:11(:[0-9A-F]{2}){3},bridge=vmbr0");
    assertThat(config.get("smbios1").orElseThrow()).startsWith("uuid=");
    assertThat(config.get("boot")).contains("order=virtio0;net0");
    assertThat(config.get("meta").orElseThrow()).contains("creation-qemu=");
    assertThat(config.get("lock")).isEmpty();
    assertThat(guests.driver().list())
        .singleElement()
        .satisfies(guest -> {
          assertThat(guest.word()).isEqualTo("stopped");
          assertThat(guest.maxDiskBytes()).isEqualTo(11L << 20);
        });
  }

  @Test
  void aCreateThatFailsLeavesNothing() throws Exception {
    Files.writeString(dir.resolve("store"), "a file where the storage should be");
    assertThatThrownBy(() -> create(Map.of("virtio0", "store:1"))).isInstanceOf(IOException.class);
    assertThat(guests.configs().everywhere()).isEmpty();
    assertThatThrownBy(() -> create(Map.of("virtio0", "nope:1")))
        .isInstanceOf(InvalidInput.class)
        .hasMessage("storage 'nope' does not exist");
    assertThatThrownBy(() -> create(Map.of("virtio0", "store:7/vm-101-disk-0.raw")))
        .isInstanceOf(InvalidInput.class);
    assertThat(guests.configs().everywhere()).isEmpty();
  }

  @Test
  void anIdIsTakenOnlyOnce() throws Exception {
    create(Map.of());
    assertThatThrownBy(() -> create(Map.of()))
        .isInstanceOf(Refused.class)
        .hasMessage("VM 100 already exists on node 'node1'");
  }

  @Test
  void whoeverComesSecondHearsWhoIsAtWork() throws Exception {
    create(Map.of());
    GuestSettings usual = GuestSettings.of(NODE, dir.resolve("pve"), dir.resolve("run"));
    WiredVms impatient =
        new WiredVms(
            NodeParts.of(
                new GuestSettings(
                    NODE,
                    usual.nodes(),
                    usual.run(),
                    usual.locks(),
                    usual.qemu(),
                    usual.macPrefix(),
                    Duration.ofMillis(10),
                    usual.startLimit(),
                    usual.quitLimit(),
                    usual.replicas(),
                    usual.cpus()),
                new Storages(dir.resolve("pve/storage.cfg"), NODE)));
    String task = "UPID:node1:000000F5:00000013:6B2C2C81:qmigrate:100:root@pam:";
    GuestLocks locks = new GuestLocks(usual.locks());
    CountDownLatch taken = new CountDownLatch(1);
    CountDownLatch told = new CountDownLatch(1);
    Thread first =
        Thread.ofPlatform()
            .name(task)
            .start(() -> {
              try (GuestLocks.Held held = locks.take(VM, Duration.ofSeconds(10))) {
                taken.countDown();
                told.await();
              } catch (IOException | InterruptedException failed) {
                throw new IllegalStateException(failed);
              }
            });
    taken.await();
    assertThatThrownBy(() ->
            impatient.changes().set(VM, ConfigChange.set(Map.of("cores", "2")), Progress.SILENT))
        .isInstanceOf(Refused.class)
        .hasMessageContaining("busy with the task 'qmigrate' of root@pam (" + task + ")");
    told.countDown();
    first.join();
  }

  @Test
  void aStaleDigestIsRefused() throws Exception {
    create(Map.of());
    String digest = guests.config(VM).digest();
    ConfigChange change =
        new ConfigChange(
            Map.of("cores", "2"), List.of(), List.of(), Optional.of(digest), false, false);
    set(change);
    assertThatThrownBy(() -> set(change))
        .isInstanceOf(Refused.class)
        .hasMessage("detected modified configuration - file changed by other user? Try again.");
  }

  @Test
  void aDiskOfAnotherGuestIsTakenOnlyWhereBothMayWriteToIt() throws Exception {
    String lun = "/dev/disk/by-id/wwn-0x6001";
    VmId other = new VmId(101);
    create(Map.of("scsi0", lun));
    assertThatThrownBy(() -> guests.creation().create(other, Map.of("scsi1", lun), Progress.SILENT))
        .isInstanceOf(InvalidInput.class)
        .hasMessage("scsi1: VM 100 already uses this disk: add shared=1 if both may write to it");
    guests.creation().create(other, Map.of("scsi1", lun + ",shared=1"), Progress.SILENT);
    set(ConfigChange.set(Map.of("scsi0", lun + ",cache=none")));
  }

  @Test
  void aDeletedDiskIsKeptUntilItIsDeletedAsUnused() throws Exception {
    create(Map.of("virtio0", "store:0.01", "virtio1", "store:0.01"));
    Path disk0 = dir.resolve("store/images/100/vm-100-disk-0.raw");
    Path disk1 = dir.resolve("store/images/100/vm-100-disk-1.raw");
    set(ConfigChange.delete("virtio0"));
    assertThat(guests.config(VM).get("unused0")).contains("store:100/vm-100-disk-0.raw");
    set(ConfigChange.set(Map.of("scsi0", "store:100/vm-100-disk-0.raw,cache=writeback")));
    assertThat(guests.config(VM).get("unused0")).isEmpty();
    assertThat(guests.config(VM).get("scsi0"))
        .contains("store:100/vm-100-disk-0.raw,cache=writeback,size=11M");
    set(ConfigChange.set(Map.of("scsi0", "store:100/vm-100-disk-0.raw,cache=none")));
    assertThat(guests.config(VM).get("unused0")).isEmpty();
    set(ConfigChange.delete("scsi0"));
    set(ConfigChange.delete("unused0"));
    assertThat(disk0).doesNotExist();
    set(new ConfigChange(Map.of(), List.of("virtio1"), List.of(), Optional.empty(), false, true));
    assertThat(disk1).doesNotExist();
    assertThat(guests.config(VM).values()).doesNotContainKeys("virtio1", "unused0");
  }

  private final List<String> told = new ArrayList<>();
  private final Progress progress =
      new Progress() {
        @Override
        public void line(String text) {
          told.add(text);
        }

        @Override
        public void warn(String text) {
          told.add("WARN " + text);
        }
      };

  @Test
  void whatHasNoEffectIsSaidWhenItIsSet() throws Exception {
    guests.creation().create(VM, Map.of("autostart", "1", "name", "web"), progress);
    assertThat(told).singleElement().asString().contains("'autostart'");
    told.clear();
    guests
        .changes()
        .set(VM, ConfigChange.set(Map.of("net0", "virtio,firewall=1", "cores", "2")), progress);
    assertThat(told).singleElement().asString().contains("net0").contains("'firewall'");
    told.clear();
    guests.changes().set(VM, ConfigChange.set(Map.of("arch", "aarch64")), progress);
    assertThat(told).singleElement().asString().contains("'aarch64'");
    told.clear();
    guests.changes().set(VM, ConfigChange.set(Map.of("tags", "a")), progress);
    assertThat(told).isEmpty();
  }

  private Path file() {
    return dir.resolve("pve/nodes/node1/qemu-server/100.conf");
  }

  @Test
  void anUnusedDiskOfAStorageThatIsGoneIsLeftAndNamed() throws Exception {
    create(Map.of());
    Files.writeString(file(), "memory: 64\nunused0: gone:100/vm-100-disk-0.raw\n");
    guests.changes().set(VM, ConfigChange.delete("unused0"), progress);
    assertThat(Files.readString(file())).isEqualTo("memory: 64\n");
    assertThat(told)
        .containsExactly(
            "WARN cannot free 'gone:100/vm-100-disk-0.raw': storage 'gone' does not exist");
  }

  @Test
  void anUnusedDiskThatCannotBeFreedNowStaysInTheFile() throws Exception {
    create(Map.of());
    String text = "memory: 64\nunused0: away:100/vm-100-disk-0.raw\n";
    Files.writeString(file(), text);
    for (String definition :
        List.of("dir: away\n\tpath /nowhere\n\tdisable\n", "rbd: away\n\tpool p\n")) {
      Files.writeString(dir.resolve("pve/storage.cfg"), definition);
      assertThatThrownBy(() -> set(ConfigChange.delete("unused0")))
          .isInstanceOf(InvalidInput.class)
          .hasMessageStartingWith(
              "cannot free 'away:100/vm-100-disk-0.raw', so nothing was changed: ");
      assertThat(Files.readString(file())).isEqualTo(text);
    }
  }

  @Test
  void ioLimitsThatQemuRejectsAreRefused() throws Exception {
    create(Map.of());
    for (String limits :
        List.of(
            "mbps=1,mbps_rd=1",
            "iops_max=9",
            "iops_wr=9,iops_wr_max=8",
            "iops=9,iops_max_length=2",
            "iops=1,iops_max=9,iops_max_length=0",
            "iops=1,iops_max=999999999999999,iops_max_length=2")) {
      assertThatThrownBy(() -> set(ConfigChange.set(Map.of("scsi1", "store:0.01," + limits))))
          .as(limits)
          .isInstanceOf(InvalidInput.class)
          .hasMessageContaining("scsi1: invalid I/O limits");
    }
    set(ConfigChange.set(Map.of("scsi1", "store:0.01,mbps=1,iops_rd=9,iops_rd_max=9")));
  }

  @Test
  void noDiskIsLostWithTheOptionThatNamedIt() throws Exception {
    create(Map.of());
    Files.writeString(
        file(),
        "efidisk0: store:100/vm-100-disk-3.raw,size=4M\nmemory: 64\n\n"
            + "[PENDING]\nvirtio1: store:100/vm-100-disk-4.raw,size=1G\n");
    set(
        new ConfigChange(
            Map.of(), List.of("efidisk0"), List.of("virtio1"), Optional.empty(), false, false));
    assertThat(guests.config(VM).values())
        .containsEntry("unused0", "store:100/vm-100-disk-3.raw")
        .containsEntry("unused1", "store:100/vm-100-disk-4.raw");
  }

  @Test
  void destroyingFreesEveryDisk() throws Exception {
    create(Map.of("virtio0", "store:0.01", "protection", "1"));
    assertThatThrownBy(() -> guests.driver().destroy(VM, false, false, Progress.SILENT))
        .hasMessageContaining("is protected");
    set(ConfigChange.set(Map.of("protection", "0", "description", "bye\n")));
    set(ConfigChange.delete("virtio0"));
    guests.driver().destroy(VM, true, false, Progress.SILENT);
    assertThat(guests.configs().everywhere()).isEmpty();
    assertThat(dir.resolve("store/images/100")).doesNotExist();
  }

  @Test
  void aLockedGuestIsLeftAlone() throws Exception {
    create(Map.of("lock", "migrate"));
    assertThatThrownBy(() -> guests.driver().start(VM, StartOptions.DEFAULT, Progress.SILENT))
        .isInstanceOf(Refused.class)
        .hasMessageContaining("VM 100 is locked (migrate)");
    assertThatThrownBy(() -> set(ConfigChange.set(Map.of("cores", "2"))))
        .hasMessageContaining("is locked");
    assertThatThrownBy(() -> guests.driver().destroy(VM, false, false, Progress.SILENT))
        .hasMessageContaining("is locked");
    set(new ConfigChange(Map.of(), List.of("lock"), List.of(), Optional.empty(), true, false));
    assertThat(guests.config(VM).get("lock")).isEmpty();
  }

  @Test
  void whatIsMissingIsNamedBeforeAnythingIsStarted() throws Exception {
    create(Map.of("virtio0", "store:0.01", "net0", "virtio,bridge=nobr9"));
    assertThatThrownBy(() -> guests.driver().start(VM, StartOptions.DEFAULT, Progress.SILENT))
        .hasMessage("bridge 'nobr9' does not exist on this node");
    set(ConfigChange.set(Map.of("net0", "virtio", "args", "-kernel /nowhere/vmlinuz")));
    assertThatThrownBy(() -> guests.driver().start(VM, StartOptions.DEFAULT, Progress.SILENT))
        .hasMessage("args: file '/nowhere/vmlinuz' does not exist on this node");
    Files.delete(dir.resolve("store/images/100/vm-100-disk-0.raw"));
    assertThatThrownBy(() -> guests.driver().start(VM, StartOptions.DEFAULT, Progress.SILENT))
        .hasMessage("virtio0: volume 'store:100/vm-100-disk-0.raw' does not exist on this node");
    assertThat(guests.driver().status(VM).word()).isEqualTo("stopped");
  }

  @Test
  void aGuestThatMovedAwayIsNotStartedHere() throws Exception {
    create(Map.of());
    Path there = dir.resolve("pve/nodes/node2/qemu-server");
    Files.createDirectories(there);
    Files.move(dir.resolve("pve/nodes/node1/qemu-server/100.conf"), there.resolve("100.conf"));
    assertThatThrownBy(() ->
            guests.driver().start(VM, StartOptions.DEFAULT.withIgnoreLock(true), Progress.SILENT))
        .isInstanceOf(Refused.class)
        .hasMessage("VM 100 is on node 'node2', not on 'node1'");
    assertThatThrownBy(() -> create(Map.of())).hasMessage("VM 100 already exists on node 'node2'");
  }

  @Test
  void stoppingAStoppedGuestIsFineAndAnUnknownOneIsNamed() throws Exception {
    assertThatThrownBy(() -> guests.driver().stop(VM, false, Progress.SILENT))
        .hasMessage("VM 100 does not exist");
    create(Map.of());
    guests.driver().stop(VM, false, Progress.SILENT);
    guests.driver().shutdown(VM, Duration.ZERO, false, false, Progress.SILENT);
    assertThatThrownBy(() -> guests.machines().reset(VM, false))
        .hasMessage("VM 100 is not running");
  }
}
