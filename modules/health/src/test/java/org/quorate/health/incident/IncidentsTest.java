package org.quorate.health.incident;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.quorate.guest.GuestStatus;
import org.quorate.model.GuestType;
import org.quorate.model.json.JsonData;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The state is stored and read back between all steps, as when another node takes over. */
class IncidentsTest implements IncidentFacts {
  private static final long START_MS = Instant.parse("2026-01-02T03:04:05Z").toEpochMilli();

  private final Map<String, Presence> nodes =
      new HashMap<>(
          Map.of("node1", Presence.MEMBER, "node2", Presence.MEMBER, "node3", Presence.MEMBER));
  private final Map<String, List<Incident.AffectedGuest>> ran = new HashMap<>();
  private final Map<Integer, GuestStatus> guests = new HashMap<>();
  private final Map<String, LedgerView> ledgers = new HashMap<>();
  private final List<String> events = new ArrayList<>();
  private final List<QuorumOutage> outages = new ArrayList<>();
  private final List<Incident.Hold> holds = new ArrayList<>();
  private Incidents state = Incidents.NONE;
  private long nowMs = START_MS;
  private long voteWaitMs;
  private final List<Incident.DisplacedGuest> displaced = new ArrayList<>();

  @Override
  public List<Incident.DisplacedGuest> displaced(long lostMs) {
    return displaced;
  }

  @Override
  public Map<String, Presence> nodes() {
    return nodes;
  }

  @Override
  public Holds holds() {
    return new Holds(false, holds);
  }

  @Override
  public long detectionMs() {
    return 8000;
  }

  @Override
  public long voteWaitMs() {
    return voteWaitMs;
  }

  @Override
  public List<Incident.AffectedGuest> guestsOf(String node) {
    return ran.getOrDefault(node, List.of());
  }

  @Override
  public Optional<LedgerView> fencing(String node, long lostMs) {
    return Optional.ofNullable(ledgers.get(node));
  }

  @Override
  public Optional<GuestStatus> guest(int vmid, long lostMs) {
    return Optional.ofNullable(guests.get(vmid));
  }

  private void pass(int seconds) {
    for (int i = 0; i < seconds; i++) {
      Incidents.Step step = state.step(this, outages, nowMs);
      step.events().forEach(event -> events.add((event.kind() + " " + event.subject()).strip()));
      state =
          JsonMapper.shared()
              .readValue(JsonMapper.shared().writeValueAsString(step.state()), Incidents.class);
      assertThat(state).isEqualTo(step.state());
      nowMs += 1000;
    }
  }

  /** Guests from 200 up are not managed by HA. */
  private void lose(String node, Integer... vmids) {
    nodes.put(node, Presence.LOST);
    ran.put(
        node,
        Stream.of(vmids)
            .map(vmid ->
                Incident.AffectedGuest.down(GuestType.VM, vmid, "vm" + vmid, node, vmid < 200))
            .toList());
    Stream.of(vmids).forEach(vmid -> guests.put(vmid, new GuestStatus(node, 0, false, 0, "")));
  }

  private void fence(String node) {
    ledgers.put(
        node,
        new LedgerView(
            List.of(new Incident.LedgerEntry(nowMs, "fence-agent-off", "node1", "bmc")),
            "fence-agent",
            nowMs));
  }

  private void recover(int vmid, String node, String dataLoss) {
    guests.put(vmid, new GuestStatus(node, nowMs, false, nowMs - 1000, dataLoss));
  }

  private IncidentText text() {
    assertThat(state.confirmed()).hasSize(1);
    return new IncidentText(state.confirmed().getFirst(), ZoneOffset.UTC);
  }

  @Test
  void aGuestOfAFencedNodeHasNotKeptRunningWhateverItsOldStatusSays() {
    lose("node2", 200);
    pass(3);
    fence("node2");
    pass(40);
    nodes.put("node2", Presence.MEMBER);
    guests.put(200, new GuestStatus("node2", START_MS - 300_000, false, 0, ""));
    pass(30);
    assertThat(state.confirmed().getFirst().guests())
        .extracting(Incident.AffectedGuest::fate)
        .containsExactly(Incident.Fate.DOWN);
  }

