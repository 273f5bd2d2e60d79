package org.quorate.api.ha;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.api.Verb;
import org.quorate.clusterfs.client.status.PublishedStatus;
import org.quorate.fencing.agent.AgentResult;
import org.quorate.fencing.agent.FenceSwitch;
import org.quorate.fencing.ledger.AgentOutcome;
import org.quorate.fencing.ledger.DeviceCheck;
import org.quorate.fencing.ledger.DeviceCheck.Result;
import org.quorate.fencing.ledger.FenceAction;
import org.quorate.ha.LockName;
import org.quorate.ha.fencing.device.DeviceQueue;
import org.quorate.ha.files.FenceCheckFiles;
import org.quorate.ha.files.FenceStates;
import org.quorate.ha.files.OperatorOff;
import org.quorate.ha.locks.ClusterLocks;
import org.quorate.ha.locks.LockStore;
import org.quorate.model.NodeName;

/**
 * An operator on node1 controls the power of node2, which has a BMC and two outlets as the
 * fallback.
 */
class FencingMethodsTest extends HaStory {
  private static final NodeName NODE2 = new NodeName("node2");
  private static final String ROOT = "/cluster/ha/quorate/fencing";
  private static final String OF_NODE2 = ROOT + "/node2/";
  private static final Map<String, String> FORCE = Map.of("force", "1");
  private static final String DEVICES =
      """
      device bmc fence_ipmilan ip=10.0.0.2 lanplus=1 cipher=17 password=CANARY
      device pdu fence_apc ip=10.0.0.9
      connect bmc node=node2
      connect pdu:2 node=node2 plug=1
      connect pdu:2 node=node2 plug=2
      """;

  private final Set<String> off = new HashSet<>();
  private final Set<String> silent = new HashSet<>();
  private final List<String> switched = new ArrayList<>();
  private boolean bmcOfAnotherServer;
  private String cipher = "17";
  private boolean firstOutletComesBack;

  @BeforeEach
  void threeNodes() throws IOException {
    nodes = 3;
    write("ha/fence.cfg", DEVICES);
    write("corosync.conf", "totem {\n token: 10\n}\n");
    published.put("node2 " + PublishedStatus.GUESTS, "{}");
    agents =
        (device, action, timeout, end) -> {
          end.accept(new AgentResult(act(device, action), "no reply", Duration.ZERO));
          return () -> {};
        };
  }

  private AgentOutcome act(FenceSwitch device, FenceAction action) {
    String name = device.name();
    if (silent.contains(name) || !cipher.equals(device.options().getOrDefault("cipher", cipher))) {
      return AgentOutcome.UNKNOWN;
    }
    if (action != FenceAction.STATUS) {
      switched.add(name + " " + action);
      if (firstOutletComesBack && name.equals("pdu/2")) {
        off.remove("pdu/1");
      }
      var unused = action == FenceAction.OFF ? off.add(name) : off.remove(name);
      if ((off.contains("bmc") && !bmcOfAnotherServer)
          || off.containsAll(Set.of("pdu/1", "pdu/2"))) {
        offline.add("node2");
      }
    }
    return off.contains(name) ? AgentOutcome.OFF : AgentOutcome.ON;
  }

  private @Nullable Object post(String command, Map<String, String> parameters) {
    return call(Verb.POST, OF_NODE2 + command, parameters);
  }

  private Map<String, Object> lastDrill() {
    return row(column(call(Verb.GET, ROOT, Map.of("node", "node2")), "drill").getFirst());
  }

  private static List<Object> column(@Nullable Object answer, String key) {
    assertThat(answer).isInstanceOf(List.class);
    return answer instanceof List<?> rows
        ? rows.stream().map(one -> row(one).getOrDefault(key, "")).toList()
        : List.of();
  }

  @Test
  void aTestVerifiesTheSwitchesUntilOneIsChangedOrLies() throws IOException {
    assertThat(column(call(Verb.GET, ROOT, Map.of()), "state"))
        .containsExactly("none", "unverified", "unverified", "unverified", "none");
    assertThat(column(post("test", Map.of()), "passed")).containsExactly(1, 1, 1);
    write("ha/fence.cfg", DEVICES.replace("10.0.0.2", "10.0.0.3"));
    assertThat(column(call(Verb.GET, ROOT, Map.of("node", "node2")), "usable"))
        .containsExactly(0, 1, 1);

    off.add("pdu/2");
    assertThat(column(post("test", Map.of()), "state"))
        .containsExactly("verified", "verified", "lying");
    assertThat(column(call(Verb.GET, ROOT, Map.of("node", "node2")), "usable"))
        .containsExactly(1, 0, 0);
    String lie = "'pdu/2' of node2 reported 'off' while the node was online";
    assertThat(audit.getLast()).contains(lie);
    assertThat(call(Verb.GET, "/cluster/ha/status/current", Map.of())).asString().contains(lie);
    assertThat(switched).isEmpty();
    for (String name : resources.files().tree().list("ha/fence-checks")) {
      assertThat(directory.resolve("ha/fence-checks/" + name)).content().doesNotContain("CANARY");
    }
  }

