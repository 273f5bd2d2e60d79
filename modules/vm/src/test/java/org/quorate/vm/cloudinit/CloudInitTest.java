package org.quorate.vm.cloudinit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.quorate.blocks.qmp.QmpClient;
import org.quorate.guest.BackupLog;
import org.quorate.guest.ConfigChange;
import org.quorate.guest.StartOptions;
import org.quorate.model.InvalidInput;
import org.quorate.model.Progress;
import org.quorate.model.VmId;
import org.quorate.operations.journal.Journal;
import org.quorate.vm.StoppedGuests;
import org.quorate.vm.config.SeedController;
import org.quorate.vm.runtime.QemuProcesses;

/** Tests showing and regenerating the content of a guest's cloud-init drive. */
class CloudInitTest {
  private static final VmId VM = new VmId(100);

  @TempDir private Path dir;

  @Test
  void theDriveIsComparedWithTheOptions() throws Exception {
    StoppedGuests node = new StoppedGuests(dir);
    node.create(VM, Map.of("ide2", "store:cloudinit", "ciuser", "debian", "name", "web"));
    CloudInit cloudInit = node.guests.cloudInit();
    assertThat(cloudInit.text(VM, "user")).contains("\"debian\"", "\"web\"");
    assertThat(cloudInit.text(VM, "network")).contains("version");
    assertThatThrownBy(() -> cloudInit.text(VM, "vendor")).isInstanceOf(InvalidInput.class);
    Files.createDirectories(dir.resolve("run/qemu-server"));
    node.wiring().configuration.cloudInit.note(VM, node.guests.config(VM));
    node.guests.changes().set(VM, ConfigChange.set(Map.of("ciuser", "admin")), Progress.SILENT);
    assertThat(cloudInit.rows(VM))
        .contains(
            new CloudInit.Row("ciuser", Optional.of("debian"), Optional.of("admin"), false),
            new CloudInit.Row("name", Optional.of("web"), Optional.empty(), false));
    cloudInit.update(VM);
    Path drive = dir.resolve("store/images/100/vm-100-cloudinit.qcow2");
    assertThat(drive).exists();
    node.guests.changes().set(VM, ConfigChange.delete("ide2"), Progress.SILENT);
    assertThatThrownBy(() -> cloudInit.update(VM)).hasMessageContaining("--ide2 STORAGE:cloudinit");
  }

  @Test
  void theDriveKeepsNothingOfItsEarlierContent() throws Exception {
    StoppedGuests node = new StoppedGuests(dir);
    node.create(VM, Map.of("ide2", "store:cloudinit,format=raw"));
    Path drive = dir.resolve("store/images/100/vm-100-cloudinit.raw");
    Files.writeString(drive, "secret: ".repeat((int) Files.size(drive) / 8));
    node.guests.cloudInit().update(VM);
    assertThat(Files.readString(drive, StandardCharsets.ISO_8859_1).indexOf("secret")).isNegative();
  }

  @Test
  void aFailedUpdateOfARunningGuestIsCompletedByTheRecovery() throws Exception {
    VmId vm = new VmId(900_187);
    StoppedGuests node = new StoppedGuests(dir);
    node.create(vm, Map.of("memory", "16", "ide2", "store:cloudinit,format=raw"));
    BackupLog log = new BackupLog();
    node.guests.changes().set(vm, ConfigChange.set(Map.of("machine", "q35")), log);
    node.guests.driver().start(vm, StartOptions.DEFAULT, log);
    try {
      assertThat(log.lines).filteredOn(line -> line.contains("AHCI")).hasSize(2);
      CloudInit cloudInit = node.guests.cloudInit();
      Journal journal = node.runtime().journal;
      String config = Files.readString(node.file(vm));

      Files.writeString(node.file(vm), config + "cicustom: user=store:snippets/missing.yml\n");
      assertThatThrownBy(() -> cloudInit.update(vm)).hasMessageContaining("snippets");
      assertThat(media(node, vm)).as("after a refusal").contains("cloudinit.raw");
      assertThat(journal.list(CloudInit.KIND)).isEmpty();

      Files.writeString(node.file(vm), config + "ciuser: recovered\n");
      Path drive = dir.resolve("store/images/900187/vm-900187-cloudinit.raw");
      Path away = Files.move(drive, dir.resolve("away"));
      assertThatThrownBy(() -> cloudInit.update(vm)).isInstanceOf(IOException.class);
      assertThat(media(node, vm)).doesNotContain("cloudinit.raw");
      Files.move(away, drive);
      journal.register(CloudInit.KIND, cloudInit::recover);
      journal.recoverNow(CloudInit.KIND);

      assertThat(journal.list(CloudInit.KIND)).isEmpty();
      assertThat(media(node, vm)).contains("cloudinit.raw");
      assertThat(Files.readString(drive, StandardCharsets.ISO_8859_1).contains("recovered"))
          .isTrue();
      assertThat(cloudInit.rows(vm)).allMatch(row -> row.pending().isEmpty());
    } finally {
      node.guests.driver().stop(vm, true, Progress.SILENT);
    }
  }

  private static String media(StoppedGuests node, VmId vm) throws Exception {
    try (QmpClient qmp = node.runtime().processes.qmp(vm)) {
      return qmp.execute("query-block", QemuProcesses.QMP_LIMIT).toString();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "ide2, q35, virtio-scsi-pci, l26, with --scsi2 STORAGE:cloudinit",
    "sata0, pc, lsi, other, with --scsihw virtio-scsi-single --scsi2 STORAGE:cloudinit",
    "scsi2, pc, lsi, l26, set --scsihw virtio-scsi-single",
    "ide2, pc, lsi, l26, ''",
    "ide2, q35, lsi, win11, ''",
    "scsi2, q35, virtio-scsi-single, l26, ''"
  })
  void aDriveThatACloudKernelCannotSeeIsReported(
      String key, String machine, String scsihw, String ostype, String remedy) {
    var values = new TreeMap<>(Map.of("machine", machine, "scsihw", scsihw, "ostype", ostype));
    values.put("scsi1", "store:vm-100-disk-0");
    values.put(key, "store:vm-100-cloudinit,media=cdrom");
    assertThat(SeedController.warnings(values, List.of(key)))
        .hasSize(remedy.isEmpty() ? 0 : 1)
        .allMatch(warning -> warning.endsWith(remedy));
    assertThat(SeedController.warnings(values, List.of("memory"))).isEmpty();
  }
}
