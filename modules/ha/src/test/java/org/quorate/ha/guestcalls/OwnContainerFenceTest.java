package org.quorate.ha.guestcalls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.model.ServiceId;

/** What counts as proof for a container; {@code FencedContainerTest} uses real mounts. */
class OwnContainerFenceTest {
  private static final Set<ServiceId> CT = Set.of(ServiceId.parse("ct:200"));

  @TempDir Path directory;
  private FakeContainers host;
  private GuestProcesses processes;

  @BeforeEach
  void aRunningContainer() throws IOException {
    host = new FakeContainers(directory);
    host.populate(true);
    host.attach(true);
    processes = GuestProcesses.of(directory, ContainerFence.of(host.local()));
  }

  @AfterEach
  void close() {
    processes.close();
  }

  @Test
  void theVolumesAreReleasedOnlyWhenTheCgroupIsEmpty() {
    assertThat(processes.stop(CT, 20)).isFalse();
    assertThat(host.cgroupFile("cgroup.kill")).hasContent("1");
    assertThat(host.recordFile()).exists();

    host.populate(false);

    await().until(() -> processes.stop(CT, 20));
    assertThat(host.recordFile()).doesNotExist();
  }

  @Test
  void aDamagedRecordIsNoProof() throws IOException {
    host.populate(false);
    Files.writeString(host.recordFile(), "volume-record 1\n");
    assertThat(processes.stop(CT, 20)).isFalse();
  }

  @Test
  void aContainerWithoutRecordsIsLeftToTheWatchdog() throws IOException {
    Files.delete(host.recordFile());
    assertThat(processes.stop(CT, 20)).isFalse();
    assertThat(host.cgroupFile("cgroup.kill")).as("its end would look like proof").isEmptyFile();
  }

  @Test
  void aReadOnlyMountDoesNotDelayTheProofButCountsForADrill() throws IOException {
    host.populate(false);
    host.attach(false);
    assertThat(processes.stop(CT, 0)).isTrue();
    assertThat(ContainerFence.of(host.local()).any()).isTrue();
  }

  @Test
  void otherContainersAreLeftAloneAndAnImpossibleNameIsNoObstacle() {
    assertThat(processes.stop(Set.of(ServiceId.parse("ct:201"), new ServiceId("ct", "7")), 0))
        .isTrue();
    assertThat(host.cgroupFile("cgroup.kill")).isEmptyFile();
  }
}
