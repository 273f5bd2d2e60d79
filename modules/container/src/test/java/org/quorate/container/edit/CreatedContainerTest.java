package org.quorate.container.edit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.quorate.container.edit.EditedNode.CT;
import static org.quorate.container.edit.EditedNode.DATA;
import static org.quorate.container.edit.EditedNode.ROOT;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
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
import org.quorate.container.WiredContainers;
import org.quorate.container.config.ContainerConfig;
import org.quorate.container.setup.Credentials;
import org.quorate.containment.container.ContainerCgroup;
import org.quorate.guest.ConfigChange;
import org.quorate.guest.StartOptions;
import org.quorate.guest.volume.GuestPlacement;
import org.quorate.linux.process.Program;
import org.quorate.testing.BusyboxTemplate;
import org.quorate.testing.Suite;

/** Creates, changes and destroys real containers. */
@Tag(Suite.CONTAINERS)
class CreatedContainerTest {
  private static final Duration LIMIT = Duration.ofMinutes(1);

  private EditedNode node;
  private WiredContainers containers;

  @BeforeEach
  void createNode(@TempDir Path dir) throws IOException {
    Files.setPosixFilePermissions(dir, PosixFilePermissions.fromString("rwxr-xr-x"));
    node = new EditedNode(dir);
    containers = node.containers;
    Files.copy(BusyboxTemplate.archive(), node.path("store/template/cache/busybox.tar.zst"));
  }

