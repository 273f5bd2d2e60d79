package org.quorate.storage.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.linux.process.Program;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.StorageId;
import org.quorate.model.json.JsonData;
import org.quorate.storage.StorageDefinition;
import org.quorate.storage.block.ProgramRunner;
import org.quorate.storage.mount.ExpectedMounts;

class StorageStatusTest {
  @TempDir Path directory;

  private static final NodeName NODE = new NodeName("node2");

  private Storages storages;
  private StorageStatus status;

  private void start() {
    storages =
        new Storages(
            directory.resolve("storage.cfg"),
            NODE,
            new ExpectedMounts(Path.of("/proc/self/mountinfo"), directory, Optional.empty()));
    status =
        new StorageStatus(
            storages, NODE, Optional.of(new NewDirectories(storages, directory.resolve("state"))));
  }

  private void define(String options, Duration fromNow) throws IOException {
    Path file = directory.resolve("storage.cfg");
    Files.writeString(file, "dir: fresh\n\tpath " + directory.resolve("fresh") + "\n" + options);
    Files.setLastModifiedTime(file, FileTime.from(Instant.now().plus(fromNow)));
  }

  /** The row of a directory storage that another node has added. */
  private Map<String, Object> row(String options) throws IOException, InterruptedException {
    start();
    define(options, Duration.ofSeconds(5));
    return row();
  }

  private Map<String, Object> row() throws IOException, InterruptedException {
    return row(StorageStatus.Parts.NONE);
  }

  @SuppressWarnings("unchecked")
  private Map<String, Object> row(StorageStatus.Parts parts)
      throws IOException, InterruptedException {
    while (true) {
      Map<String, Object> row =
          (Map<String, Object>)
              Objects.requireNonNull(
                  JsonData.of(
                      status.row(
                          storages.config().storage(new StorageId("fresh")).orElseThrow(), parts)));
      if (!"it is not responding".equals(row.get("reason"))) {
        return row;
      }
      Thread.sleep(50);
    }
  }

  @Test
  void aNewLocalDirectoryIsCreatedOnEveryNode() throws Exception {
    assertThat(row("")).containsEntry("active", 1).doesNotContainKeys("absent", "reason");
  }

  @Test
  void aDirectoryThatIsMissingAfterABootMayBeOnAnUnmountedDisk() throws Exception {
    assertThat(row("")).containsEntry("active", 1);
    Files.delete(directory.resolve("fresh"));
    define("", Duration.ofDays(-1));
    staysMissingAfterAStart();
  }

  private void staysMissingAfterAStart() throws Exception {
    start();
    assertThat(row()).containsEntry("active", 0).containsKey("absent");
    assertThat(directory.resolve("fresh")).doesNotExist();
  }

  private void guestOn(String node) throws IOException {
    Path guests = Files.createDirectories(directory.resolve("nodes/" + node + "/qemu-server"));
    Files.writeString(guests.resolve("100.conf"), "scsi0: fresh:100/vm-100-disk-0.raw\n");
  }

  @Test
  void aStorageThatThisNodeNeverHadIsCreatedHoweverOldItIs() throws Exception {
    define("", Duration.ofDays(-1));
    guestOn("node1");
    Files.writeString(
        directory.resolve("fstab"),
        "/dev/a / ext4\n/dev/b none swap\n#/dev/c " + directory + " xfs\n");
    start();
    assertThat(row()).containsEntry("active", 1);
  }

  @Test
  void aDirectoryWithAGuestsDisksIsNotNewAfterAnUpgrade() throws Exception {
    define("", Duration.ofDays(-1));
    guestOn(NODE.value());
    staysMissingAfterAStart();
  }

  @Test
  void nothingIsCreatedWhereFstabExpectsAMount() throws Exception {
    define("", Duration.ofDays(-1));
    Files.writeString(directory.resolve("fstab"), "UUID=1\t" + directory + "/ xfs nofail 0 2\n");
    staysMissingAfterAStart();
  }

  @Test
  void enablingAStorageCreatesNoDirectory() throws Exception {
    define("\tdisable 1\n", Duration.ofDays(-1));
    start();
    assertThat(row()).containsEntry("enabled", 0);
    define("", Duration.ofSeconds(5));
    assertThat(row()).containsEntry("active", 0);
    assertThat(directory.resolve("fresh")).doesNotExist();
  }

  @Test
  void aDirectoryThatMustBeThereAlreadyIsReportedWithTheReason() throws Exception {
    for (String option :
        new String[] {"shared 1", "create-base-path 0", "mkdir 0", "is_mountpoint 1"}) {
      Map<String, Object> row = row("\t" + option + "\n");
      assertThat(row).containsEntry("active", 0).containsKey("reason-coded");
      assertThat(row.get("reason")).asString().contains(directory.resolve("fresh").toString());
      assertThat(row.get("reason")).asString().doesNotStartWith("storage 'fresh': ");
      assertThat(directory.resolve("fresh")).doesNotExist();
    }
  }

