package org.quorate.cluster.drift;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import org.quorate.cluster.config.ClusterFiles;
import org.quorate.corosync.CorosyncUnavailable;
import org.quorate.corosync.validation.ConfValidator;
import org.quorate.host.network.NetworkFiles;
import org.quorate.model.NodeName;
import org.quorate.operations.schedule.UnchangedInputs;

/**
 * Reads this node's {@link Drift}s, and leaves out those of a change that is still being applied.
 */
public final class NodeDrift {
  /** A node that missed the cluster's reload repeats it after 4 seconds. */
  static final Duration SETTLING = Duration.ofSeconds(9);

  /** Limits the searches of all processes while no daemon is outdated. */
  static final Duration SEARCH_INTERVAL = Duration.ofSeconds(30);

  /** These do not pass by themselves. */
  private static final Set<Drift.Kind> IMMEDIATE =
      EnumSet.of(
          Drift.Kind.SHARED_INVALID,
          Drift.Kind.LOCAL_INVALID,
          Drift.Kind.SHARED_OLDER,
          Drift.Kind.UNTESTED);

  private record Observed(Drift.Kind kind, int inputs) {}

  private final CorosyncDrift corosync;
  private final NetworkFiles network;
  private final OutdatedDaemons daemons;

  /** One of these is modified when a daemon's program is replaced. */
  private final List<Path> installation;

  private final UnchangedInputs unchanged;
  private final LongSupplier nanos;

  /** When each difference of the last reading was first seen. */
  private final Map<Observed, Long> sinceNs = new HashMap<>();

  /** Advanced by each search that finds no outdated daemon. */
  private long nextSearchNs;

  /** As of the last comparison; empty if that failed or was left out. */
  private Optional<?> comparedIn = Optional.empty();

  /**
   * @param root the host's {@code /}
   */
  public NodeDrift(Path root) {
    this(
        root,
        ConfValidator.installed(),
        new RunningCorosync(CorosyncDrift::queryCorosync, System::nanoTime),
        System::nanoTime);
  }

  NodeDrift(Path root, ConfValidator validator, CorosyncDrift.Running running, LongSupplier nanos) {
    ClusterFiles files =
        new ClusterFiles(
            root.resolve("etc/pve"),
            root.resolve("etc/corosync"),
            root.resolve("var/lib/pve-cluster"),
            validator.cached(nanos));
    this.corosync = new CorosyncDrift(files, running);
    this.network = new NetworkFiles(root);
    this.daemons = new OutdatedDaemons(root.resolve("proc"));
    this.nanos = nanos;
    this.installation =
        List.of(
            root.resolve("var/lib/dpkg"),
            root.resolve("usr/sbin"),
            root.resolve("./" + System.getProperty("quorate.home", "/usr/lib/quorate") + "/lib"));
    this.unchanged = new UnchangedInputs(nanos, UnchangedInputs.LONG_LIFETIME);
    this.nextSearchNs = nanos.getAsLong();
  }

  /**
   * Call it every few seconds. It fails if the state is unknown.
   *
   * @param clusterState changes with the membership and the cluster's files; empty if unknown
   */
  public synchronized List<Drift> read(NodeName node, boolean clustered, Optional<?> clusterState)
      throws IOException, CorosyncUnavailable {
    long now = nanos.getAsLong();
    Map<Observed, Drift> found = new LinkedHashMap<>();
    if (clusterState.isEmpty() || !clusterState.equals(comparedIn)) {
      corosync.running().forget();
    }
    comparedIn = Optional.empty();
    if (clustered) {
      CorosyncDrift.Comparison comparison = corosync.compare(node);
      comparedIn = clusterState;
      comparison
          .drifts()
          .forEach(drift -> found.put(new Observed(drift.kind(), comparison.inputs()), drift));
    }
    String changes = network.changes(UnaryOperator.identity());
    if (!changes.isEmpty()) {
      found.put(
          new Observed(Drift.Kind.NETWORK, changes.hashCode()), new Drift(Drift.Kind.NETWORK, ""));
    }
    if (now - nextSearchNs >= 0) {
      List<String> units = new ArrayList<>();
      unchanged.run(
          installationTimes(),
          () -> {
            units.addAll(daemons.units());
            return units.isEmpty();
          });
      if (units.isEmpty()) {
        nextSearchNs = now + SEARCH_INTERVAL.toNanos();
      } else {
        found.put(
            new Observed(Drift.Kind.DAEMONS, 0),
            new Drift(Drift.Kind.DAEMONS, String.join(" ", units)));
      }
    }
    sinceNs.keySet().retainAll(found.keySet());
    List<Drift> lasting = new ArrayList<>();
    found.forEach((observed, drift) -> {
      if (IMMEDIATE.contains(drift.kind())
          || now - sinceNs.computeIfAbsent(observed, _ -> now) >= SETTLING.toNanos()) {
        lasting.add(drift);
      }
    });
    return lasting;
  }

  /** A missing directory has the time 0. Without any, nothing would show an installation. */
  private Optional<?> installationTimes() {
    List<Long> times = installation.stream().map(path -> path.toFile().lastModified()).toList();
    return times.stream().allMatch(time -> time == 0) ? Optional.empty() : Optional.of(times);
  }
}
