package org.quorate.health.checks;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.quorate.backup.job.BackupCoverage;
import org.quorate.backup.job.BackupJobList;
import org.quorate.ceph.Health;
import org.quorate.cluster.clock.ClockOffset;
import org.quorate.cluster.drift.Drift;
import org.quorate.cluster.link.LinkInterface;
import org.quorate.cluster.status.ClusterResources;
import org.quorate.cluster.status.GuestConfigs;
import org.quorate.clusterfs.client.ClusterInfo;
import org.quorate.clusterfs.client.ClusterNode;
import org.quorate.clusterfs.client.ClusterView;
import org.quorate.clusterfs.client.LogEntry;
import org.quorate.clusterfs.client.OpenEpoch;
import org.quorate.clusterfs.client.status.CompressedJson;
import org.quorate.clusterfs.client.status.PublishedStatus;
import org.quorate.containment.hold.HoldRecords;
import org.quorate.ha.files.HaFiles;
import org.quorate.ha.files.ImpairmentJson;
import org.quorate.ha.impairment.Facility;
import org.quorate.ha.impairment.Impairment;
import org.quorate.ha.impairment.ImpairmentReport;
import org.quorate.ha.loss.NodeInterfaces;
import org.quorate.ha.manage.config.HaResources;
import org.quorate.ha.manage.live.Evacuation;
import org.quorate.ha.manage.report.HaStatus;
import org.quorate.ha.watchdog.WatchdogState;
import org.quorate.health.CheckOutcome;
import org.quorate.health.HealthReport;
import org.quorate.health.metrics.ClusterMetrics;
import org.quorate.health.node.HostReadings;
import org.quorate.health.node.NodeReport;
import org.quorate.health.protection.OffsiteCopies;
import org.quorate.health.run.NamedCheck;
import org.quorate.health.service.HealthModule;
import org.quorate.health.settings.SettingsAudit;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.config.FileNotice;
import org.quorate.model.net.Cidr;
import org.quorate.tree.FileLock;
import org.quorate.tree.SectionFile;
import org.quorate.tree.Tree;

/** A healthy cluster with one HA guest, as node1 sees it. Tests break one thing at a time. */
final class TestCluster implements ClusterView, AutoCloseable {
  static final String STORAGES =
      """
      [{"node":"%1$s","storage":"nas","plugintype":"nfs","shared":1,"maxdisk":1000,%2$s},
       {"node":"%1$s","storage":"local","plugintype":"dir","shared":0,"maxdisk":100,"disk":%3$d,"status":"available"}]
      """;
  static final String NAS = "\"status\":\"available\",\"disk\":100";

  /** What one node reports. */
  static final class Host {
    boolean member = true;
    boolean fileSystemRuns = true;
    boolean diskHangs;
    Optional<List<Drift>> drift = Optional.of(List.of());
    String refusal = "";
    boolean reports = true;
    List<FileNotice> notices = List.of();
    boolean readable = true;
    boolean haRuns = true;
    String running = "1.0";
    String installed = "1.0";
    String reboot = "";
    String nameProblem = "";
    long used = 10;
    long clockAheadMs;
    List<Integer> links = List.of(0, 1);
    List<String> devices = List.of();
    Set<Integer> cut = Set.of();
    List<NodeReport.ReplicationStatus> replication = List.of();
  }

  final Tree tree;
  final HaFiles files;
  final HoldRecords holds;
  final HealthModule module;
  final List<Host> hosts = new ArrayList<>();
  final List<FileNotice> notices = new ArrayList<>();
  Instant now = Instant.now();
  Map<String, Optional<List<String>>> archives = Map.of("nas", Optional.empty());
  boolean quorate;
  boolean foreign;
  List<ClusterResources.Pool> pools = List.of();
  OffsiteCopies offsite = OffsiteCopies.NONE;
  Callable<Optional<List<Health>>> ceph = Optional::empty;
  private final Map<String, byte[]> values = new HashMap<>();

  private record Passed(Optional<?> inputs, Instant at, CheckOutcome outcome) {}

  /** The checks whose last result stands. */
  private final Map<String, Passed> passed = new HashMap<>();

  TestCluster(Path directory, int size) throws IOException {
    this(directory, size, true);
  }

