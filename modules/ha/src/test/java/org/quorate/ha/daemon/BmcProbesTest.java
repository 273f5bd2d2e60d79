package org.quorate.ha.daemon;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.fencing.agent.AgentResult;
import org.quorate.fencing.agent.AgentRunner;
import org.quorate.fencing.agent.FenceSwitch;
import org.quorate.fencing.ledger.AgentOutcome;
import org.quorate.fencing.ledger.FenceAction;
import org.quorate.ha.fencing.driver.Agents;
import org.quorate.ha.files.FenceStates;
import org.quorate.model.NodeName;
import org.quorate.testing.Suite;

/** Which devices the daemons probe while they fence node2. */
@Tag(Suite.SLOW)
class BmcProbesTest {
  private static final String BMC = "device bmc fence_ipmilan ip=bmc2\nconnect bmc node=node2\n";
  private static final String PDU =
      "device pdu fence_apc_snmp ip=pdu\nconnect pdu:2 node=node2 plug=1\n";

  @TempDir Path directory;
  private final Set<String> everProbed = ConcurrentHashMap.newKeySet();
  private final Map<Agents, Set<FenceSwitch>> probed = new ConcurrentHashMap<>();
  private volatile boolean lost;

  private final class Devices implements Agents {
    @Override
    public AgentRunner.Running start(
        FenceSwitch device, FenceAction action, Duration timeout, Consumer<AgentResult> end) {
      end.accept(new AgentResult(lost ? AgentOutcome.OFF : AgentOutcome.ON, "", Duration.ZERO));
      return () -> {};
    }

    @Override
    public void probe(Set<FenceSwitch> devices) {
      probed.put(this, devices);
    }

    @Override
    public void whenSilent(FenceSwitch device, Runnable silent) {
      everProbed.add(device.name());
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aBmcIsProbedOnlyIfAPduFollowsAndUntilTheProof(boolean pdu) throws IOException {
    NodeName node = new NodeName("node2");
    try (var cluster = new ClusterWithAgents(directory, pdu ? BMC + PDU : BMC, Devices::new)) {
      until(() ->
          cluster.guestNode() == 2
              && FenceStates.read(cluster.files()).usable(node).size() == (pdu ? 2 : 1));
      cluster.loseNode2();
      lost = true;
      until(() -> cluster.guestNode() != 0 && cluster.files().ledger(node).proven() != null);
      assertThat(everProbed).isEqualTo(pdu ? Set.of("bmc") : Set.of());
      until(() -> probed.values().stream().allMatch(Set::isEmpty));
    }
  }

  private static void until(Callable<Boolean> condition) {
    await().atMost(Duration.ofSeconds(90)).until(condition);
  }
}