  @Test
  void anOnForAnAbsentNodeVerifiesNothingAndNotEvenForceSwitchesIt() throws IOException {
    offline.add("node2");
    assertThat(column(post("test", Map.of()), "passed")).containsExactly(0, 0, 0);
    refused(Verb.POST, OF_NODE2 + "off", FORCE, "is not used until it has reported 'on'");
    assertThat(switched).isEmpty();
  }

  @Test
  void theStatusNamesAPowerSupplyOfAMisspelledNode() throws IOException {
    write("ha/fence.cfg", DEVICES.replace("node=node2 plug=2", "node=nod2 plug=2"));
    assertThat(call(Verb.GET, "/cluster/ha/status/current", Map.of()))
        .asString()
        .contains("'pdu/2' is connected to 'nod2', which is not in this cluster");
  }

  @Test
  void anOutletOfAnUnknownNodeDisablesTheOutletsOfItsPriority() throws IOException {
    write("corosync.conf", "nodelist {\n node {\n name: node2\n }\n}\n");
    write("ha/fence.cfg", DEVICES.replace("node=node2 plug=2", "node=nod2 plug=2"));
    assertThat(resources.files().fence().of(NODE2))
        .extracting(FenceSwitch::name)
        .containsExactly("bmc");
    assertThat(call(Verb.GET, "/cluster/ha/status/current", Map.of()))
        .asString()
        .contains("node 'nod2' does not exist");

    resources.files().tree().directories("nodes/nod2");
    assertThat(resources.files().fence().of(NODE2)).as("a removed node is no typo").hasSize(2);
    write("ha/fence.cfg", DEVICES.replace("bmc node=node2", "bmc:2 node=node9"));
    assertThat(resources.files().fence().of(NODE2)).as("a BMC is no power supply").hasSize(2);
  }

  @Test
  void onWaitsForABmcThatBootsAfterItsOutletsCameOn() {
    offline.add("node2");
    DeviceQueue.Runner rack = agents;
    AtomicInteger booting = new AtomicInteger(3);
    silent.add("bmc");
    agents =
        (device, action, timeout, end) -> {
          if (device.name().equals("bmc") && booting.getAndDecrement() == 0) {
            silent.clear();
          }
          return rack.start(device, action, timeout, end);
        };
    assertThat(row(post("on", Map.of()))).containsEntry("power", "on");
    assertThat(switched).containsExactly("pdu/1 ON", "pdu/2 ON", "bmc ON");

    silent.add("bmc");
    refused(Verb.POST, OF_NODE2 + "on", Map.of(), "'bmc' failed: no reply");
  }

  @Test
  void aWatchdogDrillThatAGuestCancelledBlamesNoWatchdog() {
    watchdogs =
        (node, call) -> {
          published.put("node2 " + PublishedStatus.GUESTS, "{\"101\":{\"status\":\"running\"}}");
          return Map.of("watchdog", "softdog", "reset-within-ms", 0);
        };
    refused(
        Verb.POST, OF_NODE2 + "drill", Map.of("watchdog", "1"), "the watchdog drill has no result");
  }

  @Test
  void aTestNamesTheCipherThatWorks() throws IOException {
    cipher = "3";
    assertThat(column(post("test", Map.of()), "cipher")).containsExactly(3, "", "");
    cipher = "17";
    write("ha/fence.cfg", DEVICES.replace("cipher=17", "cipher=3"));
    Object answer = post("test", Map.of());
    assertThat(column(answer, "cipher")).containsExactly(17, "", "");
    assertThat(column(answer, "passed")).containsExactly(0, 1, 1);
  }

  @Test
  void aDisabledConnectionIsListedAndFailsTheTest() throws IOException {
    write("ha/fence.cfg", DEVICES.replace("plug=2", "plug=2,3"));
    assertThat(column(post("test", Map.of()), "state"))
        .containsExactly("verified", "disabled", "disabled");
  }

