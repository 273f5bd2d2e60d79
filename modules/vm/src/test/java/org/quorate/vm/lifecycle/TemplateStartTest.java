package org.quorate.vm.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirDeletionStrategy;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.guest.ConfigChange;
import org.quorate.guest.StartOptions;
import org.quorate.model.Progress;
import org.quorate.model.VmId;
import org.quorate.vm.StoppedGuests;

/** Neither a template nor a template's disk is ever started. */
class TemplateStartTest {
  private static final VmId VM = new VmId(100);

  @TempDir(deletionStrategy = TempDirDeletionStrategy.IgnoreFailures.class)
  Path dir;

  private StoppedGuests node;

  @BeforeEach
  void aGuest() throws Exception {
    node = new StoppedGuests(dir);
    node.create(VM, Map.of("memory", "16", "virtio0", "store:0.001"));
  }

  @AfterEach
  void nothingRuns() throws Exception {
    node.guests.driver().stop(VM, true, Progress.SILENT);
  }

  private void assertRefused(String message) {
    assertThatThrownBy(() ->
            node.guests
                .driver()
                .start(VM, StartOptions.DEFAULT.withIgnoreLock(true), Progress.SILENT))
        .hasMessageContaining(message);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "template: yes",
        "Template:\tTRUE \r",
        "template: y",
        "template: 01",
        "template: \"1\"",
        "template: 1 # golden image",
        "[PENDING]\ntemplate: on"
      })
  void aTemplateDoesNotStart(String line) throws Exception {
    Files.writeString(node.file(VM), Files.readString(node.file(VM)) + line + "\n");
    assertRefused("is a template");
  }

  @ParameterizedTest
  @ValueSource(strings = {"0", "no", "OFF", "false"})
  void everySpellingOfFalseTurnsTheBasesIntoDisks(String off) throws Exception {
    node.guests.clones().template(VM, Progress.SILENT);
    node.guests.changes().set(VM, ConfigChange.set(Map.of("template", off)), Progress.SILENT);
    assertThat(node.guests.config(VM).get("virtio0").orElseThrow()).contains("vm-100-disk-0");
  }

  @Test
  void aBaseBehindASymbolicLinkIsNotWritten() throws Exception {
    Path disk = dir.resolve("store/images/100/vm-100-disk-0.raw");
    Path base =
        Files.createDirectories(dir.resolve("store/images/900")).resolve("base-900-disk-0.raw");
    Files.createSymbolicLink(disk, Files.move(disk, base));
    assertRefused("is a template's read-only base image");
  }
}
