package org.quorate.ha.fencing.devices;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.quorate.ha.fencing.devices.AgentHost.NODE;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.quorate.fencing.agent.AgentRunner;
import org.quorate.fencing.agent.FenceConfig;
import org.quorate.fencing.agent.FenceSwitch;
import org.quorate.fencing.ledger.DeviceCheck;
import org.quorate.fencing.ledger.DeviceCheck.State;
import org.quorate.ha.daemon.ClusterWithAgents;
import org.quorate.ha.fencing.devices.RedfishBmc.Fault;
import org.quorate.ha.fencing.devices.RedfishBmc.Layout;
import org.quorate.ha.fencing.driver.Agents;
import org.quorate.ha.files.FenceCheckFiles;
import org.quorate.ha.files.LedgerFile;
import org.quorate.testing.Suite;

/** Three HA managers verify simulated devices with Debian's agents, and fence node2 with them. */
@Tag(Suite.FENCE_DEVICES)
class FencingWithDevicesTest {
  private static final Duration WAIT = Duration.ofSeconds(90);

  @RegisterExtension final AgentHost host = new AgentHost();

  /** The agents that run now on any node, by their device's port. */
  private final Map<String, AtomicInteger> runs = new ConcurrentHashMap<>();

  private final Set<String> usedTwiceAtOnce = ConcurrentHashMap.newKeySet();
  private ClusterWithAgents cluster;
  private List<FenceSwitch> switches = List.of();

  @Test
  void aPowerCutIsProvenByBothPdusWhileTheBmcIsSilent() throws Exception {
    RedfishBmc bmc = host.own(new RedfishBmc(host, Layout.ILO));
    ApcPdu left = new ApcPdu(host);
    ApcPdu right = new ApcPdu(host);
    startVerified(
        """
        device ilo %s
        device left %s
        device right %s
        connect ilo node=node2
        connect left:2 node=node2 plug=3
        connect right:2 node=node2 plug=3
        """
            .formatted(bmc.device(), left.device("1"), right.device("3")));
    bmc.fault = Fault.SILENT;
    loseNodeAndAwaitProof();
    assertThat(left.isOn(3) || right.isOn(3)).isFalse();
    assertThat(evidence("read-back-off")).contains("left/3: 2 of 2", "right/3: 2 of 2");
    assertThat(evidence("fence-failed")).as("the BMC's time limit was not waited for").isEmpty();
  }

  @Test
  void twoOutletsOfOnePduAreSwitchedOneRunAtATime() throws Exception {
    ApcPdu pdu = new ApcPdu(host);
    startVerified(
        "device pdu %s\nconnect pdu node=node2 plug=1\nconnect pdu node=node2 plug=2\n"
            .formatted(pdu.device("2c")));
    loseNodeAndAwaitProof();
    assertThat(pdu.isOn(1) || pdu.isOn(2)).isFalse();
    assertThat(usedTwiceAtOnce).isEmpty();
  }

  @Test
  void oneOfTwoPowerSuppliesThatStaysOnIsNoProof() throws Exception {
    ApcPdu left = new ApcPdu(host);
    ApcPdu right = new ApcPdu(host);
    startVerified(
        """
        device left %s
        device right %s power_timeout=1
        connect left node=node2 plug=3
        connect right node=node2 plug=3
        """
            .formatted(left.device("1"), right.device("1")));
    right.stick();
    cluster.loseNode2();
    until(() -> evidence("fence-failed").size() >= 2 && !left.isOn(3));
    assertThat(cluster.files().ledger(NODE).proven()).isNull();
    assertThat(cluster.guestNode()).isZero();
  }

  @Test
  void aSlowBmcWithOneSessionProvesTheNodeOff() throws Exception {
    StrictBmc bmc = host.own(new StrictBmc());
    bmc.offTakes = Duration.ofSeconds(4);
    startVerified(
        "device idrac fence_idrac %s lanplus=1 cipher=17 power_wait=0\nconnect idrac node=node2\n"
            .formatted(bmc.login()));
    loseNodeAndAwaitProof();
    assertThat(bmc.isOn()).isFalse();
    assertThat(bmc.offRequests).hasValue(1);
  }

