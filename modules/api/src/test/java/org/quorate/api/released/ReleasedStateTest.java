package org.quorate.api.released;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.assertj.core.api.Assertions.within;
import static org.quorate.api.released.ReleasedNode.PREVIEW;

import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.access.tfa.Totp;
import org.quorate.api.metrics.RemoteMetrics;
import org.quorate.api.metrics.RrdMethods;
import org.quorate.api.replication.NodeReplicationMethods;
import org.quorate.api.rest.RawHttps;
import org.quorate.api.rest.TestNode;
import org.quorate.api.wiring.GuestModulesWiring;
import org.quorate.metrics.query.GuestHistory;
import org.quorate.metrics.rrd.Timeframe;
import org.quorate.metrics.store.MetricRow;
import org.quorate.metrics.store.MetricStore;
import org.quorate.migration.replication.job.GuestReplicator;
import org.quorate.migration.replication.job.ReplicationJobs;
import org.quorate.model.StorageId;
import org.quorate.model.Upid;
import org.quorate.model.VmId;
import org.quorate.tree.Mount;
import org.quorate.tree.SectionFile;
import org.quorate.tree.Tree;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * The REST API on the files of the releases: their passwords, tokens and TOTP factors log in, and
 * their task logs, metrics and replication state are shown.
 */
class ReleasedStateTest {
  private static final String API = "/api2/json";

  /** These credentials are valid only for the sample. */
  private static final String PASSWORD = "sample-password";

  private static final String TOKEN = "35050a04-2e10-4774-b37d-c4a38561b401";
  private static final String PREVIEW_TOKEN = "93777dcd-4ea1-4401-94b1-aca88c6c3022";

  /** For each release, the minute after the sample's last metrics. */
  private static final Map<String, Long> END_SECONDS =
      Map.of("0.2.0", 1_798_251_060L, "0.3.0", 1_798_581_060L, PREVIEW, 1_799_040_900L);

  /** node1 of each release. */
  private static final Map<String, TestNode> NODES = new HashMap<>();

  private static final List<MetricStore> STORES = new ArrayList<>();

  @TempDir private static Path directory;

  /** node2 of 0.2.0. */
  private static TestNode node2;

  @BeforeAll
  static void start() throws Exception {
    for (String release : END_SECONDS.keySet()) {
      NODES.put(release, serve(ReleasedNode.unpack(release, "node1", directory.resolve(release))));
    }
    ReleasedNode second = ReleasedNode.unpack("0.2.0", "node2", directory.resolve("2"));
    node2 = new TestNode("node2", second.etcPve(), taskLogs(second));
  }

  private static InstantSource clock(String release) {
    return InstantSource.fixed(Instant.ofEpochSecond(END_SECONDS.get(release)));
  }

