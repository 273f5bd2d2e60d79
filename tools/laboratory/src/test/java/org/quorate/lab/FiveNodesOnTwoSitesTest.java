package org.quorate.lab;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.quorate.lab.cluster.Witness;
import org.quorate.lab.heartbeat.DiskRecord;
import org.quorate.lab.plan.LabNode;
import org.quorate.lab.plan.Network;
import org.quorate.lab.report.LabFailure;
import org.quorate.testing.Suite;

/**
 * The commands of docs/start/two-sites.md build a cluster that tolerates the loss of a site. Each
 * scenario begins with both sites and the witness healthy and an HA guest running on Ceph.
 */
@Tag(Suite.SITES)
class FiveNodesOnTwoSitesTest {
  private static final Duration LIMIT = Duration.ofMinutes(6);

  @RegisterExtension
  static final TestLab LAB = new TestLab("two-sites-state", 6, LIMIT).freshAfterFailure();

  private static final LabNode NODE1 = LAB.node("node1");
  private static final LabNode NODE4 = LAB.node("node4");
  private static final LabNode WITNESS = LAB.node("node6");
  private static final List<LabNode> EAST = LAB.plan.nodes().subList(0, 3);
  private static final List<LabNode> WEST = LAB.plan.nodes().subList(3, 5);
  private static final RecordOnCeph RECORD = new RecordOnCeph(LAB);
  private static final LabFaults FAULTS = new LabFaults(LAB);

  /** In what {@code ha-manager forecast} prints. */
  private static final Pattern FORECAST = Pattern.compile("vm:100 .*? on (node[1-9]):");

  private static boolean says(LabNode node, String expected, String... argv) {
    return LAB.shell.command(node, argv).within(LIMIT).run().out().contains(expected);
  }

  /** The node to which the forecast says the guest fails over when a site is lost. */
  private static String forecast(LabNode node, String site) {
    // A node that has just rebooted reports Ceph as unreachable, and is eligible a moment later.
    LAB.waitFor(
        "every node to reach Ceph",
        node,
        () -> !LAB.run(node, "ha-manager", "why", "vm:100").contains("cannot reach storage"));
    String told = LAB.run(node, "ha-manager", "forecast", "--lose", site);
    LAB.progress.say(told + LAB.run(node, "ha-manager", "why", "vm:100"));
    Matcher place = FORECAST.matcher(told);
    assertThat(place.find()).as(told).isTrue();
    return place.group(1);
  }

  /**
   * Checks that after a site failure the guest runs at the forecast node's site, and never ran on
   * two nodes at once. Ceph pauses meanwhile, and the guest goes to the first node that reaches it
   * again.
   */
  private static void runsAgain(LabNode survivor, String place, String boot) throws IOException {
    List<LabNode> site = EAST.contains(LAB.node(place)) ? EAST : WEST;
    assertThat(site).contains(survivor);
    LAB.waitFor(
        "the guest at the site of " + place,
        survivor,
        () -> {
          String status = LAB.shell.command(survivor, "ha-manager", "status").run().out();
          return site.stream()
              .anyMatch(node -> status.contains("vm:100 (" + node.name() + ", started)"));
        });
    LAB.waitFor("its new boot's record", survivor, () -> RECORD.anotherBoot(survivor, boot));
    assertThat(RECORD.read(survivor).violations()).isZero();
  }

  private static void everybodyIsBack() {
    try {
      awaitEverybody();
    } catch (LabFailure failure) {
      String state = "ceph status; ceph health detail; ceph osd dump";
      LAB.progress.say(LAB.shell.command(NODE4, "sh", "-c", state).run().out());
      throw failure;
    }
  }

  private static void awaitEverybody() {
    LAB.waitFor(
        "the witness's votes", NODE1, () -> says(NODE1, "Total votes:      9", "pvecm", "status"));
    LAB.waitFor(
        "all monitors and disks of Ceph",
        NODE1,
        () ->
            says(NODE1, "[0,1,2,3,4]", "ceph", "--connect-timeout", "10", "quorum_status")
                && says(NODE1, "4 up", "ceph", "--connect-timeout", "10", "osd", "stat"));
    LAB.waitFor(
        "both sites' copies",
        NODE1,
        () ->
            says(
                NODE1,
                "\ndegraded_stretch_mode 0",
                "ceph",
                "--connect-timeout",
                "10",
                "osd",
                "dump"));
    LAB.waitFor("all nodes", NODE1, () -> !says(NODE1, " lost (", "ha-manager", "status"));
    LAB.awaitNoHolds();
  }