  TestCluster(Path directory, int size, boolean quorate) throws IOException {
    this.quorate = quorate;
    tree = new Tree(Files.createDirectories(directory.resolve("pve")), Duration.ofMinutes(1));
    files = new HaFiles(tree);
    holds = HoldRecords.below(directory);
    for (int id = 1; id <= size; id++) {
      hosts.add(new Host());
      tree.directories("nodes/node" + id + "/qemu-server");
      publish(id, PublishedStatus.NODE, "{\"maxcpu\":8,\"maxmem\":17179869184,\"mem\":1073741824}");
      publish(id, PublishedStatus.GUESTS, id == 2 ? "{\"100\":{\"status\":\"running\"}}" : "{}");
      publish(id, WatchdogState.KEY, "standby, /dev/watchdog; profile fast");
      storages(id, NAS, 10);
      values.put(
          name(id) + " " + NodeInterfaces.KEY, CompressedJson.bytes(new NodeInterfaces(List.of())));
      impaired(id);
    }
    corosync("");
    write(
        "storage.cfg",
        "dir: local\n\tpath /var/lib/vz\n\tcontent images\n\nnfs: nas\n\tserver nas\n\texport /vm\n\tpath /mnt/pve/nas\n\tcontent images,backup\n");
    guest("scsi0: nas:100/vm-100-disk-0.raw\n");
    write("ha/resources.cfg", "vm: 100\n\tstate started\n");
    FileLock lock = (_, edit) -> edit.call();
    HaResources ha = new HaResources(files, null, this);
    module =
        new HealthModule(
            new HealthModule.Node(
                name(1),
                this,
                (key, value) -> values.put(name(1) + " " + key, value),
                (_, _) -> {},
                lock,
                directory,
                new HostReadings(directory, directory),
                holds,
                () -> now,
                () -> now.toEpochMilli() * 1_000_000),
            new HealthModule.Sources(
                new ClusterResources(this, new GuestConfigs(tree.root()), () -> pools, _ -> 0),
                files,
                () ->
                    new HaStatus(
                            ha,
                            this,
                            new Evacuation(files, this, (_, _, _) -> List.of()),
                            now,
                            ZoneOffset.UTC)
                        .withoutCapacity(),
                () -> ha.admission().report(),
                this::offsets,
                new CephCheck(() -> ceph.call()),
                () ->
                    new BackupCoverage(
                        BackupJobList.read(new SectionFile(tree, lock, "jobs.cfg")),
                        _ -> List.of()),
                _ -> archives,
                List::of,
                List::of,
                () -> notices,
                List::of,
                new SettingsAudit(tree, new GuestConfigs(tree.root()), Set.of()),
                () -> offsite,
                List::of,
                _ -> Optional.empty()));
    manager("started", "");
    pass(Duration.ZERO);
  }

  static NodeName name(int id) {
    return new NodeName("node" + id);
  }

  Host host(int id) {
    return hosts.get(id - 1);
  }

  void write(String path, String text) throws IOException {
    Files.createDirectories(tree.root().resolve(path).getParent());
    tree.write(path, text);
  }

  void guest(String options) throws IOException {
    write(
        "nodes/node2/qemu-server/100.conf", "name: web\nmemory: 512\ntags: no-backup\n" + options);
  }

  void corosync(String device) throws IOException {
    String nodes =
        IntStream.rangeClosed(1, hosts.size())
            .mapToObj(id ->
                "node {\nname: node%d\nnodeid: %d\nquorum_votes: 1\nring0_addr: a%d\nring1_addr: b%d\n}\n"
                    .formatted(id, id, id, id))
            .collect(Collectors.joining());
    write(
        "corosync.conf",
        "totem {\nversion: 2\n}\nnodelist {\n"
            + nodes
            + "}\nquorum {\nprovider: corosync_votequorum\n"
            + device
            + "}\n");
  }

  /** Writes the HA manager's status, with the guest's state and further JSON members. */
  void manager(String state, String more) throws IOException {
    write(
        HaFiles.MANAGER_STATUS,
        """
        {"master_node":"node1","timestamp":%d,%s
         "service_status":{"vm:100":{"state":"%s","node":"node2","uid":"a","running":1}}}
        """
            .formatted(now.getEpochSecond(), more, state));
  }

  void storages(int id, String nas, long localUsed) {
    publish(id, PublishedStatus.STORAGES, STORAGES.formatted(name(id), nas, localUsed));
  }

  void publish(int id, String key, String value) {
    values.put(name(id) + " " + key, value.getBytes(UTF_8));
  }

  /** Publishes a node's report, in which all else works. */
  void impaired(int id, Impairment... impairments) {
    Set<Facility> working =
        new HashSet<>(Set.of(Facility.storage("nas"), Facility.uplink("vmbr0")));
    Stream.of(impairments).map(Impairment::facility).forEach(working::remove);
    publish(
        id,
        ImpairmentJson.KEY,
        ImpairmentJson.text(ImpairmentReport.of(List.of(impairments), working)));
  }

  void publish(int id, String key, byte[] value) {
    values.put(name(id) + " " + key, value);
  }

  void unpublish(int id, String key) {
    values.remove(name(id) + " " + key);
  }

  /** Lets time pass; the daemons that run then report. */
  void pass(Duration time) throws IOException {
    now = now.plus(time).plusMillis(1);
    for (int id = 1; id <= hosts.size(); id++) {
      Host host = host(id);
      if (host.member && host.fileSystemRuns && host.reports) {
        values.put(name(id) + " " + NodeReport.KEY, CompressedJson.bytes(report(host)));
      }
      if (host.member && host.fileSystemRuns && host.haRuns && !time.isZero()) {
        write(
            HaFiles.lrmPath(name(id)),
            "{\"state\":\"active\",\"mode\":\"active\",\"timestamp\":%d,\"results\":{}}"
                .formatted(now.getEpochSecond()));
      }
    }
    if (tree.exists(HaFiles.MANAGER_STATUS)) {
      files.write(files.managerStatus().withTimestamp(now.getEpochSecond()));
    }
    var unused = module.cluster().reporting().reports();
  }

