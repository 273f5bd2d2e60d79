package org.quorate.dist.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.quorate.testing.Suite;
import tools.jackson.databind.JsonNode;

/** Recovery plans between two whole daemons, with real QEMU. Each test has its own guests. */
@Tag(Suite.GUESTS)
class RecoveryPlanTest {
  private static final Duration LIMIT = Duration.ofMinutes(2);

  /** The VMs have no operating system that could shut down. */
  private static final String FORCE = " --force-stop --shutdown-timeout 1";

  @RegisterExtension static final SharedClusters SHARED = SharedClusters.paired();
  private static final TwoClusters clusters = SHARED.clusters();
  private static final Site east = clusters.east();
  private static final Site west = clusters.west();

  /** A running VM with a replica. */
  private static void replicated(int vmid, String options) throws IOException {
    east.run(
        "qm create "
            + vmid
            + " --memory 32 --kvm 0 --vga none --scsi0 local:0.008,format=raw "
            + options);
    east.run("qm start " + vmid);
    write(east, vmid, 1);
    east.run("quorate remote sync " + vmid + " west");
  }

  private static void plan(String name, String options) throws IOException {
    east.run("quorate recovery create " + name + " --remote west " + options);
    await()
        .atMost(LIMIT)
        .until(() -> east.json("quorate recovery show " + name).path("delivered").asInt() == 1);
  }

  private static void write(Site site, int vmid, int pattern) throws IOException {
    for (String command : List.of("write -P " + pattern + " 0 64k", "flush")) {
      String line = "qemu-io -d /machine/peripheral/scsi0 \"" + command + "\"";
      JsonNode answer =
          site.call(
              "POST",
              "/nodes/" + site.node() + "/qemu/" + vmid + "/monitor",
              Map.of("command", line));
      assertThat(answer.path("status").asInt()).as(answer.toString()).isEqualTo(200);
    }
  }

  private static int firstByte(Site site, int vmid) throws IOException {
    String volume =
        site.run("qm config " + vmid).replaceFirst("(?s).*scsi0: local:([^,\\n]+).*", "$1");
    try (InputStream disk = Files.newInputStream(site.storage().resolve("images/" + volume))) {
      return disk.read();
    }
  }

  private static List<String> states(JsonNode result) {
    return result
        .path("guests")
        .valueStream()
        .map(guest -> guest.path("state").asString())
        .toList();
  }

  @Test
  void guestsSwitchOverAndFailBackWithTheirLastWrites() throws IOException {
    replicated(100, "--name web --startup order=2");
    replicated(101, "--name db --startup order=1");
    east.run("qm stop 100");
    plan("shop", "--guests 100,101");
    write(east, 101, 2);

    assertThat(east.refusal("quorate recovery switchover shop --shutdown-timeout 1"))
        .contains("the switchover of recovery plan 'shop' failed");
    assertThat(east.run("qm status 101")).contains("running");
    assertThat(west.refusal("quorate recovery switchover shop")).contains("on remote 'east'");

    assertThat(states(east.json("quorate recovery switchover shop" + FORCE)))
        .containsExactly("stopped", "started");
    assertThat(firstByte(west, 101)).isEqualTo(2);
    assertThat(east.refusal("qm start 101")).contains("west");
    write(west, 101, 3);

    JsonNode failback = west.json("quorate recovery failback shop" + FORCE);
    assertThat(states(failback)).containsExactly("stopped", "started");
    assertThat(failback.path("bytes").asLong()).isLessThan(1 << 20);
    assertThat(firstByte(east, 101)).isEqualTo(3);
    assertThat(east.run("quorate recovery show shop")).contains("failback at", "switchover at");
    east.run("quorate remote sync 101 west");
  }

