package org.quorate.ha.fencing.driver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.quorate.fencing.agent.AgentResult;
import org.quorate.fencing.agent.FenceSwitch;
import org.quorate.fencing.ledger.AgentOutcome;
import org.quorate.fencing.ledger.FenceAction;
import org.quorate.fencing.storage.StorageFence;
import org.quorate.model.InvalidInput;
import org.quorate.model.NodeName;

/** Only a storage that has confirmed the fencing is a proof. */
class StorageAgentTest {
  private static final String SELF = "node1";
  private static final NodeName LOST = new NodeName("node2");

  private static final class FakeStorage implements StorageFence {
    /** The volumes of each fenced node. */
    final Map<String, Set<String>> fenced = new HashMap<>();

    boolean unreachable;
    boolean misconfigured;

    private void connect() throws IOException {
      if (unreachable) {
        throw new IOException("timed out");
      }
      if (misconfigured) {
        throw new InvalidInput("no keyring");
      }
    }

    @Override
    public boolean prepare() throws IOException {
      return !refusesThisHost();
    }

    @Override
    public void refuse(String node, Set<String> volumes) throws IOException {
      connect();
      fenced.put(node, volumes);
    }

    @Override
    public boolean refuses(String node) throws IOException {
      connect();
      return fenced.containsKey(node);
    }

    @Override
    public boolean refusesThisHost() throws IOException {
      return refuses(SELF);
    }

    @Override
    public void readmitThisHost() throws IOException {
      connect();
      fenced.remove(SELF);
    }
  }

  private final FakeStorage ceph = new FakeStorage();
  private final FakeStorage scsi = new FakeStorage();
  private final StorageAgent agent =
      new StorageAgent(Map.of(StorageAgent.CEPH, ceph, StorageAgent.SCSI, scsi));

  private AgentOutcome run(FenceSwitch device, FenceAction action) throws Exception {
    CompletableFuture<AgentResult> result = new CompletableFuture<>();
    var unused = agent.start(device, action, result::complete);
    return result.get(1, TimeUnit.MINUTES).said();
  }

  private static FenceSwitch device(String method) {
    return StorageAgent.of(LOST, Set.of(new StorageAgent.Disk(method, "disk"))).getFirst();
  }

  @Test
  void everyDiskIsFencedAtItsOwnStorage() throws Exception {
    List<FenceSwitch> devices =
        StorageAgent.of(
            LOST,
            Set.of(
                new StorageAgent.Disk(StorageAgent.CEPH, ""),
                new StorageAgent.Disk(StorageAgent.CEPH, "rbd/a"),
                new StorageAgent.Disk(StorageAgent.CEPH, "rbd/b"),
                new StorageAgent.Disk(StorageAgent.SCSI, "san")));
    for (FenceSwitch device : devices) {
      assertThat(run(device, FenceAction.STATUS)).isEqualTo(AgentOutcome.ON);
      assertThat(run(device, FenceAction.OFF)).isEqualTo(AgentOutcome.OFF);
      assertThat(run(device, FenceAction.ON)).isEqualTo(AgentOutcome.UNKNOWN);
      assertThat(run(device, FenceAction.STATUS)).isEqualTo(AgentOutcome.OFF);
    }
    assertThat(ceph.fenced).isEqualTo(Map.of("node2", Set.of("rbd/a", "rbd/b")));
    assertThat(scsi.fenced).isEqualTo(Map.of("node2", Set.of("san")));
  }

  @Test
  void anUnreachableMisconfiguredOrMissingStorageProvesNothing() throws Exception {
    ceph.unreachable = true;
    scsi.misconfigured = true;
    for (String method : List.of(StorageAgent.CEPH, StorageAgent.SCSI, "other")) {
      assertThat(run(device(method), FenceAction.OFF)).isEqualTo(AgentOutcome.UNKNOWN);
      assertThat(run(device(method), FenceAction.STATUS)).isEqualTo(AgentOutcome.UNKNOWN);
    }
  }

  @Test
  void aFailingStorageDoesNotHideThatAnotherHasFencedThisHost() throws IOException {
    ceph.misconfigured = true;
    scsi.fenced.put(SELF, Set.of());
    assertThatThrownBy(agent::prepare).isInstanceOf(IOException.class);
    assertThat(agent.refusing()).containsExactly(StorageAgent.SCSI);

    scsi.unreachable = true;
    Set<String> names = agent.refusing();
    assertThatThrownBy(() -> agent.refusesThisHost(names)).hasMessage("timed out");
    assertThatThrownBy(() -> agent.readmitThisHost(names)).hasMessage("timed out");
    assertThat(agent.refusing()).containsExactly(StorageAgent.SCSI);

    scsi.unreachable = false;
    agent.readmitThisHost(names);
    assertThat(agent.refusing()).isEmpty();
    assertThat(scsi.fenced).isEmpty();
  }
}
