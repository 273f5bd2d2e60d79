package org.quorate.lab.heartbeat;

/**
 * The datagrams received during one boot of a guest. Times are milliseconds since 1970 on the
 * host's clock.
 *
 * @param guest its name
 * @param boot the boot id's first eight hex digits
 * @param firstMs arrival of the first
 * @param lastMs arrival of the last
 * @param count how many
 * @param gapMaxMs the longest gap between two
 * @param wroteMs arrival of the first that was sent after a write to the disk; 0 before that
 */
public record BootBeats(
    String guest, String boot, long firstMs, long lastMs, long count, long gapMaxMs, long wroteMs) {
  /** The first datagram of a boot. */
  static BootBeats first(Beat beat, long nowMs) {
    return new BootBeats(beat.guest(), beat.boot(), nowMs, nowMs, 1, 0, wroteMs(beat, nowMs));
  }

  /** Adds a datagram. */
  BootBeats next(Beat beat, long nowMs) {
    return new BootBeats(
        guest,
        boot,
        firstMs,
        nowMs,
        count + 1,
        Math.max(gapMaxMs, nowMs - lastMs),
        wroteMs > 0 ? wroteMs : wroteMs(beat, nowMs));
  }

  /** The guest's counter is 0 until it has recorded its boot on the disk. */
  private static long wroteMs(Beat beat, long nowMs) {
    return beat.counter() > 0 ? nowMs : 0;
  }
}
