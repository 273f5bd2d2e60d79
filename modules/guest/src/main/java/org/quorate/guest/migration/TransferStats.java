package org.quorate.guest.migration;

import java.util.Locale;

/**
 * The progress of a stream, as the source's QEMU reports it.
 *
 * @param status QEMU's status: {@code active}, {@code completed}, {@code failed}, …
 * @param error QEMU's error message; may be empty
 * @param mbps megabits per second
 * @param dirtiedBytes the dirty rate in bytes per second
 * @param rounds the number of passes through the guest's memory
 * @param downtimeMs the downtime that QEMU measured; known at the end
 */
public record TransferStats(
    String status,
    String error,
    long transferredBytes,
    long remainingBytes,
    long totalBytes,
    double mbps,
    long dirtiedBytes,
    long rounds,
    long downtimeMs,
    long totalMs) {
  /** The status on both sides during the post-copy phase. */
  public static final String FOLLOWING = "postcopy-active";

  /** The status after the connection failed in that phase: neither side has the whole guest. */
  public static final String TORN = "postcopy-paused";

  private static final double KIB = 1024;
  private static final double MIB = KIB * KIB;

  /** Whether it waits for the disks to be finished. */
  public boolean waitsForDisks() {
    return status.equals("pre-switchover");
  }

  /** Whether the guest has switched over before all of its memory was sent. */
  public boolean isPostCopy() {
    return status.equals(FOLLOWING) || status.equals(TORN);
  }

  /** The state of the stream that this status implies. */
  public StreamState sending() {
    return switch (status) {
      case "completed", FOLLOWING, TORN -> StreamState.COMPLETED;
      case "failed", "cancelled" -> StreamState.FAILED;
      case "", "none" -> StreamState.NONE;
      default -> StreamState.ACTIVE;
    };
  }

  /** A line for the task's log. */
  public String line() {
    return "migration "
        + status
        + ", transferred "
        + size(transferredBytes)
        + " of "
        + size(totalBytes)
        + " VM-state, remaining "
        + size(remainingBytes)
        + ", "
        + size((long) bytesPerSecond())
        + "/s"
        + left();
  }

  private double bytesPerSecond() {
    return mbps * 1e6 / 8;
  }

  /** The estimated remaining time, if QEMU knows both rates and the migration converges. */
  private String left() {
    double nearer = bytesPerSecond() - dirtiedBytes;
    if (bytesPerSecond() < MIB || remainingBytes == 0) {
      return "";
    }
    if (nearer <= 0) {
      return ", dirty rate " + size(dirtiedBytes) + "/s";
    }
    return ", about " + Math.max(1, Math.round(remainingBytes / nearer)) + " s left";
  }

  /** The last line. */
  public String summary() {
    double seconds = Math.max(1, totalMs) / 1000.0;
    return "average migration speed: "
        + size((long) (transferredBytes / seconds))
        + "/s - downtime "
        + downtimeMs
        + " ms";
  }

  private static String size(long bytes) {
    double value = bytes;
    int unit = 0;
    while (value >= KIB && unit < 4) {
      value /= KIB;
      unit++;
    }
    String name = new String[] {"B", "KiB", "MiB", "GiB", "TiB"}[unit];
    return String.format(Locale.ROOT, "%.1f %s", value, name);
  }
}