  @Test
  void theDowntimeIncludesTheWaitForTheQDevicesVoteOnThatLossOnly() {
    lose("node2", 100);
    pass(1);
    voteWaitMs = 7000;
    pass(2);
    fence("node2");
    pass(2);
    voteWaitMs = 11_000;
    recover(100, "node1", "");
    pass(5);

    assertThat(text().phases()).containsEntry("detection", 15_000L);
    assertThat(text().title().text()).endsWith("within 20.0 s");
  }

  @Test
  void soDoesThatOfANodeWhoseLossJoinsAnEarlierIncident() {
    holds.add(new Incident.Hold(GuestType.VM, 101, "node1", nowMs - 5000, 5000, ""));
    pass(3);
    voteWaitMs = 7000;
    lose("node2", 100);
    pass(3);
    fence("node2");
    pass(2);
    voteWaitMs = 11_000;
    recover(100, "node1", "");
    pass(60);

    assertThat(text().title().text()).contains("within 20.0 s");
  }

  @Test
  void anIncidentKeepsTheGuestsThatWereShutDownForItsFailover() {
    lose("node2", 100);
    pass(3);
    fence("node2");
    displaced.add(
        new Incident.DisplacedGuest("ct:150", 150, "was shut down to make room for vm:100"));
    pass(2);
    displaced.clear();
    recover(100, "node1", "");
    pass(5);
    displaced.add(new Incident.DisplacedGuest("ct:151", 151, "had to wait for memory"));
    pass(1);

    assertThat(text().text(_ -> true))
        .contains("ct:150 was shut down to make room for vm:100")
        .doesNotContain("ct:151");
    assertThat(text().data(vmid -> vmid == 100).toString()).doesNotContain("ct:150");
  }

  @Test
  void aPowerCutIsOneIncidentWithPhasesAndDowntimes() {
    lose("node2", 100, 101, 200);
    pass(3);
    fence("node2");
    pass(2);
    recover(100, "node1", "");
    pass(1);
    recover(101, "node3", "the last 40 s");
    pass(94);
    assertThat(text().title().text()).endsWith(", 1 guest not recovered");
    nodes.put("node2", Presence.MEMBER);
    pass(5);
    guests.put(200, new GuestStatus("node2", nowMs, false, 0, ""));
    pass(60);

    assertThat(events)
        .containsExactly(
            "LOST node2",
            "FENCED node2",
            "FAILED_OVER 100",
            "FAILED_OVER 101",
            "SETTLED",
            "RETURNED");
    assertThat(text().incident().closed()).isTrue();
    assertThat(text().text(_ -> true))
        .isEqualTo(
            """
            Incident 1, 2026-01-02 03:04:05: node node2 failed: HA restarted 2 guests within 14.0 s, 1 from a replica, with data loss

            Timeline, from the failure:
                  +0.0 s  node2 stopped responding (estimated from the Corosync timeouts)
                  +8.0 s  node2 left the cluster membership
                 +11.0 s  The fence device accepted the power-off of node2 (bmc, reported by node1)
                 +11.0 s  node2 is fenced by fence device
                 +14.0 s  The last recovered HA guest started
                +108.0 s  node2 rejoined the cluster

            Phases:
              detection     8.0 s  (Corosync's timeouts; not measured)
              fencing       3.0 s
              placement     2.0 s
              start         1.0 s

            Guests (downtime until the guest ran again, without its boot):
              VM 100 (vm100) failed over, runs on node node1, downtime 13.0 s
              VM 101 (vm101) failed over, runs on node node3, downtime 14.0 s; data loss: the last 40 s
              VM 200 (vm200) was started again on node node2, downtime 113.0 s
            """);
    JsonNode data = JsonMapper.shared().valueToTree(JsonData.of(text().data(vmid -> vmid == 100)));
    assertThat(data.at("/guests/0/downtime").asDouble()).isEqualTo(13);
    assertThat(data.at("/title-coded/args/parts/0/code").asString()).isEqualTo("incident.failed");
    assertThat(data.toString()).doesNotContain("vm101", "vm200");
  }