  @ParameterizedTest
  @ValueSource(strings = {"off", "cycle", "drill"})
  void powerIsNotCutUnderGuestsOrAtTheCostOfQuorum(String command) throws IOException {
    published.put("node2 " + PublishedStatus.GUESTS, "{\"101\":{\"status\":\"running\"}}");
    refused(Verb.POST, OF_NODE2 + command, Map.of(), "guests are running on it (101)");
    published.clear();
    resources.files().tree().directories("nodes/node2/qemu-server");
    write("nodes/node2/qemu-server/101.conf", "memory: 96\n");
    refused(Verb.POST, OF_NODE2 + command, Map.of(), "the state of its guests is unknown (101)");
    published.put("node2 " + PublishedStatus.GUESTS, "{\"101\":{\"status\":\"stopped\"}}");
    hungDisks.add(3);
    refused(Verb.POST, OF_NODE2 + command, Map.of(), "the cluster would lose quorum");
    hungDisks.clear();
    unresponsive.add("node3");
    refused(Verb.POST, OF_NODE2 + command, Map.of(), "the cluster would lose quorum");
    offline.add("node3");
    refused(Verb.POST, OF_NODE2 + command, Map.of(), "the cluster would lose quorum");
    hungDisks.add(2); // it may work again, and the cluster depends on it
    refused(Verb.POST, OF_NODE2 + command, Map.of(), "the cluster would lose quorum");
    refused(Verb.POST, ROOT + "/node1/" + command, Map.of(), "run the command on another node");
    refused(Verb.POST, ROOT + "/node9/" + command, Map.of(), "node 'node9' is not in this cluster");
    quorate = false;
    refused(Verb.POST, OF_NODE2 + command, Map.of(), "this node has no quorum");
    assertThat(switched).isEmpty();
  }

  @Test
  void aQuorumDeviceCountsOnlyWhileItVotes() throws IOException {
    nodes = 2;
    write(
        "corosync.conf",
        """
        nodelist {
          node {
            name: node1
          }
          node {
            name: node2
          }
        }
        quorum {
          device {
            votes: 1
          }
        }
        """);
    published.put("node1 qdevice-vote", "0");
    refused(Verb.POST, OF_NODE2 + "off", Map.of(), "the cluster would lose quorum");
    published.put("node1 qdevice-vote", "1");
    assertThat(row(post("off", Map.of()))).containsEntry("power", "off");
  }

  @Test
  void aForcedOffIsProofAndLastsUntilOn() throws IOException {
    published.put("node2 " + PublishedStatus.GUESTS, "{\"101\":{\"status\":\"running\"}}");
    locks.put("priv/lock/ha_agent_node2_lock", new LockStore.Owner(2, "held"));
    assertThat(row(post("off", FORCE))).containsEntry("power", "off");
    assertThat(resources.files().ledger(NODE2).proven().locks()).containsExactly("held");
    assertThat(new OperatorOff(resources.files()).isSet(NODE2)).isTrue();
    assertThat(audit).contains("root@pam fence off node2 {force=1}: OK");
    assertThat(column(call(Verb.GET, OF_NODE2 + "status", Map.of()), "power"))
        .containsExactly("off", "on", "on");

    post("on", Map.of());
    assertThat(switched).containsExactly("bmc OFF", "pdu/1 ON", "pdu/2 ON", "bmc ON");
    assertThat(new OperatorOff(resources.files()).isSet(NODE2)).isFalse();
  }

  @Test
  void aCycleFallsBackToBothOutlets() {
    silent.add("bmc");
    assertThat(row(post("cycle", Map.of()))).containsEntry("power", "on");
    assertThat(switched).containsExactly("pdu/1 OFF", "pdu/2 OFF", "pdu/1 ON", "pdu/2 ON");
  }

  @Test
  void outletsThatWereNeverOffTogetherAreNoProof() throws IOException {
    silent.add("bmc");
    post("test", Map.of());
    offline.add("node2");
    firstOutletComesBack = true;
    refused(Verb.POST, OF_NODE2 + "off", FORCE, "'pdu/1' still reports 'on'");
    assertThat(resources.files().ledger(NODE2).proven()).isNull();
  }

  @Test
  @Timeout(15)
  void aDeviceIsUsedAlthoughALostNodesLockCannotBeBroken() throws IOException {
    String id = resources.files().fence().of(NODE2).getFirst().controllerId();
    locks.put(ClusterLocks.path(new LockName("fence-device-" + id)), new LockStore.Owner(3, "x"));
    offline.add("node3");
    assertThat(column(call(Verb.GET, OF_NODE2 + "status", Map.of()), "power")).containsOnly("on");
  }

