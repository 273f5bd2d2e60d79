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
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.quorate.container.setup.Credentials;
import org.quorate.guest.volume.GuestPlacement;
import org.quorate.model.StorageId;

/** The refusals, which come before anything is allocated. */
class ContainerCreationTest {
  private static final String TEMPLATE = "store:vztmpl/a.tar";

  private EditedNode node;

  @BeforeEach
  void createNode(@TempDir Path dir) throws IOException {
    node = new EditedNode(dir);
    Files.writeString(node.path("store/template/cache/a.tar"), "");
  }

  private static CreationRequest request(
      String template, Map<String, String> options, boolean force) {
    return new CreationRequest(
        CT,
        template,
        options,
        Optional.of(new StorageId("store")),
        Credentials.NONE,
        force,
        false,
        0);
  }

  private void assertRefused(CreationRequest request, String message) throws IOException {
    List<String> before = node.volumes();
    assertThatThrownBy(() -> node.wiring.edit.creation.check(request))
        .hasMessageContaining(message);
    assertThatThrownBy(() -> node.wiring.edit.creation.create(request, GuestPlacement.NONE, node))
        .hasMessageContaining(message);
    assertThat(node.volumes()).isEqualTo(before);
  }

  @Test
  void sizesWithoutAStorageGetTheDefaultOne() {
    assertThat(CreationRequest.of(CT, TEMPLATE, Map.of()).volumeOptions())
        .isEqualTo(Map.of("rootfs", "local:4"));
    assertThat(
            request(
                    TEMPLATE,
                    Map.of(
                        "rootfs",
                        "0.5,acl=1",
                        "mp0",
                        "mp=/8,volume=8",
                        "mp1",
                        "a:1,mp=/a,size=1",
                        "tty",
                        "1"),
                    false)
                .volumeOptions())
        .isEqualTo(
            Map.of(
                "rootfs",
                "store:0.5,acl=1",
                "mp0",
                "mp=/8,volume=store:8",
                "mp1",
                "a:1,mp=/a,size=1",
                "tty",
                "1"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          store:vztmpl/absent.tar|does not exist
          store:backup/vzdump-lxc-1.tar|pct restore
          vms:vztmpl/a.tar|vztmpl
          store:vztmpl/../../a.tar|is not a volume
          /|is not a file
          """)
  void aWrongTemplateIsRefused(String template, String message) throws Exception {
    assertRefused(request(template, Map.of(), false), message);
    assertThat(node.wiring.store.local()).isEmpty();
  }

  @Test
  void anIdOfAVmIsRefusedEvenWithForce() throws Exception {
    Files.writeString(
        Files.createDirectories(node.path("pve/nodes/node2/qemu-server")).resolve(CT + ".conf"),
        "");
    assertRefused(request(TEMPLATE, Map.of(), true), "VM 900300 already exists on node 'node2'");
  }

  @Test
  void aContainerIsReplacedOnlyWithForceAndNeverInPlace() throws Exception {
    node.existing("");
    assertRefused(request(TEMPLATE, Map.of(), false), "CT 900300 already exists on node 'node1'");
    assertRefused(request(TEMPLATE, Map.of("rootfs", DATA), true), "that is replaced");
    node.existing("protection: 1\n");
    assertRefused(request(TEMPLATE, Map.of(), true), "is protected");
    assertThat(node.volumes()).containsExactly(ROOT, DATA);
  }
}
