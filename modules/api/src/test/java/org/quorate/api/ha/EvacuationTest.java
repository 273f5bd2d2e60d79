package org.quorate.api.ha;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.quorate.api.Verb;
import org.quorate.model.NodeName;
import org.quorate.model.json.CodedText;

/**
 * A node is in maintenance once no HA service runs there; guests that stay are listed in advance.
 */
class EvacuationTest extends HaStory {
  private static final String ENABLE = "/cluster/ha/quorate/node-maintenance/node1";

  @BeforeEach
  void oneThatLeavesOneWithAnImageAndOneNotUnderHa() throws IOException {
    manage("201", "203");
    write("nodes/node1/qemu-server/203.conf", "memory: 96\nide2: local:iso/a.iso,media=cdrom\n");
    write("nodes/node1/qemu-server/202.conf", "memory: 96\n");
    runOnNode1("201", "202", "203");
    status("online", "", "started");
  }

  private void runOnNode1(String... vmids) {
    List<String> running =
        java.util.Arrays.stream(vmids)
            .map(vmid -> "\"" + vmid + "\":{\"status\":\"running\"}")
            .toList();
    published.put("node1 quorate-guests", "{" + String.join(",", running) + "}");
  }

  private void status(String node1, String request, String state) throws IOException {
    String service = "{\"state\":\"%s\",\"node\":\"node1\",\"uid\":\"%d\",\"running\":1}";
    write(
        "ha/manager_status",
        """
        {"master_node":"node2","timestamp":1,"node_status":{"node1":"%s","node2":"online"},
         "node_request":{%s},"service_status":{"vm:201":%s,"vm:203":%s}}\
        """
            .formatted(node1, request, service.formatted(state, 1), service.formatted(state, 3)));
  }

  private Map<String, Object> lrm(String mode) throws IOException {
    write(
        "nodes/node1/lrm_status",
        "{\"state\":\"active\",\"mode\":\"%s\",\"timestamp\":%d,\"results\":{}}"
            .formatted(mode, Instant.now().getEpochSecond()));
    List<?> rows = (List<?>) call(Verb.GET, "/cluster/ha/status/current", Map.of());
    return rows.stream()
        .map(HaStory::row)
        .filter(row -> "lrm:node1".equals(row.get("id")))
        .findFirst()
        .orElseThrow();
  }

  @Test
  void aNodeThatHasLeftIsNotShownAsActive() throws IOException {
    offline.add("node1");
    assertThat(lrm("active").get("status").toString()).startsWith("node1 (offline, ");
  }

  @Test
  void thePreviewNamesEveryGuestAndOrdersNothing() {
    assertThat(String.valueOf(CodedText.omit(row(call(Verb.GET, ENABLE, Map.of())).get("guests"))))
        .contains("{sid=vm:201, reason=is about to migrate, stays=0}")
        .contains("{sid=vm:202, reason=is not managed by HA, stays=1}")
        .contains("eject it first, stays=1}");
    assertThat(directory.resolve("ha/crm_commands")).doesNotExist();
  }

  @Test
  void aGuestThatCannotLeaveIsNotSaidToMigrate() throws IOException {
    status("maintenance", "\"node1\":{\"maintenance\":1}", "started");
    String why = "/cluster/ha/quorate/why/vm:";
    assertThat(row(call(Verb.GET, why + 201, Map.of())).get("next").toString())
        .contains("it migrates to node2");
    Map<String, Object> blocked = row(call(Verb.GET, why + 203, Map.of()));
    assertThat(blocked.get("next").toString()).doesNotContain("it migrates");
    assertThat(blocked.get("because").toString()).contains("it cannot migrate: ide2: ");
  }

  @Test
  void theOrderNamesWhoWillNotLeave() throws IOException {
    Map<String, Object> answer = row(call(Verb.POST, ENABLE, Map.of("action", "enable")));
    assertThat(answer.get("staying").toString())
        .contains("sid=vm:202", "is not managed by HA")
        .contains("sid=vm:203", "eject it first")
        .doesNotContain("vm:201");
    assertThat(directory.resolve("ha/crm_commands")).hasContent("enable-node-maintenance node1\n");
  }

  @Test
  void theStatusTellsHowFarItIs() throws IOException {
    assertThat(lrm("active").get("status").toString()).startsWith("node1 (active, ");
    status("online", "\"node1\":{\"maintenance\":1}", "started");
    assertThat(lrm("active").get("status").toString())
        .startsWith(
            "node1 (entering maintenance, 3 guests left: 202 is not managed by HA, 203: ide2: ");
    status("maintenance", "\"node1\":{\"maintenance\":1}", "migrate");
    Files.delete(directory.resolve("nodes/node1/qemu-server/201.conf"));
    runOnNode1("202", "203");
    assertThat(lrm("maintenance").get("status").toString())
        .startsWith(
            "node1 (entering maintenance, 2 guests left: 202 is not managed by HA, 203: ide2: ");
  }

  @Test
  void itIsInMaintenanceWhenOnlyOthersAreLeftAndTheyAreNamedToo() throws IOException {
    status("maintenance", "\"node1\":{\"maintenance\":1}", "stopped");
    runOnNode1("202");
    Map<String, Object> row = lrm("maintenance");
    assertThat(row.get("status").toString())
        .startsWith("node1 (maintenance mode, 1 guest left: 202 is not managed by HA, ");
    assertThat(row.get("guests-left").toString()).contains("sid=vm:202");
    runOnNode1();
    published.put("node1 quorate-guests", "{\"202\":{\"status\":\"stopped\"}}");
    assertThat(lrm("maintenance").get("status").toString())
        .startsWith("node1 (maintenance mode, ")
        .doesNotContain("left");
  }

  @Test
  void whoIsMovedThereByHandIsWarned() throws IOException {
    NodeName node1 = new NodeName("node1");
    assertThat(commands.warning(node1)).isEmpty();
    status("maintenance", "", "stopped");
    assertThat(commands.warning(node1).orElseThrow().text()).contains("'node1' is in maintenance");
  }
}
