package org.quorate.container.edit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.quorate.container.edit.EditedNode.CT;
import static org.quorate.container.edit.EditedNode.DATA;
import static org.quorate.container.edit.EditedNode.ROOT;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.quorate.container.config.ContainerConfig;
import org.quorate.guest.ConfigChange;
import org.quorate.guest.config.MacAddress;
import org.quorate.model.Progress;
import org.quorate.model.VmId;
import org.quorate.storage.VolumeId;
import org.quorate.testing.SharedData;

class ContainerChangeTest implements LiveEditor {
  private static final String THIRD = "store:900300/vm-900300-disk-2.raw";

  private EditedNode node;
  private ContainerChange changes;
  private boolean running;
  private final List<String> plugged = new ArrayList<>();
  private final Set<String> failing = new HashSet<>();

  @BeforeEach
  void createNode(@TempDir Path dir) throws IOException {
    node = new EditedNode(dir);
    node.existing("");
    ContainerChange real = node.wiring.edit.changes;
    changes =
        new ContainerChange(
            real.store(), real.locker(), this, real.disks(), real.newVolumes(), real.edit());
  }

  @Override
  public boolean isRunning(VmId vmid) {
    return running;
  }

  @Override
  public Optional<String> change(
      VmId vmid, String key, ContainerConfig before, ContainerConfig after, Progress progress)
      throws IOException {
    assertThat(node.config().pending().concerns(key)).as("pending while it is made").isTrue();
    if (failing.contains(key)) {
      throw new IOException("the kernel refused");
    }
    plugged.add(key + "=" + after.get(key).orElse(""));
    return Optional.empty();
  }

  private void apply(ConfigChange change) throws Exception {
    changes.set(CT, change, node);
  }

  private void set(String key, String value) throws Exception {
    apply(ConfigChange.set(Map.of(key, value)));
  }

  private static ConfigChange revert(String key) {
    return new ConfigChange(Map.of(), List.of(), List.of(key), Optional.empty(), false, false);
  }

  private static ConfigChange free(String key) {
    return new ConfigChange(Map.of(), List.of(key), List.of(), Optional.empty(), false, true);
  }

  private void restart() throws Exception {
    running = false;
    assertThat(changes.applyPending(CT, node.config(), node).text())
        .isEqualTo(node.config().text());
  }

  private void assertRefused(ConfigChange change, String message) throws IOException {
    String before = node.config().text();
    List<String> volumes = node.volumes();
    assertThatThrownBy(() -> apply(change)).hasMessageContaining(message);
    assertThat(node.config().text()).isEqualTo(before);
    assertThat(node.volumes()).isEqualTo(volumes);
    assertThat(node.wiring.node.journal.list(OrphanedVolumes.KIND)).isEmpty();
  }

  @Test
  void aStoppedContainerChangesAtOnceAndKeepsItsOtherLines() throws Exception {
    node.existing("features: nesting=1\nfuture: x\nlxc.cap.drop =\n");
    apply(
        ConfigChange.set(
            Map.of("hostname", "web", "features", "", "description", "a\nb", "env", "A=1\0B=2")));
    assertThat(node.config().text())
        .startsWith("#a\n#b\nhostname: web\n")
        .contains(
            "future: x\n"
                + "lxc.cap.drop =\n"
                + "lxc.environment.runtime: A=1\n"
                + "lxc.environment.runtime: B=2\n")
        .doesNotContain("features", "pending");
    apply(ConfigChange.delete("future", "description", "env"));
    assertThat(node.config().text()).doesNotContain("future", "#", "environment");
  }

  @Test
  void aNewVolumeIsAllocatedAndFormatted() throws Exception {
    set("mp1", "store:0.02,mp=/new");
    assertThat(node.config().get("mp1").orElseThrow())
        .startsWith(THIRD + ",mp=/new,backup=1,size=");
    byte[] image = Files.readAllBytes(node.path(THIRD.replace(":", "/images/")));
    assertThat(Arrays.copyOfRange(image, 1080, 1082))
        .as("ext4's magic")
        .containsExactly(0x53, 0xef);
  }

