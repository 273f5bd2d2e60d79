package org.quorate.fencing.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ScsiReservationsTest {
  private static final Set<String> SAN = Set.of("iscsi/iqn.2026-01.example:store");
  private static final String KEY2 = "0x71756f7200000002";

  @TempDir Path disks;

  private final SharedDisk disk = new SharedDisk();
  private final Map<String, Integer> nodes = new HashMap<>(Map.of("node1", 1, "node2", 2));

  @BeforeEach
  void theDiskIsHere() throws IOException {
    Path device = Files.createFile(disks.resolve("sdb"));
    String name = "ip-10.0.0.9:3260-iscsi-iqn.2026-01.example:store-lun-1";
    Files.createSymbolicLink(disks.resolve(name), device);
    Files.createSymbolicLink(disks.resolve(name + "-part1"), device);
  }

  private ScsiReservations on(String node, String path) {
    ScsiReservations.Setup setup =
        new ScsiReservations.Setup() {
          @Override
          public Set<String> storages() {
            return SAN;
          }

          @Override
          public Map<String, Integer> nodes() {
            return nodes;
          }

          @Override
          public String self() {
            return node;
          }
        };
    StoragePrograms programs = disk.from(path);
    return new ScsiReservations(setup, new ScsiDisks(disks, disks, programs), programs);
  }

  private ScsiReservations on(String node) {
    return on(node, node);
  }

  private void prepare(ScsiReservations... all) throws IOException {
    for (int round = 1; round <= 2; round++) {
      for (ScsiReservations one : all) {
        assertThat(one.prepare()).isTrue();
      }
    }
  }

  @Test
  void aLostNodeWritesNoMoreUntilItIsTakenAgain() throws IOException {
    ScsiReservations first = on("node1");
    ScsiReservations second = on("node2");
    prepare(first, second);
    assertThat(first.refuses("node2")).isFalse();
    first.refuse("node2", SAN);
    assertThat(first.refuses("node2")).isTrue();
    assertThat(disk.mayWrite("node2")).isFalse();
    assertThat(disk.mayWrite("node1")).isTrue();

    assertThat(second.prepare()).as("it does not register by itself").isFalse();
    assertThat(disk.mayWrite("node2")).isFalse();
    assertThat(second.refusesThisHost()).isTrue();
    second.readmitThisHost();
    assertThat(second.refusesThisHost()).isFalse();
    assertThat(disk.mayWrite("node2")).isTrue();
    assertThat(first.refuses("node2")).isFalse();
  }

  @Test
  void nobodyIsShutOutBeforeAllNodesHaveRegistered() throws IOException {
    ScsiReservations first = on("node1");
    prepare(first);
    assertThat(disk.mayWrite("node2")).isTrue();
    assertThatThrownBy(() -> first.refuse("node2", SAN))
        .hasMessageContaining("is not reserved: not all nodes have registered yet");
    assertThat(first.refuses("node2")).isFalse();
  }

  @Test
  void aMissingKeyProvesNothingWithoutTheReservation() throws IOException {
    ScsiReservations first = on("node1");
    prepare(first, on("node2"));
    first.refuse("node2", SAN);
    disk.holder = null;
    assertThat(first.refuses("node2")).isFalse();
  }

  @Test
  void whoWasRefusedHimselfRefusesNobody() throws IOException {
    ScsiReservations first = on("node1");
    ScsiReservations second = on("node2");
    prepare(first, second);
    second.refuse("node1", SAN);
    assertThatThrownBy(() -> first.refuse("node2", SAN))
        .hasMessageContaining("this node itself has no write access to");
    assertThat(first.refuses("node2")).isFalse();
    assertThat(disk.keys).containsEntry("node2", KEY2);
  }

  @Test
  void theKeyOfAnotherPathIsNotThisHosts() throws IOException {
    prepare(on("node1"), on("node2"));
    ScsiReservations rebooted = on("node2", "node2 after a reboot");
    assertThat(rebooted.prepare()).isFalse();
    rebooted.readmitThisHost();
    assertThat(rebooted.prepare()).isTrue();
    on("node1").refuse("node2", SAN);
    assertThat(disk.keys).containsOnlyKeys("node1");
  }

  @Test
  void whatCannotBeReservedIsSaid() throws IOException {
    ScsiReservations first = on("node1");
    disk.exitCode = 5;
    assertThatThrownBy(first::prepare)
        .hasMessageContaining(
            "does not keep reservations across a power loss (APTPL): use a fence device");
    disk.exitCode = 0;
    disk.holder = "0x1";
    disk.type = "Exclusive Access";
    assertThatThrownBy(first::prepare)
        .hasMessageContaining(
            "is reserved by another initiator (exclusive access): see 'sg_persist");
  }

  private List<String> volumesOn(String... devices) throws IOException {
    StringBuilder lines = new StringBuilder("  /dev/sda3|pve\n");
    for (String device : devices) {
      lines.append("  ").append(device).append("|vms\n");
    }
    return new ScsiDisks(disks, disks, argv -> lines.toString()).of(Set.of(ScsiDisks.group("vms")));
  }

  @Test
  void aGroupsDisksAreItsPhysicalVolumes() throws IOException {
    assertThat(volumesOn("/dev/sdc", "/dev/sdb")).containsExactly("/dev/sdb", "/dev/sdc");
  }

  @Test
  void aDiskWithSeveralPathsIsReservedOnThoseThatWork() throws IOException {
    for (String path : List.of("sdb", "sdc", "sdd")) {
      Path state = disks.resolve("dm-7/slaves/" + path + "/device/state");
      Files.createDirectories(state.resolveSibling("."));
      Files.writeString(state, path.equals("sdc") ? "transport-offline\n" : "running\n");
    }
    Path uuid = Files.createDirectories(disks.resolve("dm-7/dm")).resolve("uuid");
    Files.writeString(uuid, "mpath-36001405a\n");
    assertThat(volumesOn("/dev/dm-7")).containsExactly("/dev/sdb", "/dev/sdd");
    Files.writeString(uuid, "CRYPT-LUKS2-1\n");
    assertThatThrownBy(() -> volumesOn("/dev/dm-7"))
        .hasMessageContaining("only SCSI disks support reservations: remove the storage")
        .hasMessageContaining("configure fence devices");
  }
}
