package org.quorate.api.ha;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.quorate.api.Verb;
import org.quorate.ha.forecast.ForecastData;
import org.quorate.ha.manage.live.AdmissionControl;
import org.quorate.model.json.JsonData;

/** Tests how status, explanation and forecast report an HA guest that is not running. */
class GuestsThatAreDownTest extends HaStory {
  private static final String OWN = "/cluster/ha/quorate";
  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final String GUEST = "nodes/node1/qemu-server/100.conf";

  @BeforeEach
  void aRunningGuestOnTwoNodesWithAWitness() throws IOException {
    manage("100");
    write(GUEST, "scsi0: nas:vm-100-disk-0\n");
    write("storage.cfg", "nfs: nas\n\tserver 10.0.0.1\n\texport /x\n");
    write(
        "corosync.conf",
        "nodelist {\n node {\n name: node1\n }\n node {\n name: node2\n }\n}\nquorum {\n device {\n votes: 1\n }\n}\n");
    recorded("started");
    guestIs("{\"status\":\"running\"}");
    published.put("node1 ha-lrm", Long.toString(Instant.now().getEpochSecond() + 2));
  }

  private void recorded(String state) throws IOException {
    write(
        "ha/manager_status",
        """
        {"master_node":"node2","timestamp":%d,"node_status":{"node1":"online","node2":"online"},
         "service_status":{"vm:100":{"state":"%s","node":"node1","uid":"a","running":1}}}
        """
            .formatted(Instant.now().getEpochSecond(), state));
  }

  private void guestIs(String json) {
    published.put("node1 quorate-guests", "{\"100\":" + json + "}");
  }

  private Map<String, Object> why() {
    return row(call(Verb.GET, OWN + "/why/vm:100", Map.of()));
  }

  private void assertShown(String state, String reason) {
    String status = String.valueOf(call(Verb.GET, "/cluster/ha/status/current", Map.of()));
    assertThat(status)
        .contains("vm:100 (node1, " + state + ")", reason)
        .doesNotContain("(node1, started)");
    assertThat(why()).containsEntry("state", state);
    assertThat(why().toString()).doesNotContain("a running guest is not migrated");
  }

  @Test
  void oneThatRunsIsStarted() {
    assertThat(String.valueOf(call(Verb.GET, "/cluster/ha/status/current", Map.of())))
        .contains("vm:100 (node1, started)")
        .doesNotContain("type=down");
    assertThat(why()).doesNotContainKey("no-failover");
  }

  @Test
  void aNodeThatIsNotInSyncSaysThatItsViewMayBeOutdated() {
    assertThat(why().toString()).doesNotContain("may be outdated");
    synced = false;

    assertThat(String.valueOf(call(Verb.GET, "/cluster/ha/status/current", Map.of())))
        .contains("may be outdated");
    assertThat(why().get("because")).asString().contains("may be outdated");
  }

  @Test
  void oneThatHasCrashedIsStarting() {
    guestIs("{\"status\":\"stopped\"}");
    assertShown("starting", "is not running");
  }

  @Test
  void oneThatIsPausedSaysWhy() {
    guestIs(
        "{\"status\":\"running\",\"qmpstatus\":\"io-error\",\"status-reason\":\"storage 'nas' is full\"}");
    assertShown("paused", "storage 'nas' is full");
  }

  @Test
  void theReasonOfAPauseIsNotPrefixedAgain() {
    guestIs(
        "{\"status\":\"running\",\"qmpstatus\":\"io-error\",\"status-reason\":\"paused by an I/O error\"}");
    assertShown("paused", "(node1, is paused by an I/O error)");
  }

  /** A node publishes only its running guests. */
  @Test
  void theForecastDoesNotTakeStoppedGuestsForRunningOnes() throws IOException {
    write("nodes/node1/qemu-server/101.conf", "onboot: 1\n");
    published.put("node1 quorate-guests", "{}");
    String waits = "{\"obstacles\":{\"no bridge\":[\"vm:100\"]},\"waiting\":[%s]}";
    published.put("node1 quorate-ha-starts", waits.formatted("\"vm:100\""));
    published.put("node2 quorate-ha-starts", waits.formatted(""));
    assertThat(forecast()).isEqualTo("If node1 fails now: no HA guest has to be restarted.");
  }

  @Test
  void aStoppedGuestIsNotLeftOnANodeInMaintenance() throws IOException {
    write("nodes/node1/qemu-server/101.conf", "onboot: 1\n");
    assertThat(commands.maintenance(NODE1, true))
        .noneMatch(guest -> guest.sid().name().equals("101"));
  }

  @Test
  void theCapacityIsNotThatOfAnEarlierStatus() throws Exception {
    AtomicLong nowNs = new AtomicLong();
    AdmissionControl admission =
        new AdmissionControl(resources.files(), cluster(), nowNs::get, MINUTE);
    assertThat(admission.status().text()).startsWith("the cluster tolerates 1 node failure");
    write(GUEST, "virtio0: local:100/vm-100-disk-0.raw\n");
    assertThat(admission.status().text())
        .as("kept for a while")
        .startsWith("the cluster tolerates 1 node failure");
    nowNs.addAndGet(MINUTE.toNanos());
    assertThat(admission.status().text())
        .startsWith("the cluster cannot tolerate a node failure")
        .doesNotContain(" ago");
  }

