package org.quorate.cluster.clock;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.quorate.clusterfs.client.ClusterView;
import org.quorate.model.NodeName;

/**
 * Tells without a request to another node whether a clock's offset may have changed. Each node
 * announces the steps of its own clock. A clock that runs fast or slow shows in the times of its
 * node's reports, though only to within seconds. Not thread-safe.
 */
public final class ClockHints {
  /** The status key. Its value is the wall time minus the monotonic time, as of the last step. */
  public static final String KEY = "quorate-clock";

  private static final long STEP_MS = 100;

  /** An unchanged report is repeated after about 10 seconds. */
  private static final long REPORT_AGE_MAX_MS = 12_000;

  /** Sets this node's value of {@link #KEY}. */
  @FunctionalInterface
  public interface Publisher {
    void publish(byte[] value) throws IOException;
  }

  private final ClusterView cluster;
  private final Publisher publisher;
  private final Supplier<Map<NodeName, Long>> reportedMs;
  private final InstantSource clock;
  private final LongSupplier nanos;

  /** Replaced at each step of this node's clock. */
  private long originMs;

  /**
   * @param reportedMs the time in each node's current report
   */
  public ClockHints(
      ClusterView cluster,
      Publisher publisher,
      Supplier<Map<NodeName, Long>> reportedMs,
      InstantSource clock,
      LongSupplier nanos) {
    this.cluster = cluster;
    this.publisher = publisher;
    this.reportedMs = reportedMs;
    this.clock = clock;
    this.nanos = nanos;
  }

  /** A value that changes with any step; empty if a clock is in doubt, as with release 0.3.0. */
  Optional<?> read(List<NodeName> others) {
    try {
      announce();
    } catch (IOException unavailable) {
      return Optional.empty();
    }
    List<Object> all = new ArrayList<>(List.of(originMs, others));
    Map<NodeName, Long> times = reportedMs.get();
    for (NodeName node : others) {
      Optional<byte[]> origin = cluster.current(node, KEY);
      long ageMs = clock.millis() - times.getOrDefault(node, 0L);
      if (origin.isEmpty()
          || ageMs < -ClockOffset.WARNING.toMillis()
          || ageMs > REPORT_AGE_MAX_MS) {
        return Optional.empty();
      }
      all.add(ByteBuffer.wrap(origin.get()));
    }
    return Optional.of(all);
  }

  private void announce() throws IOException {
    long currentMs = clock.millis() - nanos.getAsLong() / 1_000_000;
    if (Math.abs(currentMs - originMs) > STEP_MS) {
      originMs = currentMs;
    }
    // Also if it is unchanged: the others ignore a value from before this node rejoined.
    publisher.publish(Long.toString(originMs).getBytes(StandardCharsets.UTF_8));
  }
}
