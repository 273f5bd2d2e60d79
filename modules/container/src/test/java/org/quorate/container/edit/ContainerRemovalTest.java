package org.quorate.container.edit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.quorate.container.edit.EditedNode.CT;
import static org.quorate.container.edit.EditedNode.DATA;
import static org.quorate.container.edit.EditedNode.ROOT;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.quorate.guest.ConfigChange;
import org.quorate.guest.NoQuorumException;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.storage.NameClaim;
import org.quorate.storage.VolumeId;

class ContainerRemovalTest {
  private static final String STRAY = "store:900300/vm-900300-disk-7.raw";

  private EditedNode node;

  @BeforeEach
  void createNode(@TempDir Path dir) throws IOException {
    node = new EditedNode(dir);
  }

  private void destroy(boolean unreferenced) throws Exception {
    node.wiring.edit.removal.destroy(
        CT, unreferenced, false, false, () -> node.line("first"), node);
  }

  @Test
  void ownVolumesGoWhereverTheyAreNamedAndNothingElse() throws Exception {
    String foreign = "store:900301/vm-900301-disk-0.raw";
    String volume = "store:900300/vm-900300-disk-%d.raw";
    for (String id :
        List.of(foreign, STRAY, volume.formatted(2), volume.formatted(3), volume.formatted(4))) {
      node.image(id);
    }
    Path bound =
        Files.writeString(Files.createDirectory(node.path("share")).resolve("file"), "kept");
    node.existing(
        "mp1: %s,mp=/share\nmp2: %s,mp=/foreign\nunused0: %s\nunused1: %s\n[pve:pending]\nmp3: %s,mp=/p,size=?\n[old]\nmp4: %s,mp=/s\n"
            .formatted(
                node.path("share"),
                foreign,
                volume.formatted(2),
                volume.formatted(9),
                volume.formatted(3),
                volume.formatted(4)));
    Files.createDirectories(node.wiring.paths.rootfs(CT));
    destroy(false);
    assertThat(node.volumes()).containsExactly(STRAY);
    assertThat(node.wiring.store.local()).isEmpty();
    assertThat(node.wiring.paths.directory(CT)).doesNotExist();
    assertThat(node.path(foreign.replace(":", "/images/"))).exists();
    assertThat(bound).hasContent("kept");
  }

  @Test
  void theRemainsOfABackupOnARemovedStorageDoNotPreventTheRemoval() throws Exception {
    node.existing("\n[vzdump]\nmp1: gone:vm-900300-disk-0,mp=/a\nsnapstate: prepare\n");
    destroy(false);
    assertThat(node.log).anyMatch(line -> line.startsWith("warning: cannot free 'gone:"));
    assertThat(node.volumes()).isEmpty();
    assertThat(node.wiring.store.local()).isEmpty();
  }

  @Test
  void aVolumeThatOnlyHasTheContainersIdIsKept() throws Exception {
    node.existing("");
    node.image(STRAY);
    destroy(true);
    assertThat(node.volumes()).containsExactly(STRAY);
    assertThat(node.log).anyMatch(line -> line.contains("not allocated for this guest"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {"protection: 1|CT 900300 is protected", "lock: mounted|is locked (mounted)"})
  void aRefusalComesBeforeAnyChange(String line, String message) throws Exception {
    node.existing(line + "\n");
    assertThatThrownBy(() -> destroy(true))
        .isInstanceOf(Refused.class)
        .hasMessageContaining(message);
    assertThat(node.log).isEmpty();
    assertThat(node.volumes()).containsExactly(ROOT, DATA);
  }

  @Test
  void withoutQuorumNoVolumeIsFreed() throws Exception {
    node.existing("");
    node.readOnly = true;
    assertThatThrownBy(() -> destroy(false)).isInstanceOf(NoQuorumException.class);
    assertThat(node.volumes()).containsExactly(ROOT, DATA);
  }

  @Test
  void aTemplateStaysWhileItHasLinkedClones() throws Exception {
    String base = "store:900300/base-900300-disk-2.raw";
    node.image(base);
    node.existing("template: 1\nmp1: " + base + ",mp=/base\n");
    node.wiring.node.storages.link(VolumeId.parse(base), new VmId(900_301), NameClaim.ANY);
    assertThatThrownBy(() -> destroy(false)).hasMessageContaining("linked clones (CT 900301)");
    assertThatThrownBy(
            () -> node.wiring.edit.changes.set(CT, ConfigChange.delete("template"), node))
        .hasMessageContaining("full clone");
    assertThat(node.volumes()).contains(ROOT, DATA, base);
  }
}