  @AfterEach
  void nothingIsLeft() throws Exception {
    if (node.wiring.store.read(CT).isPresent()) {
      containers.removal().destroy(CT, false, true, true, () -> {}, node);
    }
    assertThat(node.volumes()).isEmpty();
    assertThat(node.wiring.paths.directory(CT)).doesNotExist();
    assertThat(node.wiring.node.journal.list(OrphanedVolumes.KIND)).isEmpty();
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
            GuestPlacement.NONE,
            node);
  }

  private void set(Map<String, String> values) throws Exception {
    containers.changes().set(CT, ConfigChange.set(values), node);
  }

  private void revert(String... keys) throws Exception {
    containers
        .changes()
        .set(
            CT,
            new ConfigChange(Map.of(), List.of(), List.of(keys), Optional.empty(), false, false),
            node);
  }

  private void restart() throws Exception {
    containers.driver().stop(CT, false, node);
    containers.driver().start(CT, StartOptions.DEFAULT, node);
  }

  /** Runs a program in the container. */
  private String exec(String... command) throws Exception {
    List<String> all =
        new ArrayList<>(
            List.of(
                "lxc-attach", "-P", node.wiring.paths.lxc().toString(), "-n", CT.toString(), "--"));
    all.addAll(List.of(command));
    return run(all);
  }

  private static String run(List<String> command) throws Exception {
    Program.Result result = Program.run(command, LIMIT);
    assertThat(result.exitCode()).as(result.errors()).isZero();
    return result.output() + result.errors();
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

    restart();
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
  void limitsReachTheCgroupAndARevertedChangeNeverTakesEffect() throws Exception {
    create("busybox.tar.zst", Map.of("hostname", "first", "memory", "64", "swap", "0"), false);
    containers.driver().start(CT, StartOptions.DEFAULT, node);
    ContainerCgroup cgroup = node.wiring.run.processes.cgroup(CT);
    boolean v2 = ContainerCgroup.isUnified(cgroup.root());
    for (long mib : List.of(256L, 32L)) { // cgroup v1 needs another order for each direction
      set(Map.of("memory", Long.toString(mib), "cpulimit", "0.25", "cpuunits", "50", "cores", "1"));
      assertThat(cgroup.read(v2 ? "memory.max" : "memory.limit_in_bytes"))
          .contains(Long.toString(mib << 20));
    }
    assertThat(cgroup.read(v2 ? "cpu.max" : "cpu.cfs_quota_us").orElseThrow()).startsWith("25000");
    assertThat(cgroup.read(v2 ? "cpu.weight" : "cpu.shares")).contains("50");
    assertThat(inside("").resolveSibling("status"))
        .content()
        .containsPattern("Cpus_allowed_list:\\s+[0-9]+\n");
    containers.changes().set(CT, ConfigChange.delete("cpulimit"), node);
    assertThat(cgroup.read(v2 ? "cpu.max" : "cpu.cfs_quota_us").orElseThrow())
        .startsWith(v2 ? "max" : "-1");

    assertThat(
            exec(
                "sh",
                "-c",
                "mount -t tmpfs ram /tmp && dd if=/dev/zero of=/tmp/used bs=1M count=20"))
        .contains("20+0 records out");
    set(Map.of("memory", "16", "hostname", "second"));
    assertThat(node.config().pending().values()).containsOnlyKeys("memory", "hostname");
    assertThat(node.log).anyMatch(line -> line.contains("more than the new limit"));
    revert("memory", "hostname");
    restart();
    assertThat(exec("hostname")).isEqualTo("first\n");
    assertThat(node.config().memoryBytes()).isEqualTo(32L << 20);
  }

  @Test
  void anInterfaceMovesBetweenBridgesAndWaitsForOneThatIsMissing() throws Exception {
    create("busybox.tar.zst", Map.of(), false);
    containers.driver().start(CT, StartOptions.DEFAULT, node);
    Path port = Path.of("/sys/class/net/veth" + CT + "i0");
    List<String> bridges = List.of("editbr0", "editbr1");
    try {
      for (String bridge : bridges) {
        run(List.of("ip", "link", "add", bridge, "up", "type", "bridge"));
        set(Map.of("net0", "name=eth0,bridge=" + bridge));
        assertThat(port.resolve("master").toRealPath()).hasFileName(bridge);
      }
      assertThat(exec("ip", "link", "show", "eth0"))
          .containsIgnoringCase(node.config().nets().getFirst().mac().orElseThrow().toString());
      set(Map.of("net0", "name=eth0,bridge=absent0"));
      assertThat(node.config().pending().values()).containsOnlyKeys("net0");
      assertThat(port.resolve("master").toRealPath()).hasFileName("editbr1");
      containers.changes().set(CT, ConfigChange.delete("net0"), node);
      assertThat(port).doesNotExist();
      assertThat(node.config().text()).doesNotContain("net0");
    } finally {
      for (String bridge : bridges) {
        var unused = Program.run(List.of("ip", "link", "delete", bridge), LIMIT);
      }
    }
  }

  @Test
  void aBindMountIsPluggedInAndItsSourceOutlivesTheContainer() throws Exception {
    Path file =
        Files.writeString(Files.createDirectory(node.path("share")).resolve("file"), "kept");
    create("busybox.tar.zst", Map.of(), false);
    containers.driver().start(CT, StartOptions.DEFAULT, node);
    set(
        Map.of(
            "mp0",
            node.path("share") + ",mp=/srv/share,ro=1",
            "mp1",
            node.path("absent") + ",mp=/absent"));
    assertThat(exec("cat", "/srv/share/file")).isEqualTo("kept");
    assertThat(node.config().pending().values()).containsOnlyKeys("mp1");
    containers.removal().destroy(CT, false, false, true, () -> {}, node);
    assertThat(file).hasContent("kept");
  }

  @Test
  void aVolumeWhoseHotplugWasNotRecordedIsNeitherMountedTwiceNorFreed() throws Exception {
    create("busybox.tar.zst", Map.of(), false);
    containers.driver().start(CT, StartOptions.DEFAULT, node);
    set(Map.of("mp0", "store:0.02,mp=/data"));
    // The file as a daemon leaves it that dies between the mount and the write.
    ContainerConfig made = node.config();
    node.wiring.store.write(
        CT,
        made.without("mp0").withPending(made.pending().with("mp0", made.get("mp0").orElseThrow())));
    revert("mp0");
    assertThat(node.config().get("mp0")).isEqualTo(made.get("mp0"));

    // As 0.3.0 left it after that revert.
    node.wiring.store.write(CT, made.without("mp0").with("unused0", DATA));
    assertThatThrownBy(() -> containers.changes().set(CT, ConfigChange.delete("unused0"), node))
        .hasMessageContaining("stop the container first");
    node.assertNoOrphanAndNoLoss();
    set(Map.of("mp1", DATA + ",mp=/again"));
    assertThat(node.config().pending().values()).containsOnlyKeys("mp1");
    restart();
    assertThat(inside("/again/lost+found")).exists();
    assertThat(node.config().unusedVolumes()).isEmpty();
  }

  @Test
  void aStartNamesTheSettingsWithoutEffect() throws Exception {
    create("busybox.tar.zst", Map.of(), false);
    node.wiring.store.write(CT, node.config().with("memroy", "64"));
    containers.driver().start(CT, StartOptions.DEFAULT, node);
    assertThat(node.log).anyMatch(line -> line.startsWith("WARN: option 'memroy' has no effect"));
  }

  @Test
  void aPowerCutAtAnyStepOfACreationLeavesAWholeContainerOrNothing(@TempDir Path copies)
      throws Exception {
    PowerCuts cuts = new PowerCuts(node, copies);
    create("busybox.tar.zst", Map.of("mp0", "store:0.02,mp=/data"), false);
    assertThat(cuts.recoveredFiles()).containsExactly("", node.config().text());
  }

  @Test
  void aPowerCutAtAnyStepOfAReplacementLeavesTheOldOrTheNewContainer(@TempDir Path copies)
      throws Exception {
    node.existing("");
    String old = node.config().text();
    PowerCuts cuts = new PowerCuts(node, copies);
    create("busybox.tar.zst", Map.of(), true);
    assertThat(cuts.recoveredFiles()).containsExactly(old, node.config().text());
  }

  /** A daemon that creates the container so slowly that it can be killed while it unpacks. */
  static final class SlowDaemon {
    public static void main(String[] arguments) throws Exception {
      EditedNode node = new EditedNode(Path.of(arguments[0]));
      node.wiring.edit.creation.create(
          new CreationRequest(
              CT,
              "store:vztmpl/busybox.tar.zst",
              Map.of("rootfs", "store:0.05"),
              Optional.empty(),
              Credentials.NONE,
              false,
              false,
              50_000),
          GuestPlacement.NONE,
          node);
    }
  }

  @Test
  void recoveryUnmountsAndFreesTheVolumeOfADaemonThatWasKilledWhileUnpacking() throws Exception {
    Process daemon =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "--enable-native-access=ALL-UNNAMED",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                SlowDaemon.class.getName(),
                node.path("").toString())
            .redirectErrorStream(true)
            .redirectOutput(node.path("daemon.log").toFile())
            .start();
    try {
      await("tar runs")
          .until(() ->
              daemon
                  .descendants()
                  .anyMatch(child -> child.info().command().orElse("").endsWith("/tar")));
    } finally {
      daemon.destroyForcibly().waitFor();
    }
    assertThat(node.config().text()).isEqualTo("lock: create\n");
    assertThat(Path.of("/proc/self/mountinfo")).content().contains(node.path("").toString());
    node.recover();
    assertThat(node.log)
        .contains("the incomplete CT 900300 and its disk '" + ROOT + "' were removed");
    assertThat(node.wiring.store.local()).isEmpty();
  }
}
