package org.quorate.api.storagemodel;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.quorate.api.Verb;

/**
 * A migration whose source is lost after a daemon was killed. An administrator then moves the
 * configuration to the target, as docs/guide/rebuild-cluster.md says, unlocks the guest and starts
 * it. It must get all of its data or none. If it gets none, the refusal must lead to the original.
 */
final class MovedByHand {
  static final String CHOICE = "moved by hand";

  /** The file loses its lock first, as when HA moves it. */
  static final String UNLOCKED = "unlocked";

  /** The target is power-cycled before the file is moved. */
  static final String REBOOTED = "rebooted";

  private static final Pattern COMPLETE_COPY =
      Pattern.compile("attach the complete copy \\('([^']+)'\\)");

  private final TestCluster cluster;
  private final Model model;
  private final Command migration;
  private final Statistics statistics;
  private final String source;
  private final String target;
  private final List<String> transcript = new ArrayList<>();

  MovedByHand(TestCluster cluster, Model model, Command migration, Statistics statistics) {
    this.cluster = cluster;
    this.model = model;
    this.migration = migration;
    this.statistics = statistics;
    source = guest().node;
    target = migration.node();
  }

  private Model.Guest guest() {
    return model.guests.get(migration.vmid());
  }

  private GuestFile file() throws IOException {
    return Observation.guests(cluster).get(migration.vmid());
  }

  private Path path(String node) throws IOException {
    return cluster.guestFile(node, migration.vmid(), file().container());
  }

  /**
   * @param setup the transcript so far
   */
  Sequence.Result run(String point, List<String> setup) throws InterruptedException {
    transcript.addAll(setup);
    Optional<Invariant.Violation> violation = Optional.empty();
    try {
      interrupt(point);
      recoverOnTarget();
    } catch (Invariant.Violation broken) {
      violation = Optional.of(broken);
    } catch (IOException | RuntimeException stuck) {
      violation = Optional.of(new Invariant.Violation(Invariant.PROGRESS, stuck.toString()));
    }
    return new Sequence.Result(List.of(migration), transcript, cluster.takeLog(), violation);
  }

  private void interrupt(String point) throws IOException, InterruptedException {
    Context context = new Context(migration, cluster, model, Observation.of(cluster), 1);
    Plan plan = GuestOperations.migrate(context).orElseThrow();
    cluster.faults().arm(Fault.KILLED_DAEMON, source, 0, point, () -> false);
    String outcome = Sequence.attempt(plan).orElse("done");
    cluster.faults().awaitTarget();
    if (cluster.faults().disarm()) {
      statistics.count(Fault.KILLED_DAEMON, "struck");
    }
    transcript.add("%s: %s  # killed after %s: %s".formatted(source, plan.text, point, outcome));
    cluster.powerOff(source);
    transcript.add(source + " loses power");
    if (migration.asks(REBOOTED)) {
      cluster.powerOff(target);
      cluster.powerOn(target);
    }
  }

  private void recoverOnTarget() throws IOException, InterruptedException {
    if (file().node().equals(source)) {
      if (migration.asks(UNLOCKED)) {
        Files.writeString(
            path(source), Files.readString(path(source)).replace("lock: migrate\n", ""));
      }
      move(source, target);
    }
    cluster.restartIfKilled(target);
    awaitRecovery(target);
    requireWholeOrAbsent();
    Optional<String> refusal = unlockAndStart(target);
    requireWholeOrAbsent();
    if (refusal.isEmpty() || isRunning(target)) {
      requireData(target);
      return;
    }
    // Before the target has heard of the migration, it knows no more than that a volume is missing.
    boolean recorded = cluster.faults().points().stream().anyMatch(MovedByHand::recordsCopies);
    statistics.require(
        Invariant.MUST_REFUSE,
        !recorded || isAborted() || refusal.get().contains("node '" + source + "'"),
        "the refusal does not say where the original is: %s",
        refusal.get());
    requireNothingToRescan();
    Matcher copy = COMPLETE_COPY.matcher(refusal.get());
    if (migration.asks(UNLOCKED) && copy.find()) {
      attachAndStart(copy.group(1));
      return;
    }
    move(target, source);
    cluster.powerOn(source);
    awaitRecovery(source);
    awaitRecovery(target);
    Optional<String> again = unlockAndStart(source);
    statistics.require(
        Invariant.MUST_SUCCEED, again.isEmpty() || isRunning(source), "%s", again.orElse(""));
    requireData(source);
  }

