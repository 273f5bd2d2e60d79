package org.quorate.cluster.clock;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.quorate.clusterfs.client.ClusterInfo;
import org.quorate.clusterfs.client.ClusterView;
import org.quorate.model.NodeName;
import org.quorate.model.Refused;

/**
 * The time on which most nodes agree, for lasting decisions such as a renewal or a deletion. It
 * uses the times that the nodes publish through Corosync: with a clock that is far off, TLS fails,
 * and {@link ClockMonitor} measures nothing.
 */
public final class ClusterClock {
  /** Far above the age of a published time, and far below the lifetime of a certificate. */
  private static final Duration TOLERANCE = Duration.ofMinutes(5);

  private final InstantSource own;
  private final Supplier<List<Optional<Instant>>> others;

  /**
   * @param others the time of each other member; empty for one that has published none
   */
  public ClusterClock(InstantSource own, Supplier<List<Optional<Instant>>> others) {
    this.own = own;
    this.others = others;
  }

  /**
   * @param published the last time that a node has published
   */
  public static ClusterClock of(
      InstantSource own, ClusterView cluster, Function<NodeName, Optional<Instant>> published) {
    return new ClusterClock(
        own,
        () -> {
          try {
            ClusterInfo info = cluster.info();
            return info.nodes().stream()
                .filter(node -> node.member() && !node.name().equals(info.node()))
                .map(node -> published.apply(node.name()))
                .filter(
                    time -> time.isPresent() || !info.foreign()) // Proxmox VE never publishes one
                .toList();
          } catch (Refused noDaemon) {
            return List.of(); // on top of pmxcfs
          }
        });
  }

  /** This node's time, whether or not it is right. */
  public Instant own() {
    return own.instant();
  }

  /** This node's time if most nodes share it, else theirs; empty without a majority. */
  public Optional<Instant> agreed() {
    List<Optional<Instant>> members = others.get();
    List<Instant> times =
        Stream.concat(Stream.of(own()), members.stream().flatMap(Optional::stream)).toList();
    if (times.size() == 1 && !members.isEmpty()) {
      return Optional.empty();
    }
    return times.stream()
        .filter(time ->
            2 * times.stream().filter(other -> areClose(time, other)).count() > times.size())
        .findFirst();
  }

  /** Whether this node may decide by its own clock. */
  public boolean agrees() {
    return agreed().filter(time -> areClose(time, own())).isPresent();
  }

  private static boolean areClose(Instant one, Instant other) {
    return Duration.between(one, other).abs().compareTo(TOLERANCE) <= 0;
  }
}
