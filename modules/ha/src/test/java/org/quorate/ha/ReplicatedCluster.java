package org.quorate.ha;

import static org.quorate.ha.Stage.node;
import static org.quorate.ha.Stage.sid;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import org.quorate.ha.explain.Explainer;
import org.quorate.ha.explain.Explanation;
import org.quorate.ha.explain.NodeText;
import org.quorate.ha.files.HaFiles;
import org.quorate.ha.files.SituationFiles;
import org.quorate.ha.forecast.Forecast;
import org.quorate.ha.forecast.ForecastData;
import org.quorate.ha.forecast.ForecastTimings;
import org.quorate.ha.impairment.ImpairmentReport;
import org.quorate.ha.scheduling.NodeLoad;
import org.quorate.ha.situation.Situation;
import org.quorate.ha.status.LrmMode;
import org.quorate.ha.status.LrmState;
import org.quorate.ha.status.LrmStatus;
import org.quorate.ha.status.RequestedState;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.quorate.model.VmId;
import org.quorate.model.json.JsonData;
import org.quorate.tree.Tree;
import org.quorate.tree.replication.LocalDisks;
import org.quorate.tree.replication.ReplicaCatalog;
import org.quorate.tree.replication.ReplicaCatalogText;

/** A {@link Stage} of five nodes whose manager, explanations and forecasts read real files. */
final class ReplicatedCluster implements AutoCloseable {
  static final String DISK = "virtio0: tank:%1$d/vm-%1$d-disk-0.qcow2,size=1G\n";
  static final String SECOND_DISK = "virtio1: tank:%1$d/vm-%1$d-disk-1.qcow2,size=1G\n";
  static final String STORAGES = "dir: tank\n\tpath /tank\n\nnfs: nas\n\tserver a\n\texport /x\n";

  final Stage stage = new Stage("node1", "node2", "node3", "node4", "node5");
  final HaFiles files;

  /** Of nodes that have less than the usual 64 GiB. */
  final Map<String, Long> memoryGib = new HashMap<>();

  final Set<NodeName> hungDisks = new TreeSet<>();

  /** What nodes publish about unreachable storages. */
  final Map<String, ImpairmentReport> reports = new HashMap<>();

  /** Of the jobs that are added. By default, no sync has been due for eleven hours. */
  String schedule = LocalTime.now(ZoneOffset.UTC).plusHours(12).getHour() + ":00 UTC";

  private final Path root;

  /** Counts up for identities and recovery points. */
  private long ids;

  ReplicatedCluster(Path root) throws IOException {
    this.root = root;
    this.files = new HaFiles(new Tree(root, Duration.ofSeconds(30)));
    stage.rechecks = true;
    for (NodeName node : stage.nodes.keySet()) {
      Files.createDirectories(root.resolve("nodes/" + node + "/qemu-server"));
    }
    append("storage.cfg", STORAGES);
    append("ha/resources.cfg", "");
  }

  void append(String path, String text) throws IOException {
    write(path, files.tree().read(path).orElse("") + text);
  }

  void write(String path, String text) throws IOException {
    Files.createDirectories(root.resolve(path).getParent());
    Files.writeString(root.resolve(path), text);
  }

  /** An HA guest that is to run; {@code %1$d} in its configuration is its id. */
  void guest(int vmid, String home, String config, String... resourceOptions) throws IOException {
    stage.service("vm:" + vmid, home, RequestedState.STARTED);
    configure(vmid, config);
    append("ha/resources.cfg", "vm: " + vmid + "\n");
    for (String option : resourceOptions) {
      append("ha/resources.cfg", "\t" + option + "\n");
    }
    append("ha/resources.cfg", "\n");
  }

  void configure(int vmid, String config) throws IOException {
    write(
        configPath(vmid),
        (config.startsWith("memory:") ? "" : "memory: 2048\n") + config.formatted(vmid));
  }

  private String configPath(int vmid) {
    ServiceId sid = sid("vm:" + vmid);
    return HaFiles.guestPath(sid, stage.services.get(sid).home());
  }

  void job(int vmid, int number, String target) throws IOException {
    append(
        "replication.cfg",
        "local: %d-%d\n\ttarget %s\n\tschedule %s\n\n".formatted(vmid, number, target, schedule));
  }

  /** The last status of a node's LRM, at that time on the node's own clock. */
  void lastStatus(String name, long seconds, LrmMode mode) throws IOException {
    files.write(
        node(name),
        new LrmStatus(
            LrmState.ACTIVE,
            mode,
            seconds,
            Map.of(),
            Map.of("quorate", 2, "rechecks", 1, "clock", 1)));
  }

  /** A job with a complete sync; later calls make newer replicas. */
  void replica(int vmid, int number, String target, long minutesAgo) throws IOException {
    job(vmid, number, target);
    sync(vmid, number, target, minutesAgo * 60);
  }

