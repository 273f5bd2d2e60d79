package org.quorate.api.qemu;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.quorate.api.ApiException;
import org.quorate.api.NodeForwarder;
import org.quorate.guest.StartObstacle;
import org.quorate.guest.moving.Migration;
import org.quorate.guest.moving.MigrationId;
import org.quorate.migration.StreamOptions;
import org.quorate.migration.nodes.Arrival;
import org.quorate.migration.nodes.DiskRequest;
import org.quorate.migration.nodes.StreamAddress;
import org.quorate.migration.nodes.TargetNode;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.vm.qemu.DeviceTopology;
import org.quorate.vm.qemu.RunningHardware;

/** Tests how a migration source handles arbitrary answers of the target node. */
class RemoteTargetNodeTest {
  private static final NodeName NODE2 = new NodeName("node2");
  private static final Migration MIGRATION =
      new Migration(new VmId(100), MigrationId.of(1), new NodeName("node1"));
  private static final RunningHardware HARDWARE =
      new RunningHardware("pc-i440fx-7.2", false, 98_312);

  private final List<String> calls = new ArrayList<>();

  private TargetNode answering(@Nullable Object answer) {
    return target((node, request) -> {
      calls.add(request.verb() + " " + request.path() + " " + request.parameters());
      return answer;
    });
  }

  private static TargetNode target(NodeForwarder others) {
    return new RemoteTargetNode(NODE2, others);
  }

  @Test
  void theCallsCarryTheMigrationsId() throws IOException {
    TargetNode node = answering(Map.of("address", "10.0.0.2", "port", 60_001));
    assertThat(node.prepare(MIGRATION, HARDWARE, StreamOptions.USUAL))
        .isEqualTo(new StreamAddress("10.0.0.2", 60_001));
    node.tell(MIGRATION);
    assertThat(answering(Map.of("state", "running")).resume(MIGRATION))
        .isEqualTo(TargetNode.Resumption.RUNNING);
    assertThat(answering(Map.of("gone", 1)).drop(MIGRATION)).isTrue();
    assertThat(calls)
        .containsExactly(
            "POST /nodes/node2/qemu/100/incoming {source=node1, machine=pc-i440fx-7.2, kvm=0,"
                + " memory=98312, id=0000000000000001}",
            "PUT /nodes/node2/qemu/100/incoming {id=0000000000000001}",
            "POST /nodes/node2/qemu/100/incoming/resume {id=0000000000000001}",
            "DELETE /nodes/node2/qemu/100/incoming {id=0000000000000001}");
  }

  @Test
  void aTargetOfAnEarlierReleaseGetsItsDisksWithoutAConfirmation() throws IOException {
    TargetNode earlier =
        target((node, request) -> {
          if (request.parameters().containsKey("confirms")) {
            throw ApiException.parameter("confirms", Message.verbatim("unknown property"));
          }
          if (request.path().endsWith("/confirm")) {
            throw new ApiException(501, Message.verbatim("not implemented"));
          }
          calls.add(request.path() + " " + request.parameters());
          return null;
        });

    earlier.allocateDisks(
        MIGRATION, new TreeMap<>(Map.of("scsi0", new DiskRequest(512, Optional.empty()))));
    earlier.confirmDisks(MIGRATION);

    assertThat(calls)
        .containsExactly(
            "/nodes/node2/qemu/100/incoming/disks {source=node1, disks=scsi0=512, id=0000000000000001}");
    TargetNode refusing =
        target((node, request) -> {
          throw ApiException.failed(Message.verbatim("not all volumes have arrived"));
        });
    assertThatThrownBy(() -> refusing.confirmDisks(MIGRATION))
        .hasMessageContaining("not all volumes");
  }

  @Test
  void onlyAnEmptyListMeansThatNothingKeepsTheGuestFromStarting() throws IOException {
    VmId vmid = MIGRATION.vmid();
    assertThat(answering(Map.of("obstacles", List.of())).startObstacles(vmid)).isEmpty();
    Map<String, String> later = Map.of("kind", "of-a-later-release", "name", "x", "text", "no x");
    assertThat(answering(Map.of("obstacles", List.of(later))).startObstacles(vmid))
        .containsExactly(
            new StartObstacle(StartObstacle.Kind.MACHINE, "x", Message.verbatim("no x")));
    assertThatThrownBy(() -> answering(Map.of()).startObstacles(vmid))
        .isInstanceOf(IOException.class);
  }

  @Test
  void whatTheGuestsCardsWereToldGoesAlong() throws IOException {
    RunningHardware jumbo =
        new RunningHardware(
            "pc-i440fx-7.2",
            false,
            98_312,
            Map.of("net0", 9000, "net1", 70),
            DeviceTopology.parse("generation=2,dimms=512"));
    answering(Map.of("address", "10.0.0.2", "port", 60_001))
        .prepare(MIGRATION, jumbo, StreamOptions.USUAL);
    assertThat(calls)
        .singleElement()
        .asString()
        .contains("mtus=net0=9000,net1=70,", "arrangement=generation=2,dimms=512,");
    assertThat(MigrationTargetMethods.mtus("net0=9000,net1=70")).isEqualTo(jumbo.mtus());
    assertThatThrownBy(() -> MigrationTargetMethods.mtus("net0=9000,exec"))
        .isInstanceOf(ApiException.class);
  }