  private static TestNode serve(ReleasedNode first) throws Exception {
    InstantSource clock = clock(first.release());
    GuestModulesWiring guests = first.guests();
    Tree tree = new Tree(first.etcPve(), Tree.LIMIT);
    MetricStore metrics = MetricStore.open(first.state().resolve("rrd"), Set::of, clock);
    STORES.add(metrics);
    return new TestNode(
        first.name().value(),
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
                guests.migration.replicating.replication,
                guests.vms.runtime.ownership,
                guests.migration.replicating.syncViews.admission(),
                new GuestReplicator(guests.migration.replicating.replication, () -> ""),
                first.state(),
                clock)));
  }

  private static TestNode node1(String release) {
    return Objects.requireNonNull(NODES.get(release));
  }

  /** {@link TestNode} looks for them in a directory with the node's name. */
  private static Path taskLogs(ReleasedNode node) throws Exception {
    Path logs = node.root().resolve("var/log/pve");
    Files.move(logs.resolve("tasks"), logs.resolve(node.name().value()));
    return logs;
  }

  @AfterAll
  static void stop() {
    NODES.values().forEach(TestNode::close);
    node2.close();
    STORES.forEach(MetricStore::close);
  }

  @ParameterizedTest
  @ValueSource(strings = {"0.2.0", "0.3.0", PREVIEW})
  void thePasswordLogsInWithTheUsersPermissions(String release) {
    JsonNode login = data(login(release, PASSWORD));

    assertThat(login.path("username").asString()).isEqualTo("anna@pve");
    assertIsAnna(release, withTicket(release, login));
  }

  /** The secret is that of RFC 6238's examples. */
  @ParameterizedTest
  @ValueSource(strings = {"0.3.0", PREVIEW})
  void theTotpFactorIsRequiredAndLogsIn(String release) {
    RawHttps client = node1(release).client();
    String path = API + "/access/ticket";
    JsonNode half = data(client.send("POST", path, "username=tom@pve&password=" + PASSWORD));
    assertThat(half.path("NeedTFA").asInt()).isEqualTo(1);
    assertThat(withTicket(release, half).get(API + "/access/permissions").status()).isEqualTo(401);
    String answer =
        "username=tom@pve&tfa-challenge=%s&password=totp:"
            .formatted(URLEncoder.encode(half.path("ticket").asString(), UTF_8));
    Totp app = Totp.parse("otpauth://totp/tom?secret=GEZDGNBVGY3TQOJQGEZDGNBVGY3TQOJQ");

    // The code of the RFC's first example has long expired.
    assertThat(client.send("POST", path, answer + "287082").status()).isEqualTo(401);
    String code = app.code(Instant.now().getEpochSecond() / app.period() + 1);
    RawHttps tom = withTicket(release, data(client.send("POST", path, answer + code)));

    JsonNode rights = data(tom.get(API + "/access/permissions"));
    if (release.equals(PREVIEW)) {
      assertThat(rights.path("/pool/shop").propertyNames()).contains("VM.Allocate");
    } else {
      assertThat(rights.path("/vms/100").propertyNames())
          .containsExactlyInAnyOrder("VM.Audit", "VM.PowerMgmt");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"0.2.0", "0.3.0", PREVIEW})
  void aWrongPasswordIsRefused(String release) {
    assertThat(login(release, "sample-passwore").status()).isEqualTo(401);
    assertThat(login(release, token(release)).status()).isEqualTo(401);
  }

  @ParameterizedTest
  @ValueSource(strings = {"0.2.0", "0.3.0", PREVIEW})
  void theTokenLogsInWithTheUsersPermissions(String release) {
    assertIsAnna(release, withToken(release, "anna@pve!ci=" + token(release)));
  }

  @ParameterizedTest
  @ValueSource(strings = {"0.2.0", "0.3.0", PREVIEW})
  void aWrongTokenIsRefused(String release) {
    for (String wrong :
        List.of(
            "anna@pve!ci=" + token(release).replaceFirst(".$", "f"),
            "anna@pve!ci=" + PASSWORD,
            "anna@pve!other=" + token(release))) {
      assertThat(withToken(release, wrong).get(API + "/access/permissions").status())
          .as(wrong)
          .isEqualTo(401);
    }
  }

  private static String token(String release) {
    return release.equals(PREVIEW) ? PREVIEW_TOKEN : TOKEN;
  }

  private static RawHttps.Reply login(String release, String password) {
    return node1(release)
        .client()
        .send("POST", API + "/access/ticket", "username=anna@pve&password=" + password);
  }

  private static RawHttps withTicket(String release, JsonNode login) {
    return node1(release)
        .client()
        .with("Cookie", "PVEAuthCookie=" + login.path("ticket").asString());
  }

  private static RawHttps withToken(String release, String token) {
    return node1(release).client().with("Authorization", "PVEAPIToken=" + token);
  }

  /** Her group has the role PVEVMAdmin on /vms up to 0.3.0, and PVEAuditor on / from 0.3.0 on. */
  private static void assertIsAnna(String release, RawHttps client) {
    assertThat(data(client.get(API + "/access/permissions")).path("/vms").propertyNames())
        .containsAll(
            release.equals(PREVIEW) ? List.of("VM.Audit") : List.of("VM.Allocate", "VM.PowerMgmt"))
        .doesNotContain("Sys.Modify");
    assertThat(client.get(API + "/nodes/node1/rrddata?timeframe=hour").status())
        .isEqualTo(release.equals("0.2.0") ? 403 : 200);
  }

  @Test
  void everyTaskIsListedWithItsLog() {
    TestNode node1 = node1("0.2.0");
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

  /** The sample of 0.3.0 has only some of the logs. */
  @ParameterizedTest
  @CsvSource({
    "0.3.0, node2, 20, 1",
    "0.4.0-preview, node1, 42, 42",
    "0.4.0-preview, node2, 23, 23",
    "0.4.0-preview, far1, 5, 5",
    "0.4.0, node1, 66, 66",
    "0.4.0, node2, 11, 11",
    "0.4.0, far1, 2, 2"
  })
  void everyTaskKeepsItsResultAndLog(
      String release, String name, int tasks, int logs, @TempDir Path root) throws Exception {
    ReleasedNode files = ReleasedNode.unpack(release, name, root);
    List<String> index = Files.readAllLines(root.resolve("var/log/pve/tasks/index"));
    List<String> withLog;
    try (Stream<Path> all = Files.walk(root.resolve("var/log/pve/tasks"))) {
      withLog =
          all.map(file -> file.getFileName().toString())
              .filter(file -> file.startsWith("UPID:"))
              .toList();
    }

    try (TestNode node = new TestNode(name, files.etcPve(), taskLogs(files))) {
      String path = "/nodes/" + name + "/tasks";
      assertThat(get(node, path + "?limit=100").values())
          .extracting(task ->
              "%s %08X %s"
                  .formatted(
                      task.path("upid").asString(),
                      task.path("endtime").asInt(),
                      task.path("status").asString()))
          .hasSize(tasks)
          .containsExactlyInAnyOrderElementsOf(index);
      assertThat(withLog).hasSize(logs);
      RawHttps client = node.client().loggedIn(node);
      for (String upid : withLog) {
        JsonNode log = data(client.get(API + path + "/" + upid + "/log?limit=1000"));
        assertThat(log.findValuesAsString("t").getLast()).startsWith("TASK ");
      }
    }
  }

  @Test
  void aFailedTaskKeepsItsError() {
    TestNode node1 = node1("0.3.0");
    String failed = "UPID:node1:0000006E:00000003:6B342901:vzcreate:203:root@pam:";
    String error =
        "cannot mount rootfs of CT 203 ('shared:203/vm-203-disk-0.raw'): this node has no"
            + " /dev/loop-control: load the kernel module 'loop'";

    assertThat(get(node1, "/nodes/node1/tasks?limit=100").values()).hasSize(73);
    assertThat(get(node1, "/nodes/node1/tasks?vmid=203").values())
        .extracting(
            task -> task.path("type").asString(),
            task -> task.path("endtime").asInt(),
            task -> task.path("status").asString())
        .containsExactly(
            tuple("vzdump", 0x6B3429CD, "OK"),
            tuple("vzcreate", 0x6B34298B, "OK"),
            tuple("vzcreate", 0x6B342905, error));
    assertThat(lines(node1, "/nodes/node1/tasks/" + failed + "/log"))
        .containsExactly("created 'shared:203/vm-203-disk-0.raw', 17M", "TASK ERROR: " + error);
  }

  @Test
  void aTaskWithoutAnIdIsListedWithItsLog() {
    String join = "UPID:node2:0000009A:00000001:6B2F2140:clusterjoin::root@pam:";

    assertThat(get(node2, "/nodes/node2/tasks").findValuesAsString("upid")).containsExactly(join);
    assertThat(lines(node2, "/nodes/node2/tasks/" + join + "/log"))
        .hasSize(10)
        .endsWith("successfully added node 'node2' to cluster.", "TASK OK");
  }

  @ParameterizedTest
  @CsvSource({
    "0.2.0, */30, 1798250965, 1798250964, 2.176, 2026-12-26 02:09:24, 2026-12-26 02:09:26",
    "0.3.0, */30, 1798580727, 1798580726, 28.828, 2026-12-29 21:45:26, 2026-12-29 21:45:56",
    "0.4.0-preview, */15, 1799040739, 1799040739, 5.954, 2027-01-04 05:32:19, 2027-01-04 05:32:25"
  })
  void theReplicationJobKeepsItsStateAndLog(
      String release,
      String schedule,
      long synced,
      long tried,
      double seconds,
      String start,
      String end) {
    TestNode node1 = node1(release);
    JsonNode job = get(node1, "/nodes/node1/replication/201-0/status");

    assertThat(job.path("target").asString()).isEqualTo("node2");
    assertThat(job.path("schedule").asString()).isEqualTo(schedule);
    assertThat(job.path("last_sync").asLong()).isEqualTo(synced);
    assertThat(job.path("last_try").asLong()).isEqualTo(tried);
    assertThat(job.path("duration").asDouble()).isEqualTo(seconds);
    assertThat(job.required("fail_count").asInt()).isZero();
    assertThat(lines(node1, "/nodes/node1/replication/201-0/log"))
        .containsExactly(
            start + " 201-0: start replication job", end + " 201-0: end replication job");
  }

  @Test
  void aFailedTaskAndReplicationJobKeepTheirErrors(@TempDir Path root) throws Exception {
    try (TestNode node = serve(ReleasedNode.unpack(PREVIEW, "node2", root))) {
      JsonNode job = get(node, "/nodes/node2/replication/101-1/status");

      assertThat(job.path("fail_count").asInt()).isEqualTo(1);
      assertThat(job.path("error").asString())
          .isEqualTo("node3: cannot connect: refused or unreachable");
      Upid failed = Upid.parse("UPID:node2:00000DEA:00000008:6B3B2EEC:qmigrate:100:root@pam:");
      assertThat(node.tasks.explained(failed, node.tasks.exitStatus(failed).orElseThrow()).code())
          .isEqualTo("joined");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "0.3.0, node2, 6",
    "0.4.0-preview, node1, 10",
    "0.4.0-preview, node2, 9",
    "0.4.0-preview, far1, 4"
  })
  void everyMetricFileHasValues(String release, String name, int count, @TempDir Path root)
      throws Exception {
    Path files = ReleasedNode.unpack(release, name, root).state().resolve("rrd");
    List<String> names = Mount.listNames(files);

    try (MetricStore store = MetricStore.open(files, Set::of, clock(release))) {
      for (String file : names) {
        String id = file.substring(file.indexOf('-') + 1);
        List<MetricRow> rows =
            file.equals("node")
                ? store.ofNode(Timeframe.DAY, false)
                : file.startsWith("qemu-")
                    ? store.ofGuest(VmId.parse(id), Timeframe.DAY, false)
                    : store.ofStorage(new StorageId(id), Timeframe.DAY, false);
        assertThat(rows).as(file).anyMatch(row -> !row.values().isEmpty());
      }
    }
    assertThat(names).hasSize(count);
  }

  @Test
  void theNodesMetricsOfEachMinuteAreShown() {
    List<JsonNode> means = metrics("0.2.0", "", "hour", "AVERAGE");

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
    "0.2.0, '', hour, memused, 1798251000, 6319210496, 6376546304",
    "0.2.0, '', week, memused, 1798250400, 6137380352, 6509944832",
    "0.2.0, '', year, memused, 1798243200, 6137380352, 6509944832",
    "0.2.0, '', decade, memused, 1798070400, 6137380352, 6509944832",
    "0.2.0, /storage/local, hour, used, 1798251000, 29210640384, 29211426816",
    "0.2.0, /storage/shared, week, used, 1798250400, 28967747584, 29211426816",
    "0.2.0, /storage/own, year, used, 1798243200, 29106139136, 29211426816",
    "0.2.0, /storage/dumps, decade, used, 1798070400, 29106139136, 29211426816",
    "0.3.0, '', hour, memused, 1798581000, 5281055232, 5445967872",
    "0.3.0, '', week, memused, 1798579800, 7216301056, 8186937344",
    "0.3.0, '', year, memused, 1798567200, 8962518016, 12996694016",
    "0.3.0, '', decade, memused, 1798070400, 8962518016, 12996694016",
    "0.3.0, /qemu/100, week, mem, 1798579800, 48336896, 48406528",
    "0.3.0, /storage/local, week, used, 1798579800, 34594185216, 35219423232",
    "0.3.0, /storage/shared, week, used, 1798579800, 34586116096, 35219460096",
    "0.3.0, /storage/own, week, used, 1798579800, 34586890240, 35219460096",
    "0.3.0, /storage/dumps, week, used, 1798579800, 34586431488, 35219460096",
    "0.3.0, /storage/bare, week, used, 1798579800, 34588020736, 35219460096",
    "0.4.0-preview, '', hour, memused, 1799040840, 6457498112, 6560174080",
    "0.4.0-preview, /qemu/202, week, mem, 1799040600, 33383430, 33554432",
    "0.4.0-preview, /storage/sealed, week, used, 1799040600, 30640062464, 30656167936"
  })
  void everyMetricFileHasItsMeansAndPeaks(
      String release,
      String object,
      String timeframe,
      String metric,
      long time,
      long mean,
      long peak) {
    JsonNode means = metrics(release, object, timeframe, "AVERAGE").getLast();
    JsonNode peaks = metrics(release, object, timeframe, "MAX").getLast();

    assertThat(means.path("time").asLong()).isEqualTo(time);
    assertThat(means.path(metric).asLong()).isEqualTo(mean);
    assertThat(peaks.path(metric).asLong()).isEqualTo(peak);
  }

  @Test
  void thePressureValuesOfNodeAndGuestAreShown() {
    List<JsonNode> node = metrics("0.3.0", "", "hour", "AVERAGE");
    JsonNode guest = metrics("0.3.0", "/qemu/100", "hour", "MAX").getLast();
    String pressure =
        " pressurecpusome pressurecpufull pressureiosome pressureiofull pressurememorysome"
            + " pressurememoryfull pressuredisksome pressurediskfull";

    assertThat(node).hasSize(36);
    assertThat(node.getLast().propertyNames())
        .contains(
            ("cpu maxcpu iowait loadavg memtotal memused swaptotal swapused roottotal rootused netin netout"
                    + pressure)
                .split(" "));
    assertThat(node.getLast().path("pressurecpusome").asDouble()).isCloseTo(82.35, within(0.01));
    assertThat(node.getLast().path("pressurememorysome").asDouble()).isCloseTo(0.24, within(0.01));
    assertThat(guest.propertyNames())
        .contains(
            ("cpu maxcpu mem maxmem disk maxdisk netin netout diskread diskwrite" + pressure)
                .split(" "));
    assertThat(guest.path("pressurecpusome").asDouble()).isCloseTo(5.77, within(0.01));
    assertThat(guest.path("pressurecpufull").asDouble()).isCloseTo(5.25, within(0.01));
    assertThat(guest.path("diskwrite").asDouble()).isCloseTo(478.80, within(0.01));
  }

  /** The rows that have more than a time. */
  private static List<JsonNode> metrics(
      String release, String object, String timeframe, String function) {
    String path = "/nodes/node1%s/rrddata?timeframe=%s&cf=%s";
    return get(node1(release), path.formatted(object, timeframe, function))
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
