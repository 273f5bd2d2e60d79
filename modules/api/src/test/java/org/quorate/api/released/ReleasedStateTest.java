package org.quorate.api.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.assertj.core.api.Assertions.within;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.quorate.api.metrics.RemoteMetrics;
import org.quorate.api.metrics.RrdMethods;
import org.quorate.api.replication.NodeReplicationMethods;
import org.quorate.api.rest.RawHttps;
import org.quorate.api.rest.TestNode;
import org.quorate.guest.replication.job.GuestReplicator;
import org.quorate.guest.replication.job.ReplicationJobs;
import org.quorate.guest.vm.Guests;
import org.quorate.metrics.query.GuestHistory;
import org.quorate.metrics.store.MetricStore;
import org.quorate.model.tree.SectionFile;
import org.quorate.model.tree.Tree;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * The REST API on the files of release 0484172b: its password and token log in, and its task logs,
 * metrics and replication state are shown.
 */
class ReleasedStateTest {
  private static final String API = "/api2/json";

  /** These credentials are valid only for the sample. */
  private static final String PASSWORD = "sample-password";

  private static final String TOKEN = "35050a04-2e10-4774-b37d-c4a38561b401";

  /** The minute after the sample's last metrics. */
  private static final InstantSource CLOCK =
      InstantSource.fixed(Instant.ofEpochSecond(1_798_251_060));

  @TempDir private static Path directory;
  private static MetricStore metrics;
  private static TestNode node1;
  private static TestNode node2;

  @BeforeAll
  static void start() throws Exception {
    ReleasedNode first = ReleasedNode.unpack("node1", directory.resolve("1"));
    Guests guests = first.guests();
    Tree tree = new Tree(first.etcPve(), Tree.LIMIT);
    metrics = MetricStore.open(first.state().resolve("rrd"), Set::of, CLOCK);
    node1 =
        new TestNode(
            "node1",
            first.etcPve(),
            taskLogs(first),
            new RrdMethods(
                metrics,
                new GuestHistory(
                    metrics,
                    (vmid, option) -> "",
                    new RemoteMetrics(List::of, (node, request) -> null))),
            new NodeReplicationMethods(
                new ReplicationJobs(
                    tree,
                    new SectionFile(tree, (file, edit) -> edit.call(), "replication.cfg"),
                    first.name(),
                    guests,
                    new GuestReplicator(guests.replication(), () -> ""),
                    first.state(),
                    CLOCK)));
    ReleasedNode second = ReleasedNode.unpack("node2", directory.resolve("2"));
    node2 = new TestNode("node2", second.etcPve(), taskLogs(second));
  }

  /** {@link TestNode} looks for them in a directory with the node's name. */
  private static Path taskLogs(ReleasedNode node) throws Exception {
    Path logs = node.root().resolve("var/log/pve");
    Files.move(logs.resolve("tasks"), logs.resolve(node.name().value()));
    return logs;
  }

  @AfterAll
  static void stop() {
    node1.close();
    node2.close();
    metrics.close();
  }

  @Test
  void thePasswordLogsInWithTheUsersPermissions() {
    JsonNode login = data(login(PASSWORD));

    assertThat(login.path("username").asString()).isEqualTo("anna@pve");
    assertIsAnna(node1.client().with("Cookie", "PVEAuthCookie=" + login.path("ticket").asString()));
  }

  @Test
  void aWrongPasswordIsRefused() {
    assertThat(login("sample-passwore").status()).isEqualTo(401);
    assertThat(login(TOKEN).status()).isEqualTo(401);
  }

  @Test
  void theTokenLogsInWithTheUsersPermissions() {
    assertIsAnna(withToken("anna@pve!ci=" + TOKEN));
  }

  @Test
  void aWrongTokenIsRefused() {
    for (String wrong :
        List.of(
            "anna@pve!ci=" + TOKEN.replace("b401", "b402"),
            "anna@pve!ci=" + PASSWORD,
            "anna@pve!other=" + TOKEN)) {
      assertThat(withToken(wrong).get(API + "/access/permissions").status())
          .as(wrong)
          .isEqualTo(401);
    }
  }

  private static RawHttps.Reply login(String password) {
    return node1
        .client()
        .send("POST", API + "/access/ticket", "username=anna@pve&password=" + password);
  }

  private static RawHttps withToken(String token) {
    return node1.client().with("Authorization", "PVEAPIToken=" + token);
  }

  /** Her group has the role PVEVMAdmin on /vms, and nothing else. */
  private static void assertIsAnna(RawHttps client) {
    assertThat(data(client.get(API + "/access/permissions")).path("/vms").propertyNames())
        .contains("VM.Allocate", "VM.PowerMgmt")
        .doesNotContain("Sys.Modify");
    assertThat(client.get(API + "/nodes/node1/rrddata?timeframe=hour").status()).isEqualTo(403);
  }

