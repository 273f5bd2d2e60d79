package org.quorate.dist.remote;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.quorate.guest.belongings.Belonging;
import org.quorate.guest.belongings.GuestOperation;
import org.quorate.model.GuestType;
import org.quorate.testing.Seeds;
import org.quorate.testing.Suite;

/** Each operation keeps what the table says, of a VM and a container that have everything. */
@Tag(Suite.CONTAINERS)
class GuestOperationsTest {

  @RegisterExtension static final SharedClusters SHARED = SharedClusters.paired();
  @RegisterExtension static final Bridges BRIDGES = new Bridges(EquippedGuest.ALL_BRIDGES);

  /** They hold the containers, whose volumes have no snapshots in a directory. */
  private static final List<String> BTRFS = List.of("btrfs1", "btrfs2");

  @BeforeAll
  static void prepare() throws IOException, InterruptedException {
    EquippedGuest.prepare(SHARED.clusters().east(), SHARED.clusters().west(), "local");
    Site east = SHARED.clusters().east();
    for (String storage : BTRFS) {
      String script = "truncate -s 1G $0.img && mkfs.btrfs -q $0.img && mount -m $0.img $0";
      ObservedGuest.program("sh", "-c", script, east.storage(storage).toString());
      east.run(
          "pvesm add btrfs %s --content rootdir --path %s"
              .formatted(storage, east.storage(storage)));
    }
    east.run("quorate remote set west --storage local,btrfs1,btrfs2");
  }

  @AfterAll
  static void unmount() throws IOException, InterruptedException {
    for (String storage : BTRFS) {
      ObservedGuest.program(
          "umount", "--lazy", SHARED.clusters().east().storage(storage).toString());
    }
  }

  @Test
  void aHibernatedVmIsNeitherCopiedNorChanged() throws Exception {
    Site east = SHARED.clusters().east();
    east.run("qm create 300 --memory 32 --kvm 0 --vga none --scsi0 local:0.002,format=qcow2");
    east.run("qm create 301");
    east.run("qm snapshot 300 earlier");
    east.run("vzdump 300 --storage local");
    String backup =
        east.json("pvesh get /nodes/east1/storage/local/content --content backup --vmid 300")
            .path(0)
            .path("volid")
            .asString();
    east.run("qm start 300");
    east.run("qm suspend 300 --todisk 1");
    ObservedGuest guest = new ObservedGuest(east, GuestType.VM, 300);
    var before = guest.parts();
    assertThat(before).containsKey(Belonging.SAVED_MEMORY);

    for (String command :
        List.of(
            "qm clone 300 302 --full 1",
            "qm template 300",
            "qm snapshot 300 later",
            "qm rollback 300 earlier",
            "vzdump 300 --storage local",
            "qmrestore " + backup + " 300 --force 1",
            "qm disk move 300 scsi0 second",
            "qm disk move 300 scsi0 --target-vmid 301",
            "qm remote-migrate 300 west",
            "quorate remote sync 300 west",
            "qm destroy 300")) {
      assertThat(east.refusal(command)).as(command).containsPattern("lock|hibernated");
      assertThat(guest.parts()).as("after %s", command).isEqualTo(before);
    }
  }

  private static GuestJourney journey(GuestType type, int vmid) throws IOException {
    return new GuestJourney(
        SHARED.clusters().east(),
        SHARED.clusters().west(),
        type == GuestType.VM
            ? new EquippedGuest.Storages("local", "second", "local")
            : new EquippedGuest.Storages("btrfs1", "btrfs2", "local"),
        type,
        vmid + type.ordinal(),
        Seeds.ofRun());
  }

  @ParameterizedTest
  @EnumSource(GuestType.class)
  void eachOperationKeepsWhatTheTableSays(GuestType type) throws Exception {
    GuestJourney journey = journey(type, 200);
    for (GuestOperation operation : journey.operations()) {
      journey.run(operation);
    }
    for (int format = 0; format < 2; format++) {
      journey.run(GuestOperation.RESTORE);
      journey.run(GuestOperation.RESTORE_OVER);
    }
  }

  @ParameterizedTest
  @EnumSource(GuestType.class)
  void eachPairOfOperationsKeepsItToo(GuestType type) throws Exception {
    GuestJourney journey = journey(type, 230);
    OperationPairs.run(
        GuestOperationsTest.class,
        OperationPairs.circuit(journey.operations(), (_, _) -> true),
        journey::run);
  }

  @ParameterizedTest
  @EnumSource(GuestType.class)
  @Tag(Suite.SMOKE)
  void aShortSequence(GuestType type) throws Exception {
    List<GuestOperation> sequence =
        new ArrayList<>(
            List.of(GuestOperation.CLONE, GuestOperation.RESTORE_OVER, GuestOperation.SWITCHOVER));
    Collections.shuffle(sequence, new Random(Seeds.ofRun()));
    OperationPairs.run(GuestOperationsTest.class, sequence, journey(type, 240)::run);
  }

  @ParameterizedTest
  @EnumSource(GuestType.class)
  void whatTheTableCallsRefusedIs(GuestType type) throws Exception {
    GuestJourney journey = journey(type, 210);
    journey.requireRefusals(GuestOperation.TEMPLATE, "%s template %d");
    journey.requireRefusals(GuestOperation.REMOTE_MIGRATION, "%s remote-migrate %d west");
    journey.requireRefusals(GuestOperation.SWITCHOVER, "quorate remote sync %2$d west");
  }

  @ParameterizedTest
  @EnumSource(GuestType.class)
  void aRoundTripAfterARoundTripHasTheChangesBetweenThem(GuestType type) throws Exception {
    GuestJourney journey = journey(type, 220);
    for (int trip = 0; trip < 3; trip++) {
      journey.run(GuestOperation.SWITCHOVER);
      journey.run(trip == 1 ? GuestOperation.RESTORE_OVER : GuestOperation.DISK_MOVE);
    }
  }
}