  /** Migrates the guest to the site unless it runs there. */
  private static void placeGuestAt(List<LabNode> site) {
    if (!site.contains(LAB.guest().host().orElseThrow())) {
      String name = site.getFirst().name();
      LAB.run(NODE1, "ha-manager", "migrate", "vm:100", name);
      LAB.waitFor(
          "the guest on " + name,
          NODE1,
          () -> says(NODE1, "vm:100 (" + name + ", started)", "ha-manager", "status"));
    }
  }

  @BeforeEach
  void aGuestRunsOnTwoSites() throws IOException {
    if (LAB.guest().host().isEmpty()) {
      theGuidesCommandsBuildTheCluster();
      LAB.guest().create(NODE4, "ceph-pool");
      LAB.guest().makeHighlyAvailable(NODE4);
      LAB.waitFor("the guest's record", NODE1, () -> RECORD.later(NODE1, 0));
      everybodyIsBack();
    }
  }

  private static void theGuidesCommandsBuildTheCluster() throws IOException {
    Witness witness = new Witness(LAB.paths, NODE1, WITNESS);
    LAB.progress.step("node6 leaves and is the witness", () -> witness.make(""));
    TypedLines.type(LAB, "two-sites.md", 28, witness::paste);
    assertThat(LAB.run(NODE1, "pveceph", "stretch", "status")).contains("Stretch mode is enabled");
    LAB.run(NODE4, "ha-manager", "remove", "vm:200");
    LAB.run(NODE4, "qm", "stop", "200");
  }

  @Test
  void nobodyMissesTheWitness() throws IOException {
    placeGuestAt(WEST);
    DiskRecord before = RECORD.read(NODE1);
    Sites.part(EAST, List.of(WITNESS));
    DiskRecord parted = RECORD.read(NODE4);
    LAB.waitFor("its next records", NODE4, () -> RECORD.later(NODE4, parted.counter() + 100));
    Sites.join();
    FAULTS.cutPower(WITNESS);
    DiskRecord then = RECORD.read(NODE4);
    LAB.waitFor("its next records", NODE4, () -> RECORD.later(NODE4, then.counter() + 100));
    assertThat(RECORD.read(NODE4).boot()).isEqualTo(before.boot());
    assertThat(LAB.run(NODE1, "pvecm", "status")).contains("Quorate:          Yes");
    FAULTS.powerOn(WITNESS);
    everybodyIsBack();
  }

  @Test
  void anotherMachineTakesThePlaceOfTheWitness() {
    LAB.run(
        WITNESS,
        "bash",
        "-ec",
        "systemctl stop ceph-mon@tiebreaker; rm -r /etc/ceph/ceph.conf /var/lib/ceph/mon/*");
    LAB.waitFor(
        "Ceph's own loss of it",
        NODE1,
        () -> says(NODE1, "\"quorum\":[0,1,2,3]", "ceph", "quorum_status"));
    String address = WITNESS.address(Network.STORAGE);
    new Witness(LAB.paths, NODE1, WITNESS)
        .paste(LAB.run(NODE1, "pveceph", "stretch", "tiebreaker", address, "--manual"));
    LAB.waitFor(
        "the new monitor",
        NODE1,
        () -> says(NODE1, "\"quorum\":[0,1,2,3,4]", "ceph", "quorum_status"));
  }

  @Test
  void theLargerSiteGoesOnWithoutTheLinkBetweenThem() throws IOException {
    placeGuestAt(WEST);
    String place = forecast(NODE1, "west");
    String boot = RECORD.read(NODE1).boot();
    Sites.part(EAST, WEST);
    runsAgain(NODE1, place, boot);
    Sites.join();
    everybodyIsBack();
    assertThat(RECORD.read(NODE1).violations()).isZero();
  }

  @Test
  void theSmallerSiteGoesOnWithoutTheLargerOne() throws IOException {
    placeGuestAt(EAST);
    String place = forecast(NODE4, "east");
    String boot = RECORD.read(NODE4).boot();
    Sites.part(EAST, List.of(NODE4, LAB.node("node5"), WITNESS));
    EAST.forEach(FAULTS::cutPower);
    runsAgain(NODE4, place, boot);
    Sites.join();
    EAST.forEach(FAULTS::powerOn);
    everybodyIsBack();
  }

  @Test
  void theLargerSiteGoesOnWithoutTheSmallerOne() throws IOException {
    placeGuestAt(WEST);
    String place = forecast(NODE1, "west");
    String boot = RECORD.read(NODE1).boot();
    Sites.part(WEST, List.of(NODE1, LAB.node("node2"), LAB.node("node3"), WITNESS));
    WEST.forEach(FAULTS::cutPower);
    runsAgain(NODE1, place, boot);
    Sites.join();
    WEST.forEach(FAULTS::powerOn);
    everybodyIsBack();
  }
}
