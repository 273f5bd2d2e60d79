package org.quorate.dist.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.quorate.dist.remote.Migrations.awaitAbsent;
import static org.quorate.dist.remote.Migrations.awaitEnd;
import static org.quorate.dist.remote.Migrations.cutWhen;
import static org.quorate.dist.remote.Migrations.phases;
import static org.quorate.dist.remote.Migrations.program;
import static org.quorate.dist.remote.Migrations.reaches;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.quorate.testing.Suite;

/** Running VMs migrate between east and west, and keep their memory whatever fails. */
@Tag(Suite.GUESTS)
class RunningVmMigrationTest {
  @RegisterExtension static final SharedClusters SHARED = SharedClusters.paired();
  private static final TwoClusters clusters = SHARED.clusters();
  private static final Site east = clusters.east();
  private static final Site west = clusters.west();

  @AfterEach
  void nothingIsLeft() throws IOException {
    awaitEnd(clusters);
  }

  private static String monitor(Site site, int vmid, String command) throws IOException {
    String path = "/nodes/%s/qemu/%s/monitor".formatted(site.node(), vmid);
    var answer = site.call("POST", path, Map.of("command", command));
    assertThat(answer.path("status").asInt()).as("%s", answer).isEqualTo(200);
    return answer.path("data").asString();
  }

  private static String state(Site site, int vmid) throws IOException {
    String path = "/nodes/%s/qemu/%s/status/current".formatted(site.node(), vmid);
    return site.call("GET", path, Map.of()).at("/data/qmpstatus").asString("none");
  }

  /** Starts a VM, and leaves a mark on its disk and another in a register of its serial port. */
  private static void run(int vmid, String options) throws IOException {
    east.run("qm create " + vmid + " --memory 32 " + options);
    east.run("qm start " + vmid);
    String write = "qemu-io -d /machine/peripheral/scsi0 \"write -P 77 1M 4M\"";
    assertThat(monitor(east, vmid, write)).isBlank();
    assertThat(monitor(east, vmid, "o /b 0x3ff 0x5a")).isBlank();
  }

  private static void run(int vmid) throws IOException {
    run(vmid, "--scsi0 local:0.01,format=raw --serial0 socket");
  }

  private static String disk(Site site, int vmid) throws IOException {
    String value = site.json("qm config " + vmid).path("scsi0").asString();
    return site.run("pvesm path " + value.split(",", -1)[0]).strip();
  }

  private static void assertRuns(Site site, int vmid) throws Exception {
    await().until(() -> !site.json("qm config " + vmid).has("lock"));
    assertThat(state(site, vmid)).isEqualTo("running");
    assertThat(monitor(site, vmid, "i /b 0x3ff")).as("its scratch register").contains("0x5a");
    String disk = disk(site, vmid);
    String format = disk.endsWith("qcow2") ? "qcow2" : "raw";
    program("qemu-io", "-r", "-U", "-f", format, "-c", "read -P 77 1M 4M", disk);
  }

  @Test
  void thereAndBackUnderOtherIds() throws Exception {
    run(
        100,
        "--scsi0 local:0.0625,format=qcow2 --serial0 socket --scsi1 local:0.01"
            + " --ide2 local:cloudinit --tpmstate0 local:1,version=v2.0");
    east.run("qm set 100 --virtio3 local:0.01 --delete scsi1");
    assertThat(east.refusal("qm remote-migrate 100 500 west")).contains("--online");

    String log = east.run("qm remote-migrate 100 500 west --online");

    assertThat(log).contains("unused0: copied", "virtio3: copying", "migration status: completed");
    assertRuns(west, 500);
    assertThat(east.run("qm status 100")).contains("stopped");
    assertThat(east.refusal("qm start 100")).contains("qm unlock 100");
    awaitEnd(clusters);

    west.run("qm remote-migrate 500 101 east --online --delete --bwlimit 8192");

    assertRuns(east, 101);
    awaitAbsent(west, 500);
    east.run("qm stop 101");
  }

  @Test
  void aLinkThatBreaksBeforeTheReleaseLeavesTheVmRunning() throws Exception {
    run(102);
    west.link().cutAfter(1 << 20);

    assertThat(east.refusal("qm remote-migrate 102 west --online"))
        .contains("stays in this cluster");

    assertRuns(east, 102);
    awaitAbsent(west, 102);
    east.run("qm stop 102");
  }

  @Test
  void aRestartOfTheTargetsDaemonBeforeTheReleaseLeavesTheVmRunning() throws Exception {
    run(103);
    long sent = west.link().bytes();
    FutureTask<String> refusal =
        new FutureTask<>(() -> east.refusal("qm remote-migrate 103 west --online --bwlimit 100"));
    Thread.ofPlatform().start(refusal);
    await().until(() -> west.link().bytes() > sent + (200 << 10));
    long qemu = pid(west, 103);

    west.restart();

    assertThat(refusal.get()).contains("stays in this cluster");
    assertRuns(east, 103);
    awaitAbsent(west, 103);
    assertThat(ProcessHandle.of(qemu).flatMap(process -> process.info().command())).isEmpty();
    east.run("qm stop 103");
  }

  private static long pid(Site site, int vmid) throws IOException {
    Path file = site.directory().resolve("run/qemu-server/" + vmid + ".pid");
    return Long.parseLong(Files.readString(file).strip());
  }

  /** The link breaks with the first message after one side has reached the phase. */
  @ParameterizedTest
  @CsvSource({"110, east, releasing", "111, west, accepting|starting|arrived"})
  void aReleasedVmStaysPausedUntilTheTargetAnswersAlsoUnderNewDaemons(
      int vmid, String side, String phase) throws Exception {
    run(vmid);
    Site owner = side.equals("east") ? east : west;
    cutWhen(clusters, () -> phases(owner).stream().anyMatch(now -> now.matches(phase)));

    assertThat(east.refusal("qm remote-migrate " + vmid + " west --online --delete"))
        .contains("cannot run here until");

    assertThat(state(east, vmid)).isEqualTo("postmigrate");
    east.restart();
    west.restart();
    east.refusal("qm resume " + vmid + " --skiplock");
    assertThat(state(east, vmid)).isEqualTo("postmigrate");
    clusters.heal();
    awaitEnd(clusters);
    assertRuns(owner, vmid);
    awaitAbsent(owner.equals(east) ? west : east, vmid);
    owner.run("qm stop " + vmid);
  }

  @Test
  void aVmThatIsKeptHereAlthoughItRunsThereIsReported() throws Exception {
    run(120);
    cutWhen(clusters, () -> reaches(west, "arrived"));
    east.refusal("qm remote-migrate 120 west --online --delete");

    east.run("quorate remote resolve 120 --keep here");
    assertRuns(east, 120);
    west.link().heal();

    await().until(() -> west.json("quorate remote guests").at("/0/both-ran").asInt(0) == 1);
    assertRuns(west, 120);
    east.run("qm stop 120");
    west.run("qm stop 120");
    west.run("qm destroy 120");
  }
}
