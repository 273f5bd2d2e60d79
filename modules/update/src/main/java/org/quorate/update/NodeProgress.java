package org.quorate.update;

import java.util.Collections;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.quorate.model.Message;

/**
 * One node's part of a run.
 *
 * @param sinceMs when the step began, in milliseconds since 1970
 * @param packages how many packages it installs
 * @param reboot whether it is to be rebooted
 * @param bootId its boot ID before the reboot
 * @param migrated the guests that ran on it and are to return
 * @param stopped the guests that the run shut down and is to start again
 * @param stopping those of them that have not been seen stopped yet, with the time of the request
 * @param waitingFor why the step has not ended; empty text if there is nothing to say
 */
public record NodeProgress(
    String node,
    Step step,
    long sinceMs,
    int packages,
    boolean reboot,
    String bootId,
    Set<Integer> migrated,
    Set<Integer> stopped,
    Map<Integer, Long> stopping,
    Message waitingFor) {
  /** In their order. */
  public enum Step {
    DOWNLOAD,
    PENDING,
    CHECK,
    EVACUATE,
    INSTALL,
    /** The packages are installed; the cluster is checked again before the reboot. */
    RECHECK,
    REBOOT,
    VERIFY,
    RETURN,
    DONE;

    /** Whether the node is being worked on. */
    public boolean isActive() {
      return compareTo(CHECK) >= 0 && this != DONE;
    }

    /** Whether the node must stay empty. */
    public boolean isEmptied() {
      return compareTo(EVACUATE) >= 0 && compareTo(VERIFY) <= 0;
    }

    /** Whether the node's software may be half changed. */
    public boolean isChanging() {
      return compareTo(INSTALL) >= 0 && compareTo(VERIFY) <= 0;
    }

    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  public NodeProgress {
    migrated = Collections.unmodifiableSet(new TreeSet<>(migrated));
    stopped = Collections.unmodifiableSet(new TreeSet<>(stopped));
    stopping = Collections.unmodifiableMap(new TreeMap<>(stopping));
  }

  public static NodeProgress of(String node, long nowMs) {
    return new NodeProgress(
        node, Step.DOWNLOAD, nowMs, 0, false, "", Set.of(), Set.of(), Map.of(), Message.EMPTY);
  }

  public NodeProgress in(Step next, long nowMs) {
    return new NodeProgress(
        node, next, nowMs, packages, reboot, bootId, migrated, stopped, stopping, Message.EMPTY);
  }

  NodeProgress planned(int count, boolean needsReboot) {
    return new NodeProgress(
        node, step, sinceMs, count, needsReboot, bootId, migrated, stopped, stopping, waitingFor);
  }

  NodeProgress booted(String id) {
    return new NodeProgress(
        node, step, sinceMs, packages, reboot, id, migrated, stopped, stopping, waitingFor);
  }

  NodeProgress withGuests(Set<Integer> nowMigrated, Set<Integer> nowStopped) {
    return new NodeProgress(
        node,
        step,
        sinceMs,
        packages,
        reboot,
        bootId,
        nowMigrated,
        nowStopped,
        stopping,
        waitingFor);
  }

  NodeProgress withStopping(Map<Integer, Long> nowStopping) {
    return new NodeProgress(
        node, step, sinceMs, packages, reboot, bootId, migrated, stopped, nowStopping, waitingFor);
  }

  NodeProgress waiting(Message reason) {
    return new NodeProgress(
        node, step, sinceMs, packages, reboot, bootId, migrated, stopped, stopping, reason);
  }
}
