package org.quorate.ha.manage.commands;

import java.io.IOException;
import java.util.Optional;
import java.util.function.Predicate;
import org.quorate.ha.status.RequestedState;
import org.quorate.model.GuestType;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.ServiceId;
import org.quorate.model.VmId;

/**
 * The rules between HA and the operations on guests of one type: which operations become requests
 * to the HA manager, and which are refused.
 */
public final class HaGuestRules {
  /** Finds guests that run on this node although their configuration is not here. */
  @FunctionalInterface
  public interface Misplaced {
    boolean contains(VmId vmid) throws IOException;
  }

  private final GuestType type;
  private final HaRequests ha;

  public HaGuestRules(GuestType type, HaRequests ha) {
    this.type = type;
    this.ha = ha;
  }

  /**
   * Whether a start, stop or shutdown must become a request to the HA manager.
   *
   * @param fromHa whether the HA manager itself is the caller
   */
  public boolean delegates(VmId vmid, boolean fromHa, Misplaced misplaced) throws IOException {
    // HA manages the guest on the node of its configuration, not a stray instance here.
    return !fromHa && ha.steered(type.service(vmid)) && !misplaced.contains(vmid);
  }

  /**
   * Checks a start that bypasses the HA manager.
   *
   * @throws Refused if there is an {@link HaRequests#obstacle}
   */
  public void requireMayStart(VmId vmid) throws IOException {
    Optional<Message> obstacle = ha.obstacle(type.service(vmid));
    if (obstacle.isPresent()) {
      throw new Refused(
          Message.of(
              "ha.cannot-start",
              "cannot start {guest}: {obstacle}",
              type.label(vmid),
              obstacle.get()));
    }
  }

  /**
   * As {@link #requireMayStart}, also for a guest that HA controls, as in a reboot.
   *
   * @param protectedHere whether this node's quorate-ha currently protects a managed guest
   */
  public void requireMayStartHere(VmId vmid, Predicate<ServiceId> protectedHere)
      throws IOException {
    ServiceId sid = type.service(vmid);

    if (!ha.steered(sid)) {
      requireMayStart(vmid);
      ha.announceRunOutsideHa(sid);
    } else if (!ha.wantsRunningHere(sid)) {
      throw new Refused(
          Message.of(
              "ha.not-started-here",
              "cannot start {guest}: it is managed by HA, and not in state 'started' on this node: see 'ha-manager status'",
              type.label(vmid)));
    } else if (!protectedHere.test(sid) && ha.obstacle(sid).isPresent()) {
      throw new Refused(
          Message.of(
              "ha.not-protected-here",
              "cannot start {guest}: it is managed by HA, and this node has no lease or armed watchdog: see 'ha-manager status'",
              type.label(vmid)));
    }
  }

  /**
   * Call it before stopping a guest that is to start again.
   *
   * @throws Refused if HA would prevent or defer that start
   */
  public void requireMayRestart(VmId vmid) throws IOException {
    if (ha.steered(type.service(vmid))) {
      ha.requireReady(type.service(vmid));
    } else {
      requireMayStart(vmid);
    }
  }

  /**
   * Whether a guest that migrates to this node may run here.
   *
   * @param protectedHere whether this node's quorate-ha currently protects a managed guest
   */
  public boolean mayRunHere(VmId vmid, Predicate<ServiceId> protectedHere) throws IOException {
    ServiceId sid = type.service(vmid);
    if (ha.steered(sid)) {
      return protectedHere.test(sid);
    }
    ha.announceRunOutsideHa(sid);
    return ha.obstacle(sid).isEmpty();
  }

  /** Puts a new guest under HA management. */
  public void manage(VmId vmid, boolean started, Progress log) {
    ServiceId sid = type.service(vmid);
    ha.manage(sid, started);
    log.line(
        sid + " is under HA management, with requested state " + (started ? "started" : "stopped"));
  }

  /** Requests a start, and {@linkplain HaRequests#await waits} for it. */
  public void requestStart(VmId vmid, HaRequests.StoppedHere stopped, Progress log)
      throws IOException, InterruptedException {
    ServiceId sid = type.service(vmid);
    log.line("requesting HA to bring " + sid + " to state 'started'");
    ha.request(sid, RequestedState.STARTED);
    ha.awaitStart(sid, stopped, log);
  }

  /**
   * Requests a stop, and {@linkplain HaRequests#await waits} for it.
   *
   * @param timeoutSeconds for the shutdown before a hard stop; 0 = immediately
   */
  public void requestStop(VmId vmid, int timeoutSeconds, Progress log)
      throws IOException, InterruptedException {
    ServiceId sid = type.service(vmid);
    log.line(
        "requesting HA to stop "
            + sid
            + (timeoutSeconds == 0
                ? " by force"
                : ", by force if it has not shut down after " + timeoutSeconds + " s"));
    ha.stop(sid, timeoutSeconds);
    ha.await(sid, new HaGoal.Stopped(), log);
  }

  /** Requests a migration, and {@linkplain HaRequests#await waits} for it. */
  public void requestMigration(VmId vmid, NodeName target, Progress log)
      throws IOException, InterruptedException {
    ServiceId sid = type.service(vmid);
    log.line("requesting HA to migrate " + sid + " to node '" + target + "'");
    ha.objection(sid, target).ifPresent(objection -> log.warn(objection.warning().text()));
    ha.await(sid, new HaGoal.Settled(), Progress.SILENT);
    for (ServiceId other : ha.move(sid, target)) {
      log.line(other + " is also migrated, because of a positive affinity rule");
    }
    ha.await(sid, new HaGoal.Migrated(target), log);
  }

  /**
   * Checks a destroy operation before it begins.
   *
   * @throws Refused if the guest was added to HA by hand and is not to be purged
   */
  public void requireMayDestroy(VmId vmid, boolean purge) throws IOException {
    ServiceId sid = type.service(vmid);
    if (ha.managed(sid) && !purge && !ha.isEnrolled(sid)) {
      throw new Refused(
          Message.of(
              "ha.destroy-managed",
              "{guest} is managed by HA: remove it with 'ha-manager remove {sid}', or destroy it with --purge",
              type.label(vmid),
              sid));
    }
  }

  /**
   * Removes a guest that is being destroyed from HA if it is to be purged, or was enrolled
   * automatically.
   *
   * @throws IOException if it is not to be purged, but has become managed in the meantime
   */
  public void leave(VmId vmid, boolean purge, Progress log) throws IOException {
    ServiceId sid = type.service(vmid);
    if (purge || ha.isEnrolled(sid)) {
      ha.forget(sid).forEach(left -> log.line("removed " + type.label(vmid) + " from " + left));
    } else if (ha.managed(sid)) {
      throw new IOException(
          type.label(vmid) + " was added to HA while this operation was in progress");
    }
  }

  /** Call right before the guest's ID becomes free. */
  public void destroyed(VmId vmid) throws IOException {
    ha.destroyed(type.service(vmid));
  }
}