  @Test
  void aTestKeepsAndRemovesItsCopiesAndAFailedOneIsAFinding() throws IOException {
    replicated(200, "--name mail");
    plan("mail", "--guests 200");

    assertThat(states(west.json("quorate recovery test mail --keep 5"))).containsExactly("started");
    int copy = west.json("quorate recovery show mail").path("copies").path(0).asInt();
    assertThat(firstByte(west, copy)).isEqualTo(1);
    east.run("quorate remote sync 200 west");
    west.run("quorate recovery test mail --cleanup");
    assertThat(west.storage().resolve("images/" + copy + "/vm-" + copy + "-disk-0.raw"))
        .doesNotExist();

    east.run("quorate recovery set mail --ready 200=agent --timeout 1");
    await().atMost(LIMIT).until(() -> west.run("quorate recovery show mail").contains("agent"));
    assertThat(west.refusal("quorate recovery test mail")).contains("did not pass the check agent");
    assertThat(west.run("qm list")).doesNotContain("mail");
    assertThat(west.run("quorate recovery list")).contains("failed");
    await()
        .atMost(LIMIT)
        .until(() ->
            west.attempt("quorate doctor")
                .toString()
                .contains("the last test of recovery plan 'mail' failed"));
  }

  @Test
  void aFailoverNeedsOnlyAConfirmationAndIsFailedBack() throws IOException {
    replicated(300, "--name files");
    plan("files", "--guests 300");
    write(east, 300, 2);
    assertThat(west.refusal("quorate recovery failover files"))
        .contains("remote 'east' answers", "add --yes");
    clusters.cut();
    east.run("qm stop 300");

    assertThat(west.run("quorate recovery failover files --yes")).contains("does not answer");
    assertThat(firstByte(west, 300)).isEqualTo(1);
    write(west, 300, 3);
    west.run("quorate recovery failover files --yes");

    clusters.heal();
    west.run("quorate recovery failback files" + FORCE);
    assertThat(firstByte(east, 300)).isEqualTo(3);
    assertThat(east.run("qm status 300")).contains("running");
  }

  @Test
  void aGuestReturnsFromItsReleasedDisksIfNoPointHasArrived() throws IOException {
    replicated(400, "--name wiki");
    plan("wiki", "--guests 400");
    write(east, 400, 2);
    east.link().cut();

    east.run("quorate recovery switchover wiki" + FORCE);
    assertThat(east.refusal("qm set 400 --scsi1 local:0.001")).contains("locked (switchover)");
    west.run("qm stop 400");
    east.run("quorate recovery failover wiki --yes");

    assertThat(firstByte(east, 400)).isEqualTo(2);
    assertThat(east.run("qm status 400")).contains("running");
    east.run("qm stop 400");
  }

  @Test
  void allKindsOfDisksKeepTheirFormatsAndSnapshotsAwaitTheFailback() throws IOException {
    east.run(
        "qm create 500 --scsi0 local:0.008,format=qcow2 --scsi1 local:0.001,format=qcow2 --bios ovmf --efidisk0 local:1,format=qcow2 --ide2 local:cloudinit,format=qcow2");
    east.run("qm snapshot 500 before");
    east.run("qm set 500 --tpmstate0 local:1");
    east.run("quorate remote sync 500 west");
    plan("disks", "--guests 500");

    east.run("quorate recovery switchover disks");
    assertThat(west.run("qm config 500")).containsPattern("tpmstate0: .*raw");
    west.run("qm set 500 --delete tpmstate0,scsi1 --scsi2 local:0.001,format=qcow2");
    west.run("qm resize 500 scsi0 16M");
    west.run("qm snapshot 500 there");
    west.run("quorate recovery failback disks");

    assertThat(east.run("qm config 500"))
        .containsPattern("scsi0: .*qcow2,size=16M")
        .containsPattern("scsi2: .*qcow2")
        .contains("unused0", "unused1")
        .doesNotContain("scsi1", "lock");
    east.run("qm snapshot 500 after");
    east.run("qm rollback 500 before");
  }

  @Test
  void scheduledSyncsLeaveAGuestToItsSwitchover() throws IOException {
    east.run("qm create 600 --scsi0 local:0.001");
    east.run("qm create 601 --scsi0 local:0.001");
    east.run("qm set 600 --lock switchover");

    east.run("quorate remote replicate west --guests 600,601 --schedule yearly");

    await().atMost(LIMIT).until(() -> west.attempt("quorate remote points 601").exit() == 0);
    assertThat(east.etcPve().resolve("remote-replication/600")).doesNotExist();
  }
}