  private NodeReport report(Host host) {
    List<NodeReport.PeerLink> links = new ArrayList<>();
    for (Host peer : hosts) {
      for (int link : peer.equals(host) ? List.<Integer>of() : host.links) {
        boolean connected = peer.member && !peer.cut.contains(link) && !host.cut.contains(link);
        links.add(
            new NodeReport.PeerLink(link, hosts.indexOf(peer) + 1, connected, Optional.of(0.2)));
      }
    }
    Optional<Host> read = Optional.of(host).filter(_ -> host.readable);
    return new NodeReport(
        now.toEpochMilli(),
        host.running,
        read.map(_ -> host.installed),
        read.map(_ -> Message.verbatim(host.reboot)),
        read.map(_ -> new NodeReport.DiskSpace(100, host.used, 100 - host.used)),
        read.map(_ -> links),
        read.map(_ -> Message.verbatim(host.nameProblem)),
        read.map(_ -> host.replication),
        read.map(_ -> host.notices),
        read.flatMap(_ -> host.drift),
        read.map(_ -> host.refusal),
        read.map(_ -> interfaces(host)));
  }

  private List<LinkInterface> interfaces(Host host) {
    return IntStream.range(0, host.devices.size())
        .mapToObj(n ->
            new LinkInterface(
                new Cidr("10.0." + n + "." + (hosts.indexOf(host) + 1), 24),
                Set.of(host.devices.get(n)),
                host.links.contains(n) ? Set.of(n) : Set.of()))
        .toList();
  }

  private SortedMap<NodeName, ClockOffset> offsets() {
    SortedMap<NodeName, ClockOffset> offsets = new TreeMap<>();
    for (int id = 2; id <= hosts.size(); id++) {
      if (host(id).reports) {
        offsets.put(name(id), new ClockOffset(host(id).clockAheadMs - host(1).clockAheadMs, 5));
      }
    }
    return offsets;
  }

  /** Runs the named checks, or all, a moment later. */
  HealthReport check(String... names) throws Exception {
    pass(Duration.ofMillis(1));
    List<HealthReport.Entry> entries = new ArrayList<>();
    for (NamedCheck check : module.checks()) {
      if (names.length == 0 || List.of(names).contains(check.name())) {
        entries.add(new HealthReport.Entry(check.name(), run(check), Duration.ZERO));
      }
    }
    assertThat(entries.size()).isGreaterThanOrEqualTo(names.length);
    return new HealthReport(entries);
  }

  /** Also asserts that the monitor would not have skipped a run that finds something. */
  private CheckOutcome run(NamedCheck check) throws Exception {
    CheckOutcome outcome = check.body().call();
    if (check.inputs().isPresent()) {
      Optional<?> inputs = check.inputs().get().call();
      Passed before = passed.remove(check.name());
      if (check.stands(outcome) && inputs.isPresent()) {
        passed.put(check.name(), new Passed(inputs, now, outcome));
      }
      if (before != null
          && (check.exact() ? !outcome.equals(before.outcome()) : !check.stands(outcome))
          && now.isBefore(before.at().plus(check.lifetimeOf(before.outcome())))) {
        assertThat(inputs).as("the inputs of %s", outcome).isNotEqualTo(before.inputs());
      }
    }
    return outcome;
  }

  @Override
  public Optional<Long> settingsVersion() {
    try (Stream<Path> all = Files.walk(tree.root())) {
      long sum = notices.hashCode(); // they stand for the content of files
      for (Path file : all.filter(Files::isRegularFile).toList()) {
        if (!file.toString().endsWith("_status")) {
          sum += Objects.hash(file, Arrays.hashCode(Files.readAllBytes(file)));
        }
      }
      return Optional.of(sum);
    } catch (IOException unknown) {
      return Optional.empty();
    }
  }

  @Override
  public ClusterInfo info() {
    return new ClusterInfo(
        name(1),
        1,
        true,
        quorate,
        true,
        foreign,
        "test",
        1,
        1,
        IntStream.rangeClosed(1, hosts.size())
            .mapToObj(id ->
                new ClusterNode(
                    name(id), id, host(id).member, host(id).member && host(id).fileSystemRuns, ""))
            .toList(),
        new OpenEpoch(
            0,
            0,
            false,
            false,
            Set.of(),
            IntStream.rangeClosed(1, hosts.size())
                .filter(id -> host(id).diskHangs)
                .boxed()
                .collect(Collectors.toSet())));
  }

  @Override
  public Optional<byte[]> published(NodeName node, String key) {
    return Optional.ofNullable(values.get(node + " " + key));
  }

  @Override
  public List<LogEntry> log(int max) {
    return List.of();
  }

  @Override
  public void close() {
    tree.close();
  }

  String metrics() throws Exception {
    ByteArrayOutputStream text = new ByteArrayOutputStream();
    module
        .metrics(new ClusterMetrics.ApiRelease("9.0", "0", "9.0.0"))
        .collect(_ -> true)
        .writeTo(text);
    return text.toString(StandardCharsets.UTF_8);
  }
}
