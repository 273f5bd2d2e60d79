package org.quorate.storage.iscsi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.quorate.model.StorageId;
import org.quorate.storage.DiskSize;
import org.quorate.storage.Storage;
import org.quorate.storage.StorageConfig;
import org.quorate.storage.Volume;
import org.quorate.storage.VolumeId;
import org.quorate.storage.block.ProgramRunner;
import org.quorate.testing.Suite;

/**
 * open-iscsi and libiscsi against Linux's own target, in the machine of {@code bin/test-storages}.
 * The target has two portals, and admits only the host's initiator name.
 */
@Tag(Suite.KERNEL_STORAGE)
@EnabledIfSystemProperty(named = "quorate.test.host", matches = "true")
class IscsiServerTest {
  private static final String TARGET = "iqn.2026-01.example:store";
  private static final String HOST = "iqn.2026-01.example:host";
  private static final Path SERVER = Path.of("/sys/kernel/config/target");
  private static final Path GROUP = SERVER.resolve("iscsi/" + TARGET + "/tpgt_1");
  private static final Duration LIMIT = Duration.ofMinutes(2);

  private static String run(String line) throws IOException {
    return ProgramRunner.REAL.run(List.of(line.split(" ", -1))).strip();
  }

  private static Storage storage(String type) {
    String text = type + ": san\n\tportal 127.0.0.1\n\ttarget " + TARGET + "\n";
    return IscsiStorage.of(
        StorageConfig.parse(text).storage(new StorageId("san")).orElseThrow(), ProgramRunner.REAL);
  }

  private static void startServer() throws IOException {
    run("modprobe -a target_core_iblock iscsi_target_mod iscsi_tcp sd_mod crc32c_generic");
    if (!Files.exists(SERVER)) {
      run("mount -t configfs config /sys/kernel/config");
    }
    Files.createDirectories(Path.of("/var/target/pr"));
    for (String place : List.of("np/127.0.0.1:3260", "np/127.0.0.2:3260", "acls/" + HOST)) {
      run("mkdir -p " + GROUP.resolve(place));
    }
    Files.writeString(GROUP.resolve("attrib/authentication"), "0");
    Files.writeString(GROUP.resolve("enable"), "1");
    Files.createDirectories(Path.of("/run/lock/iscsi"));
    Files.writeString(Path.of("/etc/iscsi/initiatorname.iscsi"), "InitiatorName=" + HOST + "\n");
    run("iscsid");
  }

  /** Returns the loop device behind the new LUN. */
  private static String addLun(int number) throws IOException {
    run("truncate -s 8M /run/lun" + number);
    String loop = run("losetup --find --show /run/lun" + number);
    Path disk = SERVER.resolve("core/iblock_0/disk" + number);
    Path lun = GROUP.resolve("lun/lun_" + number);
    Path mapped = GROUP.resolve("acls/" + HOST + "/lun_" + number);
    run("mkdir -p " + disk + " " + lun + " " + mapped);
    Files.writeString(disk.resolve("control"), "udev_path=" + loop);
    Files.writeString(disk.resolve("wwn/vpd_unit_serial"), "abc" + number);
    Files.writeString(disk.resolve("enable"), "1");
    Files.createSymbolicLink(lun.resolve("disk"), disk);
    Files.createSymbolicLink(mapped.resolve("lun"), lun);
    return loop;
  }

  @Test
  void allPathsAreUsedAndNewAndEnlargedLunsAreSeen() throws Exception {
    startServer();
    String loop = addLun(0);
    assertThat(storage("iscsidirect").list())
        .extracting(Volume::size)
        .containsExactly(DiskSize.parse("8M"));

    Storage san = storage("iscsi");
    VolumeId disk = san.list().getFirst().id();
    assertThat(disk.name()).startsWith("0.0.0.scsi-3");
    Path second = Path.of("/dev/disk/by-path/ip-127.0.0.2:3260-iscsi-" + TARGET + "-lun-0");
    await().atMost(LIMIT).until(() -> Files.exists(second));

    run("truncate -s 16M /run/lun0");
    run("losetup --set-capacity " + loop);
    assertThat(san.find(disk).orElseThrow().size()).isEqualTo(DiskSize.parse("16M"));
    addLun(1);
    assertThat(san.list()).hasSize(2);

    // As with multipath, the link leads to a device that is none of the paths.
    Files.delete(san.path(disk));
    Files.createSymbolicLink(san.path(disk), Path.of(loop));
    assertThat(san.find(VolumeId.parse("san:0.0.0.scsi-3other"))).isEmpty();
    assertThat(san.find(disk)).isPresent();
    run("iscsiadm -m node --logout");
  }
}
