package org.quorate.cluster.drift;

import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import org.quorate.corosync.CorosyncUnavailable;
import org.quorate.operations.schedule.UnchangedInputs;

/**
 * Remembers that Corosync agrees with a file. Reading its keys takes three connections and two
 * requests for each key, which the thread that forwards the token must serve.
 */
final class RunningCorosync implements CorosyncDrift.Running {
  /**
   * Without a change of the file or the membership, only a tool such as corosync-cmapctl ends the
   * agreement.
   */
  static final Duration LIFETIME = UnchangedInputs.LONG_LIFETIME;

  private final CorosyncDrift.Running corosync;
  private final LongSupplier nanos;

  /** The file of the last comparison, if that found no difference; otherwise empty. */
  private byte[] agreed = new byte[0];

  private long agreedNs;

  RunningCorosync(CorosyncDrift.Running corosync, LongSupplier nanos) {
    this.corosync = corosync;
    this.nanos = nanos;
  }

  @Override
  public Map<String, String> keys() throws CorosyncUnavailable {
    return corosync.keys();
  }

  @Override
  public SortedSet<String> differing(byte[] conf) throws CorosyncUnavailable {
    long now = nanos.getAsLong();
    if (Arrays.equals(conf, agreed) && now - agreedNs < LIFETIME.toNanos()) {
      return new TreeSet<>();
    }
    forget();
    SortedSet<String> keys = corosync.differing(conf);
    if (keys.isEmpty()) {
      agreed = conf;
      agreedNs = now;
    }
    return keys;
  }

  @Override
  public void forget() {
    agreed = new byte[0];
  }
}
