package org.quorate.lab;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.quorate.lab.plan.LabNode;
import org.quorate.lab.process.Command;
import org.quorate.testing.Suite;
import tools.jackson.databind.JsonNode;

/**
 * Each fault reaches a mailbox and a webhook once, and fires and clears a shipped Prometheus rule.
 */
@Tag(Suite.MONITORING)
@Timeout(value = 25, unit = TimeUnit.MINUTES)
class MonitoringLabTest {
  @RegisterExtension
  static final TestLab LAB = new TestLab("lab-monitoring", 3, Duration.ofMinutes(4));

  private static final String MAILBOX = "admin@example.org";
  private static final String SECRET = "s3cret-of-the-hook";
  private static final String WEBHOOK = "/hook/" + SECRET;
  private static final LabNode NODE1 = new LabNode(1);
  private static final LabNode NODE2 = new LabNode(2);
  private static final LabNode NODE3 = new LabNode(3);
  private static final LabFaults FAULTS = new LabFaults(LAB);
  private static MonitoringServers servers;

  /** The number of mails before the current step. */
  private int earlier;

  @BeforeAll
  static void setUpMonitoring() throws IOException {
    LAB.run(NODE1, "pveum", "user", "add", "prometheus@pve");
    LAB.run(
        NODE1, "pveum", "acl", "modify", "/", "--users", "prometheus@pve", "--roles", "PVEAuditor");
    String token =
        LabFencing.JSON
            .readTree(
                LAB.run(
                    NODE1,
                    "pveum",
                    "user",
                    "token",
                    "add",
                    "prometheus@pve",
                    "scrape",
                    "--privsep",
                    "0",
                    "--output-format",
                    "json"))
            .path("value")
            .asString();
    servers =
        new MonitoringServers(
            Files.createTempDirectory(LAB.paths.state(), "monitoring"),
            LAB.plan.nodes(),
            "prometheus@pve!scrape=" + token,
            LAB.run(NODE1, "cat", "/etc/pve/pve-root-ca.pem"));
    LAB.run(
        NODE1,
        "pvesh",
        "create",
        "/cluster/notifications/endpoints/smtp",
        "--name",
        "mail",
        "--server",
        MonitoringServers.ADDRESS,
        "--mode",
        "insecure",
        "--from-address",
        "cluster@example.org",
        "--mailto",
        MAILBOX);
    LAB.run(
        NODE1,
        "pvesh",
        "create",
        "/cluster/notifications/endpoints/webhook",
        "--name",
        "hook",
        "--method",
        "post",
        "--url",
        "http://" + MonitoringServers.ADDRESS + ":8080/hook/{{ secrets.key }}",
        "--secret",
        "name=key,value=" + base64(SECRET),
        "--body",
        base64(
            "{\"title\": \"{{ escape title }}\", \"message\": \"{{ escape message }}\", \"fields\": {{ json fields }} }"));
    LAB.run(
        NODE1,
        "pvesh",
        "set",
        "/cluster/notifications/matchers/default-matcher",
        "--target",
        "mail",
        "--target",
        "hook");
    LAB.startHighlyAvailable(LAB.guest(), NODE1);
    LAB.waitFor(
        "Prometheus to scrape all nodes", NODE1, () -> servers.query("up == 1").size() == 3);
  }