  @Test
  void onlyAnExplicitOptionChangesWhetherAMountedVolumeIsBackedUp() throws Exception {
    set("mp0", DATA + ",mp=/other");
    assertThat(node.config().get("mp0").orElseThrow()).doesNotContain("backup");
    for (String choice : List.of("backup=1", "backup=0")) {
      set("mp0", DATA + ",mp=/data," + choice);
      set("mp0", DATA + ",mp=/other");
      assertThat(node.config().get("mp0").orElseThrow()).contains(choice);
    }
    set("mp1", "store:0.02,mp=/cache,backup=0");
    assertThat(node.config().get("mp1").orElseThrow()).contains("backup=0");
  }

  @Test
  void aSizeThatIsNotTheVolumesSaysSo() throws Exception {
    apply(
        ConfigChange.set(
            Map.of("mp0", DATA + ",mp=/data,size=9G", "mp1", "store:0.02,mp=/new,size=9G")));
    assertThat(node.config().text()).doesNotContain("9G");
    assertThat(node.log)
        .anyMatch(line -> line.startsWith("mp0: 'size' has no effect on an existing volume"))
        .anyMatch(line -> line.startsWith("mp1: 'size' has no effect on a new volume"));
  }

  @Test
  void everyPublishedFileTakesAChangeAndItsReversal() throws Exception {
    List<Path> files;
    try (Stream<Path> all = Files.list(SharedData.path("ct-configs"))) {
      files = all.filter(file -> file.toString().endsWith(".conf")).sorted().toList();
    }
    assertThat(files).isNotEmpty();
    running = true;
    for (Path file : files) {
      VmId vmid = VmId.parse(file.getFileName().toString().replace(".conf", ""));
      Path copy =
          Files.writeString(
              node.path("pve/nodes/node1/lxc/" + vmid + ".conf"), Files.readString(file));
      ContainerConfig before = node.wiring.store.require(vmid);
      changes.set(
          vmid,
          new ConfigChange(
              Map.of("tty", "5"), List.of(), List.of(), Optional.of(before.digest()), true, false),
          node);
      assertThat(node.wiring.store.require(vmid).pending().values())
          .as("%s", file)
          .containsEntry("tty", "5");
      changes.set(
          vmid,
          new ConfigChange(Map.of(), List.of(), List.of("tty"), Optional.empty(), true, false),
          node);
      assertThat(Files.readString(copy).strip()).as("%s", file).isEqualTo(before.text().strip());
    }
  }

  @Test
  void aRejectedWriteLeavesNoVolume() throws Exception {
    node.readOnly = true;
    assertRefused(ConfigChange.set(Map.of("mp1", "store:0.02,mp=/new")), "quorum");
  }

  @Test
  void aDetachedVolumeIsUnusedUntilItIsAttachedOrDeleted() throws Exception {
    apply(ConfigChange.delete("mp0"));
    assertThat(node.config().get("unused0")).contains(DATA);
    set("mp5", DATA + ",mp=/again");
    assertThat(node.config().values())
        .containsEntry("mp5", DATA + ",mp=/again,backup=1,size=1M")
        .doesNotContainKey("unused0");
    apply(ConfigChange.delete("mp5"));
    apply(ConfigChange.delete("unused0"));
    assertThat(node.volumes()).containsExactly(ROOT);
    assertThat(node.config().unusedVolumes()).isEmpty();
  }

  @Test
  void twoVolumesCanChangePlaces() throws Exception {
    apply(ConfigChange.set(Map.of("rootfs", DATA, "mp0", ROOT + ",mp=/data")));
    assertThat(node.config().get("rootfs")).contains(DATA + ",size=1M");
    assertThat(node.config().unusedVolumes()).isEmpty();
  }

