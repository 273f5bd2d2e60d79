package org.quorate.api.ha;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.quorate.api.Verb;
import org.quorate.ha.manage.commands.HaGuestRules;
import org.quorate.model.GuestType;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.ServiceId;
import org.quorate.model.VmId;

/** Tests the commands for the HA master, and which are refused before they are queued. */
class CrmCommandMethodsTest extends HaStory {
  private static final String OWN = "/cluster/ha/quorate";
  private static final String STATUS = "/cluster/ha/status";

  @Test
  void ordersAreLinesForTheMaster() throws IOException {
    manage("100");
    call(Verb.POST, OWN + "/stop/vm:100", Map.of("timeout", "0"));
    call(Verb.POST, OWN + "/node-maintenance/node2", Map.of("action", "enable"));
    call(Verb.POST, OWN + "/node-maintenance/node2", Map.of("action", "disable"));
    call(Verb.POST, STATUS + "/disarm-ha", Map.of("resource-mode", "ignore"));
    call(Verb.POST, STATUS + "/arm-ha", Map.of());
    assertThat(directory.resolve("ha/crm_commands"))
        .hasContent(
            """
            stop vm:100 0
            enable-node-maintenance node2
            disable-node-maintenance node2
            disarm-ha ignore
            arm-ha
            """);
  }

  @Test
  void disarmedForAWhileItIsArmedByItselfWhenThatIsOver() throws IOException {
    Map<String, String> hour = Map.of("resource-mode", "freeze", "minutes", "60");
    call(Verb.POST, STATUS + "/disarm-ha", hour);
    write("ha/manager_status", "{\"disarm\":{\"mode\":\"freeze\",\"state\":\"disarmed\"}}");
    assertThat(fencing()).containsKey("armed-again");
    assertThat(commands.armIfDue()).isFalse();
    write("ha/quorate-arm-at", "1000\n");
    assertThat(commands.armIfDue()).isTrue();
    assertThat(directory.resolve("ha/crm_commands")).hasContent("disarm-ha freeze\narm-ha");
    assertThat(commands.armIfDue()).isFalse();
    call(Verb.POST, STATUS + "/disarm-ha", hour);
    call(Verb.POST, STATUS + "/disarm-ha", Map.of("resource-mode", "freeze"));
    assertThat(fencing()).doesNotContainKey("armed-again");
  }

  @Test
  void whatCannotBeObeyedIsRefused() throws IOException {
    refused(Verb.POST, OWN + "/stop/vm:100", Map.of("timeout", "5"), "not under HA management");
    refused(Verb.POST, OWN + "/stop/vm:100", Map.of(), "Parameter verification failed");
    refused(
        Verb.POST, OWN + "/node-maintenance/node9", Map.of("action", "enable"), "Parameter verif");
    offline.add("node2");
    refused(
        Verb.POST,
        OWN + "/node-maintenance/node2",
        Map.of("action", "enable"),
        "node 'node2' is not online");
    manage("100");
    write("ha/manager_status", "{\"disarm\":{\"mode\":\"ignore\",\"state\":\"disarming\"}}");
    refused(Verb.POST, OWN + "/stop/vm:100", Map.of("timeout", "5"), "disarmed in mode ignore");
    refused(Verb.POST, RESOURCES + "/vm:100/migrate", Map.of("node", "node1"), "mode ignore");
    refused(
        Verb.POST, OWN + "/node-maintenance/node1", Map.of("action", "enable"), "arm-ha' before");
    assertThat(directory.resolve("ha/crm_commands")).doesNotExist();
  }

  @Test
  void aNodeThatDisksNeedIsEmptiedByForceOnly() throws IOException {
    disksNeed = Optional.of(Message.verbatim("3 PGs would become offline"));
    String node2 = OWN + "/node-maintenance/node2";
    refused(Verb.POST, node2, Map.of("action", "enable"), "3 PGs would become offline. See");
    call(Verb.POST, node2, Map.of("action", "disable"));
    call(Verb.POST, node2, Map.of("action", "enable", "force", "1"));
    assertThat(directory.resolve("ha/crm_commands"))
        .hasContent("disable-node-maintenance node2\nenable-node-maintenance node2\n");
  }

