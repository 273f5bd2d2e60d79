package org.quorate.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.cli.quorate.CheckGuestsCommand;
import org.quorate.testing.SharedData;
import picocli.CommandLine;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** An administrator learns before the change which guests would not start. */
class CheckGuestsTest {
  @TempDir private Path dir;
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();

  private void file(String name, String text) throws IOException {
    Path file = dir.resolve("copy").resolve(name);
    Files.createDirectories(file.getParent());
    Files.writeString(file, text);
  }

  @BeforeEach
  void aCopyOfEtcPve() throws IOException {
    file(
        "nodes/a/qemu-server/100.conf",
        "bios: ovmf\nefidisk0: ceph:vm-100-disk-0,efitype=4m\ntpmstate0: ceph:vm-100-disk-1\ncpu: custom-own\nusb0: mapping=stick\n");
    file("nodes/a/qemu-server/101.conf", "machine: pc-q35-9.2+pve1\nostype: win11\n");
    file("nodes/b/qemu-server/102.conf", "bios: ovmf\nefidisk0: lvm:vm-102-disk-0,size=4M\n");
    file("nodes/b/qemu-server/103.conf", "net0: virtio=02:00:00:00:00:01,bridge=tenant\n");
    file("nodes/b/qemu-server/104.conf", "cpu: SapphireRapids\n");
    file("nodes/b/qemu-server/105.conf", "tpmstate0: local:105/vm-105-disk-0.qcow2\n");
    file("nodes/b/qemu-server/106.conf", "cores: many\n");
    file("nodes/b/lxc/200.conf", "arch: amd64\n");
    file("sdn/vnets.cfg", "vnet: tenant\n\tzone one\n");
    file("virtual-guest/cpu-models.conf", "cpu-model: own\n\treported-model EPYC\n");
  }

  private int run(String... arguments) {
    PrintStream printed = new PrintStream(out, true, UTF_8);
    return new CommandLine(CheckGuestsCommand.spec(() -> printed, () -> dir)).execute(arguments);
  }

  private Map<Integer, String> obstacles(String release) {
    assertThat(run("copy", "--release", release, "--output-format", "json")).isEqualTo(1);
    Map<Integer, String> found = new TreeMap<>();
    for (JsonNode guest : JsonMapper.shared().readTree(out.toString(UTF_8))) {
      guest.path("obstacles").forEach(why -> found.put(guest.path("vmid").asInt(), why.asString()));
    }
    return found;
  }

  @Test
  void debian12LacksNewMachinesAndCpus() {
    Map<Integer, String> found = obstacles("12");
    assertThat(found).containsOnlyKeys(101, 103, 104, 105, 106, 200);
    assertThat(found.get(101)).contains("qm set 101 --machine pc-q35-7.2");
    assertThat(found.get(103)).contains("SDN");
  }

  @Test
  void debian13LacksTheSmallFirmware() {
    Map<Integer, String> found = obstacles("trixie");
    assertThat(found).containsOnlyKeys(102, 103, 105, 106, 200);
    assertThat(found.get(102)).contains("efitype=4m,import-from=");
  }

  @Test
  void aContainerIsCheckedWithItsPendingChanges() throws IOException {
    String root = "rootfs: tank:subvol-201-disk-0\n";
    file(
        "nodes/a/lxc/201.conf",
        root + "mp0: /absent/here,mp=/a\nmemory: 1\n[pve:pending]\nmemory: 64\n");
    file("nodes/a/lxc/202.conf", root + "net0: name=eth0,bridge=tenant\n");
    file("nodes/a/lxc/203.conf", root + "lxc.idmap: u 0 100000 9\nlxc.idmap: u 1 1000 1\n");
    file(
        "nodes/a/lxc/204.conf",
        root + "lxc.hook.autodev: /a\n[pve:pending]\nlxc.environment.runtime: A=b\n");
    Map<Integer, String> found = obstacles("13");
    assertThat(found).doesNotContainKey(201);
    assertThat(found.get(200)).contains("'rootfs' is missing");
    assertThat(found.get(202)).contains("SDN");
    assertThat(found.get(203)).contains("overlap");
    assertThat(found.get(204)).contains("env cannot be combined");
  }

  @Test
  void aContainersFileIsRecognizedOutsideItsDirectory() throws IOException {
    file("few/200.conf", "hostname: web\nrootfs: tank:subvol-200-disk-0\ntty: 9\n");
    assertThat(run("copy/few", "--release", "13")).isEqualTo(1);
    assertThat(out.toString(UTF_8))
        .containsPattern("200 web +cannot start")
        .contains("'tty' cannot be '9'");
  }

  @Test
  void thisHostLacksWhatAContainerNames() throws IOException {
    file(
        "few/200.conf",
        """
        dev0: /dev/absent-device
        mp0: /absent/source,mp=/a
        net0: name=eth0,bridge=absent0
        rootfs: tank:subvol-200-disk-0
        lxc.include: /absent/include
        lxc.mount.entry: /absent/needed a none bind,create=file
        lxc.mount.entry: /absent/optional b none bind,optional,create=file
        """);
    assertThat(run("copy/few")).isEqualTo(1);
    assertThat(out.toString(UTF_8))
        .contains(
            "/dev/absent-device", "/absent/source", "absent0", "/absent/include", "/absent/needed")
        .doesNotContain("/absent/optional");
  }

  @Test
  void everyPublishedContainerCanStartOnDebian() {
    assertThat(run(SharedData.path("ct-configs").toString(), "--release", "13"))
        .as(out.toString(UTF_8))
        .isZero();
    assertThat(out.toString(UTF_8)).containsPattern("200 guest200 +ok");
  }

  @Test
  void aDirectoryOfConfigurationsShowsTheirLayouts() throws IOException {
    file("few/100.conf", "name: old\nmeta: creation-qemu=7.2.22,ctime=1798250955\n");
    assertThat(run("copy/few", "--release", "13")).isZero();
    assertThat(out.toString(UTF_8))
        .containsPattern("100 old +legacy +ok")
        .contains("0 of 1 guests");
  }
}
