package org.quorate.lab;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.quorate.lab.plan.LabNode;
import org.quorate.testing.Suite;

/** The commands of ha-manager on a real cluster that has had neither HA guests nor rules. */
@Tag(Suite.HA)
class HaCommandsLabTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);

  @RegisterExtension
  static final TestLab LAB = new TestLab("ha-commands-state", 3, LIMIT).freshAfterFailure();

  private static final LabNode NODE1 = LAB.node("node1");
  private static final LabNode NODE3 = LAB.node("node3");

  @Test
  @DiscardsLab("groups become rules once")
  void haManagersCommandsWorkAsTheGuidesTypeThem() {
    for (String id : List.of("100", "101")) {
      LAB.run(NODE1, "qm", "create", id, "--name", "g" + id, "--memory", "96");
    }
    LAB.run(NODE1, "ha-manager", "groupadd", "dbs", "--nodes", "node1,node2", "--restricted", "1");
    LAB.run(NODE1, "ha-manager", "groupadd", "apps", "--nodes", "node1,node3");
    LAB.run(NODE1, "ha-manager", "add", "vm:100", "--group", "dbs", "--max_restart", "3");
    waitForHa("service vm:100 (node1, started)");
    LAB.run(NODE1, "ha-manager", "add", "vm:101", "--group", "apps"); // by now the group is a rule
    waitForHa("service vm:101 (node1, started)");
    LAB.waitFor(
        "groups that are rules",
        NODE1,
        () ->
            LAB.run(NODE1, "ha-manager", "rules", "list")
                .contains("ha-group-dbs: vm:100 only on node1,node2"));
    LAB.waitFor(
        "the capacity",
        NODE3,
        () ->
            LAB.run(NODE3, "ha-manager", "status")
                .contains("capacity the cluster tolerates 1 node failure"));

    assertThat(LAB.run(NODE3, "ha-manager", "why", "vm:100"))
        .contains("vm:100 on node1, state started", "node3 is not allowed by rule 'ha-group-dbs'")
        .contains("added to HA on node1");
    assertThat(LAB.run(NODE3, "ha-manager", "forecast", "--lose", "node1"))
        .contains("If node1 fails now: 2 HA guests fail over", "vm:100 (g100) on node2")
        .contains("vm:101 (g101) on node3");

    for (String id : List.of("100", "101")) {
      LAB.run(NODE1, "ha-manager", "crm-command", "stop", "vm:" + id, "0");
      waitForHa("service vm:" + id + " (node1, stopped)");
    }
    for (String id : List.of("100", "101")) {
      LAB.run(NODE1, "ha-manager", "remove", "vm:" + id);
      LAB.run(NODE1, "qm", "destroy", id);
    }
    assertThat(LAB.run(NODE1, "ha-manager", "rules", "list")).isEmpty();
    assertThat(LAB.run(NODE1, "quorate", "completion", "ha-manager")).contains("node-maintenance");
  }

  private static void waitForHa(String line) {
    LAB.waitFor(line, NODE1, () -> LAB.run(NODE1, "ha-manager", "status").contains(line));
  }
}
