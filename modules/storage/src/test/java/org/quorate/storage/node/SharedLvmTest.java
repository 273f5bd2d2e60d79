package org.quorate.storage.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.model.NodeName;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.storage.DiskFormat;
import org.quorate.storage.DiskSize;
import org.quorate.storage.NameClaim;
import org.quorate.storage.VolumeId;
import org.quorate.storage.block.ProgramRunner;
import org.quorate.testing.Suite;

/**
 * One volume group, used from two kernels. {@code bin/test-storages --shared-lvm} runs this class
 * in two virtual machines at once. Both go through the same steps, and each carries out its own;
 * JUnit's order of methods is deterministic.
 */
@Tag(Suite.SHARED_LVM)
@EnabledIfSystemProperty(named = "quorate.test.node", matches = "[12]")
class SharedLvmTest {
  private static final int NODE = Integer.getInteger("quorate.test.node", 0);
  private static final String SAN = "/dev/vda";

  /** A second shared disk, which holds the number of the step that may run. */
  private static final String TURN = "/dev/vdb";

  /** Both machines are emulated. */
  private static final Duration LIMIT = Duration.ofMinutes(10);

  private static final StorageId STORAGE = new StorageId("san");
  private static final VolumeId FIRST = VolumeId.parse("san:vm-200-disk-0");
  private static final VolumeId SECOND = VolumeId.parse("san:vm-201-disk-0");
  private static final int BYTES = 4 << 20;

  /** How many steps this machine has passed, in all tests. */
  private static int steps;

  /** What this machine's steps threw; it goes on, so that the other one does not wait forever. */
  private final List<Throwable> failures = new ArrayList<>();

  @TempDir Path etcPve;
  private Storages storages;

  @BeforeEach
  void anEmptyGroup() throws IOException {
    define("");
    storages = new Storages(etcPve.resolve("storage.cfg"), new NodeName("node" + NODE));
    on(2, () -> run("dmsetup", "remove_all"));
    on(
        1,
        () -> {
          run("dmsetup", "remove_all");
          run("wipefs", "--all", SAN);
          run("vgcreate", "san-vms", SAN);
        });
    on(2, () -> run("pvscan", "--cache"));
  }

  @AfterEach
  void allStepsPassed() throws Throwable {
    if (!failures.isEmpty()) {
      throw failures.getFirst();
    }
  }

  private void define(String options) throws IOException {
    Files.writeString(
        etcPve.resolve("storage.cfg"),
        "lvm: san\n\tvgname san-vms\n\tshared 1\n\tcontent images\n" + options);
  }

  private void on(int node, Executable step) throws IOException {
    int number = steps++;
    if (node != NODE) {
      return;
    }
    await().atMost(LIMIT).pollInterval(Duration.ofSeconds(1)).until(() -> turn() == number);
    try {
      step.execute();
    } catch (Throwable failed) {
      failures.add(failed);
    }
    try (RandomAccessFile turn = new RandomAccessFile(TURN, "rwd")) {
      turn.writeInt(number + 1);
    }
  }

  /** Linux drops a device's cache when its last user closes it. */
  private static int turn() throws IOException {
    try (RandomAccessFile turn = new RandomAccessFile(TURN, "r")) {
      return turn.readInt();
    }
  }

  private static String run(String... argv) throws IOException {
    return ProgramRunner.REAL.run(List.of(argv)).strip();
  }

  private void allocate(VolumeId volume) throws Exception {
    VmId owner = volume.owner().orElseThrow();
    assertThat(storages.allocate(STORAGE, owner, DiskFormat.RAW, new DiskSize(BYTES)).id())
        .isEqualTo(volume);
  }

  /** Activates the volume, and leaves it active as a node does whose daemon was killed. */
  private void write(VolumeId volume, int pattern) throws IOException {
    storages.activate(volume);
    run(
        "qemu-io",
        "-n",
        "-f",
        "raw",
        "-c",
        "write -P " + pattern + " 0 4M",
        storages.address(volume));
  }

  private void reads(VolumeId volume, int pattern) throws IOException {
    storages.activate(volume);
    run(
        "qemu-io",
        "-n",
        "-f",
        "raw",
        "-c",
        "read -P " + pattern + " 0 4M",
        storages.address(volume));
  }

