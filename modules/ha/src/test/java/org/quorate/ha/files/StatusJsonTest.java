package org.quorate.ha.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.quorate.ha.status.LrmStatus;
import org.quorate.ha.status.ManagerStatus;
import org.quorate.ha.status.NodeState;
import org.quorate.ha.status.ServiceRecord;
import org.quorate.model.InvalidInput;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.quorate.testing.property.ForAll;
import org.quorate.testing.property.Generator;
import org.quorate.testing.property.Generators;
import org.quorate.testing.property.Property;

/** manager_status and lrm_status are read and written without loss, whoever wrote them. */
class StatusJsonTest {
  private static final String MANAGER =
      """
      {"master_node":"node3","timestamp":1084,"node_status":{"node1":"online","node2":"gone"},
       "service_status":{"vm:101":{"node":"node1","running":1,"state":"started","uid":"abc",
        "failed_nodes":["node2"],"cmd":["migrate","node2"],"new_thing":{"a":[1,2]}}},
       "node_request":{"node2":{"maintenance":1}},"disarm":null,"later":"kept"}
      """;

  @Test
  void aManagerStatusSurvivesWithWhatItDoesNotKnow() {
    ManagerStatus status = StatusJson.manager(MANAGER);
    ServiceRecord service = status.services().get(ServiceId.parse("vm:101"));
    assertThat(service.running()).isTrue();
    assertThat(service.command()).containsExactly("migrate", "node2");
    assertThat(service.extra()).containsKey("new_thing");
    assertThat(status.node(new NodeName("node2"))).isEqualTo(NodeState.GONE);
    assertThat(status.maintenanceRequests()).containsExactly(new NodeName("node2"));
    assertThat(status.extra()).containsEntry("later", "kept").doesNotContainKey("disarm");
    assertThat(StatusJson.manager(StatusJson.text(status))).isEqualTo(status);
  }

  @Test
  void anLrmStatusSurvives() {
    LrmStatus status =
        StatusJson.lrm(
            """
            {"state":"active","mode":"active","timestamp":"7","results":
             {"u1":{"sid":"vm:101","state":"started","exit_code":0}},"more":1}
            """);
    assertThat(status.results().get("u1").exitCode()).isZero();
    assertThat(StatusJson.lrm(StatusJson.text(status))).isEqualTo(status);
  }

  @Test
  void anUnknownStateIsRefusedRatherThanGuessed() {
    assertThatThrownBy(() -> StatusJson.manager(MANAGER.replace("gone", "asleep")))
        .isInstanceOf(InvalidInput.class)
        .hasMessageContaining("'asleep' is not a node state");
  }

  @Property(tries = 300)
  void anyTextIsReadOrRefused(@ForAll("texts") String text) {
    try {
      ManagerStatus status = StatusJson.manager(text);
      assertThat(StatusJson.manager(StatusJson.text(status))).isEqualTo(status);
    } catch (InvalidInput refused) {
      assertThat(refused.getMessage()).isNotEmpty();
    }
    try {
      StatusJson.lrm(text);
      LedgerFile.parse(new NodeName("node1"), text);
    } catch (InvalidInput refused) {
      assertThat(refused.getMessage()).isNotEmpty();
    }
  }

  /** Valid texts with one range replaced. */
  Generator<String> texts() {
    Generator<String> other =
        Generators.oneOf(
            Generators.of("null", "[]", "{}", "1e99", "\"x\"", "{\"a\":", ",", "0"),
            Generators.strings(0, 5));
    return choices -> {
      int at = Generators.integers(0, MANAGER.length()).next(choices);
      int end = Math.min(MANAGER.length(), at + Generators.integers(0, 20).next(choices));
      return MANAGER.substring(0, at) + other.next(choices) + MANAGER.substring(end);
    };
  }
}
