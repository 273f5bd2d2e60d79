package org.quorate.ceph;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.model.InvalidInput;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.config.CephConfig;

/**
 * A node bootstraps a Ceph cluster, with fake programs that answer and write files as Ceph 16 does.
 */
class FirstNodeStoryTest {
  private static final Progress SILENT = Progress.SILENT;

  @TempDir Path dir;
  private final List<String> called = new ArrayList<>();

  /** The call that fails; empty for none. */
  private String broken = "";

  private CephNode place;

  @BeforeEach
  void aNodeWithCephsPrograms() throws IOException {
    Path bin = Files.createDirectories(dir.resolve("usr/bin"));
    for (String name : List.of("ceph", "ceph-mon", "ceph-mgr", "ceph-osd")) {
      assertThat(Files.createFile(bin.resolve(name)).toFile().setExecutable(true)).isTrue();
    }
    Path file = Files.createDirectories(dir.resolve("pve/priv")).resolveSibling("ceph.conf");
    place =
        new CephNode(
            new NodeName("node1"), dir.resolve("pve"), dir, new ConfigOfAFile(file), this::run);
  }

  private String run(List<String> argv) throws IOException {
    String line = String.join(" ", argv);
    called.add(line);
    if (!broken.isEmpty() && line.contains(broken)) {
      throw new IOException(argv.getFirst() + " failed: Error EBUSY: 3 PGs would become offline.");
    }
    if (argv.contains("--create-keyring")) {
      Files.writeString(Path.of(argv.get(argv.indexOf("--create-keyring") + 1)), "key\n");
    }
    if (argv.contains("--fsid")) {
      Files.writeString(Path.of(argv.getLast()), "map");
    }
    if (line.contains("osd dump")) {
      return "{\"osds\":[{\"osd\":3,\"in\":0}]}";
    }
    if (line.contains("pool ls")) {
      return "[{\"pool_name\":\"vm-pool\"}]";
    }
    if (line.contains("osd tree")) {
      return "{}";
    }
    return line.contains("quorum_status") ? "{\"quorum_names\":[\"node1\",\"first\"]}" : "";
  }

  private CephConfig config() throws IOException {
    return place.shared().read().orElseThrow();
  }

  private void begin() throws IOException {
    new CephSetup(place)
        .begin(new CephSetup.Options(Optional.empty(), Optional.empty(), true, 3, 2));
  }

  @Test
  void theFirstMonitorBringsKeysAndAManager() throws Exception {
    assertThatThrownBy(() -> new Monitors(place).create("node1", Optional.empty(), SILENT))
        .isInstanceOf(InvalidInput.class)
        .hasMessageContaining("pveceph init");
    begin();
    String fsid = config().global("fsid").orElseThrow();
    begin();
    assertThat(config().global("fsid")).contains(fsid);
    new Monitors(place).create("node1", Optional.of("127.0.0.1"), SILENT);
    assertThat(config().global("mon_host")).contains("127.0.0.1");
    assertThat(config().get("mon.node1", "public_addr")).contains("127.0.0.1");
    assertThat(place.adminKey()).exists();
    assertThat(new Daemons(place).ids(DaemonType.MANAGER)).containsExactly("node1");
    assertThat(called).contains("systemctl start ceph-mon@node1", "systemctl start ceph-mgr@node1");
    assertThatThrownBy(() -> new Monitors(place).destroy("node1", SILENT))
        .hasMessageContaining("the last monitor");
    assertThatThrownBy(() -> new CephSetup(place).purge(false, SILENT))
        .hasMessageContaining("'pveceph mgr destroy node1'");
  }

  @Test
  void aMonitorThatDoesNotStartLeavesNothing() throws Exception {
    begin();
    String before = config().text();
    broken = "systemctl start ceph-mon";
    assertThatThrownBy(() -> new Monitors(place).create("node1", Optional.of("127.0.0.1"), SILENT))
        .isInstanceOf(IOException.class);
    assertThat(config().text().strip()).isEqualTo(before.strip());
    assertThat(new Daemons(place).ids(DaemonType.MONITOR)).isEmpty();
  }

  @Test
  void anotherNodesMonitorKeepsItsPlace() throws Exception {
    begin();
    place
        .shared()
        .edit(before ->
            before.withGlobal("mon_host", "10.0.3.2").with("mon.node2", "public_addr", "10.0.3.2"));
    String before = config().text();
    assertThatThrownBy(() -> new Monitors(place).create("node2", Optional.of("127.0.0.1"), SILENT))
        .hasMessageContaining("monitor 'node2' already exists on another node");
    assertThat(config().text()).isEqualTo(before);
    assertThat(new Daemons(place).ids(DaemonType.MONITOR)).isEmpty();
  }

  @Test
  void theLastMonitorGoesWhateverItIsCalled() throws Exception {
    begin();
    new Monitors(place).create("first", Optional.of("127.0.0.1"), SILENT);
    new Daemons(place).destroy(DaemonType.MANAGER, "first", SILENT);
    new CephSetup(place).purge(false, SILENT);
    assertThat(new Daemons(place).ids(DaemonType.MONITOR)).isEmpty();
    assertThat(config().sections()).isEmpty();
    assertThat(place.adminKey()).doesNotExist();
  }

  @Test
  void whatCephCannotMissIsNotStopped() throws Exception {
    begin();
    Files.writeString(place.adminKey(), "key\n");
    Files.createDirectories(dir.resolve("var/lib/ceph/osd/ceph-3"));
    broken = "ok-to-stop 3";
    assertThatThrownBy(
            () -> new CephServices(place).act(CephServices.Verb.STOP, "osd.3", false, SILENT))
        .isInstanceOf(InvalidInput.class)
        .hasMessageContaining("without blocking guest I/O: 3 PGs would become offline. See");
    assertThat(called).noneMatch(line -> line.startsWith("systemctl"));
    new CephServices(place).act(CephServices.Verb.STOP, "osd", true, SILENT);
    assertThat(called).contains("systemctl stop ceph-osd@3");
    assertThatThrownBy(
            () -> new CephServices(place).act(CephServices.Verb.START, "mds", false, SILENT))
        .hasMessage("node 'node1' has no Ceph service 'mds'");
  }

  @Test
  void anOsdOnADiskLeavesNeitherItsMountNorItsUnit() throws Exception {
    begin();
    Files.writeString(place.adminKey(), "key\n");
    Path data = Files.createDirectories(dir.resolve("var/lib/ceph/osd/ceph-3"));
    Path proc = Files.createDirectories(dir.resolve("proc/self"));
    Files.writeString(proc.resolve("mounts"), "tmpfs " + data + " tmpfs rw,relatime 0 0\n");
    Path units = Files.createDirectories(dir.resolve("etc/systemd/system/multi-user.target.wants"));
    Files.createFile(units.resolve("ceph-volume@lvm-3-5f0c.service"));
    Files.createFile(units.resolve("ceph-volume@lvm-31-77aa.service"));
    new Osds(place).destroy(3, true, SILENT);
    assertThat(called.subList(called.size() - 3, called.size()))
        .containsExactly(
            "ceph-volume lvm zap --osd-id 3 --destroy",
            "umount " + data,
            "systemctl disable ceph-volume@lvm-3-5f0c.service");
    assertThat(data).doesNotExist();
  }
}
