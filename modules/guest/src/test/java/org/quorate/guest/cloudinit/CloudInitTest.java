package org.quorate.guest.cloudinit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.guest.ConfigChange;
import org.quorate.guest.StoppedGuests;
import org.quorate.model.InvalidInput;
import org.quorate.model.Progress;
import org.quorate.model.VmId;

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
}