  @Test
  void aManagedGuestIsSteeredUnlessDisarmingLeavesItAlone() throws IOException {
    ServiceId vm = ServiceId.parse("vm:100");
    assertThat(commands.steered(vm)).isFalse();
    manage("100");
    assertThat(commands.steered(vm)).isTrue();
    write("ha/manager_status", "{\"disarm\":{\"mode\":\"freeze\",\"state\":\"disarmed\"}}");
    assertThat(commands.steered(vm)).isTrue();
    write("ha/manager_status", "{\"disarm\":{\"mode\":\"ignore\",\"state\":\"disarming\"}}");
    assertThat(commands.steered(vm)).isFalse();
    assertThat(commands.managed(vm)).isTrue();
    assertThat(commands.obstacle(vm))
        .hasValueSatisfying(
            why -> assertThat(why.text()).contains("has not yet notified the cluster"));
    write(
        "nodes/node1/lrm_status",
        "{\"state\":\"wait_for_agent_lock\",\"mode\":\"disarm\",\"timestamp\":1,\"results\":{},\"unguarded\":1}");
    assertThat(commands.obstacle(vm)).isEmpty();
    quorate = false;
    assertThat(commands.obstacle(vm))
        .hasValueSatisfying(why -> assertThat(why.text()).contains("quorum"));
    write("ha/manager_status", "not JSON");
    assertThatThrownBy(() -> commands.steered(vm))
        .hasMessageContaining("ha/manager_status is not valid JSON");
  }

  @Test
  void whoMustNotMeetAnotherIsNotMovedToIt() throws IOException {
    manage("100");
    manage("101");
    write(
        "ha/rules.cfg",
        "resource-affinity: apart\n\tresources vm:100,vm:101\n\taffinity negative\n");
    write(
        "ha/manager_status",
        """
        {"master_node":"node1","node_status":{"node1":"online","node2":"online"},
         "service_status":{"vm:100":{"state":"started","node":"node1","uid":"a"},
           "vm:101":{"state":"started","node":"node2","uid":"b"}}}
        """);
    ServiceId vm = ServiceId.parse("vm:100");
    assertThatThrownBy(() -> commands.move(vm, new NodeName("node2")))
        .hasMessageContaining("a negative affinity rule separates it from vm:101 on that node");
    assertThat(directory.resolve("ha/crm_commands")).doesNotExist();
    assertThat(commands.move(vm, new NodeName("node1"))).isEmpty();
    assertThat(directory.resolve("ha/crm_commands")).hasContent("migrate vm:100 node1");
  }

  @Test
  void anOrderThatWouldGetLostIsRefusedWithTheWayOut() throws IOException {
    manage("100");
    String move = RESOURCES + "/vm:100/migrate";
    Map<String, String> there = Map.of("node", "node2");
    write("ha/manager_status", "{\"node_status\":{\"node2\":\"maintenance\"}}");
    refused(Verb.POST, move, there, "node-maintenance disable node2' first");
    write("ha/manager_status", "{\"node_status\":{\"node2\":\"fence\"}}");
    refused(Verb.POST, move, there, "in state fence");
    write("ha/manager_status", "{\"disarm\":{\"mode\":\"freeze\",\"state\":\"disarmed\"}}");
    refused(Verb.POST, move, there, "arm-ha' first");
    refused(Verb.POST, OWN + "/stop/vm:100", Map.of("timeout", "5"), "arm-ha' first");
    refused(Verb.POST, STATUS + "/disarm-ha", Map.of("resource-mode", "ignore"), "already");
    for (String state : List.of("fence", "recovery", "migrate", "relocate", "freeze")) {
      write("ha/manager_status", status(state));
      refused(Verb.POST, move, there, "in the transient state " + state);
    }
    assertThat(directory.resolve("ha/crm_commands")).doesNotExist();
    write("ha/manager_status", "{\"disarm\":{\"mode\":\"freeze\",\"state\":\"disarmed\"}}");
    call(Verb.POST, STATUS + "/disarm-ha", Map.of("resource-mode", "freeze"));
    refused(Verb.POST, move, there, "arm-ha");
  }

