package org.quorate.fencing.watchdog;

import java.io.IOException;

/**
 * Resets this node unless it is fed. Contract: after {@link #open} and until {@link #close}, the
 * node is reset {@link #grantMs} after the last {@link #feed}, whatever happens to this process.
 * All methods are thread-safe.
 */
public interface Watchdog {
  /** The driver's name, for display and settings. */
  String driver();

  /** How long the host can keep running after a feed, in milliseconds. */
  long grantMs();

  /**
   * Arms the watchdog, or takes over one that a former process left armed, and feeds it.
   * Idempotent.
   *
   * @throws IOException when it cannot be armed with its promised time; then nothing relies on it
   */
  void open() throws IOException;

  /**
   * Restarts the timeout.
   *
   * @throws IOException if it is not open or cannot be written; the node will be reset
   */
  void feed() throws IOException;

  /**
   * Feeds it a last time and leaves it armed. From then on neither this process nor its exit can
   * feed it. {@link #open} takes it over again. Does nothing for drivers that a process exit does
   * not feed.
   *
   * @throws IOException if it may still be open
   */
  default void letGo() throws IOException {}

  /**
   * Disarms it cleanly. Without this call it stays armed. Idempotent.
   *
   * @return whether it is disarmed; a driver that cannot be stopped must still be fed, although
   *     nothing relies on it
   */
  boolean close() throws IOException;
}