  /** What node1 reports after that time without quorum. */
  private List<QuorumOutage> withoutQuorum(int seconds) {
    QuorumLossMemory watch = new QuorumLossMemory.Quorate().step("node1", false, this, nowMs);
    nowMs += seconds * 1000L;
    return watch.step("node1", true, this, nowMs)
            instanceof QuorumLossMemory.Ended(QuorumOutage outage)
        ? List.of(outage)
        : List.of();
  }

  @Test
  void aLossOfQuorumIsOneIncidentWithTheGuestsThatWereStopped() {
    lose("node1", 100, 200);
    nodes.put("node1", Presence.MEMBER);
    lose("node2", 101);
    lose("node3", 102);
    List<QuorumOutage> report = withoutQuorum(300);
    nodes.put("node2", Presence.MEMBER);
    pass(2); // node3 is noticed before the report arrives
    outages.addAll(report);
    pass(2);
    fence("node3");
    pass(20);
    Stream.of(100, 101, 102).forEach(vmid -> recover(vmid, "node1", ""));
    pass(5);

    assertThat(events).containsOnlyOnce("QUORUM_LOST", "LOST node2", "LOST node3", "SETTLED");
    assertThat(text().title().text())
        .isEqualTo(
            "nodes node3, node2 failed, and the cluster had no quorum for 300.0 s: HA restarted 3 guests within 332.0 s");
    assertThat(text().phases()).containsEntry("quorum", 300_000L).containsEntry("fencing", 4000L);
    JsonNode data = JsonMapper.shared().valueToTree(JsonData.of(text().data(_ -> false)));
    assertThat(data.at("/quorum/by").asString()).isEqualTo("node1");
    assertThat(data.at("/counts/recovered").asInt()).isEqualTo(3);
    assertThat(data.at("/phases/0/estimated").asInt()).isEqualTo(1);
  }

  private void returnAndResume(String node, int vmid) {
    nodes.put(node, Presence.MEMBER);
    holds.add(new Incident.Hold(GuestType.VM, vmid, node, START_MS, nowMs - START_MS, ""));
    guests.put(vmid, new GuestStatus(node, START_MS - 300_000, false, 0, ""));
  }

  @Test
  void anOutageOfAllLinksIsOneMessageWithoutAFailedNode() {
    lose("node2", 101);
    lose("node3", 102);
    outages.addAll(withoutQuorum(600));
    returnAndResume("node2", 101);
    pass(20);
    returnAndResume("node3", 102);
    pass(1);
    assertThat(text().title().text()).doesNotContain("failed", "not recovered");
    pass(60);

    assertThat(events).containsOnlyOnce("SETTLED").doesNotContain("RETURNED");
    assertThat(text().title().text())
        .isEqualTo(
            "the cluster had no quorum for 600.0 s: 2 guests resumed after a hold of up to 620.0 s");
    assertThat(text().text(vmid -> vmid == 101))
        .contains("VM 101 was held on node node2 for 600.0 s from 2026-01-02 03:04:05, and resumed")
        .doesNotContain("VM 102");
  }

  @Test
  void aGuestThatResumesAfterItsNodesLeaseExpiredHasNotFailedOver() {
    lose("node2", 100);
    pass(25);
    ledgers.put("node2", new LedgerView(List.of(), "lease", nowMs));
    pass(5);
    returnAndResume("node2", 100);
    pass(60);

    assertThat(events).containsExactly("LOST node2", "FENCED node2", "SETTLED");
    assertThat(text().text(_ -> true))
        .contains(
            "node node2 lost contact with the cluster: 1 guest resumed", "(vm100) resumed on");
  }

  @Test
  void holdsThatKeepRepeatingAreNotified() {
    for (int i = 0; i < 25; i++) {
      holds.add(new Incident.Hold(GuestType.VM, 100, "node2", nowMs - 15_000, 15_000, ""));
      pass(20);
    }
    assertThat(events).containsExactly("SETTLED", "SETTLED");
  }

  @Test
  void aGuestThatIsStoppedAfterTheOthersHaveResumedGetsItsOwnMessage() {
    pass(15);
    returnAndResume("node2", 100);
    pass(200);
    holds.add(new Incident.Hold(GuestType.VM, 101, "node2", START_MS, 215_000, "it has ended"));
    pass(60);
    assertThat(events).containsExactly("SETTLED", "SETTLED", "ENDED");
    assertThat(state.confirmed()).extracting(Incident::harmless).containsExactly(true, false);
  }