  private static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
  }

  @AfterAll
  static void stopMonitoring() {
    if (servers != null) {
      servers.close();
    }
  }

  /** One scenario, because a fault's messages must not return during the later ones. */
  @Test
  @Tag(Suite.SMOKE)
  void eachFaultIsReportedOnce() throws IOException {
    step(this::aTestMessageReachesEachTarget);
    step(this::aCutLinkAFailedBackupAndAFillingDiskAreEachReportedOnce);
    step(this::aPowerCutIsOneIncident);
    theDashboardsQueriesHaveData();
    assertThat(servers.titles(MAILBOX)).hasSize(9).isEqualTo(servers.titles(WEBHOOK));
    assertThat(servers.titles(MonitoringServers.ALERT_MAILBOX)).hasSize(8).doesNotHaveDuplicates();
    step(this::aNodeWithoutQuorumSaysSo);
  }

  private void step(Runnable step) {
    earlier = servers.titles(MAILBOX).size();
    try {
      step.run();
    } finally {
      servers.received(MAILBOX).stream()
          .skip(earlier)
          .forEach(mail ->
              LAB.progress.say(
                  mail.path("title").asString() + "\n" + mail.path("message").asString()));
    }
  }

  private void aTestMessageReachesEachTarget() {
    LAB.run(NODE2, "pvesh", "create", "/cluster/notifications/targets/mail/test");
    LAB.run(NODE2, "pvesh", "create", "/cluster/notifications/targets/hook/test");
    assertThat(servers.titles(MAILBOX)).hasSize(1);
    assertThat(servers.titles(WEBHOOK)).hasSize(1);
  }

  /** At the same time, because each is reported only after it has lasted for a while. */
  private void aCutLinkAFailedBackupAndAFillingDiskAreEachReportedOnce() {
    List<String> rules = List.of("QuorateLinkDown", "QuorateBackupFailed", "QuorateDiskFilling");
    FAULTS.cutLink(NODE2, 1);
    LAB.waitFor("the doctor's warning", NODE2, () -> doctor().out().contains("link 1"));
    assertThat(doctor().code()).isEqualTo(1);
    addSmallStorage("backups", "64k");
    String[] backup = {"vzdump", "100", "--storage", "backups", "--compress", "0"};
    assertThat(LAB.shell.command(NODE1, backup).run().ok()).isFalse();
    addSmallStorage("small", "100m");
    LAB.run(NODE1, "fallocate", "-l", "93m", "/mnt/shared/small/filler");
    rules.forEach(rule -> awaitRule("firing " + rule));
    awaitMessages(3);
    assertThat(LAB.run(NODE3, "pvecm", "status")).contains("WARNING: ", "link 1");
    assertThat(doctor().out()).contains("the last backup of VM 100 failed");

    FAULTS.healLinks();
    LAB.run(NODE1, "rm", "/mnt/shared/small/filler");
    LAB.run(NODE1, "mount", "-o", "remount,size=2g", "/mnt/shared/backups");
    LAB.run(NODE1, backup);
    rules.forEach(rule -> awaitRule("resolved " + rule));
    LAB.run(NODE1, "pvesm", "remove", "backups");
    LAB.run(NODE1, "pvesm", "remove", "small");
    awaitMessages(6);
    assertMessagesAbout("link", "link 1", "resolved: .*link 1");
    assertMessagesAbout("backup", "backup .* failed for guest 100", "backup .* succeeded");
    assertMessagesAbout(
        "small", "storage 'small' on node node1 is 93 % full", "resolved: storage 'small'");
    assertThat(servers.titles(MAILBOX)).hasSize(earlier + 6);
  }

  /** The node that fails is the one that sends the cluster's messages. */
  private void aPowerCutIsOneIncident() {
    // Delivery is at least once: a message that is sent but still queued would be repeated.
    LAB.waitFor(
        "an empty notification queue",
        NODE2,
        () -> !LAB.run(NODE2, "ls", "/etc/pve/priv/notification-queue").contains(".json"));
    FAULTS.powerOff(NODE1);
    awaitRule("firing QuorateNodeDown");
    awaitMessages(1);
    assertThat(servers.received(WEBHOOK).getLast().path("message").asString())
        .isEqualTo(LAB.run(NODE3, "quorate", "incidents", "1"))
        .contains("VM 100", "fenced");
    assertThat(doctor().code()).isEqualTo(2);
    FAULTS.rejoin(NODE1);
    awaitRule("resolved QuorateNodeDown");
    assertMessages("node node1 failed", "node node1 is back online");
    assertThat(LAB.run(NODE2, "pvesh", "get", "/cluster/log", "--output-format", "json"))
        .contains("node node1 was lost", "node node1 is fenced");
  }

  @Test
  void aStalledMemberIsNotReportedAsOffline() throws IOException {
    String cases =
        """
        rule_files: [%s]
        tests:
          - interval: 1m
            input_series:
              - series: quorate_finding{job="quorate", check="nodes", severity="critical", finding="nodes/silent:node2"}
                values: 1+0x5
            promql_expr_test:
              - expr: count by (alertname) (ALERTS{alertstate="firing"})
                eval_time: 4m
                exp_samples: [{labels: '{alertname="QuorateCriticalFinding"}', value: 1}]
        """
            .formatted(MonitoringServers.SHIPPED.resolve("prometheus-rules.yml").toAbsolutePath());
    Path file = Files.writeString(LAB.paths.state().resolve("rule-cases.yml"), cases);
    var result = Command.of("promtool", "test", "rules", file.toString()).run();
    assertThat(result.out() + result.err()).contains("SUCCESS");
  }

  private void theDashboardsQueriesHaveData() throws IOException {
    JsonNode dashboard =
        LabFencing.JSON.readTree(
            Files.readString(MonitoringServers.SHIPPED.resolve("grafana-dashboard.json")));
    assertThat(dashboard.findValuesAsString("expr"))
        .hasSizeGreaterThan(5)
        .allSatisfy(query -> {
          JsonNode result =
              servers.query(query.replace("$job", "quorate").replace("$__rate_interval", "1m"));
          assertThat(result.isArray()).as(query).isTrue();
          assertThat(result.size() > 0 || query.contains("quorate_finding")).as(query).isTrue();
        });
    // The join that dashboards for prometheus-pve-exporter use.
    LAB.waitFor(
        "the guest's state from every node, also from the one that has just booted",
        NODE2,
        () ->
            servers.query("pve_up * on(id, instance) group_left(name) pve_guest_info").size() == 3);
    String page = LAB.run(NODE2, "pvesh", "get", "/cluster/quorate/metrics");
    assertThat(Command.of("promtool", "check", "metrics").reading(page + "\n").run().err())
        .doesNotContain("error while linting");
  }

  private void aNodeWithoutQuorumSaysSo() {
    LabNode idle = new HaGuest(LAB).host().orElseThrow().equals(NODE3) ? NODE2 : NODE3;
    LAB.run(NODE1, "ha-manager", "crm-command", "disarm-ha", "freeze");
    LAB.waitFor(
        "HA to be disarmed",
        NODE1,
        () -> LAB.run(NODE1, "ha-manager", "status").contains("disarmed"));
    FAULTS.isolate(idle);
    LAB.waitFor(
        "its message",
        idle,
        () ->
            servers.titles(WEBHOOK).stream()
                .anyMatch(title -> title.matches(".*" + idle.name() + ".* no quorum.*")));
    for (LabNode node : LAB.plan.nodes()) {
      assertThat(Command.of("grep", "-r", SECRET, LAB.paths.logs(node).toString()).run().code())
          .isEqualTo(1);
    }
  }

  private static void addSmallStorage(String name, String size) {
    String path = "/mnt/shared/" + name;
    LAB.run(NODE1, "mount", "--mkdir", "-t", "tmpfs", "-o", "size=" + size, "tmpfs", path);
    LAB.run(
        NODE1,
        "pvesm",
        "add",
        "dir",
        name,
        "--path",
        path,
        "--content",
        "backup",
        "--nodes",
        "node1");
  }

  private static Command.Finished doctor() {
    return LAB.shell.command(NODE2, "quorate", "doctor").run();
  }

  private static void awaitRule(String subject) {
    LAB.waitFor(
        "Alertmanager's mail '" + subject + "'",
        NODE2,
        () -> servers.titles(MonitoringServers.ALERT_MAILBOX).contains(subject));
  }

  private void awaitMessages(int count) {
    LAB.waitFor(
        "message " + count + " at both targets",
        NODE2,
        () ->
            Stream.of(MAILBOX, WEBHOOK)
                .allMatch(at -> servers.titles(at).size() >= earlier + count));
  }

  /** Both targets have received exactly these messages since the step began. */
  private void assertMessages(String... patterns) {
    awaitMessages(patterns.length);
    assertMessagesAbout("", patterns);
  }

  /** The same for the messages whose title contains a word. */
  private void assertMessagesAbout(String word, String... patterns) {
    for (String at : List.of(MAILBOX, WEBHOOK)) {
      assertThat(servers.titles(at).stream().skip(earlier).filter(title -> title.contains(word)))
          .as(at)
          .zipSatisfy(
              List.of(patterns), (title, pattern) -> assertThat(title).containsPattern(pattern));
    }
  }
}
