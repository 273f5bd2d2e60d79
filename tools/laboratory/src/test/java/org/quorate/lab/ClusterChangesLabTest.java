package org.quorate.lab;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.quorate.lab.cluster.NodeShell;
import org.quorate.lab.plan.LabNode;
import org.quorate.lab.plan.LabPlan;
import org.quorate.testing.Suite;

/** Membership and configuration of a real cluster change while an HA guest runs. */
@Tag(Suite.CLUSTER)
class ClusterChangesLabTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);

  @RegisterExtension
  static final TestLab LAB = new TestLab("changes-state", 3, LIMIT).freshAfterFailure();

  private static final String CONF = "/etc/corosync/corosync.conf";
  private static final LabPlan PLAN = LAB.plan;
  private static final NodeShell SHELL = LAB.shell;
  private static final LabNode NODE1 = LAB.node("node1");
  private static final LabNode NODE3 = LAB.node("node3");
  private static final LabFaults FAULTS = new LabFaults(LAB);
  private static final HaGuest GUEST = new HaGuest(LAB);

  @Test
  @Tag(Suite.SMOKE)
  void theToolsReadLikeThoseThatAdministratorsKnow() {
    assertThat(LAB.run(NODE1, "pvecm", "status"))
        .containsPattern("Quorate:\\s+Yes")
        .containsPattern("Expected votes:\\s+3")
        .contains("Membership information");
    assertThat(LAB.run(NODE1, "pvecm", "nodes")).contains("node1 (local)", "node2", "node3");
    assertThat(LAB.run(NODE1, "ha-manager", "status")).contains("quorum OK");
    assertThat(LAB.run(NODE1, "qm", "list")).isNotNull();
  }

  @Test
  void aFileChangedByMistakeIsTakenBackAndItsHistoryNamesWhoDidIt() {
    String file = "/etc/pve/datacenter.cfg";
    LAB.run(NODE1, "sh", "-c", "echo 'keyboard: de' > " + file);
    LAB.run(NODE3, "sh", "-c", "echo 'keyboard: fr' > " + file);
    LAB.waitFor("node3's change", NODE1, () -> LAB.run(NODE1, "cat", file).contains("fr"));

    List<String> history = LAB.run(NODE1, "quorate", "history", file).lines().toList();
    assertThat(history.get(1)).contains("node3", "root (sh)", "changed, 13 bytes");
    assertThat(history.get(2)).contains("node1", "root (sh)", "13 bytes");
    assertThat(LAB.run(NODE1, "quorate", "history", file, "--diff", "--limit", "1"))
        .contains("-keyboard: de\n+keyboard: fr\n");

    String number = history.get(2).strip().split(" ")[0];
    assertThat(LAB.run(NODE1, "quorate", "history", "datacenter.cfg", "--restore", number))
        .startsWith("Restored datacenter.cfg as it was after change " + number);
    LAB.waitFor("the restored file", NODE3, () -> LAB.run(NODE3, "cat", file).contains("de"));
    assertThat(LAB.run(NODE3, "quorate", "history", file, "--limit", "1"))
        .contains("node1", "root@pam (quorate-api)");
    assertThat(LAB.run(NODE1, "quorate", "clusterfs", "status")).contains("transactions with");
    LAB.run(NODE1, "rm", file);
  }

  /** Corosync refuses a node that has an older corosync.conf. */
  @Test
  void aNodeThatWasOffWhileTheClusterChangedItsConfigurationComesBackByItself() throws IOException {
    LabNode member = GUEST.ensureRunning();
    LabNode away = idleNode(member);
    int old = configVersion(LAB.run(away, "cat", CONF));
    int next = old + 1;
    powerOff(away, member);
    String change =
        "cd /etc/pve && sed 's/config_version: %d$/config_version: %d/' corosync.conf > conf.new"
                .formatted(old, next)
            + " && mv conf.new corosync.conf";
    LAB.run(member, "sh", "-c", change);
    for (LabNode node : FAULTS.others(away)) {
      LAB.waitFor(
          "the new version in Corosync on " + node.name(),
          node,
          () ->
              LAB.run(node, "corosync-cmapctl", "-g", "totem.config_version")
                  .strip()
                  .endsWith("= " + next));
    }
    assertThat(configVersion(Files.readString(Path.of(LAB.paths.disk(away) + CONF))))
        .as("the version on the node that is off")
        .isEqualTo(old);
    FAULTS.powerOn(away);
    FAULTS.awaitAllMembers();
    assertThat(configVersion(LAB.run(away, "cat", CONF))).isEqualTo(next);
    assertThat(configVersion(LAB.run(away, "cat", CONF + ".version-" + old))).isEqualTo(old);
  }

  private static int configVersion(String conf) {
    return Integer.parseInt(find("config_version: (\\d+)", conf));
  }

  /** A node that is neither the guest's nor the HA master: nobody fences it while it boots. */
  private static LabNode idleNode(LabNode host) {
    String master = find("master (node\\d)", LAB.run(host, "ha-manager", "status"));
    return FAULTS.others(host).stream()
        .filter(node -> !node.name().equals(master))
        .findFirst()
        .orElseThrow();
  }

  private static String find(String pattern, String text) {
    Matcher found = Pattern.compile(pattern).matcher(text);
    assertThat(found.find()).as("'%s' in %s", pattern, text).isTrue();
    return found.group(1);
  }

  /** Returns when the remaining nodes accept writes again. */
  private static void powerOff(LabNode node, LabNode member) {
    FAULTS.powerOff(node);
    LAB.waitFor(
        "a writable /etc/pve",
        member,
        () ->
            SHELL
                .command(member, "sh", "-c", "echo > /etc/pve/probe && rm /etc/pve/probe")
                .run()
                .ok());
  }

  @Test
  @DiscardsLab("the node's fence device is gone")
  void aRemovedNodeLeavesNothingBehindStaysOutAndJoinsAnewWithAToken() throws IOException {
    LabNode member = GUEST.ensureRunning();
    LabNode gone = idleNode(member);
    String traces = "ls /etc/pve/nodes; cat /etc/pve/ha/fence.cfg";
    assertThat(LAB.run(member, "sh", "-c", traces)).contains(gone.name());
    powerOff(gone, member);
    String keys = "sha256sum /etc/corosync/authkey /etc/pve/priv/pve-root-ca.key";
    List<String> exposed = LAB.run(member, "sh", "-c", keys).lines().toList();
    var removed =
        SHELL
            .command(member, "pvecm", "delnode", gone.name())
            .within(LIMIT.multipliedBy(3))
            .check();
    assertThat(LAB.run(member, "sh", "-c", keys).lines()).doesNotContainAnyElementsOf(exposed);
    assertThat(LAB.run(member, "sh", "-c", traces)).doesNotContain(gone.name());
    FAULTS.powerOn(gone);
    LAB.waitFor(
        gone.name() + " to say why it stays outside",
        gone,
        () -> SHELL.command(gone, "pvecm", "status").run().err().contains("was removed"));
    var joined =
        SHELL
            .command(gone, "pvecm", "add", "-")
            .reading(LAB.run(member, "pvecm", "join-token"))
            .within(LIMIT)
            .check();
    FAULTS.awaitAllMembers();
    whatItKeptOfTheKeysIsMadeWorthless(member);
  }

  private static void whatItKeptOfTheKeysIsMadeWorthless(LabNode member) {
    String before = LAB.run(member, "cat", "/etc/pve/pve-root-ca.pem");
    LAB.run(member, "pvecm", "updatecerts", "--renew-authority");
    assertThat(LAB.run(member, "cat", "/etc/pve/pve-root-ca.pem"))
        .containsOnlyOnce("BEGIN CERTIFICATE")
        .isNotEqualTo(before);
    for (LabNode node : PLAN.nodes()) {
      assertThat(LAB.run(member, "pvesh", "get", "/nodes/" + node.name() + "/status"))
          .contains("uptime");
    }
  }

  @Test
  @DiscardsLab("the links are not the lab's any more")
  void linksMoveWhileTheRingStays() throws IOException {
    GUEST.ensureRunning();
    FAULTS.awaitLinks();
    String ring = ring();
    LAB.run(NODE1, "pvecm", "link", "add", "2", "--network", "10.70.3.0/24");
    LAB.run(NODE1, "pvecm", "link", "change", "1", "--network", "10.70.2.0/24");
    LAB.run(NODE3, "pvecm", "link", "remove", "0");
    assertThat(LAB.run(NODE1, "pvecm", "link", "list"))
        .containsPattern("1 +node3 +10.70.2.3 +yes")
        .containsPattern("2 +node3 +10.70.3.3 +yes")
        .doesNotContain("10.70.0.", "10.70.1.");
    assertThat(ring()).as("no node was lost for a moment").isEqualTo(ring);
  }

  private static String ring() {
    return LAB.run(NODE1, "pvecm", "status")
        .lines()
        .filter(line -> line.startsWith("Ring ID:"))
        .findFirst()
        .orElseThrow();
  }
}
