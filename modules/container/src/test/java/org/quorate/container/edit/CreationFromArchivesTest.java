package org.quorate.container.edit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.quorate.container.edit.EditedNode.CT;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.container.WiredContainers;
import org.quorate.container.rootfs.Tar;
import org.quorate.container.rootfs.TestRoot;
import org.quorate.container.setup.Credentials;
import org.quorate.container.template.ImageArchive;
import org.quorate.guest.StartOptions;
import org.quorate.guest.volume.GuestPlacement;
import org.quorate.testing.BusyboxTemplate;
import org.quorate.testing.Suite;

/** An OCI image runs, and archives past the real limits leave nothing. */
@Tag(Suite.CONTAINERS)
class CreationFromArchivesTest {
  private EditedNode node;
  private WiredContainers containers;
  private Path archive;

  @BeforeEach
  void createNode(@TempDir Path dir) throws IOException {
    Files.setPosixFilePermissions(dir, PosixFilePermissions.fromString("rwxr-xr-x"));
    node = new EditedNode(dir);
    containers = node.containers;
    archive = node.path("store/template/cache/a.tar");
  }

  @AfterEach
  void nothingIsLeft() throws Exception {
    assertThat(node.wiring.store.local()).isEmpty();
    assertThat(node.volumes()).isEmpty();
    assertThat(Files.readString(Path.of("/proc/self/mountinfo")))
        .doesNotContain(node.path("").toString());
  }

  private void create() throws Exception {
    containers
        .creation()
        .create(
            new CreationRequest(
                CT,
                "store:vztmpl/a.tar",
                Map.of("rootfs", "store:0.02"),
                Optional.empty(),
                Credentials.NONE,
                false,
                false,
                0),
            GuestPlacement.NONE,
            node);
  }

  @Test
  void anImageRunsItsCommandWithItsUserDirectoryAndEnvironment() throws Exception {
    String settings =
        """
        {"config":{"Entrypoint":["/bin/sh","-c"],"User":"33:44","WorkingDir":"/tmp","Env":["A=b c"],
         "Cmd":["echo $A $(id -u) $(id -g) $(cat /note) >seen; exec sleep 600"]}}\
        """;
    byte[] base = Files.readAllBytes(BusyboxTemplate.archive());
    Files.write(
        archive, ImageArchive.oci(settings, base, new Tar().file("note", "upper").gzip()).bytes());
    create();
    try {
      containers.driver().start(CT, StartOptions.DEFAULT, node);
      Path seen = Path.of("/proc/" + node.wiring.run.processes.initPid(CT), "root/tmp/seen");
      await().untilAsserted(() -> assertThat(seen).hasContent("b c 33 44 upper"));
    } finally {
      containers.removal().destroy(CT, true, true, true, () -> {}, node);
    }
  }

  @Test
  void aTemplateWithAHugeFileIsRefused() throws IOException {
    Files.write(
        archive, new Tar().extended("size", Long.toString(65L << 30)).file("huge", "").bytes());
    assertThatThrownBy(this::create).hasMessageContaining("expands to more than 64");
  }

  @Test
  void aTemplateOfZerosIsRefused() throws Exception {
    Files.write(archive, new Tar().header("zeros", '0', 1L << 30, "").bytes());
    Path plain = Files.move(archive, node.path("plain.tar"));
    TestRoot.run("truncate", "--size=+1G", plain);
    TestRoot.run("zstd", "-q", "-1", plain, "-o", archive);
    assertThatThrownBy(this::create).hasMessageContaining("more than 200 times its size");
  }

  @Test
  void aTemplateThatExceedsItsVolumeIsRefused() throws IOException {
    Files.write(archive, new Tar().file("large", new byte[32 << 20]).bytes());
    assertThatThrownBy(this::create).hasMessageContaining("no space is left");
  }
}