  /** The outlet is an unused one, and the system another host that is off. */
  @Test
  void devicesThatReportOffForAMemberAreNoProof() throws Exception {
    ApcPdu pdu = new ApcPdu(host);
    pdu.set(4, false);
    RedfishBmc wrong = host.own(new RedfishBmc(host, Layout.IDRAC));
    IpmiSim right = new IpmiSim(host);
    start(
        """
        device pdu %s
        device other %s systems_uri=%s
        device bmc fence_ilo4 %s cipher=3 power_wait=0
        connect pdu:1 node=node2 plug=4
        connect other:2 node=node2
        connect bmc:3 node=node2
        """
            .formatted(pdu.device("2c"), wrong.device(), RedfishBmc.OTHER_SYSTEM, right.login()));
    until(() -> states().equals(List.of(State.LYING, State.LYING, State.VERIFIED)));
    loseNodeAndAwaitProof();
    assertThat(right.isOn()).isFalse();
    assertThat(evidence("read-back-off")).containsExactly("bmc: 1 of 2", "bmc: 2 of 2");
  }

  @Test
  void aWrongPasswordShowsBeforeANodeIsLost() throws Exception {
    RedfishBmc bmc = host.own(new RedfishBmc(host, Layout.IDRAC));
    String device = bmc.device().replace("password_file=password", "password=mistyped");
    start("device idrac %s\nconnect idrac node=node2\n".formatted(device));
    until(() -> check(switches.getFirst()).failures() > 0);
    assertThat(states()).containsExactly(State.UNVERIFIED);
    assertThat(check(switches.getFirst()).detail()).contains("HTTP 401").doesNotContain("mistyped");
  }

  @Test
  void offWaitsForTheDelayAndTheNodeIsPoweredOnAfterTheProof() throws Exception {
    RedfishBmc bmc = host.own(new RedfishBmc(host, Layout.IDRAC));
    startVerified(
        "options delay=3 power-on=1\ndevice idrac %s\nconnect idrac node=node2\n"
            .formatted(bmc.device()));
    long lostNanos = System.nanoTime();
    loseNodeAndAwaitProof();
    until(() -> !evidence("power-on").isEmpty());
    assertThat(Duration.ofNanos(bmc.offAtNanos - lostNanos)).isGreaterThan(Duration.ofMillis(2990));
    assertThat(bmc.resets).hasValue(2);
    assertThat(bmc.isOn()).isTrue();
  }

  private void start(String fenceCfg) throws IOException {
    switches = FenceConfig.parse(fenceCfg).of(NODE);
    assertThat(switches).isNotEmpty();
    cluster = host.own(new ClusterWithAgents(host.newDirectory(), fenceCfg, this::countingAgents));
    until(() -> cluster.guestNode() == 2 && cluster.files().managerStatus().nodes().size() == 3);
  }

  private void startVerified(String fenceCfg) throws IOException {
    start(fenceCfg);
    until(() -> states().stream().allMatch(State.VERIFIED::equals));
  }

  private Agents countingAgents() {
    AgentRunner runner = host.newRunner();
    return (device, action, timeout, end) -> {
      String port = device.options().getOrDefault("ipport", "");
      AtomicInteger count = runs.computeIfAbsent(port, any -> new AtomicInteger());
      if (count.incrementAndGet() > 1) {
        usedTwiceAtOnce.add(device.name());
      }
      return runner.start(
          device,
          action,
          timeout,
          result -> {
            count.decrementAndGet();
            end.accept(result);
          });
    };
  }

  private void loseNodeAndAwaitProof() throws IOException {
    cluster.loseNode2();
    until(() -> cluster.guestNode() != 0 && cluster.files().ledger(NODE).proven() != null);
    assertThat(Objects.requireNonNull(cluster.files().ledger(NODE).proven()).proof())
        .isEqualTo("fence-agent");
  }

  private List<State> states() {
    return switches.stream().map(one -> check(one).state()).toList();
  }

  private DeviceCheck check(FenceSwitch one) {
    try {
      return new FenceCheckFiles(cluster.files()).read(NODE, one);
    } catch (IOException unreadable) {
      throw new AssertionError(unreadable);
    }
  }

  private List<String> evidence(String kind) throws IOException {
    return cluster.files().ledger(NODE).open().stream()
        .filter(entry -> entry.kind().equals(kind))
        .map(LedgerFile.Entry::detail)
        .toList();
  }

  private static void until(Callable<Boolean> condition) {
    await().atMost(WAIT).until(condition);
  }
}
