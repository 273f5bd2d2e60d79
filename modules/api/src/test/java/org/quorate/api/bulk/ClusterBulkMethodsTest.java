package org.quorate.api.bulk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.quorate.api.ApiException;
import org.quorate.api.MethodTable;
import org.quorate.api.Page;
import org.quorate.api.Request;
import org.quorate.api.TasksAtOnce;
import org.quorate.api.Verb;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Upid;
import org.quorate.model.VmId;

/** One call starts, migrates or stops guests on many nodes; each node handles its own. */
class ClusterBulkMethodsTest {
  private static final String PATH = "/cluster/bulk-action/guest/";

  private final List<String> asked = new CopyOnWriteArrayList<>();
  private final List<String> log = new CopyOnWriteArrayList<>();

  /** Where guests are once a node has been asked. */
  private final Map<VmId, NodeName> later = new HashMap<>();

  /** How the task of node2 ends. */
  private String exitStatus = "WARNINGS: 1";

  private SortedMap<VmId, NodeName> places() {
    SortedMap<VmId, NodeName> places = new TreeMap<>();
    places.put(new VmId(100), new NodeName("node1"));
    places.put(new VmId(101), new NodeName("node2"));
    places.put(new VmId(102), new NodeName("node2"));
    places.put(new VmId(103), new NodeName("node3"));
    if (!asked.isEmpty()) {
      places.putAll(later);
    }
    return places;
  }

  /** node3 is offline; tasks of the other nodes finish immediately. */
  private @Nullable Object answer(Request request) {
    String[] path = request.path().split("/", 5);
    if (path[2].equals("node3")) {
      throw new ApiException(595, Message.verbatim("node3: Connection timed out"));
    }
    if (request.verb() == Verb.POST) {
      asked.add(path[2] + " " + path[3] + " " + new TreeMap<>(request.parameters()));
      return "UPID:" + path[2];
    }
    if (path[4].endsWith("/status")) {
      String ended = path[2].equals("node2") ? exitStatus : "WARNINGS: 1";
      return Map.of("status", "stopped", "exitstatus", ended);
    }
    List<Map<String, Object>> lines =
        List.of(
            Map.of("n", 1, "t", "VM 100: started"),
            Map.of("n", 2, "t", "WARN: VM 101: no such disk"),
            Map.of("n", 3, "t", "TASK WARNINGS: 1"));
    int start = Integer.parseInt(request.parameters().getOrDefault("start", "0"));
    return new Page(lines.subList(start, lines.size()), lines.size());
  }

  private void call(String action, Map<String, String> parameters) {
    MethodTable table =
        new MethodTable(
            List.of(
                new ClusterBulkMethods(this::places, vmid -> vmid.value() == 103, this::answer)));
    var unused =
        table.answer(
            Verb.POST,
            PATH + action,
            parameters,
            (type, id, user, body) -> {
              try {
                body.run(new TasksAtOnce.Lines(log));
              } catch (Exception failed) {
                log.add("TASK ERROR: " + failed.getMessage());
              }
              return new Upid(new NodeName("node1"), 1, 1, 1, type, id, user.toString());
            });
  }

  @Test
  void everyNodeDoesItsPartAndEveryGuestHasItsLine() {
    call("start", Map.of("maxworkers", "2"));
    assertThat(asked)
        .containsExactlyInAnyOrder(
            "node1 startall {force=1, max-workers=2}", "node2 startall {force=1, max-workers=2}");
    assertThat(log)
        .containsExactlyInAnyOrder(
            "node1: VM 100: started",
            "WARN: node1: VM 101: no such disk",
            "node2: VM 100: started",
            "WARN: node2: VM 101: no such disk",
            "WARN: node 'node3': node3: Connection timed out",
            "TASK ERROR: the action did not succeed on node3: see the warnings");
  }

  @Test
  void oneNodeThatFailsForAGuestFailsTheAction() {
    call("start", Map.of("vms", "100"));
    assertThat(log).noneMatch(line -> line.startsWith("TASK ERROR"));

    exitStatus = "the action failed for guest 101: see the warnings";
    call("start", Map.of("vms", "100,101"));
    assertThat(log).endsWith("TASK ERROR: the action did not succeed on node2: see the warnings");
  }

  @Test
  void onlyThoseNamedAndNotThoseWhoAreThereAlready() {
    call("migrate", Map.of("vms", "100,101,102", "target", "node1"));
    call("suspend", Map.of("vms", "102"));
    call("shutdown", Map.of("vms", "100", "timeout", "5"));
    assertThat(asked)
        .containsExactly(
            "node2 migrateall {target=node1, vms=101,102}",
            "node2 suspendall {to-disk=0, vms=102}",
            "node1 stopall {timeout=5, vms=100}");
    assertThatThrownBy(() -> call("start", Map.of("vms", "100,999")))
        .isInstanceOfSatisfying(
            ApiException.class,
            refused -> assertThat(refused.errors()).containsEntry("vms", "VM 999 does not exist"));
  }

  @Test
  void aGuestThatMovedWithoutAResultIsFollowedUnlessItIsLeftToHa() {
    later.put(new VmId(100), new NodeName("node2"));
    later.put(new VmId(102), new NodeName("node1"));
    later.put(new VmId(103), new NodeName("node1"));
    call("start", Map.of());
    assertThat(asked).hasSize(3).endsWith("node1 startall {force=1, vms=102}");
  }
}