  private static String status(String state) {
    return "{\"service_status\":{\"vm:100\":{\"state\":\"%s\",\"node\":\"node1\",\"uid\":\"a\"}}}"
        .formatted(state);
  }

  @Test
  void aGuestThatRunsIsStoppedWithinItsTime() throws IOException {
    manage("100");
    ServiceId vm = ServiceId.parse("vm:100");
    write("ha/manager_status", status("started"));
    commands.stop(vm, 0);
    commands.stop(vm, 600);
    assertThat(directory.resolve("ha/crm_commands")).hasContent("stop vm:100 0\nstop vm:100 600");
    write("ha/manager_status", status("freeze"));
    commands.stop(vm, 0);
    assertThat(row(call(Verb.GET, RESOURCES + "/vm:100", Map.of())))
        .containsEntry("state", "stopped");
  }

  @Test
  void whoIsInErrorAndDisabledIsToldWhatComesNext() throws IOException {
    manage("100");
    write("ha/manager_status", status("error"));
    String move = RESOURCES + "/vm:100/migrate";
    refused(Verb.POST, move, Map.of("node", "node2"), "set its state to disabled");
    call(Verb.PUT, RESOURCES + "/vm:100", Map.of("state", "disabled"));
    refused(Verb.POST, move, Map.of("node", "node2"), "clears the error at its next check");
  }

  @Test
  void aMasterWithoutGuestsIsIdleAndNotArmed() throws IOException {
    write("ha/manager_status", "{\"master_node\":\"node1\",\"timestamp\":1}");
    assertThat(fencing()).containsEntry("armed-state", "standby");
    assertThat((List<?>) call(Verb.GET, STATUS + "/current", Map.of()))
        .anyMatch(row -> String.valueOf(row(row).get("status")).startsWith("node1 (idle, "));
  }

  @Test
  void theStatusSaysHowHaIsArmed() throws IOException {
    assertThat(fencing()).containsEntry("armed-state", "standby");
    write(
        "ha/manager_status",
        status("started").replace("{\"service", "{\"master_node\":\"node1\",\"service"));
    assertThat(fencing())
        .containsEntry("armed-state", "armed")
        .containsEntry("status", "armed (watchdog)");
    write(
        "ha/manager_status",
        "{\"master_node\":\"node1\",\"disarm\":{\"mode\":\"freeze\",\"state\":\"disarmed\"}}");
    assertThat(fencing())
        .containsEntry("armed-state", "disarmed")
        .containsEntry("resource_mode", "freeze")
        .containsEntry("status", "disarmed (resources: freeze)");
  }

  @Test
  void theManagersRecordsAreComplete() throws IOException {
    write(
        "ha/manager_status",
        """
        {"master_node":"node1","timestamp":5,"node_status":{"node1":"maintenance"},
         "node_request":{"node1":{"maintenance":1}},
         "service_status":{"vm:100":{"state":"started","node":"node2","uid":"a",
           "cmd":["stop","7"],"failed_nodes":["node1"],"maintenance_node":"node1"}}}
        """);
    Map<String, Object> status =
        row(row(call(Verb.GET, STATUS + "/manager_status", Map.of())).get("manager_status"));
    assertThat(status).containsKey("node_request");
    assertThat(row(row(status.get("service_status")).get("vm:100")))
        .containsEntry("cmd", List.of("stop", "7"))
        .containsEntry("failed_nodes", List.of("node1"))
        .containsEntry("maintenance_node", "node1");
  }

