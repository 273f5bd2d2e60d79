package org.quorate.storage.iscsi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.model.InvalidInput;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.storage.DiskFormat;
import org.quorate.storage.DiskSize;
import org.quorate.storage.Storage;
import org.quorate.storage.StorageConfig;
import org.quorate.storage.StorageDefinition;
import org.quorate.storage.VolumeId;
import org.quorate.storage.block.ProgramRunner;
import org.quorate.storage.image.IscsiUrl;

/**
 * Tests disks of an iSCSI server; the programs' output was recorded with Debian's tgt and libiscsi.
 */
class IscsiStorageTest {
  private static final String TARGET = "iqn.2026-01.example:store";
  private static final String URL = "iscsi://10.0.0.9/" + TARGET + "/";
  private static final String LISTED =
      """
      Target:iqn.2026-01.example:other Portal:10.0.0.9:3260,1
      Lun:0    Type:STORAGE_ARRAY_CONTROLLER
      Lun:5    Type:DIRECT_ACCESS (Size:1G)
      Target:iqn.2026-01.example:store Portal:10.0.0.9:3260,1
      Lun:0    Type:STORAGE_ARRAY_CONTROLLER
      Lun:1    Type:DIRECT_ACCESS (Size:63M)
      """;
  private static final String MISSING =
      "qemu-img failed: qemu-img: Could not open '%s': iSCSI: Failed to connect to LUN : SENSE"
          + " KEY:ILLEGAL_REQUEST(5) ASCQ:LOGICAL_UNIT_NOT_SUPPORTED(0x2500)";

  private final List<String> called = new ArrayList<>();

  private String answer(List<String> argv) throws IOException {
    called.add(String.join(" ", argv));
    String what = argv.getLast();
    return switch (argv.getFirst()) {
      case "iscsi-ls" -> LISTED;
      case "qemu-img" -> {
        if (!what.equals(IscsiUrl.forQemuImg(URL + "1"))) {
          throw new IOException(String.format(MISSING, what));
        }
        yield "{\n    \"virtual-size\": 67108864,\n    \"format\": \"raw\"\n}\n";
      }
      case "blockdev" -> "1073741824\n";
      default -> "";
    };
  }

  private static StorageDefinition definition(String type, String portal) {
    return StorageConfig.parse(
            type + ": san\n\tportal " + portal + "\n\ttarget " + TARGET + "\n\tcontent images\n")
        .storage(new StorageId("san"))
        .orElseThrow();
  }

  @Test
  void qemuOpensTheDisksOfTheTarget() throws Exception {
    Storage san = IscsiStorage.ofQemu(definition("iscsidirect", "10.0.0.9"), this::answer);
    VolumeId disk = VolumeId.parse("san:lun1");
    assertThat(san.list())
        .singleElement()
        .satisfies(volume -> {
          assertThat(volume.id()).isEqualTo(disk);
          assertThat(volume.size()).isEqualTo(DiskSize.parse("64M"));
          assertThat(volume.format()).isEqualTo(DiskFormat.RAW);
        });
    assertThat(san.address(disk)).isEqualTo(URL + "1");
    san.activate(disk);
    assertThat(san.space()).isEqualTo(new Storage.Space(64 << 20, 64 << 20, 0));
    assertThat(san.find(VolumeId.parse("san:lun7"))).isEmpty();
    assertThatThrownBy(() -> san.activate(VolumeId.parse("san:lun7")))
        .isInstanceOf(IOException.class)
        .hasMessage("the target of storage 'san' has no LUN 'lun7': see 'pvesm list san'");
    assertThatThrownBy(() -> san.path(disk)).isInstanceOf(InvalidInput.class);
  }

  @Test
  void whatOnlyTheServerCanDoIsRefusedWithTheRemedy() throws Exception {
    Storage san = IscsiStorage.ofQemu(definition("iscsidirect", "10.0.0.9"), this::answer);
    VolumeId disk = VolumeId.parse("san:lun1");
    DiskSize size = DiskSize.parse("1G");
    assertThatThrownBy(() -> san.allocate(new VmId(100), DiskFormat.RAW, size))
        .isInstanceOf(InvalidInput.class)
        .hasMessageContaining("create a LUN there");
    assertThatThrownBy(() -> san.free(disk)).isInstanceOf(InvalidInput.class);
    assertThatThrownBy(() -> san.grow(disk, size, true)).hasMessageContaining("resize the LUN");
    assertThat(san.grow(disk, DiskSize.parse("1M"), true).size()).isEqualTo(DiskSize.parse("64M"));
    assertThatThrownBy(() -> san.address(VolumeId.parse("san:vm-100-disk-0")))
        .isInstanceOf(InvalidInput.class)
        .hasMessageContaining("use san:lunN");
    for (String portal : List.of("-x", "user%secret@10.0.0.9", "10.0.0.9/x")) {
      assertThatThrownBy(() -> IscsiStorage.ofQemu(definition("iscsidirect", portal), this::answer))
          .isInstanceOf(InvalidInput.class)
          .hasMessageContaining("is not a valid portal");
    }
  }