  @Test
  void everyTaskIsListedWithItsLog() {
    JsonNode tasks = get(node1, "/nodes/node1/tasks");

    assertThat(tasks.values())
        .extracting(
            task -> task.path("type").asString(),
            task -> task.path("id").asString(),
            task -> task.path("endtime").asInt(),
            task -> task.path("status").asString())
        .containsExactlyInAnyOrder(
            tuple("clustercreate", "demo", 0x6B2F213C, "OK"),
            tuple("qmcreate", "201", 0x6B2F21CC, "OK"),
            tuple("qmcreate", "202", 0x6B2F21CC, "OK"),
            tuple("qmsnapshot", "202", 0x6B2F21CE, "OK"),
            tuple("vzdump", "202", 0x6B2F21D0, "OK"),
            tuple("qmcreate", "301", 0x6B2F2216, "OK"),
            tuple("qmigrate", "301", 0x6B2F2217, "OK"));
    for (String upid : tasks.findValuesAsString("upid")) {
      String task = "/nodes/node1/tasks/" + upid;
      assertThat(get(node1, task + "/status").path("exitstatus").asString()).isEqualTo("OK");
      assertThat(lines(node1, task + "/log")).hasSizeGreaterThan(1).endsWith("TASK OK");
    }
    String snapshot = "UPID:node1:00000090:00000004:6B2F21CE:qmsnapshot:202:root@pam:";
    assertThat(lines(node1, "/nodes/node1/tasks/" + snapshot + "/log"))
        .containsExactly("snapshot 'first' holds 1 disks", "TASK OK");
  }

  @Test
  void aTaskWithoutAnIdIsListedWithItsLog() {
    String join = "UPID:node2:0000009A:00000001:6B2F2140:clusterjoin::root@pam:";

    assertThat(get(node2, "/nodes/node2/tasks").findValuesAsString("upid")).containsExactly(join);
    assertThat(lines(node2, "/nodes/node2/tasks/" + join + "/log"))
        .hasSize(10)
        .endsWith("successfully added node 'node2' to cluster.", "TASK OK");
  }

  @Test
  void theReplicationJobKeepsItsStateAndLog() {
    JsonNode job = get(node1, "/nodes/node1/replication/201-0/status");

    assertThat(job.path("target").asString()).isEqualTo("node2");
    assertThat(job.path("schedule").asString()).isEqualTo("*/30");
    assertThat(job.path("last_sync").asLong()).isEqualTo(1_798_250_965);
    assertThat(job.path("last_try").asLong()).isEqualTo(1_798_250_964);
    assertThat(job.path("duration").asDouble()).isEqualTo(2.176);
    assertThat(job.required("fail_count").asInt()).isZero();
    assertThat(lines(node1, "/nodes/node1/replication/201-0/log"))
        .containsExactly(
            "2026-12-26 02:09:24 201-0: start replication job",
            "2026-12-26 02:09:26 201-0: end replication job");
  }

  @Test
  void theNodesMetricsOfEachMinuteAreShown() {
    List<JsonNode> means = metrics("", "hour", "AVERAGE");

    assertThat(means)
        .extracting(row -> row.path("time").asLong(), row -> row.path("memused").asLong())
        .containsExactly(
            tuple(1_798_250_760L, 5_590_358_528L),
            tuple(1_798_250_820L, 6_195_723_264L),
            tuple(1_798_250_880L, 6_281_081_344L),
            tuple(1_798_250_940L, 6_300_527_104L),
            tuple(1_798_251_000L, 6_319_210_496L));
    JsonNode last = means.getLast();
    assertThat(last.path("cpu").asDouble()).isCloseTo(0.492, within(0.0001));
    assertThat(last.path("maxcpu").asInt()).isEqualTo(2);
    assertThat(last.path("netin").asDouble()).isCloseTo(25_310.55, within(0.01));
    assertThat(last.path("netout").asDouble()).isCloseTo(29_223.37, within(0.01));
  }

  /** One row of each file, and of each of the coarser archives. */
  @ParameterizedTest
  @CsvSource({
    "'', hour, memused, 1798251000, 6319210496, 6376546304",
    "'', week, memused, 1798250400, 6137380352, 6509944832",
    "'', year, memused, 1798243200, 6137380352, 6509944832",
    "'', decade, memused, 1798070400, 6137380352, 6509944832",
    "/storage/local, hour, used, 1798251000, 29210640384, 29211426816",
    "/storage/shared, week, used, 1798250400, 28967747584, 29211426816",
    "/storage/own, year, used, 1798243200, 29106139136, 29211426816",
    "/storage/dumps, decade, used, 1798070400, 29106139136, 29211426816"
  })
  void everyMetricFileHasItsMeansAndPeaks(
      String object, String timeframe, String metric, long time, long mean, long peak) {
    JsonNode means = metrics(object, timeframe, "AVERAGE").getLast();
    JsonNode peaks = metrics(object, timeframe, "MAX").getLast();

    assertThat(means.path("time").asLong()).isEqualTo(time);
    assertThat(means.path(metric).asLong()).isEqualTo(mean);
    assertThat(peaks.path(metric).asLong()).isEqualTo(peak);
  }

  /** The rows that have more than a time. */
  private static List<JsonNode> metrics(String object, String timeframe, String function) {
    String path = "/nodes/node1%s/rrddata?timeframe=%s&cf=%s";
    return get(node1, path.formatted(object, timeframe, function))
        .valueStream()
        .filter(row -> row.size() > 1)
        .toList();
  }

  private static List<String> lines(TestNode node, String log) {
    return get(node, log).findValuesAsString("t");
  }

  private static JsonNode get(TestNode node, String path) {
    return data(node.client().loggedIn(node).get(API + path));
  }

  private static JsonNode data(RawHttps.Reply reply) {
    assertThat(reply.status()).as(reply.reason()).isEqualTo(200);
    return JsonMapper.shared().readTree(reply.body()).path("data");
  }
}