  @Test
  void aSlowRestartOfCorosyncIsOneMessageWithoutAFailedNode() {
    lose("node2", 100);
    pass(50);
    nodes.put("node2", Presence.MEMBER);
    guests.put(100, new GuestStatus("node2", START_MS - 300_000, false, 0, ""));
    pass(60);
    assertThat(events).containsExactly("LOST node2", "SETTLED");
    assertThat(text().title().text()).startsWith("node node2 lost contact with the cluster");
  }

  @Test
  void theHoldOfAGuestThatFailedOverJoinsItsClosedIncident() {
    lose("node2", 100);
    pass(3);
    fence("node2");
    recover(100, "node1", "");
    pass(60);
    nodes.put("node2", Presence.MEMBER);
    pass(2);
    String title = text().title().text();
    holds.add(new Incident.Hold(GuestType.VM, 100, "node2", START_MS, 65_000, "it has moved"));
    pass(60);

    assertThat(events).containsOnlyOnce("SETTLED", "RETURNED");
    assertThat(text().title().text()).isEqualTo(title);
    assertThat(text().text(_ -> true)).contains("was stopped there: it has moved");
  }

  @Test
  void aNodeThatWasOnlyCutOffReportsNoLossOfQuorum() {
    lose("node1", 100);
    pass(60);
    nodes.put("node1", Presence.MEMBER);
    pass(1);
    outages.add(new QuorumOutage("node1", START_MS, nowMs, List.of("node2", "node3"), List.of()));
    pass(5);
    assertThat(text().incident().quorumLoss()).isEmpty();
  }

  @Test
  void aPlannedOrShortLossOfQuorumIsNoIncidentUnlessHaGuestsStop() {
    assertThat(new QuorumLossMemory.Joining().step("node1", false, this, nowMs))
        .isEqualTo(new QuorumLossMemory.Joining());
    lose("node2");
    assertThat(withoutQuorum(10)).isEmpty();
    nodes.put("node2", Presence.PLANNED);
    nodes.put("node3", Presence.PLANNED);
    assertThat(withoutQuorum(300)).isEmpty();
    lose("node1", 100);
    nodes.put("node1", Presence.MEMBER);
    outages.addAll(withoutQuorum(300));
    pass(2);
    recover(100, "node1", "");
    pass(2);
    assertThat(text().title().text())
        .startsWith("the cluster had no quorum for 300.0 s: HA restarted 1");
    assertThat(events).containsExactly("QUORUM_LOST", "FAILED_OVER 100", "SETTLED", "ENDED");
  }

  @Test
  void anIncidentOfAnEarlierReleaseHasNoLossOfQuorum() {
    String stored =
        """
        {"number":1,"detectionMs":1,"nodes":[],"guests":[],"notified":true,"closed":true}
        """;
    assertThat(JsonMapper.shared().readValue(stored, Incident.class).quorumLoss()).isEmpty();
  }

  @Test
  void aContainerIsNamedAsOne() {
    lose("node2", 100);
    ran.put(
        "node2",
        List.of(Incident.AffectedGuest.down(GuestType.CONTAINER, 100, "db", "node2", true)));
    pass(30);
    assertThat(text().text(_ -> true))
        .contains("CT 100 (db) has not been recovered: see 'ha-manager why ct:100'");
  }

  @Test
  void aGuestThatAnEarlierReleaseRecordedIsAVm() {
    String stored =
        """
        {"vmid":100,"name":"web","from":"node2","managed":true,"fate":"DOWN","to":"",
         "placedMs":0,"runningMs":0,"dataLoss":""}\
        """;
    assertThat(JsonMapper.shared().readValue(stored, Incident.AffectedGuest.class))
        .isEqualTo(Incident.AffectedGuest.down(GuestType.VM, 100, "web", "node2", true));
  }