  void sync(int vmid, int number, String target, long secondsAgo) throws IOException {
    LocalDisks disks = disks(vmid);
    Map<String, Long> bytes = new HashMap<>();
    disks.disks().stream()
        .filter(disk -> disk.use() == LocalDisks.Use.DRIVE)
        .forEach(disk -> bytes.put(disk.volume(), disk.bytes()));
    String point = id();
    catalog(
        vmid,
        catalog ->
            catalog
                .following(disks)
                .identifying(bytes.keySet(), this::id)
                .sending(node(target), number, point, now() - secondsAgo, bytes)
                .reported(node(target), Optional.of(point), bytes.keySet()));
  }

  void catalog(int vmid, UnaryOperator<ReplicaCatalog> change) throws IOException {
    String path = ReplicaCatalog.path(new VmId(vmid));
    ReplicaCatalog catalog =
        files
            .tree()
            .read(path)
            .map(ReplicaCatalogText::parse)
            .orElse(ReplicaCatalog.empty(id(), disks(vmid)));
    write(path, ReplicaCatalogText.text(change.apply(catalog)));
  }

  private LocalDisks disks(int vmid) throws IOException {
    return LocalDisks.of(files.tree().read(configPath(vmid)).orElseThrow(), "nas"::equals);
  }

  private String id() {
    return "%016x".formatted(++ids);
  }

  static long now() {
    return Instant.now().getEpochSecond();
  }

  /** Each round decides on a new reading, and the files follow its decisions. */
  void rounds(int count) throws IOException {
    for (int round = 0; round < count; round++) {
      stage.placement = situation().placement();
      stage.rounds(1);
      for (Map.Entry<ServiceId, NodeName> home : files.homes().entrySet()) {
        files.moveGuest(home.getKey(), home.getValue(), stage.services.get(home.getKey()).home());
      }
      files.write(stage.status);
    }
  }

  void settle() throws IOException {
    rounds(8);
  }

  /** The node loses power, is confirmed off, and the others react. */
  void fail(String... names) throws IOException {
    for (String name : names) {
      stage.powerOff(name);
      stage.provenOff.add(node(name));
    }
    settle();
  }

  /** The node on which the guest runs, or {@code nowhere}. */
  String runsOn(int vmid) {
    return stage.nodes.keySet().stream()
        .map(NodeName::value)
        .filter(name -> stage.runs("vm:" + vmid, name))
        .reduce((one, other) -> one + " and " + other)
        .orElse("nowhere");
  }

  Situation situation() throws IOException {
    return new SituationFiles(files)
        .read(
            new SituationFiles.Live() {
              @Override
              public Optional<Boolean> online(NodeName node) {
                return Optional.of(stage.at(node.value()).up);
              }

              @Override
              public Set<NodeName> stalled() {
                return hungDisks;
              }

              @Override
              public Optional<NodeLoad> load(NodeName node) {
                return Optional.of(
                    new NodeLoad(0, 8, 0, memoryGib.getOrDefault(node.value(), 64L) << 30));
              }

              @Override
              public Optional<ImpairmentReport> impairments(NodeName node) {
                return Optional.ofNullable(reports.get(node.value()));
              }

              @Override
              public Optional<Boolean> running(ServiceId sid, NodeName home) {
                return Optional.of(stage.runs(sid.toString(), home.value()));
              }
            });
  }

  /** The complete output of {@code why}, one line for each item. */
  String why(int vmid) throws IOException {
    Explainer.Facts facts =
        new Explainer.Facts(
            true,
            true,
            Map.of(),
            List.of(),
            List.of(),
            Optional.empty(),
            "",
            Optional.empty(),
            now(),
            Optional.empty(),
            Optional.empty());
    Explanation why = Explainer.of(situation(), sid("vm:" + vmid), facts);
    List<Message> lines = new ArrayList<>(why.because());
    why.nodes().forEach(line -> lines.add(NodeText.joined(List.of(line))));
    lines.addAll(why.waitsFor());
    lines.addAll(why.next());
    return Message.joined("\n", lines).text();
  }

  @SuppressWarnings("unchecked")
  Map<String, Object> forecastData(String... lost) throws IOException {
    Set<NodeName> nodes = new TreeSet<>(Arrays.stream(lost).map(Stage::node).toList());
    return (Map<String, Object>)
        Objects.requireNonNull(
            JsonData.of(
                ForecastData.of(Forecast.of(situation(), nodes, ForecastTimings.WATCHING))));
  }

  String forecast(String... lost) throws IOException {
    return String.join(
        "\n", ((List<?>) forecastData(lost).get("text")).stream().map(String::valueOf).toList());
  }

  @Override
  public void close() {
    files.tree().close();
  }
}
