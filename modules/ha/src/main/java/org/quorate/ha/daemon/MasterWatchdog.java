package org.quorate.ha.daemon;

import java.io.IOException;
import org.quorate.fencing.lease.WatchdogUse.Holder;
import org.quorate.ha.LockName;
import org.quorate.ha.round.MasterHold;
import org.quorate.model.tree.LockHolding;

/** Arms and releases the watchdog for the CRM, as {@link MasterHold} decides. */
final class MasterWatchdog implements LockHolding.Holder {
  private final Node node;
  private final MasterHold hold = new MasterHold();

  /** Whether the watchdog was needed in this round, and could not be armed or fed. */
  private boolean failed;

  MasterWatchdog(Node node) {
    this.node = node;
  }

  boolean isOpen() {
    return hold.isOpen();
  }

  void roundBegins() {
    hold.roundBegins();
    failed = false;
  }

  boolean hasFailed() {
    return failed;
  }

  /** The CRM has acquired or refreshed the manager lock. */
  void renew() throws IOException {
    hold.setOpen(true);
    follow();
  }

  void close() throws IOException {
    hold.setOpen(false);
    follow();
  }

  @Override
  public void checked() {
    hold.checked();
  }

  @Override
  public void beforeUnchecked() throws IOException {
    hold.unchecked();
    follow();
  }

  void roundCompleted() throws IOException {
    hold.roundCompleted();
    if (!hold.needsWatchdog()) {
      follow();
    }
  }

  private void follow() throws IOException {
    if (hold.needsWatchdog()) {
      try {
        node.renewed(Holder.CRM, LockName.MANAGER);
      } catch (IOException unarmed) {
        failed = true;
        throw unarmed;
      }
    } else if (node.watchdog().armedBy(Holder.CRM)) {
      node.watchdog().release(Holder.CRM);
    }
  }
}
