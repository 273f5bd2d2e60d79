package org.quorate.guest.migration;

import java.util.Locale;

/**
 * How far a stream is, as the source's QEMU counts.
 *
 * @param status QEMU's own word: {@code active}, {@code completed}, {@code failed}, …
 * @param error QEMU's reason of a failure; may be empty
 * @param mbps megabits a second
 * @param dirtiedBytes how much of its memory the guest changes in a second
 * @param rounds how often the guest's memory was looked over
 * @param downtimeMs how long the guest stood still, by QEMU's count; known at the end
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
  /** The status on both sides while, with post-copy, the rest of the memory follows the guest. */
  public static final String FOLLOWING = "postcopy-active";

  /** The status after the connection ended meanwhile: neither side has the whole guest. */
  public static final String TORN = "postcopy-paused";

  private static final double KIB = 1024;
  private static final double MIB = KIB * KIB;

  /** Whether it waits for the disks to be finished. */
  public boolean waitsForDisks() {
    return status.equals("pre-switchover");
  }

  /** Whether the guest has gone over before all of its memory. */
  public boolean isPostCopy() {
    return status.equals(FOLLOWING) || status.equals(TORN);
  }

  /** What it means for the guest. */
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

  /** How long it will take, while QEMU knows both speeds and the end comes nearer. */
  private String left() {
    double nearer = bytesPerSecond() - dirtiedBytes;
    if (bytesPerSecond() < MIB || remainingBytes == 0) {
      return "";
    }
    if (nearer <= 0) {
      return ", the VM changes " + size(dirtiedBytes) + "/s";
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