  private void execute(String command, Verb verb, String path, Map<String, String> options)
      throws IOException, InterruptedException {
    Model moved = model.copy();
    moved.guests.get(migration.vmid()).node = target;
    Context context = new Context(migration, cluster, moved, Observation.of(cluster), 1);
    Plan plan = context.qm(command, verb, path, options);
    Optional<String> failure = Sequence.attempt(plan);
    transcript.add(target + ": " + plan.text);
    statistics.require(Invariant.MUST_SUCCEED, failure.isEmpty(), "%s", failure.orElse(""));
  }

  private void requireNothingToRescan() throws IOException, InterruptedException {
    execute("rescan", Verb.POST, "/quorate/rescan", Map.of());
    statistics.require(
        Invariant.UNUSED_DISK_CONTENT,
        file().unused().isEmpty(),
        "a rescan has added %s",
        file().unused());
  }

  /** What the refusal advises when the source is lost. */
  private void attachAndStart(String copy) throws IOException, InterruptedException {
    execute("set", Verb.PUT, "/config", Map.of("scsi0", copy));
    execute("start", Verb.POST, "/status/start", Map.of());
    requireData(target);
  }

  private static boolean recordsCopies(String point) {
    return point.matches("node2/write:(migration-target-disks|container-arrival)\\..*");
  }

  /** Whether the source had ended the migration before it was lost. */
  private boolean isAborted() {
    return cluster.peekLog().stream().anyMatch(line -> line.contains("aborted"))
        || cluster.faults().points().getLast().startsWith(target);
  }

  private void move(String from, String to) throws IOException {
    Files.move(path(from), path(to));
    transcript.add("mv the configuration from " + from + " to " + to);
  }

  private void awaitRecovery(String node) throws InterruptedException {
    long end = System.nanoTime() + Sequence.AFTER_FAULT.toNanos();
    while (!cluster.daemon(node).recover() && System.nanoTime() < end) {
      Thread.sleep(50);
    }
  }

  /** Returns why the guest did not start. */
  private Optional<String> unlockAndStart(String node) throws IOException, InterruptedException {
    String url = "/nodes/" + node + (file().container() ? "/lxc/" : "/qemu/") + migration.vmid();
    if (file().values().containsKey("lock")) {
      Files.writeString(path(node), Files.readString(path(node)).replace("lock: migrate\n", ""));
      transcript.add(node + ": unlock");
    }
    Optional<String> refusal =
        Sequence.attempt(
            new Plan(
                node,
                "start",
                () -> cluster.call(node, Verb.POST, url + "/status/start", Map.of())));
    transcript.add(node + ": start" + refusal.map(why -> "  # " + why).orElse(""));
    return refusal;
  }

  private boolean isRunning(String node) throws IOException, InterruptedException {
    Instance instance = Observation.of(cluster).instances().get(migration.vmid()).get(node);
    return instance != null && instance.status().equals(Instance.RUNNING);
  }

  /** Whatever the target has under a disk's name is that disk. */
  private void requireWholeOrAbsent() throws IOException, InterruptedException {
    require(target, true);
  }

  private void requireData(String node) throws IOException, InterruptedException {
    require(node, false);
  }

  private void require(String node, boolean mayBeAbsent) throws IOException, InterruptedException {
    Observation seen = Observation.of(cluster);
    seen.guests()
        .get(migration.vmid())
        .disks()
        .forEach((key, volume) -> {
          Content expected = guest().disks.get(key).content();
          Optional<Content> actual = seen.content(node, volume);
          statistics.require(
              Invariant.DISK_CONTENT,
              actual.map(expected::equals).orElse(mayBeAbsent),
              "%s (%s on %s) is %s, expected %s",
              key,
              volume,
              node,
              actual.map(Content::toString).orElse("missing"),
              expected);
        });
  }
}
