package org.quorate.backup.container;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.container.config.ContainerConfig;
import org.quorate.container.snapshot.ContainerSnapshots;
import org.quorate.linux.process.Program;
import org.quorate.storage.archive.BackupArchive;
import org.quorate.testing.Suite;

/**
 * Ends a daemon's JVM at each step of an operation, without any cleanup, and lets the next daemon
 * recover. A step is a line of the log, or either side of a write of a configuration.
 */
@Tag(Suite.CONTAINERS)
class CopyCrashTest extends WithCopyNode {
  private static final int CRASHED = 77;
  private static final Pattern PERCENTAGE = Pattern.compile(".*[0-9] ?%.*");

  /**
   * The daemon that crashes. Its arguments are the node's directory, the step, and the operation.
   */
  static final class Daemon {
    private Daemon() {}

    public static void main(String[] arguments) throws Exception {
      CopyNode node = new CopyNode(Path.of(arguments[0]));
      AtomicInteger left = new AtomicInteger(Integer.parseInt(arguments[1]));
      node.hook =
          step -> {
            if (!PERCENTAGE.matcher(step).matches() && left.decrementAndGet() == 0) {
              Runtime.getRuntime().halt(CRASHED);
            }
          };
      ContainerSnapshots snapshots = node.containers.snapshots();
      switch (arguments[2]) {
        case "snapshot" -> snapshots.take(CT, "one", "", node);
        case "rollback" -> snapshots.rollback(CT, "one", node);
        case "delete" -> snapshots.delete(CT, "one", false, node);
        case "clone" -> node.cloneIt(Optional.empty(), Optional.of("store"));
        case "template" -> node.containers.templates().convert(CT, node);
        case "backup" -> node.backUp(Map.of("mode", arguments[3], "compress", "zstd"));
        case "restore" -> node.restore(Path.of(arguments[3]), CT, true, Map.of());
        case "frozen" ->
            node.wiring.freeze.whileProcessesFrozen(
                CT,
                () -> {
                  node.wiring.mounts.freeze(CT);
                  Runtime.getRuntime().halt(CRASHED);
                });
        default -> throw new IllegalArgumentException(arguments[2]);
      }
      Runtime.getRuntime().halt(0);
    }
  }

  private interface Check {
    /** Asserts the recovered state, and prepares the next attempt. */
    void run() throws Exception;
  }

  private boolean crashes(int step, String... operation) throws Exception {
    List<String> argv =
        new ArrayList<>(
            List.of(
                System.getProperty("java.home") + "/bin/java",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "--enable-native-access=ALL-UNNAMED",
                "-cp",
                System.getProperty("java.class.path"),
                Daemon.class.getName(),
                directory.toString(),
                Integer.toString(step)));
    argv.addAll(List.of(operation));
    Program.Result result = Program.run(argv, Duration.ofMinutes(3));
    assertThat(result.exitCode()).as("step %d: %s", step, result.errors()).isIn(0, CRASHED);
    node = new CopyNode(directory);
    node.recover();
    node.assertClean();
    return result.exitCode() == CRASHED;
  }

  private void atEachStep(Check check, String... operation) throws Exception {
    int step = 0;
    boolean crashed;
    do {
      crashed = crashes(++step, operation);
      check.run();
    } while (crashed);
    assertThat(step).as("steps").isGreaterThan(4);
  }

  private void assertSnapshotIsWholeOrGone() throws IOException {
    assertThat(node.volumeFiles(CT))
        .filteredOn(name -> name.endsWith("@one"))
        .hasSize(2 * node.config(CT).snapshots().size());
  }

  @Test
  void aSnapshotIsCompleteOrGone() throws Exception {
    node.container("pool", "32M", "");
    node.start();
    atEachStep(
        () -> {
          assertSnapshotIsWholeOrGone();
          if (!node.config(CT).snapshots().isEmpty()) {
            node.containers.snapshots().delete(CT, "one", false, node);
          }
        },
        "snapshot");
  }

  @Test
  void aDeletionIsCompletedOrHasNotBegun() throws Exception {
    node.container("pool", "0T", "");
    Check again =
        () -> {
          assertSnapshotIsWholeOrGone();
          if (node.config(CT).snapshots().isEmpty()) {
            node.containers.snapshots().take(CT, "one", "", node);
          }
        };
    again.run();
    atEachStep(again, "delete");
  }

  @Test
  void aRollbackLeavesVolumesAndOptionsOfOneState() throws Exception {
    node.container("pool", "32M", "");
    node.containers.snapshots().take(CT, "one", "", node);
    Check again =
        () -> {
          assertThat(node.notes(CT))
              .isEqualTo(node.config(CT).get("memory").isEmpty() ? "first first" : "second second");
          node.writeNotes(CT, "second");
          node.wiring.store.write(CT, node.config(CT).with("memory", "64"));
        };
    again.run();
    atEachStep(again, "rollback");
  }

  @Test
  void aCloneIsCompleteOrGone() throws Exception {
    node.container("pool", "32M", "");
    atEachStep(
        () -> {
          if (node.containers.configs().read(OTHER).isPresent()) {
            assertThat(node.notes(OTHER)).isEqualTo("first first");
            node.containers.driver().destroy(OTHER, false, false, node);
          }
        },
        "clone");
    assertThat(node.notes(CT)).isEqualTo("first first");
  }

  @Test
  void aConversionIsCompletedOrHasNotBegun() throws Exception {
    node.container("pool", "0T", "");
    atEachStep(
        () -> {
          ContainerConfig config = node.config(CT);
          assertThat(config.volumes())
              .hasSize(2)
              .allMatch(volume -> volume.isBase() == config.isTemplate());
          assertThat(node.notes(CT)).isEqualTo("first first");
          node.containers.driver().destroy(CT, false, false, node);
          node.container("pool", "0T", "");
        },
        "template");
  }

  @ParameterizedTest
  @ValueSource(strings = {"snapshot", "suspend", "stop"})
  void aBackupLeavesAVerifiedArchiveOrNothing(String mode) throws Exception {
    node.container("pool", "32M", "");
    if (!mode.equals("stop")) {
      node.start();
    }
    atEachStep(() -> assertThat(node.notes(CT)).isEqualTo("first first"), "backup", mode);
    Path dump = directory.resolve("store/dump");
    assertThat(CopyNode.names(dump))
        .filteredOn(name -> !name.endsWith(".owner"))
        .isNotEmpty()
        .allSatisfy(name ->
            assertThat(ContainerArchive.verify(dump.resolve(name), node))
                .isEqualTo(BackupArchive.Verification.VERIFIED));
  }

  @Test
  void aRestoreLeavesTheOldContainerOrTheNewOne() throws Exception {
    node.container("store", "32M", "");
    Path archive = node.backUp(Map.of());
    Check again =
        () -> {
          assertThat(node.notes(CT))
              .isEqualTo(node.config(CT).get("memory").isEmpty() ? "first first" : "second second");
          node.writeNotes(CT, "second");
          node.wiring.store.write(CT, node.config(CT).with("memory", "64"));
        };
    again.run();
    atEachStep(again, "restore", archive.toString());
  }

  @Test
  void processesAndFileSystemsAreThawed() throws Exception {
    node.container("store", "32M", "");
    node.start();
    assertThat(crashes(0, "frozen")).isTrue();
    // Freezing a frozen file system fails, whereas a write to it would hang.
    node.inTree(CT, "fsfreeze -f data; fsfreeze -u data");
  }
}