  private Map<String, Object> fencing() {
    return ((List<?>) call(Verb.GET, STATUS + "/current", Map.of()))
        .stream()
            .map(HaStory::row)
            .filter(row -> "fencing".equals(row.get("type")))
            .findFirst()
            .orElseThrow();
  }

  @Test
  void anOperationStartsAManagedGuestOnlyWhereHaWantsAndProtectsIt() throws IOException {
    HaGuestRules rules = new HaGuestRules(GuestType.VM, commands);
    VmId vm = new VmId(100);
    rules.requireMayStartHere(vm, _ -> false);
    call(Verb.POST, RESOURCES, Map.of("sid", "vm:100"));
    String status =
        "{\"service_status\":{\"vm:100\":{\"uid\":\"a\",\"node\":\"node1\",\"state\":\"started\"}}}";
    write("ha/manager_status", status);
    rules.requireMayStartHere(vm, _ -> true);
    assertThatThrownBy(() -> rules.requireMayStartHere(vm, _ -> false))
        .hasMessageContaining("no lease");
    for (String other :
        List.of(status.replace("started", "request_stop"), status.replace("node1", "node2"))) {
      write("ha/manager_status", other);
      assertThatThrownBy(() -> rules.requireMayStartHere(vm, _ -> true))
          .hasMessageContaining("not in state 'started'");
    }
  }

  private void masterLists(String state) throws IOException {
    write(
        "ha/manager_status",
        """
        {"master_node":"node1","timestamp":%d,"node_status":{"node1":"online"},
         "service_status":{"vm:100":{"state":"%s","node":"node1","uid":"a","running":1}}}
        """
            .formatted(Instant.now().getEpochSecond(), state));
  }

  @Test
  void aServiceIsReadyOnlyIfTheMasterWouldTakeACommand() throws IOException {
    ServiceId sid = ServiceId.parse("vm:100");
    assertThatThrownBy(() -> commands.requireReady(sid)).hasMessageContaining("not under HA");
    manage("100");
    masterLists("started");
    commands.requireReady(sid);
    for (String state : List.of("migrate", "fence", "freeze", "error")) {
      masterLists(state);
      assertThatThrownBy(() -> commands.requireReady(sid)).hasMessageContaining(state);
    }
    write("ha/manager_status", "{\"disarm\":{\"mode\":\"freeze\",\"state\":\"disarmed\"}}");
    assertThatThrownBy(() -> commands.requireReady(sid)).hasMessageContaining("disarmed");
  }

  @Test
  void aStartIsAwaitedAlthoughTheGuestIsStillPublishedAsRunning() throws Exception {
    manage("100");
    masterLists("started");
    published.put("node1 quorate-guests", "{\"100\":{\"status\":\"running\"}}");
    AtomicInteger observations = new AtomicInteger();
    commands.awaitStart(
        ServiceId.parse("vm:100"), () -> observations.incrementAndGet() < 3, Progress.SILENT);
    assertThat(observations).hasValue(3);
  }

  @Test
  void aFrozenGuestMayRebootOnceItsNodeIsKnownToBeDisarmed() throws IOException {
    HaGuestRules rules = new HaGuestRules(GuestType.VM, commands);
    VmId vm = new VmId(100);
    manage("100");
    write("ha/manager_status", status("freeze"));
    assertThatThrownBy(() -> rules.requireMayStartHere(vm, _ -> true))
        .hasMessageContaining("not in state 'started'");
    write(
        "ha/manager_status",
        "{\"disarm\":{\"mode\":\"freeze\",\"state\":\"disarmed\"},"
            + status("freeze").substring(1));
    assertThatThrownBy(() -> rules.requireMayStartHere(vm, _ -> false))
        .hasMessageContaining("no lease");
    write(
        "nodes/node1/lrm_status",
        "{\"state\":\"wait_for_agent_lock\",\"mode\":\"disarm\",\"timestamp\":1,\"results\":{},\"unguarded\":1}");
    rules.requireMayStartHere(vm, _ -> false);
  }
}
