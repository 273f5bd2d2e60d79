package org.quorate.fencing.watchdog;

/**
 * The configured absence of a watchdog. Only fence devices and an operator can then prove that this
 * node is off, and only its own daemon stops a partitioned node.
 */
public final class NoWatchdog implements Watchdog {
  @Override
  public String driver() {
    return "none";
  }

  /** Nothing resets this node. */
  @Override
  public long grantMs() {
    return Long.MAX_VALUE / 4;
  }

  @Override
  public void open() {
    // There is nothing to arm.
  }

  @Override
  public void feed() {
    // There is nothing to feed.
  }

  @Override
  public boolean close() {
    return true;
  }
}