  private Map<String, Object> verifiedRow() throws Exception {
    start();
    Callable<Map<String, Object>> verified =
        () -> row(new StorageStatus.Parts(true, false, true, Optional.empty()));
    return await()
        .until(
            verified,
            row -> row.containsKey("reason") || !"unknown".equals(row.get("reachability")));
  }

  @Test
  void aSharedDirectoryIsVerifiedByAWriteNextToThatOfAnotherNode() throws Exception {
    Path root = Files.createDirectory(directory.resolve("fresh"));
    define("\tshared 1\n\tcontent images\n", Duration.ZERO);
    assertThat(verifiedRow()).as("an empty mount point").containsEntry("reachability", "unknown");

    Path other = Files.createFile(root.resolve(".quorate-probe-node1"));
    assertThat(verifiedRow()).containsEntry("reachability", "reachable");

    Files.delete(root.resolve(".quorate-probe-node2"));
    Files.createSymbolicLink(root.resolve(".quorate-probe-node2"), other);
    assertThat(verifiedRow()).containsEntry("active", 1).containsEntry("reachability", "unknown");
    assertThat(other).isEmptyFile();
  }

  @Test
  void aStorageIsLostOnlyWithAllOfItsDevices() {
    Reachability lost = Reachability.unreachable(Message.verbatim("timeout"));
    assertThat(Reachability.ofDevices(List.of(lost, lost))).isEqualTo(lost);
    assertThat(Reachability.ofDevices(List.of(lost, DataPaths.SLOW))).isEqualTo(DataPaths.SLOW);
    assertThat(Reachability.ofDevices(List.of(lost, Reachability.REACHABLE)).state())
        .isEqualTo(Reachability.State.UNKNOWN);
  }

  @Test
  void aFailureOfTheCheckItselfIsNoFault() {
    String missing =
        catchThrowable(() -> ProgramRunner.REAL.run(List.of(directory + "/rbd"))).getMessage();
    assertThat(Reachability.ofAbsence(Message.verbatim(missing)))
        .isEqualTo(Reachability.unknown(Message.verbatim(missing)));
    assertThat(
            List.of(
                missing,
                "rbd failed: ",
                "/etc/pve/ceph.conf: Transport endpoint is not connected",
                "cannot open /dev/sda: errno 24",
                "a test write failed: permission denied"))
        .allMatch(error ->
            Reachability.ofError(Message.verbatim(error))
                .equals(Reachability.unknown(Message.verbatim(error))));
  }

  @Test
  void anIoErrorOrAProgramThatNeverEndsIsAFault() {
    String killed =
        catchThrowable(() -> Program.run(List.of("sleep", "60"), Duration.ofMillis(1)))
            .getMessage();
    assertThat(List.of(killed, "a test write failed: Input/output error"))
        .allMatch(error ->
            Reachability.ofError(Message.verbatim(error))
                .equals(Reachability.unreachable(Message.verbatim(error))));
  }

  private StorageDefinition shared() throws IOException {
    Files.createFile(
        Files.createDirectory(directory.resolve("fresh")).resolve(".quorate-probe-node1"));
    define("\tshared 1\n\tcontent images\n", Duration.ZERO);
    start();
    return storages.definition(new StorageId("fresh"));
  }

  @Test
  void aLateSuccessInterruptsTheFault() throws Exception {
    StorageDefinition storage = shared();
    var paths = new DataPaths(storages, NODE);
    var late = new CompletableFuture<DataPaths.Reached>();
    var next = new CompletableFuture<DataPaths.Reached>();
    assertThat(paths.check(storage, Duration.ZERO, late::join).state())
        .isEqualTo(Reachability.State.UNREACHABLE);
    late.complete(new DataPaths.Reached(Reachability.REACHABLE, List.of()));
    await().until(() -> paths.check(storage, Duration.ZERO, next::join), DataPaths.SLOW::equals);
    next.complete(late.join());
    await()
        .until(() -> paths.check(storage, Duration.ofMinutes(1)), Reachability.REACHABLE::equals);
  }

  @Test
  void aCheckThatBeganTooEarlyIsRepeated() throws Exception {
    StorageDefinition storage = shared();
    var paths = new DataPaths(storages, NODE);
    await().until(() -> paths.latest(storage, Optional.empty()), Reachability.REACHABLE::equals);
    Path probe = directory.resolve("fresh/.quorate-probe-node2");
    Files.delete(probe);
    long lost = System.nanoTime();
    await()
        .until(
            () -> paths.latest(storage, Optional.of(Duration.ofNanos(System.nanoTime() - lost))),
            Reachability.REACHABLE::equals);
    assertThat(probe).exists();
  }
}
