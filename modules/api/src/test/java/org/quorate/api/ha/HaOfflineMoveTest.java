package org.quorate.api.ha;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.quorate.api.Verb;
import org.quorate.api.qemu.MigrationObstacles;
import org.quorate.api.qemu.PublishedMachines;
import org.quorate.api.wiring.GuestModulesWiring;
import org.quorate.clusterfs.client.status.PublishedStatus;
import org.quorate.guest.settings.GuestSettings;
import org.quorate.ha.manage.commands.CrmCommands;
import org.quorate.ha.manage.commands.HaMoveResult;
import org.quorate.ha.manage.commands.HaRequests;
import org.quorate.ha.manage.live.Evacuation;
import org.quorate.migration.nodes.ClusterPeers;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.quorate.storage.node.Storages;
import org.quorate.tree.Quorum;

/** A move of a stopped VM that its node would refuse is not queued. */
class HaOfflineMoveTest extends HaStory {
  private static final ServiceId VM = ServiceId.parse("vm:100");
  private static final NodeName TARGET = new NodeName("node2");

  @Test
  void aLocalDiskPreventsItAndADeviceDoesNot() throws IOException {
    write("storage.cfg", "dir: tank\n\tpath " + directory + "\n\tcontent images\n");
    write("nodes/node1/qemu-server/100.conf", "scsi0: tank:100/vm-100-disk-0.raw\n");
    call(Verb.POST, RESOURCES, Map.of("sid", "vm:100", "state", "stopped"));
    CrmCommands queue = queue();

    for (String how : new String[] {"migrate", "relocate"}) {
      assertThatThrownBy(() -> queue.order(VM, how, TARGET))
          .hasMessageStartingWith("cannot " + how + " vm:100 to node 'node2': ")
          .hasMessageContaining("tank");
    }
    assertThat(directory.resolve("ha/crm_commands")).doesNotExist();

    write("nodes/node1/qemu-server/100.conf", "usb0: host=1-1\n");
    assertThat(queue.move(VM, TARGET)).isEmpty();
    assertThat(directory.resolve("ha/crm_commands")).hasContent("migrate vm:100 node2\n");
  }

  @Test
  void aRunningVmIsNotSentToAQemuWithoutItsMachineType() throws IOException {
    write("nodes/node1/qemu-server/100.conf", "memory: 16\n");
    call(Verb.POST, RESOURCES, Map.of("sid", "vm:100"));
    published.put("node1 " + PublishedStatus.GUESTS, "{\"100\":{\"status\":\"running\"}}");
    published.put(
        "node1 " + PublishedMachines.KEY,
        "{\"supported\":[\"pc-q35-10.0\"],\"running\":{\"pc-q35-10.0\":[100]}}");
    String target = "node2 " + PublishedMachines.KEY;
    published.put(target, "{\"supported\":[\"pc-q35-7.2\"],\"running\":{}}");
    assertThatThrownBy(() -> queue().order(VM, "migrate", TARGET))
        .hasMessageContaining("machine type 'pc-q35-10.0', which the QEMU of node 'node2'");
    var unused = queue().order(VM, "relocate", TARGET);
    published.put(target, "{\"supported\":[\"pc-q35-10.0\"],\"running\":{}}");
    unused = queue().order(VM, "migrate", TARGET);
    assertThat(directory.resolve("ha/crm_commands"))
        .hasContent("relocate vm:100 node2\nmigrate vm:100 node2\n");
  }

  @ParameterizedTest
  @CsvSource({"vm:100, vm:100", "vm:101, 'vm:100,vm:101'"})
  void aStrictRuleOfTheGuestOrOfItsPartnerRefusesTheMoveAndItsCheck(String ruled, String all)
      throws IOException {
    for (String vmid : new String[] {"100", "101"}) {
      write("nodes/node1/qemu-server/" + vmid + ".conf", "memory: 16\n");
      call(Verb.POST, RESOURCES, Map.of("sid", "vm:" + vmid, "state", "stopped"));
    }
    write(
        "ha/manager_status",
        """
        {"node_status":{"node1":"online","node2":"online"},"service_status":{\
        "vm:100":{"node":"node1","state":"stopped","uid":"a"},\
        "vm:101":{"node":"node1","state":"stopped","uid":"b"}}}\
        """);
    String rules =
        "node-affinity: licence\n\tnodes node1\n\tresources "
            + ruled
            + "\n\tstrict %d\n\n"
            + (all.contains(",")
                ? "resource-affinity: pair\n\taffinity positive\n\tresources " + all + "\n"
                : "");
    write("ha/rules.cfg", rules.formatted(1));

    assertThatThrownBy(() -> queue().move(VM, TARGET)).hasMessageContaining("rule 'licence'");
    assertThat(queue().order(VM, "relocate", TARGET).result(Optional.empty()).blockingResources())
        .isEqualTo(queue().checkMove(VM, TARGET).blocking())
        .contains(new HaMoveResult.HaMoveBlocker(ServiceId.parse(ruled), "node-affinity"));
    assertThat(directory.resolve("ha/crm_commands")).doesNotExist();

    write("ha/rules.cfg", rules.formatted(0));
    assertThat(queue().checkMove(VM, TARGET)).isEqualTo(HaRequests.MoveCheck.FREE);
  }

  @Test
  void aRestrictedGroupThatIsNotConvertedYetCountsAsARule() throws IOException {
    write("nodes/node1/qemu-server/100.conf", "memory: 16\n");
    write("ha/groups.cfg", "group: licence\n\tnodes node1\n\trestricted 1\n");
    write("ha/resources.cfg", "vm: 100\n\tgroup licence\n\tstate stopped\n");

    assertThatThrownBy(() -> queue().move(VM, TARGET)).hasMessageContaining("ha-group-licence");
  }

  private CrmCommands queue() {
    GuestModulesWiring guests =
        GuestModulesWiring.unguarded(
            GuestSettings.of(NODE1, directory, directory.resolve("run")),
            new Storages(directory.resolve("storage.cfg"), NODE1),
            ClusterPeers.ALONE,
            Quorum.of(() -> true));
    var obstacles =
        new MigrationObstacles(
            guests.migration.migrationPreconditions,
            guests.migration.containerMigration.conditions(),
            new PublishedMachines(cluster()));
    return new CrmCommands(
        resources, cluster(), new Evacuation(resources.files(), cluster(), obstacles));
  }
}