  @Test
  void joinsAndPlannedRebootsAreNoIncidents() {
    nodes.put("node4", Presence.PLANNED);
    nodes.put("node2", Presence.PLANNED);
    pass(60);
    nodes.put("node4", Presence.MEMBER);
    lose("node2"); // its announcement is no longer visible
    pass(600);
    nodes.put("node2", Presence.MEMBER);
    pass(1);
    assertThat(state).isEqualTo(Incidents.NONE);
    assertThat(events).isEmpty();
    lose("node2");
    pass(20);
    assertThat(events).containsExactly("LOST node2", "SETTLED");
  }

  @Test
  void overlappingRestartsOfCorosyncAreNoIncident() {
    lose("node2", 100);
    pass(9);
    lose("node3", 101);
    pass(1);
    nodes.put("node2", Presence.MEMBER);
    pass(9);
    nodes.put("node3", Presence.MEMBER);
    pass(60);
    assertThat(state).isEqualTo(Incidents.NONE);
    assertThat(events).isEmpty();
  }

  @Test
  void aGuestWhoseNewNodeFailsTooIsDownAgain() {
    lose("node2", 100, 101);
    pass(3);
    fence("node2");
    pass(2);
    recover(100, "node3", "");
    pass(5);
    lose("node3", 100);
    pass(3);
    assertThat(text().title().text())
        .isEqualTo("nodes node2, node3 failed: 2 guests not recovered");
    fence("node3");
    pass(2);
    recover(100, "node1", "");
    recover(101, "node1", "");
    pass(600);
    assertThat(events).containsOnlyOnce("SETTLED");
    assertThat(text().text(_ -> true))
        .contains("VM 100 (vm100) failed over, runs on node node1, downtime 23.0 s");
  }

  @Test
  void aSecondNodeThatReturnsUnfencedHidesNoPhase() {
    lose("node2", 100);
    fence("node2");
    pass(1);
    lose("node3");
    pass(2);
    nodes.put("node3", Presence.MEMBER);
    recover(100, "node1", "");
    pass(1);
    assertThat(text().phases()).containsOnlyKeys("detection", "fencing", "placement", "start");
  }

  @Test
  void guestsThatNeverStoppedHaveNoDowntime() {
    lose("node2", 100, 200);
    guests.put(100, new GuestStatus("node3", START_MS - 2000, false, 0, "")); // just migrated
    pass(60);
    nodes.put("node2", Presence.MEMBER);
    guests.put(200, new GuestStatus("node2", START_MS - 90_000, false, 0, ""));
    pass(60);
    assertThat(events).containsExactly("LOST node2", "SETTLED", "RETURNED");
    assertThat(text().text(_ -> true))
        .contains("(vm100) kept running on node node3", "(vm200) kept running on node node2");
    assertThat(text().incident().failoverMs()).isEmpty();
  }

  @Test
  void aFailoverThatDoesNotFinishIsStillReported() {
    lose("node2", 100, 101, 102);
    pass(170);
    guests.put(101, new GuestStatus("node1", 0, true, 0, ""));
    guests.remove(102);
    assertThat(events).containsExactly("LOST node2");
    pass(20);
    nodes.remove("node2"); // pvecm delnode
    pass(1);
    assertThat(events).containsExactly("LOST node2", "SETTLED", "ENDED");
    assertThat(text().incident().closed()).isTrue();
    assertThat(text().text(_ -> true))
        .contains(
            "2 guests not recovered",
            "(vm100) has not been recovered",
            "(vm101) is in HA state 'error'",
            "(vm102) was removed");
  }

  @Test
  void onlyTheLatestIncidentsAreKept() {
    for (int i = 0; i < 52; i++) {
      lose("node2");
      pass(16);
      nodes.put("node2", Presence.MEMBER);
      pass(1);
    }
    assertThat(state.confirmed())
        .extracting(Incident::number)
        .hasSize(50)
        .startsWith(3)
        .endsWith(52);
  }

  @Test
  void theReadBackOfSeveralDevicesHasACode() {
    lose("node2", 100);
    pass(3);
    ledgers.put(
        "node2",
        new LedgerView(
            List.of(
                new Incident.LedgerEntry(nowMs, "read-back-off", "node1", "pdu1, pdu2: 2 of 2")),
            "fence-agent",
            nowMs));
    pass(40);
    assertThat(JsonData.of(text().data(_ -> true)))
        .asString()
        .contains("device=pdu1, pdu2, seen=2, needed=2");
  }
}