  @Test
  void aTargetIsAskedAboutTheRunningHardwareAndAnEarlierReleaseCannotTell() throws IOException {
    Arrival arrival = new Arrival(HARDWARE, Set.of("scsi0"), Optional.empty(), true);
    VmId vmid = MIGRATION.vmid();
    assertThat(answering(Map.of("missing", List.of("no"))).arrivalObstacles(vmid, arrival))
        .hasValue(List.of(Message.verbatim("no")));
    assertThat(calls)
        .containsExactly(
            "GET /nodes/node2/qemu/100/quorate/obstacles {machine=pc-i440fx-7.2, kvm=0,"
                + " memory=98312, copied=scsi0}");
    TargetNode earlier =
        target((node, request) -> {
          if (request.parameters().containsKey("kvm")) {
            throw ApiException.parameter(
                "kvm", Message.verbatim("property is not defined in schema"));
          }
          return List.of(Map.of("id", "pc-q35-7.2"));
        });
    assertThat(earlier.arrivalObstacles(vmid, arrival)).isEmpty();
    assertThat(earlier.machineTypes()).containsExactly("pc-q35-7.2");
    TargetNode broken =
        target((node, request) -> {
          throw ApiException.failed(Message.verbatim("QEMU is missing"));
        });
    assertThatThrownBy(() -> broken.arrivalObstacles(vmid, arrival)).hasMessage("QEMU is missing");
  }

  /** The source frees its copies of a migrated VM's disks if the target lacks nothing. */
  @Test
  void aTargetsFailureIsNotTakenForLackingNothing() throws IOException {
    TargetNode broken =
        target((node, request) -> {
          throw ApiException.failed(Message.verbatim("the storage hangs"));
        });
    assertThatThrownBy(() -> broken.obstacles(MIGRATION.vmid(), false))
        .isInstanceOf(IOException.class)
        .hasMessage("the storage hangs");
  }

  @Test
  void theCpuIsReadOffTheNodesStatus() throws IOException {
    assertThat(answering(Map.of("cpuinfo", Map.of("flags", "fpu avx2"))).cpuFlags())
        .containsExactlyInAnyOrder("fpu", "avx2");
    assertThat(calls).containsExactly("GET /nodes/node2/status {}");
    assertThat(answering(Map.of("cpuinfo", 1)).cpuFlags()).isEmpty();
  }

  @Test
  void anUntrueOrStrangeAnswerIsUnknown() {
    for (Object strange :
        List.of("x", 1, Map.of(), Map.of("address", "exec:rm", "port", 60_000, "state", "x"))) {
      TargetNode node = answering(strange);
      assertThatThrownBy(() -> node.prepare(MIGRATION, HARDWARE, StreamOptions.USUAL))
          .isInstanceOf(IOException.class);
      assertThatThrownBy(() -> node.obstacles(MIGRATION.vmid(), false))
          .isInstanceOf(IOException.class);
      assertThatThrownBy(() -> node.resume(MIGRATION)).isInstanceOf(IOException.class);
      assertThatThrownBy(() -> node.drop(MIGRATION)).isInstanceOf(IOException.class);
    }
  }

  @Test
  void aNodeOfAnEarlierReleaseEncryptsWhatNeedNotBe() throws IOException {
    TargetNode earlier =
        target((node, request) -> {
          calls.add(request.parameters().getOrDefault("encrypted", "unsaid"));
          if (request.parameters().containsKey("encrypted")) {
            throw ApiException.parameter(
                "encrypted", Message.verbatim("property is not defined in schema"));
          }
          return Map.of("address", "10.0.0.2", "port", 60_000);
        });
    StreamOptions plain = new StreamOptions(Optional.empty(), false, false, false);
    assertThat(earlier.prepare(MIGRATION, HARDWARE, plain).encrypted()).isTrue();
    assertThat(calls).containsExactly("0", "unsaid");
    Map<String, Object> today = Map.of("address", "10.0.0.2", "port", 60_000, "encrypted", 0);
    assertThat(answering(today).prepare(MIGRATION, HARDWARE, plain).encrypted()).isFalse();
  }

  @Test
  void multifdIsUsedOnlyIfTheTargetAcceptsIt() throws IOException {
    TargetNode earlier =
        target((node, request) -> {
          for (String unknown : List.of("multifd", "encrypted")) {
            if (request.parameters().containsKey(unknown)) {
              throw ApiException.parameter(
                  unknown, Message.verbatim("property is not defined in schema"));
            }
          }
          return Map.of("address", "10.0.0.2", "port", 60_000);
        });
    StreamOptions offer = new StreamOptions(Optional.empty(), false, false, false, true, false);
    assertThat(earlier.prepare(MIGRATION, HARDWARE, offer))
        .isEqualTo(new StreamAddress("10.0.0.2", 60_000, true, false));
    for (int accepted : List.of(0, 1)) {
      TargetNode today =
          answering(Map.of("address", "10.0.0.2", "port", 60_000, "multifd", accepted));
      assertThat(today.prepare(MIGRATION, HARDWARE, offer).multifd()).isEqualTo(accepted == 1);
    }
    assertThat(calls).hasSize(2).allMatch(call -> call.contains("multifd=1"));
  }

  @Test
  void aRefusalIsSurelyNotDoneAndSilenceIsUnknown() {
    TargetNode no =
        target((node, request) -> {
          throw ApiException.failed(Message.verbatim("bridge 'vmbr1' does not exist on this node"));
        });
    assertThatThrownBy(() -> no.prepare(MIGRATION, HARDWARE, StreamOptions.USUAL))
        .isInstanceOf(Refused.class)
        .hasMessage("bridge 'vmbr1' does not exist on this node");
    TargetNode silent =
        target((node, request) -> {
          throw new ApiException(596, Message.verbatim("node2: Connection timed out"));
        });
    assertThatThrownBy(() -> silent.drop(MIGRATION)).isInstanceOf(IOException.class);
  }
}