  @Test
  void aVolumeResizedOnOneNodeHasItsNewSizeOnTheOther() throws IOException {
    on(1, () -> allocate(FIRST));
    on(1, () -> write(FIRST, 1));
    on(2, () -> storages.grow(FIRST, new DiskSize(4L * BYTES), false));
    on(
        1,
        () -> {
          reads(FIRST, 1);
          assertThat(run("blockdev", "--getsize64", storages.address(FIRST)))
              .isEqualTo(Long.toString(4L * BYTES));
        });
  }

  @Test
  void aReusedNameDoesNotLeadToAnotherGuestsExtents() throws IOException {
    on(1, () -> allocate(FIRST));
    on(1, () -> write(FIRST, 1));
    on(
        2,
        () -> {
          storages.free(FIRST);
          allocate(SECOND); // gets the extents that node 1 still maps
          allocate(FIRST);
          write(SECOND, 2);
        });
    on(1, () -> write(FIRST, 3));
    on(2, () -> reads(SECOND, 2));
    on(2, () -> reads(FIRST, 3));
  }

  @Test
  void anOutdatedDeviceBlocksNeitherANewVolumeNorARenamedOneUnlessItIsOpen() throws IOException {
    on(1, () -> allocate(FIRST));
    on(1, () -> write(FIRST, 1));
    on(2, () -> storages.give(FIRST, new VmId(201), NameClaim.ANY));
    on(
        1,
        () -> {
          try (InputStream open = Files.newInputStream(storages.path(FIRST))) {
            assertThatThrownBy(() -> allocate(FIRST)).hasMessageContaining("outdated device");
          }
          allocate(FIRST);
          write(FIRST, 2);
          reads(SECOND, 1);
        });
    on(2, () -> storages.free(FIRST));
    on(
        1,
        () -> {
          storages.deactivate(FIRST);
          storages.deactivate(SECOND);
          assertThat(run("dmsetup", "ls")).isEqualTo("No devices found");
        });
  }

  @Test
  void noVolumeIsMappedAtBootAndOneInUseStaysActive() throws IOException {
    on(
        1,
        () -> {
          allocate(FIRST);
          assertThat(storages.path(FIRST)).doesNotExist();
          run("lvcreate", "--yes", "--size", "4M", "--name", SECOND.name(), "san-vms");
          storages.activate(SECOND); // created as an earlier release did
          try (InputStream open = Files.newInputStream(storages.path(SECOND))) {
            storages.activate(SECOND);
            storages.deactivate(SECOND);
            assertThat(storages.path(SECOND)).exists();
          }
          storages.deactivate(SECOND);
          assertThat(storages.path(SECOND)).doesNotExist();
        });
    on(
        2,
        () -> {
          run("vgchange", "--activate", "ay", "san-vms");
          assertThat(run("dmsetup", "ls")).isEqualTo("No devices found");
        });
  }

  @Test
  void aNewDiskShowsNothingOfAnEarlierGuest() throws IOException {
    define("");
    on(1, () -> allocate(FIRST));
    on(
        1,
        () -> {
          write(FIRST, 7);
          try (InputStream open = Files.newInputStream(storages.path(FIRST))) {
            assertThatThrownBy(() -> storages.free(FIRST)).hasMessageContaining("in use");
          }
          reads(FIRST, 7);
        });
    on(2, () -> storages.free(FIRST));
    on(1, () -> allocate(SECOND));
    on(1, () -> reads(SECOND, 0));
  }

  @Test
  void aDaemonThatStartsFinishesItsNodesInterruptedSaferemove() throws IOException {
    on(
        1,
        () -> {
          allocate(FIRST);
          write(FIRST, 7);
          run("lvrename", "san-vms", FIRST.name(), "del_node2_0123456789ab");
        });
    on(
        2,
        () -> {
          for (StorageId storage : storages.recoverable()) {
            storages.recover(storage);
          }
          await()
              .atMost(Duration.ofMinutes(3))
              .pollInterval(Duration.ofSeconds(5))
              .until(() -> run("lvs", "--noheadings", "san-vms").isEmpty());
        });
    on(1, () -> allocate(SECOND));
    on(1, () -> reads(SECOND, 0));
  }
}