  @Test
  void aCapacityThatCannotBeRenewedInTimeHasItsAge() throws Exception {
    AtomicLong nowNs = new AtomicLong();
    AdmissionControl admission =
        new AdmissionControl(resources.files(), cluster(), nowNs::get, MINUTE);
    assertThat(admission.status().text()).startsWith("the cluster tolerates 1 node failure");
    write("ha/manager_status", "{");
    nowNs.addAndGet(MINUTE.toNanos());
    assertThat(admission.status().text())
        .startsWith("the cluster tolerates 1 node")
        .endsWith("(as of 60 s ago)");
  }

  @Test
  void theCapacityIsUnknownWithoutQuorumEvenIfItIsCached() throws Exception {
    AdmissionControl admission =
        new AdmissionControl(resources.files(), cluster(), () -> 0, MINUTE);
    assertThat(admission.status().text()).startsWith("the cluster tolerates 1 node failure");
    quorate = false;
    assertThat(admission.status().text()).isEqualTo("unknown without quorum");
    assertThat(row(call(Verb.GET, OWN + "/capacity", Map.of())))
        .containsEntry("text", "unknown without quorum");
  }

  @Test
  void oneThatWaitsSaysForWhat() {
    guestIs("{\"status\":\"stopped\"}");
    published.put(
        "node1 quorate-ha-starts",
        "{\"obstacles\":{\"storage 'nas' is offline\":[\"vm:100\"]},\"waiting\":[\"vm:100\"]}");
    assertShown("waiting", "storage 'nas' is offline");
    assertThat(why().get("waits-for")).asString().contains("storage 'nas' is offline");
  }

  @Test
  void oneWhoseLocalDiskIsMissingIsToldTheWayToIt() throws IOException {
    guestIs("{\"status\":\"stopped\"}");
    write(GUEST, "virtio0: local:100/vm-100-disk-0.raw\n");
    String report = "{\"obstacles\":{\"%s\":[\"vm:100\"]},\"waiting\":[\"vm:100\"]}";
    published.put(
        "node1 quorate-ha-starts",
        report.formatted("volume 'local:100/vm-100-disk-0.raw' does not exist on this node"));
    assertThat(why().get("next")).asString().contains("--state ignored", "'qm migrate 100 NODE'");
    published.put("node1 quorate-ha-starts", report.formatted("bridge 'vmbr9' does not exist"));
    assertThat(why().get("next")).asString().doesNotContain("qm migrate");
  }

  @Test
  void oneThatALostLeaseHasEndedSaysSo() {
    guestIs("{\"status\":\"stopped\"}");
    published.put("node1 quorate-ha-starts", "{\"without-lock\":1}");
    assertShown("waiting", "does not hold its lock");
  }

  @Test
  void oneOnANodeThatIsOfflineIsUnknown() {
    offline.add("node1");
    assertShown("unknown", "node1 is offline");
  }

  @Test
  void oneWithALocalDiskWaitsForItsNode() throws IOException {
    write(GUEST, "virtio0: local:100/vm-100-disk-0.raw\n");
    assertThat(why().get("no-failover"))
        .asString()
        .contains("its disk virtio0 is on 'local', which only node1 has");
    offline.add("node1");
    recorded("recovery");
    assertShown("recovery", "waits for node1: its disk virtio0");
  }

  @Test
  void aStrictRuleAndATemplateRuleFailoverOutToo() throws IOException {
    write("ha/rules.cfg", "node-affinity: here\n\tresources vm:100\n\tnodes node1\n\tstrict 1\n");
    assertThat(why().get("no-failover")).isEqualTo("a strict rule excludes node2");
    write(GUEST, "template: 1\n");
    assertThat(why().get("no-failover")).asString().contains("template");
  }

  @Test
  void aLiveMigrationThatCanOnlyFailIsRefused() throws IOException {
    write(GUEST, "ide2: local:iso/a.iso,media=cdrom\n");
    refused(Verb.POST, RESOURCES + "/vm:100/migrate", Map.of("node", "node2"), "eject it first");
  }

  @Test
  void theForecastCountsOnlyAWitnessThatVotes() {
    published.put("node2 qdevice-vote", "1");
    assertThat(forecast()).contains("1 HA guest fails over");
    published.put("node2 qdevice-vote", "0");
    assertThat(forecast())
        .contains("the QDevice does not vote", "no quorum")
        .doesNotContain("fails over");
  }

  private String forecast() {
    Object answer = call(Verb.GET, OWN + "/forecast", Map.of("lose", "node1"));
    assertThat(answer).isInstanceOf(List.class);
    return String.join("\n", JsonData.readList(answer, ForecastData.class).getFirst().text());
  }
}