  @Test
  void aNodesOwnTestDoesNotHideThatOthersCannotReachItsDevice() throws IOException {
    write("ha/fence.cfg", DEVICES.replace("node2", "node1"));
    FenceSwitch bmc = resources.files().fence().of(NODE1).getFirst();
    FenceCheckFiles records = new FenceCheckFiles(resources.files());
    records.write(NODE1, bmc, DeviceCheck.NEVER.after(Result.NO_ANSWER, 1, "node2", "no route"));
    call(Verb.POST, ROOT + "/node1/test", Map.of());
    FenceStates states = FenceStates.read(resources.files());
    assertThat(states.warnings(NODE1)).singleElement().asString().contains("from node2 (no route)");
    assertThat(states.of(NODE1)).allMatch(one -> one.check().isDue(System.currentTimeMillis()));
  }

  @Test
  void aFailedDrillIsRememberedAcrossAMistakenEdit() throws IOException {
    bmcOfAnotherServer = true;
    refused(Verb.POST, OF_NODE2 + "drill", Map.of(), "but node2 kept running");
    write("ha/fence.cfg", DEVICES.replace("device bmc", "devise bmc"));
    new FenceCheckFiles(resources.files()).prune(Set.of());
    write("ha/fence.cfg", DEVICES);
    assertThat(column(post("test", Map.of()), "state")).startsWith("ineffective");
  }

  @Test
  void aDrillFindsTheBmcOfAnotherServerAndOnlyADrillClearsIt() throws IOException {
    bmcOfAnotherServer = true;
    refused(Verb.POST, OF_NODE2 + "drill", Map.of(), "but node2 kept running");
    assertThat(switched).containsExactly("bmc OFF", "bmc ON");
    assertThat(resources.files().ledger(NODE2).proven()).isNull();
    assertThat(new OperatorOff(resources.files()).isSet(NODE2)).isFalse();
    assertThat(column(post("test", Map.of()), "state")).startsWith("ineffective");

    assertThat(lastDrill()).containsEntry("passed", 0);

    bmcOfAnotherServer = false;
    assertThat(row(post("drill", Map.of()))).containsKeys("off-seconds", "left-seconds");
    assertThat(lastDrill()).containsEntry("passed", 1).containsEntry("detail", "bmc");
    assertThat(off).isEmpty();
    assertThat(FenceStates.read(resources.files()).warnings(NODE2)).isEmpty();
  }

  @Test
  void aDrillTakesTheNamedDevice() {
    refused(Verb.POST, OF_NODE2 + "drill", Map.of("device", "other"), "");
    assertThat(row(post("drill", Map.of("device", "pdu"))))
        .containsEntry("switches", List.of("pdu/1", "pdu/2"));
  }

  @Test
  void withoutADeviceTheWatchdogIsDrilled() throws IOException {
    write("ha/fence.cfg", "");
    watchdogs =
        (node, call) -> {
          offline.add(node.value());
          return Map.of("watchdog", "softdog", "reset-within-ms", 10_000);
        };
    assertThat(row(post("drill", Map.of())))
        .containsEntry("watchdog", "softdog")
        .containsKey("left-seconds");
  }

  @Test
  void onlyALostNodeCanBeConfirmed() throws IOException {
    refused(Verb.POST, OF_NODE2 + "confirm", Map.of(), "it is a cluster member");
    offline.add("node2");
    quorate = false;
    refused(Verb.POST, OF_NODE2 + "confirm", Map.of(), "no quorum");
    assertThat(resources.files().ledger(NODE2).proven()).isNull();
    quorate = true;
    post("confirm", Map.of());
    assertThat(resources.files().ledger(NODE2).proven().proof()).isEqualTo("operator");
    assertThat(resources.files().ledger(NODE2).open().getLast().detail()).isEqualTo("root@pam");
  }

  @Test
  void settingsApplyToTheClusterOrToOneNode() {
    String options = "/cluster/ha/quorate/fence-options";
    call(Verb.PUT, options, Map.of("power-on", "1"));
    assertThat(call(Verb.PUT, options, Map.of("node", "node3", "delay", "9")))
        .isEqualTo(Map.of("delay", "9", "power-on", 1));
    refused(Verb.PUT, options, Map.of("delay", "999"), "");
    assertThat(column(call(Verb.GET, ROOT, Map.of()), "delay")).containsExactly(4L, 4L, 4L, 4L, 9L);
  }
}
