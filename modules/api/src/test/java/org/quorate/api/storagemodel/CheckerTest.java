package org.quorate.api.storagemodel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.quorate.api.Verb;
import org.quorate.blocks.qmp.QmpClient;

/** The checker notices damage that is done behind the product's back. */
class CheckerTest {
  private static final String DISK = "100/vm-100-disk-0.qcow2";
  private static final Content.Write DAMAGE = new Content.Write(0xee, 1, 1);

  private TestCluster cluster;
  private Sequence sequence;

  @BeforeEach
  void aGuestOnNode1() throws Exception {
    cluster = new TestCluster(StorageKind.DIR);
    cluster.start(false);
    sequence = new Sequence(cluster, new Statistics());
    run(Operation.CREATE, "node1");
  }

  @AfterEach
  void close() throws Exception {
    cluster.close();
  }

  private void run(Operation operation, String node) throws Exception {
    run(Command.step(operation).to(node));
  }

  private void run(Command command) throws Exception {
    assertThat(sequence.run(List.of(command).iterator(), Integer.MAX_VALUE)).isEmpty();
  }

  private void replicate() throws Exception {
    run(Operation.CREATE_JOB, "node2");
    run(Operation.SYNC, "node2");
  }

  private void assertBroken(Invariant invariant) throws Exception {
    Checker checker = new Checker(sequence.model(), Observation.of(cluster), new Statistics());
    assertThatThrownBy(checker::check).hasMessageStartingWith(invariant + ":");
  }

  private void appendToConfiguration(String line) throws IOException {
    Path file = cluster.guestDirectory("node1").resolve("100.conf");
    Files.writeString(file, line + "\n", StandardOpenOption.APPEND);
  }

  @Test
  void aChangedBlock() throws Exception {
    cluster.pool("node1", Storage.TANK).write(DISK, DAMAGE);
    assertBroken(Invariant.DISK_CONTENT);
  }

  @Test
  void aLockThatStays() throws Exception {
    appendToConfiguration("lock: backup");
    assertBroken(Invariant.CONFIGURATION);
  }

  @Test
  void aVolumeThatIsNamedTwice() throws Exception {
    appendToConfiguration("unused0: tank:" + DISK);
    assertBroken(Invariant.NO_SHARED_VOLUME);
  }

  @Test
  void aVolumeThatNothingNames() throws Exception {
    Path nas = cluster.backupDirectory().resolveSibling("images");
    Files.createFile(Files.createDirectories(nas.resolve("101")).resolve("vm-101-disk-0.raw"));
    assertBroken(Invariant.NO_ORPHAN);
  }

  @Test
  void aRunningGuestThatIsTamperedWith() throws Exception {
    run(Operation.START, "node1");
    // Each damage breaks an invariant that is checked before the previous one.
    try (QmpClient qmp =
        QmpClient.connect(cluster.qemu("node1", 100).orElseThrow().socket(), Host.LIMIT)) {
      qmp.execute("blockdev-add", Map.of("driver", "null-co", "node-name", "left"), Host.LIMIT);
    }
    assertBroken(Invariant.NO_LEFTOVER_NODE);
    Path disk = Path.of(cluster.pool("node1", Storage.TANK).location(DISK));
    byte[] image = Files.readAllBytes(disk);
    Files.delete(disk);
    Files.write(disk, image);
    assertBroken(Invariant.OPEN_FILES);
    sequence.model().guests.get(100).memory++;
    assertBroken(Invariant.MEMORY);
    cluster.call("node1", Verb.POST, "/nodes/node1/qemu/100/status/suspend", Map.of());
    assertBroken(Invariant.RUN_STATE);
  }

  @Test
  void aReplicaThatTheGuestNeverWas() throws Exception {
    replicate();
    cluster.pool("node2", Storage.TANK).write(DISK, DAMAGE);
    assertBroken(Invariant.REPLICA_CONTENT);
  }

  @Test
  void aDamagedReplicaBesideTheRemovedBaseOfAnotherGuest() throws Exception {
    replicate();
    for (Operation operation : List.of(Operation.CREATE, Operation.TEMPLATE)) {
      run(Command.step(operation).of(101));
    }
    for (Operation operation :
        List.of(Operation.CREATE_JOB, Operation.SYNC, Operation.REMOVE_REPLICA)) {
      run(Command.step(operation).of(101).to("node2"));
    }
    assertThat(sequence.model().guests.get(101).tampered).containsExactly("node2");
    cluster.pool("node2", Storage.TANK).write(DISK, DAMAGE);

    assertBroken(Invariant.REPLICA_CONTENT);
  }
}
