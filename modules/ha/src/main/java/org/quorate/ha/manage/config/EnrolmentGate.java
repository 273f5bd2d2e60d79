package org.quorate.ha.manage.config;

import java.io.InterruptedIOException;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import org.quorate.model.ServiceId;

/**
 * Keeps a guest from being enrolled between an operation's finding that HA does not control it and
 * that operation's effect. An operation asks right before its task begins, or within it. A guest is
 * therefore enrolled only if it has no task, and nobody has asked since the previous run of the
 * enrolment.
 */
public final class EnrolmentGate {
  /** The candidates of the previous run that nobody has asked about. Guarded by this. */
  private final Set<ServiceId> quiet = new HashSet<>();

  /** The guests that are being enrolled, from {@link #close} to {@link #open}. Guarded by this. */
  private final Set<ServiceId> closed = new HashSet<>();

  /**
   * Call before reading whether HA controls the guest. It waits for an enrolment's writes, which
   * have a time limit.
   */
  public synchronized void pass(ServiceId sid) throws InterruptedIOException {
    try {
      while (closed.contains(sid)) {
        wait();
      }
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while " + sid + " was being added to HA");
    }
    quiet.remove(sid);
  }

  public synchronized boolean isQuiet(ServiceId sid) {
    return quiet.contains(sid);
  }

  /** Returns false if the guest must wait for a later run. */
  public synchronized boolean close(ServiceId sid) {
    return quiet.contains(sid) && closed.add(sid);
  }

  /** Ends a run, and names the candidates for the next. */
  public synchronized void open(Collection<ServiceId> candidates) {
    closed.clear();
    quiet.clear();
    quiet.addAll(candidates);
    notifyAll();
  }
}
