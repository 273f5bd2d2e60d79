package org.quorate.ha.takeover;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.quorate.ha.files.StatusJson;
import org.quorate.ha.status.ManagerStatus;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/** Tests the checks before a node's HA is handed over. */
class PreconditionsTest {
  private static final NodeName SELF = new NodeName("pve1");

  private static HostFacts seen(
      String version, boolean quorate, boolean watchdog, String status, String lock) {
    return new HostFacts(
        SELF,
        Optional.of(version),
        quorate,
        watchdog,
        status.isEmpty() ? ManagerStatus.empty() : StatusJson.manager(status),
        lock.isEmpty() ? Map.of() : Map.of(ServiceId.parse("vm:100"), lock),
        Set.of(),
        List.of(SELF, new NodeName("pve2")),
        false,
        3_650);
  }

  private static String service(String state) {
    return "{\"master_node\":\"pve2\",\"timestamp\":1,\"node_status\":{\"pve1\":\"online\"},"
        + "\"service_status\":{\"vm:100\":{\"state\":\""
        + state
        + "\",\"node\":\"pve1\",\"uid\":\"a\"}}}";
  }

  @Test
  void aQuietNodeChangesHands() {
    HostFacts quiet = seen("8.4.1", true, true, service("started"), "");
    assertThat(Preconditions.againstTakeover(quiet)).isEmpty();
    assertThat(Preconditions.notes(quiet))
        .hasSize(3)
        .anyMatch(note -> note.contains("pve1 has no fence device"))
        .anyMatch(note -> note.contains("Corosync takes 8 s"))
        .anyMatch(note -> note.contains("still manages pve2"));
  }

  @Test
  void aQuorumDeviceThatSidesWithWhoeverComesBackIsNamedWhileOthersDoNotWait() {
    assertThat(Preconditions.notes(withDevice(List.of(SELF)))).isEmpty();
    assertThat(Preconditions.notes(withDevice(List.of(SELF, new NodeName("pve2")))))
        .hasSize(2)
        .anyMatch(note -> note.contains("reaches only the QDevice"));
  }

  private static HostFacts withDevice(List<NodeName> foreign) {
    return new HostFacts(
        SELF,
        Optional.of("8.4.1"),
        true,
        true,
        ManagerStatus.empty(),
        Map.of(),
        Set.of(SELF),
        foreign,
        true,
        1_125);
  }

  @Test
  void whatIsAgainstItIsSaidWithItsEnd() {
    assertThat(Preconditions.againstTakeover(seen("6.4.1", true, false, "", "")))
        .hasSize(2)
        .anyMatch(why -> why.contains("Proxmox VE 6.4.1"))
        .anyMatch(why -> why.contains("systemctl start watchdog-mux"));
    assertThat(Preconditions.againstTakeover(seen("9.0.3", false, true, "", "")))
        .containsExactly("this node has no quorum: 'pvecm status' shows which nodes are missing");
    assertThat(
            Preconditions.againstTakeover(seen("9.0.3", true, true, service("migrate"), "migrate")))
        .containsExactly(
            "vm:100 is being migrated: wait until that has finished",
            "vm:100 is locked (migrate): wait for its task, or 'qm unlock 100' if there is none");
    String disarmed =
        service("started")
            .replaceFirst("\\{", "{\"disarm\":{\"mode\":\"freeze\",\"state\":\"disarmed\"},");
    assertThat(Preconditions.againstAnyChange(seen("9.0.3", true, true, disarmed, "")))
        .singleElement()
        .asString()
        .contains("arm-ha");
  }
}