  @Test
  void aNodeWithoutTheDriverSaysWhatToInstall() {
    ProgramRunner without =
        argv -> {
          throw new IOException("qemu-img failed: qemu-img: Unknown protocol 'iscsi'");
        };
    Storage san = IscsiStorage.ofQemu(definition("iscsidirect", "10.0.0.9"), without);
    assertThatThrownBy(() -> san.activate(VolumeId.parse("san:lun1")))
        .hasMessageContaining("qemu-block-extra");
  }

  @Test
  void theHostLogsInOnceAndItsDisksKeepTheirNames(@TempDir Path dir) throws Exception {
    Path device = Files.createFile(dir.resolve("sdb"));
    Files.createDirectories(dir.resolve("by-path"));
    Files.createDirectories(dir.resolve("by-id"));
    ProgramRunner host =
        argv -> {
          if (argv.getLast().equals("session")
              && Files.exists(dir.resolve("by-id/scsi-36001405ab"))) {
            return "tcp: [1] 10.0.0.9:3260,1 " + TARGET + " (non-flash)\n";
          }
          if (argv.contains("--login")) {
            String link = "by-path/ip-10.0.0.9:3260-iscsi-" + TARGET + "-lun-1";
            Files.createSymbolicLink(dir.resolve(link), device);
            Files.createSymbolicLink(dir.resolve("by-id/scsi-36001405ab"), device);
            Files.createSymbolicLink(dir.resolve("by-id/scsi-SLIO-ORG_x"), device);
          }
          return answer(argv);
        };
    Storage san = IscsiStorage.ofHost(definition("iscsi", "10.0.0.9"), host, dir);
    VolumeId disk = VolumeId.parse("san:0.0.1.scsi-36001405ab");
    assertThat(san.list()).extracting(volume -> volume.id()).containsExactly(disk);
    assertThat(san.path(disk)).isEqualTo(dir.resolve("by-id/scsi-36001405ab"));
    assertThat(san.find(disk)).isPresent();
    assertThat(san.find(VolumeId.parse("san:0.0.1.scsi-3other"))).as("another disk").isEmpty();
    assertThat(called.stream().filter(line -> line.contains("--login")))
        .containsExactly("iscsiadm -m node -T " + TARGET + " -p 10.0.0.9:3260 --login");
  }

  @Test
  void aPortalThatIsDownDoesNotKeepTheHostFromTheOthers() throws Exception {
    String known =
        "10.0.0.9:3260,1 %1$s\n10.0.1.9:3260,1 %1$s\n10.0.2.9:3260,2 %1$s\n10.0.3.9:3260,1 iqn.x:y\n"
            .formatted(TARGET);
    ProgramRunner host =
        argv -> {
          answer(argv);
          if (argv.contains("10.0.0.9:3260") || argv.contains("session")) {
            throw new IOException("iscsiadm failed");
          }
          return known;
        };
    new Sessions(host, new IscsiTarget("10.0.0.9", TARGET)).login(true);
    assertThat(called.stream().filter(line -> line.contains("--login")))
        .map(line -> line.replaceFirst(".* -p ", ""))
        .containsExactly(
            "10.0.1.9:3260 --login",
            "10.0.2.9:3260 --login --no_wait",
            "10.0.0.9:3260 --login --no_wait");
  }

  @Test
  void theInitiatorNameIsTheHosts(@TempDir Path dir) throws Exception {
    Path file = dir.resolve("initiatorname.iscsi");
    assertThat(IscsiUrl.initiatorName(file)).isEmpty();
    Files.writeString(file, "#InitiatorName=old\nInitiatorName=iqn.2026-01.example:node1\n");
    assertThat(IscsiUrl.initiatorName(file)).contains("iqn.2026-01.example:node1");
    assertThat(IscsiUrl.forQemuImg("/dev/sdb")).isEqualTo("/dev/sdb");
  }
}
