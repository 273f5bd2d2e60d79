package org.quorate.guest.lxc.edit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.quorate.guest.lxc.edit.EditedNode.CT;
import static org.quorate.guest.lxc.edit.EditedNode.DATA;
import static org.quorate.guest.lxc.edit.EditedNode.ROOT;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.guest.ConfigChange;
import org.quorate.guest.StartOptions;
import org.quorate.guest.lxc.config.IdMap;
import org.quorate.guest.lxc.config.MountPoint;
import org.quorate.guest.lxc.driver.Containers;
import org.quorate.guest.lxc.setup.Credentials;
import org.quorate.guest.lxc.volume.Access;
import org.quorate.operations.journal.Operation;
import org.quorate.operations.journal.Recovery;
import org.quorate.testing.BusyboxTemplate;
import org.quorate.testing.Suite;

/** Creates, changes and destroys real containers. */
@Tag(Suite.CONTAINERS)
class CreatedContainerTest {
  private EditedNode node;
  private Containers containers;

  @BeforeEach
  void createNode(@TempDir Path dir) throws IOException {
    Files.setPosixFilePermissions(dir, PosixFilePermissions.fromString("rwxr-xr-x"));
    node = new EditedNode(dir);
    containers = new Containers(node.wiring);
    Files.copy(BusyboxTemplate.archive(), node.path("store/template/cache/busybox.tar.zst"));
  }

  @AfterEach
  void nothingIsLeft() throws Exception {
    if (node.wiring.store.read(CT).isPresent()) {
      containers.removal().destroy(CT, false, true, true, () -> {}, node);
    }
    assertThat(node.volumes()).isEmpty();
    assertThat(node.wiring.paths.directory(CT)).doesNotExist();
    assertThat(node.wiring.node.journal().list(OrphanedVolumes.KIND)).isEmpty();
    assertThat(Files.readString(Path.of("/proc/self/mountinfo")))
        .doesNotContain(node.path("").toString());
  }

  private void create(String template, Map<String, String> options, boolean force)
      throws Exception {
    Map<String, String> all = new HashMap<>(options);
    all.putIfAbsent("rootfs", "store:0.05");
    containers
        .creation()
        .create(
            new CreationRequest(
                CT,
                "store:vztmpl/" + template,
                all,
                Optional.empty(),
                Credentials.NONE,
                force,
                false,
                0),
            node);
  }

  private void set(Map<String, String> values) throws Exception {
    containers.changes().set(CT, ConfigChange.set(values), node);
  }

  private Path inside(String path) throws IOException {
    return Path.of("/proc/" + node.wiring.run.processes.initPid(CT) + "/root" + path);
  }

  @Test
  void aNewContainerIsUnprivilegedRunsAndTakesChanges() throws Exception {
    create(
        "busybox.tar.zst",
        Map.of("mp0", "store:0.02,mp=/data,ro=1", "description", "notes"),
        false);
    assertThat(node.config().text())
        .contains(
            "#notes\n",
            "arch: amd64",
            "hostname: CT900300",
            "memory: 512",
            "ostype: ",
            "ro=1",
            "unprivileged: 1")
        .doesNotContain("lock");
    containers.driver().start(CT, StartOptions.DEFAULT, node);
    assertThat(Files.getAttribute(inside("/etc"), "unix:uid")).isEqualTo(100_000);
    assertThatThrownBy(() -> containers.driver().destroy(CT, false, false, node))
        .hasMessageContaining("it is running");

    set(
        Map.of(
            "memory",
            "128",
            "cpulimit",
            "0.5",
            "mp1",
            "store:0.02,mp=/more",
            "net0",
            "name=eth7",
            "hostname",
            "web"));
    assertThat(node.config().pending().values())
        .as(node.log.toString())
        .containsOnlyKeys("hostname");
    assertThat(inside("/more/lost+found")).exists();
    assertThat(inside("").resolveSibling("net/dev")).content().contains("eth7");
    containers.changes().set(CT, ConfigChange.delete("net0", "mp0"), node);
    assertThat(inside("").resolveSibling("net/dev")).content().doesNotContain("eth7");

    containers.driver().stop(CT, false, node);
    containers.driver().start(CT, StartOptions.DEFAULT, node);
    assertThat(node.config().text())
        .contains("hostname: web", "unused0: " + DATA)
        .doesNotContain("pending");
  }

  @Test
  void aDamagedTemplateLeavesNothing() throws Exception {
    byte[] whole = Files.readAllBytes(BusyboxTemplate.archive());
    Files.write(
        node.path("store/template/cache/cut.tar.zst"), Arrays.copyOf(whole, whole.length / 2));
    assertThatThrownBy(() -> create("cut.tar.zst", Map.of("mp0", "store:0,mp=/data"), false))
        .isInstanceOf(IOException.class);
    assertThat(node.wiring.store.local()).isEmpty();
  }

  @Test
  void forceReplacesAContainerOnlyOnSuccess() throws Exception {
    node.existing("");
    String before = node.config().text();
    Files.writeString(node.path("store/template/cache/bad.tar"), "not an archive");
    assertThatThrownBy(() -> create("bad.tar", Map.of(), true)).isInstanceOf(IOException.class);
    assertThat(node.config().text()).isEqualTo(before);
    assertThat(node.volumes()).containsExactly(ROOT, DATA);

    create("busybox.tar.zst", Map.of("mp3", DATA + ",mp=/kept"), true);
    assertThat(node.volumes()).containsExactly(DATA, "store:900300/vm-900300-disk-2.raw");
  }

  @Test
  void recoveryUnmountsAndFreesTheVolumeOfAnInterruptedCreation() throws Exception {
    try (NewVolumes made = node.wiring.edit.newVolumes.ofNew(CT, "create", CT)) {
      MountPoint root =
          node.wiring
              .edit
              .options
              .volumes()
              .allocate(
                  CT,
                  MountPoint.parse("rootfs", "store:0.02"),
                  IdMap.UNPRIVILEGED,
                  made::add,
                  node);
      var unused =
          node.wiring
              .edit
              .creation
              .mounts()
              .mount(CT, "create", IdMap.UNPRIVILEGED, List.of(root), Access.WRITE, node);
    }
    for (Operation left : node.wiring.node.journal().list(OrphanedVolumes.KIND)) {
      assertThat(node.wiring.edit.orphans.recover(left, node)).isEqualTo(Recovery.Outcome.DONE);
    }
    assertThat(node.log)
        .contains("the incomplete CT 900300 and its disk '" + ROOT + "' were removed");
    assertThat(node.wiring.store.local()).isEmpty();
  }
}
