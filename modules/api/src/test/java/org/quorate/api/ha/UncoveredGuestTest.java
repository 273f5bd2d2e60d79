package org.quorate.api.ha;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.quorate.api.Verb;
import org.quorate.ha.manage.commands.HaGuestRules;
import org.quorate.model.GuestType;
import org.quorate.model.ServiceId;
import org.quorate.model.VmId;

/** What an administrator sees of a guest that came under HA while its node was offline. */
class UncoveredGuestTest extends HaStory {
  private static final ServiceId GUEST = ServiceId.parse("vm:200");

  private void onTheOfflineNode() throws IOException {
    Files.createDirectories(directory.resolve("nodes/node2/qemu-server"));
    write("nodes/node2/qemu-server/200.conf", "memory: 96\n");
    offline.add("node2");
    call(Verb.POST, RESOURCES, Map.of("sid", GUEST.toString()));
  }

  private void listedAsUncovered() throws IOException {
    write(
        "ha/manager_status",
        """
        {"master_node":"node1","timestamp":%d,"node_status":{"node1":"online","node2":"unknown"},
         "quorate_uncovered":["vm:200"],
         "service_status":{"vm:200":{"state":"started","node":"node2","uid":"a"}}}
        """
            .formatted(Instant.now().getEpochSecond()));
  }

  private void provenBy(String proof) throws IOException {
    write(
        "ha/ledger/node2.json",
        """
        {"evidence":[{"kind":"membership-lost","by":"node1"}],"proven":{"proof":"%s","by":"node1"}}
        """
            .formatted(proof));
  }

  @Test
  void addingItWarnsUnlessTheHostIsOff() throws IOException {
    onTheOfflineNode();

    provenBy("lease");
    assertThat(resources.absenceWarning(GUEST).orElseThrow().text())
        .contains("vm:200 may still be running there", "quorate fence confirm node2");
    provenBy("fence-agent");
    assertThat(resources.absenceWarning(GUEST)).isEmpty();
  }

  @Test
  void statusAndExplanationNameTheObstacleAndCallNoLivingHostOff() throws IOException {
    onTheOfflineNode();
    listedAsUncovered();
    provenBy("lease");

    assertThat(String.valueOf(call(Verb.GET, "/cluster/ha/status/current", Map.of())))
        .contains("may still run on node2", "the host may still run other guests")
        .doesNotContain("proven off");
    assertThat(String.valueOf(call(Verb.GET, "/cluster/ha/quorate/why/vm:200", Map.of())))
        .contains("may still be running on node2", "quorate fence confirm node2")
        .doesNotContain("at the latest");
  }

  @Test
  void theMasterIsToldOfAGuestThatReturnsBeforeItHasSeenItLeave() throws IOException {
    onTheOfflineNode();
    assertThat(resources.files().commandsPending()).isFalse();
    listedAsUncovered();

    call(Verb.PUT, RESOURCES + "/vm:200", Map.of("state", "ignored"));
    assertThat(resources.files().commandsPending()).isFalse();
    call(Verb.PUT, RESOURCES + "/vm:200", Map.of("state", "started"));

    assertThat(directory.resolve("ha/crm_commands")).hasContent("re-add vm:200");
  }

  @ParameterizedTest
  @CsvSource({"VM,start", "CONTAINER,start", "VM,arrival"})
  void theMasterIsToldOnceBeforeAGuestRunsThatAnEditorTookOutOfHa(GuestType type, String way)
      throws IOException {
    VmId vmid = new VmId(200);
    ServiceId sid = type.service(vmid);
    write("ha/resources.cfg", "");
    write(
        "ha/manager_status",
        """
        {"master_node":"node2","timestamp":1,"node_status":{"node1":"online","node2":"online"},
         "service_status":{"%s":{"state":"stopped","node":"node1","uid":"a"}}}
        """
            .formatted(sid));
    HaGuestRules rules = new HaGuestRules(type, commands);

    for (VmId guest : List.of(new VmId(201), vmid, vmid)) {
      if (way.equals("start")) {
        rules.requireMayStartHere(guest, _ -> false);
      } else {
        assertThat(rules.mayRunHere(guest, _ -> false)).isTrue();
      }
    }

    assertThat(directory.resolve("ha/crm_commands")).hasContent("re-add " + sid);
  }
}
