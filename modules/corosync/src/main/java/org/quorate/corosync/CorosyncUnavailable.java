package org.quorate.corosync;

/**
 * Corosync could not answer: it is not running or not installed, stopped during the request, or
 * refused it. The message is one sentence for the administrator, with the remedy if there is one.
 * The request definitely had no effect, unless the throwing method says otherwise.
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
