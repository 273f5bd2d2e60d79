package org.quorate.storage.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.model.NodeName;
import org.quorate.model.StorageId;
import org.quorate.storage.StorageConfig;
import org.quorate.storage.block.BlockStorage;
import org.quorate.storage.block.VolumeGroupUsers;
import org.quorate.testing.Patience;

class ClusterLockTest {
  private static final Duration LONG = Duration.ofHours(1);
  private static final StorageConfig CONFIG =
      StorageConfig.parse(
          """
          lvm: san
          \tvgname vms
          \tshared 1

          lvm: alias
          \tvgname vms

          lvm: elsewhere
          \tvgname vms
          \tnodes node9

          lvm: own
          \tvgname pve
          """);

  @TempDir Path locks;

  private BlockStorage.Exclusion of(String id) {
    var storage = CONFIG.storage(new StorageId(id)).orElseThrow();
    return ClusterLock.of(
        locks, VolumeGroupUsers.of(storage, CONFIG.storages(), new NodeName("node1")));
  }

  private ClusterLock lock(Duration renewal, Duration validity) {
    return new ClusterLock(
        List.of(locks.resolve("a"), locks.resolve("b")),
        new ClusterLock.Timing(Duration.ZERO, renewal, validity));
  }

  private List<String> held() throws IOException {
    try (Stream<Path> all = Files.list(locks)) {
      return all.map(path -> String.valueOf(path.getFileName())).sorted().toList();
    }
  }

  @Test
  void allStoragesOfAGroupAreLockedUnderTheOldAndTheNewName() throws Exception {
    for (String id : List.of("san", "alias")) {
      assertThat(of(id).alone(this::held))
          .containsExactly("pve-storage-alias", "pve-storage-san", "storage-alias", "storage-san");
      assertThat(held()).isEmpty();
    }
    assertThat(of("own").alone(this::held)).isEmpty();
  }

  @Test
  void nothingRunsWhileAnotherHoldsOneOfTheNames() throws Exception {
    Files.createDirectory(locks.resolve("b"));
    List<String> ran = new ArrayList<>();
    assertThatThrownBy(() -> lock(LONG, LONG).alone(() -> ran.add("alone")))
        .hasMessageContaining("is held by another");
    lock(LONG, LONG).ifFree(() -> ran.add("ifFree"));
    assertThat(ran).isEmpty();
    assertThat(held()).containsExactly("b");
  }

  @Test
  void theLockIsRenewedWhileTheWorkRuns() throws Exception {
    FileTime old = FileTime.fromMillis(1000);
    lock(Duration.ofMillis(10), LONG)
        .alone(() -> {
          for (String name : held()) {
            Path directory = Files.setLastModifiedTime(locks.resolve(name), old);
            await()
                .atMost(Patience.LIMIT)
                .until(() -> !Files.getLastModifiedTime(directory).equals(old));
          }
          return true;
        });
    assertThat(held()).isEmpty();
  }

  @Test
  void aNestedStepRunsOnlyWhileTheLockCanBeRenewed() throws Exception {
    ClusterLock lock = lock(LONG, LONG);
    List<String> ran = new ArrayList<>();
    assertThatThrownBy(() ->
            lock.alone(() -> {
              try {
                lock.alone(() -> ran.add("first"));
                Files.delete(locks.resolve("a"));
                return lock.alone(() -> ran.add("second"));
              } catch (InterruptedException unexpected) {
                throw new AssertionError(unexpected);
              }
            }))
        .hasMessageContaining("cannot renew storage lock");
    assertThat(ran).containsExactly("first");
  }

  @Test
  void anExpiredLockIsReportedAndNotRemoved() throws Exception {
    assertThatThrownBy(() -> lock(LONG, Duration.ZERO).alone(() -> true))
        .hasMessageContaining("could not be renewed in time");
    assertThat(held()).containsExactly("a", "b");
  }
}