  @Test
  void aVolumeOfASnapshotOrOfAnotherGuestIsNotFreed() throws Exception {
    String foreign = "store:900301/vm-900301-disk-0.raw";
    node.image(foreign);
    node.existing("unused0: " + foreign + "\n\n[old]\nmp0: " + DATA + ",mp=/data\n");
    apply(ConfigChange.delete("unused0"));
    apply(free("mp0"));
    assertThat(node.config().unusedVolumes().values()).containsExactly(VolumeId.parse(DATA));
    assertThat(node.log).anyMatch(line -> line.contains("a snapshot needs it"));
    assertThat(node.volumes()).contains(DATA);
    assertThat(node.path(foreign.replace(":", "/images/"))).exists();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          mp1|store:900301/vm-900301-disk-0.raw,mp=/x|belongs to guest 900301
          unused0|store:900301/vm-900301-disk-0.raw|belongs to guest 900301
          mp1|store:900300/vm-900300-disk-9.raw,mp=/x|does not exist
          mp1|store:vztmpl/a.tar,mp=/x|cannot be a container's volume
          mp1|vms:1,mp=/x|content type 'rootdir'
          mp1|store:900300/vm-900300-disk-1.raw,mp=/x|both have the volume
          mp1|store:1,mp=/data/|both have the path
          mp0|store:900/base-900-disk-0.raw/900300/vm-900300-disk-1.raw,mp=/data|not a linked clone
          unused0|store:900/base-900-disk-0.raw/900300/vm-900300-disk-1.raw|not a linked clone
          unprivileged|0|cannot change 'unprivileged'
          scsi0|store:1|not a container option
          """)
  void aRefusedValueChangesNothing(String key, String value, String message) throws Exception {
    assertRefused(ConfigChange.set(Map.of("memory", "128", key, value)), message);
  }

  @Test
  void removalsLocksAndDigestsAreChecked() throws Exception {
    assertRefused(ConfigChange.delete("rootfs"), "needs its root");
    assertRefused(ConfigChange.delete("unprivileged"), "cannot change");
    assertRefused(ConfigChange.delete("memroy"), "not a container option");
    assertRefused(
        new ConfigChange(
            Map.of("tty", "1"), List.of(), List.of(), Optional.of("old"), false, false),
        "modified configuration");
    set("lock", "backup");
    assertRefused(ConfigChange.set(Map.of("tty", "1")), "is locked (backup)");
    apply(
        new ConfigChange(
            Map.of(),
            List.of("lock"),
            List.of(),
            Optional.of(node.config().digest()),
            true,
            false));
    assertThat(node.config().get("lock")).isEmpty();
  }

  @Test
  void protectionKeepsVolumesEvenInTheChangeThatLiftsIt() throws Exception {
    set("protection", "1");
    assertRefused(ConfigChange.delete("protection", "mp0"), "CT 900300 is protected");
    assertRefused(ConfigChange.set(Map.of("mp0", "store:0.02,mp=/data")), "is protected");
    set("mp0", DATA + ",mp=/elsewhere");
    assertThat(node.config().mountPoint("mp0").orElseThrow().path()).isEqualTo("/elsewhere");
  }

  @Test
  void anInvalidLineDoesNotPreventOtherChangesOrItsCorrection() throws Exception {
    node.existing("net0: name=eth0,ip=nonsense\nmp3: size=?\n");
    set("mp1", "/srv,mp=/srv");
    apply(ConfigChange.delete("mp3"));
    set("net0", "name=eth0");
    assertThat(node.config().invalidOptions()).isEmpty();
  }

  @Test
  void anInterfaceKeepsItsAddressAndItsNameIsUnique() throws Exception {
    set("net0", "name=eth0,bridge=vmbr0");
    MacAddress mac = node.config().nets().getFirst().mac().orElseThrow();
    set("net0", "name=eth0,bridge=vmbr1,firewall=1");
    assertThat(node.config().nets().getFirst().mac()).contains(mac);
    assertThat(node.log).noneMatch(line -> line.contains("no effect"));
    assertRefused(ConfigChange.set(Map.of("net1", "name=eth0")), "both have the name");
  }

  @Test
  void anInterfaceFromAnEditorGetsItsAddressAtTheFirstStart() throws Exception {
    node.existing("net0: name=eth0,future=1\nnet1: hwaddr=02:00:00:00:00:0a,name=eth1\n");
    restart();
    String first = node.config().text();
    assertThat(first)
        .containsPattern("net0: name=eth0,future=1,hwaddr=BC:24:11:")
        .contains("net1: hwaddr=02:00:00:00:00:0a,name=eth1\n");
    node.readOnly = true;
    restart();
    assertThat(node.config().text()).isEqualTo(first);
  }

  @Test
  void aRunningContainerTakesWhatItCanAndTheRestWaitsForItsStart() throws Exception {
    running = true;
    failing.add("swap");
    apply(
        ConfigChange.set(
            Map.of(
                "memory",
                "128",
                "swap",
                "0",
                "onboot",
                "1",
                "hostname",
                "web",
                "env",
                "A=1",
                "mp1",
                "/srv,mp=/srv",
                "mp0",
                DATA + ",mp=/data,backup=1,ro=0")));
    assertThat(plugged).containsExactly("memory=128", "mp1=/srv,mp=/srv");
    assertThat(node.config().pending().values()).containsOnlyKeys("hostname", "swap");
    assertThat(node.config().environment()).isEmpty();
    assertThat(node.log)
        .containsExactly(
            "swap: cannot hot-plug this change: the kernel refused",
            "env, hostname, swap take effect at the next start of the container");
    restart();
    assertThat(node.config().text())
        .doesNotContain("pending")
        .contains("hostname: web", "swap: 0", "A=1");
  }

  @Test
  void settingTheCurrentValueDropsThePendingOne() throws Exception {
    set("hostname", "old");
    running = true;
    set("hostname", "new");
    set("hostname", "old");
    set("memory", "64");
    apply(ConfigChange.delete("timezone"));
    assertThat(node.config().text()).doesNotContain("pending");
    assertThat(plugged).isEmpty();
  }

  @Test
  void aVolumeIsNotPluggedInWhileItIsStillMountedElsewhere() throws Exception {
    running = true;
    apply(
        new ConfigChange(
            Map.of("mp1", DATA + ",mp=/other"),
            List.of("mp0"),
            List.of(),
            Optional.empty(),
            false,
            true));
    assertThat(plugged).isEmpty();
    assertRefused(revert("mp0"), "both have the volume");
    restart();
    assertThat(node.config().mountedVolumes()).containsOnlyKeys("rootfs", "mp1");
    assertThat(node.volumes()).containsExactly(ROOT, DATA);
  }

  @Test
  void aRevertedNewVolumeIsKeptAsUnused() throws Exception {
    running = true;
    failing.add("mp1");
    set("mp1", "store:0.02,mp=/new");
    apply(revert("mp1"));
    assertThat(node.config().get("unused0")).contains(THIRD);
  }

  @Test
  void aForcedRemovalFreesTheVolumeOnlyAtTheNextStart() throws Exception {
    running = true;
    apply(free("mp0"));
    assertThat(node.volumes()).contains(DATA);
    restart();
    assertThat(node.volumes()).containsExactly(ROOT);
  }

  @Test
  void protectionThatCameLaterStopsAPendingRemoval() throws Exception {
    running = true;
    apply(free("mp0"));
    set("protection", "1");
    restart();
    assertThat(node.config().get("unused0")).contains(DATA);
    assertThat(node.volumes()).contains(DATA);
  }

  @Test
  void aStartAllocatesAPendingSizeAndSkipsAnInvalidValue() throws Exception {
    node.existing("\n[pve:pending]\nmemory: lots\nmp1: store:0.02,mp=/new\n");
    restart();
    assertThat(node.config().mountedVolumes()).containsEntry("mp1", VolumeId.parse(THIRD));
    assertThat(node.config().get("mp1").orElseThrow()).contains("backup=1");
    assertThat(node.config().get("memory")).contains("64");
    assertThat(node.config().pending().values()).containsOnlyKeys("memory");
  }
}
