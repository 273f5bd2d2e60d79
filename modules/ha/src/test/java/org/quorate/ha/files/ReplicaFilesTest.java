package org.quorate.ha.files;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.ha.status.ServiceRecord;
import org.quorate.ha.status.ServiceState;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.quorate.tree.Tree;

/** Which guests replicas restrict, and which files a round reads for that. */
class ReplicaFilesTest {
  private static final ServiceId SID = ServiceId.parse("vm:100");
  private static final NodeName NODE1 = new NodeName("node1");
  private static final NodeName NODE2 = new NodeName("node2");
  private static final NodeName NODE3 = new NodeName("node3");
  private static final String CONFIG = "nodes/node1/qemu-server/100.conf";
  private static final String TIMES = "nodes/node1/replicas";

  @TempDir Path directory;
  private HaFiles files;
  private ReplicaFiles replicas;

  @BeforeEach
  void aGuestWithAReplicaOnNode2() throws IOException {
    files = new HaFiles(new Tree(directory, Duration.ofSeconds(30)));
    replicas = new ReplicaFiles(files);
    write("ha/resources.cfg", "vm: 100\n\tmax-replica-age 5\n\nvm: 101\n\nct: 102\n");
    write(CONFIG, "scsi0: local:100/vm-100-disk-0.raw\n");
    write("nodes/node1/qemu-server/101.conf", "scsi0: local:101/vm-101-disk-0.raw\n");
    write("replication.cfg", "local: 100-0\n\ttarget node2\n\nlocal: 102-0\n\ttarget node2\n");
    write(TIMES, "100-0 node2 60\n");
  }

  private void write(String path, String text) throws IOException {
    Files.createDirectories(directory.resolve(path).getParent());
    Files.writeString(directory.resolve(path), text);
  }

  /** Reading a directory as a file fails. */
  private void makeUnreadable(String path) throws IOException {
    Files.deleteIfExists(directory.resolve(path));
    Files.createDirectories(directory.resolve(path));
  }

  private Set<NodeName> nodes() throws IOException {
    return replicas.read().guest(SID).orElseThrow().replicas().replicas().keySet();
  }

  @Test
  void onlyGuestsWithAJobAreRestricted() throws IOException {
    write("nodes/node1/lxc/102.conf", "rootfs: local:102/vm-102-disk-0.raw\n");
    assertThat(replicas.read().guests()).containsOnlyKeys(SID, ServiceId.parse("ct:102"));
    assertThat(replicas.read().guest(SID).orElseThrow().ageRule().maxMinutes()).hasValue(5);
  }

  @Test
  void withoutJobsNoOtherFileIsRead() throws IOException {
    Files.delete(directory.resolve("replication.cfg"));
    for (String path : Set.of("storage.cfg", "ha/resources.cfg", CONFIG, TIMES)) {
      makeUnreadable(path);
    }
    assertThat(replicas.read().guests()).isEmpty();
  }

  @Test
  void aLaterRoundReadsNoFileOfAnUnchangedGuest() throws IOException {
    assertThat(nodes()).containsExactly(NODE2);
    for (String path : Set.of(CONFIG, TIMES, "replicas/100")) {
      makeUnreadable(path);
    }
    replicas.changed("replicas/101");
    replicas.changed("nodes/node1/qemu-server/101.conf");
    assertThat(nodes()).containsExactly(NODE2);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", CONFIG, TIMES, "replicas/100", "nodes/node2/local-data"})
  void aChangeIsRead(String path) throws IOException {
    assertThat(nodes()).containsExactly(NODE2);
    write(TIMES, "");
    replicas.changed(path);
    assertThat(nodes()).isEmpty();
  }

  @Test
  void theGuestsOfALostNodeAndChangedJobsAreReadWithoutAnEvent() throws IOException {
    assertThat(nodes()).containsExactly(NODE2);
    write(TIMES, "100-0 node3 60\n");
    replicas.reread(NODE1);
    assertThat(nodes()).isEmpty();
    write("replication.cfg", "local: 100-0\n\ttarget node3\n");
    assertThat(nodes()).containsExactly(NODE3);
  }

  @Test
  void aGuestStaysWhileItsRecordAndItsConfigurationAreOnDifferentNodes() throws IOException {
    ServiceRecord record = ServiceRecord.of(ServiceState.STARTED, NODE3, "uid");
    assertThat(replicas.read().refusal(SID, record, NODE2)).isPresent();
    assertThat(replicas.read().refusal(SID, record, NODE3)).isEmpty();
    files.moveGuest(SID, NODE1, NODE3);
    write("nodes/node3/replicas", "100-0 node2 60\n");
    assertThat(replicas.read().refusal(SID, record, NODE2)).isEmpty();
  }

  @Test
  void aConfigurationThatIsMissedWhileItMovesDoesNotLiftTheRestriction() throws IOException {
    Files.delete(directory.resolve(CONFIG));
    ServiceRecord record = ServiceRecord.of(ServiceState.STARTED, NODE1, "uid");
    assertThat(replicas.read().refusal(SID, record, NODE3)).isPresent();
  }

  @Test
  void guestsThatProxmoxVeReplicatesAreLeftToTheirRules() throws IOException {
    write("replication.cfg", "local: 100-0\n\ttarget node2\n");
    Files.delete(directory.resolve(TIMES));
    assertThat(replicas.read().guests()).containsKey(SID);
    assertThat(new ReplicaFiles(HaFiles.besideProxmoxVe(files.tree())).read().guests()).isEmpty();
    String lrm = "{\"state\":\"active\",\"mode\":\"active\",\"timestamp\":1,\"results\":{}%s}";
    write("nodes/node1/lrm_status", lrm.formatted(""));
    assertThat(replicas.read().guests()).isEmpty();
    write("nodes/node1/lrm_status", lrm.formatted(",\"rechecks\":1"));
    assertThat(replicas.read().guests()).containsKey(SID);
  }
}
