package org.quorate.fencing.agent;

import java.io.IOException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.quorate.fencing.ledger.AgentOutcome;
import org.quorate.fencing.ledger.FenceAction;
import org.quorate.model.InvalidInput;
import org.quorate.model.io.ErrorText;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The sessions to BMCs whose nodes are being fenced, or may be soon. */
final class IpmiSessions {
  private static final Logger LOG = LoggerFactory.getLogger(IpmiSessions.class);

  /**
   * Covers the time from link failure to the last read-back; a BMC drops an idle session after a
   * minute.
   */
  private static final long LIFE_SECONDS = 15;

  private final AgentOptions options;

  /**
   * An entry stays for its lifetime even after a failure, since repeated failed logins lock a BMC's
   * user.
   */
  private final Map<FenceSwitch, IpmiSession> open = new ConcurrentHashMap<>();

  IpmiSessions(AgentOptions options) {
    this.options = options;
  }

  /** Opens a session unless the device has one. */
  synchronized void begin(FenceSwitch device) {
    if (open.containsKey(device)) {
      return;
    }
    try {
      IpmiSession session =
          new IpmiSession(device, options.prepare(device, FenceAction.STATUS).environment());
      open.put(device, session);
      CompletableFuture.delayedExecutor(LIFE_SECONDS, TimeUnit.SECONDS, Thread::startVirtualThread)
          .execute(() -> {
            session.closeWhenIdle();
            open.remove(device);
          });
    } catch (IOException | InvalidInput problem) {
      LOG.debug(
          "cannot open an IPMI session to {}: {}", device.name(), ErrorText.describe(problem));
    }
  }

  /**
   * As {@link IpmiSession#ask}. A standalone status query opens no session: it tests the device, so
   * it must go through the agent.
   */
  AgentOutcome ask(
      FenceSwitch device, FenceAction action, long deadlineNanos, CompletableFuture<Void> cancelled)
      throws InterruptedException {
    if (action == FenceAction.OFF) {
      begin(device);
    }
    IpmiSession session = open.get(device);
    if (session == null) {
      return AgentOutcome.UNKNOWN;
    }
    var unused = cancelled.whenComplete((nothing, why) -> session.close());
    AgentOutcome said = session.ask(action, deadlineNanos);
    if (said == AgentOutcome.UNKNOWN) {
      session.awaitLogout();
    }
    return said;
  }
}
