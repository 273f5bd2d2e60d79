package org.quorate.api.bulk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.quorate.api.ApiException;
import org.quorate.api.Caller;
import org.quorate.api.Page;
import org.quorate.api.Request;
import org.quorate.api.TasksAtOnce;
import org.quorate.guest.Startup;
import org.quorate.guest.bulk.shutdown.ClusterShutdown;
import org.quorate.ha.order.OrderFile;
import org.quorate.model.GuestType;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Refused;
import org.quorate.model.VmId;

/** node1 shuts down a cluster whose node3 is off. */
class ClusterShutdownTest {
  private final List<String> asked = new CopyOnWriteArrayList<>();
  private final List<String> log = new CopyOnWriteArrayList<>();
  private final Map<VmId, NodeName> homes = new HashMap<>();
  private final Map<VmId, Startup> startups = new HashMap<>();
  private Consumer<String> onRequest = request -> {};
  private final Set<VmId> containers = new HashSet<>();
  private String rules = "";

  private static NodeName node(int id) {
    return new NodeName("node" + id);
  }

  private void guest(int vmid, int node, String startup) {
    homes.put(new VmId(vmid), node(node));
    startups.put(new VmId(vmid), startup.isEmpty() ? Startup.UNSAID : Startup.parse(startup));
  }

  private @Nullable Object answer(Request request) {
    String[] path = request.path().split("/", 4);
    if (path[3].startsWith("tasks/")) {
      return path[3].endsWith("/status") ? Map.of("status", "stopped") : new Page(List.of(), 0);
    }
    String vms = request.parameters().getOrDefault("vms", "");
    String line = "%s %s %s %s".formatted(request.verb(), path[2], path[3], vms).strip();
    onRequest.accept(line);
    asked.add(line);
    return "UPID:" + path[2];
  }

  private void shutDown() throws Exception {
    ClusterShutdown.Inventory cluster =
        new ClusterShutdown.Inventory(
            node(1),
            new TreeMap<>(Map.of(node(1), true, node(2), true, node(3), false)),
            vmid -> containers.contains(vmid) ? GuestType.CONTAINER : GuestType.VM,
            homes,
            startups,
            ClusterShutdownMethods.dependencies(OrderFile.parse(rules)));
    new ClusterShutdown(
            cluster,
            new RemoteShutdown(this::answer, Caller.LOCAL_ROOT, Map.of()),
            new TasksAtOnce.Lines(log))
        .run();
  }

  private void refuse(String request, int status) {
    onRequest =
        line -> {
          if (line.equals(request)) {
            throw new ApiException(status, Message.verbatim("refused"));
          }
        };
  }

  @Test
  void containersTakeTheirPlaceInTheOrderAndInTheRules() throws Exception {
    guest(100, 1, "");
    guest(200, 2, "");
    guest(201, 1, "");
    containers.addAll(Set.of(new VmId(200), new VmId(201)));
    rules = "start-order: web\n\tresources ct:200\n\tafter vm:100,ct:201\n";

    shutDown();

    assertThat(log).contains("stage 1 of 2: CT 200", "stage 2 of 2: VM 100; CT 201");
    assertThat(asked)
        .containsSubsequence(
            "POST node2 quorate/shutdown 200", "POST node1 quorate/shutdown 100,201");
  }

  @Test
  void guestsGoDownInReverseOrderAcrossNodesAndThisNodePowersOffLast() throws Exception {
    guest(100, 1, "order=1");
    guest(101, 2, "order=2");
    guest(102, 1, "");
    guest(103, 3, "order=3");
    guest(104, 2, "order=1");
    rules = "start-order: web\n\tresources vm:104\n\tafter vm:102\n";
    shutDown();
    assertThat(asked)
        .containsExactly(
            "PUT node1 quorate/shutdown",
            "PUT node2 quorate/shutdown",
            "POST node2 quorate/shutdown 104",
            "POST node1 quorate/shutdown 102",
            "POST node2 quorate/shutdown 101",
            "POST node1 quorate/shutdown 100",
            "POST node2 status",
            "POST node1 status");
    assertThat(log).contains("node 'node3' is offline: skipped", "stage 4 of 4: VM 100");
  }

  @Test
  void aNodeOfAnEarlierVersionIsPoweredOffAllTheSame() throws Exception {
    guest(101, 2, "");
    refuse("PUT node2 quorate/shutdown", 501);
    shutDown();
    assertThat(asked)
        .containsExactly("PUT node1 quorate/shutdown", "POST node2 status", "POST node1 status");
    assertThat(log)
        .anyMatch(
            line -> line.startsWith("WARN: node 'node2' is excluded from the ordered shutdown"));
  }

  @Test
  void aMissingPrivilegeEndsItBeforeAnyGuestIsTouched() {
    guest(100, 1, "");
    refuse("PUT node2 quorate/shutdown", 403);
    assertThatThrownBy(this::shutDown)
        .isInstanceOfSatisfying(
            Refused.class,
            refused -> assertThat(refused.reason()).isEqualTo(Refused.Reason.FORBIDDEN));
    assertThat(asked)
        .containsExactly("PUT node1 quorate/shutdown", "DELETE node1 quorate/shutdown");
  }

  @Test
  void aTaskThatIsStoppedLetsHaResumeAndPowersNothingOff() {
    guest(100, 1, "order=1");
    guest(101, 2, "order=2");
    Thread task = Thread.currentThread();
    onRequest =
        line -> {
          if (line.endsWith(" 101")) {
            task.interrupt();
          }
        };
    assertThatThrownBy(this::shutDown).isInstanceOf(InterruptedException.class);
    assertThat(asked)
        .endsWith("DELETE node1 quorate/shutdown", "DELETE node2 quorate/shutdown")
        .noneMatch(line -> line.endsWith("status"));
  }

  @Test
  void aNodeThatStaysOnFailsTheTaskAfterTheOthersWereTold() {
    refuse("POST node2 status", 595);
    assertThatThrownBy(this::shutDown).hasMessageContaining("'systemctl poweroff' on node2");
    assertThat(asked).endsWith("POST node1 status");
  }
}
