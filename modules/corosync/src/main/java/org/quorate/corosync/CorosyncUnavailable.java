package org.quorate.corosync;

/**
 * Corosync could not answer: it is not running, not installed, stopped while it was asked, or
 * refused. The message is one sentence for the administrator, with the remedy where there is one.
 * What was asked for surely did not happen, except where the method that throws says otherwise.
 */
public final class CorosyncUnavailable extends Exception {
  private static final long serialVersionUID = 1L;

  private final boolean down;

  public CorosyncUnavailable(String message) {
    this(message, false);
  }

  /**
   * @param down Corosync does not run on this node
   */
  public CorosyncUnavailable(String message, boolean down) {
    super(message);
    this.down = down;
  }

  /** Whether Corosync does not run on this node. */
  public boolean isDown() {
    return down;
  }
}
