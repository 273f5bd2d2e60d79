package org.quorate.backup.job;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.quorate.backup.job.BackupHook.Phase;
import org.quorate.guest.GuestWaits;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.model.WatchedProgress;

/**
 * One run of vzdump. Each round has the target's turn and the hook's job phases, and backs up the
 * guests that are ready. Between rounds other backups may run, while this one waits for locked
 * guests and follows those that have moved. Used once.
 */
final class BackupRounds {
  /**
   * How the run reaches guests that leave this node.
   *
   * @param options those of the call or job, without this node's defaults
   * @param skipped why it does not reach other guests that it selects
   */
  record Following(
      BackupPeers peers, Map<String, String> options, GuestClaims claims, List<Message> skipped) {}

  private final GuestBackup.Run run;
  private final BackupRequest request;
  private final BackupReport.Recorder report;
  private final BackupQueue.Place place;
  private final Following following;
  private final GuestClaims claims;
  private final GuestWaits waits;

  /** The guests without a result, in their order. */
  private final Map<VmId, BackupRunner.Source> pending;

  /**
   * The guests of this node's report: all but those that are gone, or that another node reports.
   */
  private final List<VmId> reported;

  private final ConfigurationBackup configuration;

  BackupRounds(
      GuestBackup.Run run,
      Map<VmId, BackupRunner.Source> guests,
      BackupQueue.Place place,
      Following following,
      Optional<BackupRunner.ConfigurationArchiver> archiver) {
    this.configuration = new ConfigurationBackup(run, archiver);
    this.run = run;
    this.request = run.request();
    this.report = run.report();
    this.place = place;
    this.following = following;
    this.claims = following.claims();
    this.waits = new GuestWaits(request.lockWait(), line -> run.report().line("INFO: " + line));
    this.pending = new LinkedHashMap<>(guests);
    this.reported = new ArrayList<>(guests.keySet());
  }

  List<VmId> reported() {
    return List.copyOf(reported);
  }

  boolean savedConfiguration() {
    return configuration.isSaved();
  }

  void run() throws IOException, InterruptedException {
    backUpGuests();
    if (configuration.isDue()) {
      round();
    }
    configuration.requireSuccess();
  }

  private void backUpGuests() throws IOException, InterruptedException {
    if (pending.isEmpty()) {
      // A node that has none of the guests that a job names has no part in the job.
      if (request.guests().isEmpty() && !request.script().isEmpty()) {
        round();
      }
      return;
    }
    for (VmId vmid : List.copyOf(pending.keySet())) {
      if (claims.wasInterrupted(vmid) && !(state(vmid) instanceof GuestWaits.Moved)) {
        fail(vmid, BackupReport.RESTARTED);
      }
    }
    try {
      if (!pending.isEmpty()) {
        place.await(request.lockWait(), report);
      }
      while (!pending.isEmpty()) {
        if (pending.keySet().stream().anyMatch(this::isReady)) {
          round();
        }
        place.release();
        for (VmId vmid : List.copyOf(pending.keySet())) {
          settle(vmid);
        }
        if (!pending.isEmpty()) {
          Thread.sleep(GuestWaits.POLL);
        }
      }
    } catch (IOException | InvalidInput | Refused aborted) {
      for (VmId vmid : List.copyOf(pending.keySet())) {
        if (state(vmid) instanceof GuestWaits.Moved(NodeName node)) {
          leaveTo(node, vmid);
        }
      }
      throw aborted;
    }
  }

  private BackupRunner.Source source(VmId vmid) {
    return Objects.requireNonNull(pending.get(vmid));
  }

  private GuestWaits.State state(VmId vmid) {
    Optional<Message> backup = place.reservedBy(vmid);
    if (backup.isPresent()) {
      return waits.locked(label(vmid), vmid, backup.get());
    }
    GuestWaits.State state = waits.check(source(vmid).driver(), vmid);
    return state instanceof GuestWaits.Locked && place.isReservedByCaller(vmid)
        ? new GuestWaits.TimedOut(
            Message.of(
                "backup.locked-by-hook",
                "{guest} is locked by a backup that waits for its hook script: start this backup in the phase backup-end, or later",
                label(vmid)))
        : state;
  }

  private boolean isReady(VmId vmid) {
    return state(vmid) instanceof GuestWaits.Ready;
  }

  private String label(VmId vmid) {
    return source(vmid).driver().type().label(vmid);
  }

  private void round() throws IOException, InterruptedException {
    place.await(request.lockWait(), report);
    BackupHook hook = BackupHook.of(request.script(), place, report);
    if (request.dumpDirectory().isEmpty()) {
      hook = hook.with("STOREID", request.storage().value());
    }
    boolean ended = false;
    try {
      hook.run(Phase.JOB_INIT);
      if (hook.isSet()) {
        hook = hook.with("DUMPDIR", request.directory(run.storages()).toString());
      }
      hook.run(Phase.JOB_START);
      configuration.runIfDue();
      int before;
      do {
        before = pending.size();
        for (VmId vmid : List.copyOf(pending.keySet())) {
          backUpIfReady(vmid, hook);
        }
      } while (pending.size() < before);
      hook.run(Phase.JOB_END);
      ended = true;
    } finally {
      // A script that cannot be started has nothing to undo.
      if (!ended && hook.isRunnable()) {
        hook.runOrWarn(Phase.JOB_ABORT);
      }
    }
  }

  private void backUpIfReady(VmId vmid, BackupHook hook) throws InterruptedException {
    if (!isReady(vmid) || !place.reserve(vmid)) {
      return;
    }
    try {
      if (!claim(vmid)) {
        return;
      }
      if (new GuestBackup(run, source(vmid), vmid, hook).run(waits)) {
        finish(vmid);
      } else {
        claims.release(vmid);
      }
    } finally {
      place.unreserve();
    }
  }

  private boolean claim(VmId vmid) {
    boolean claimed = claims.claim(vmid);
    if (!claimed) {
      omit(vmid, "is skipped: another node has handled it in this run of the job");
    }
    return claimed;
  }

  /** Ends the wait for a guest that no round will back up. */
  private void settle(VmId vmid) throws InterruptedException {
    switch (state(vmid)) {
      case GuestWaits.Ready _, GuestWaits.Locked _ -> {}
      case GuestWaits.TimedOut(Message message) -> fail(vmid, message);
      case GuestWaits.Gone _ -> omit(vmid, "is skipped: it no longer exists");
      case GuestWaits.Moved(NodeName node) -> {
        if (!leaveTo(node, vmid) && claim(vmid)) {
          follow(node, vmid);
        }
      }
    }
  }

  private boolean leaveTo(NodeName node, VmId vmid) {
    boolean left = claims.leaveTo(node, vmid);
    if (left) {
      omit(vmid, "has moved to node '" + node + "', which runs the job for it");
    }
    return left;
  }

  private void follow(NodeName node, VmId vmid) throws InterruptedException {
    report.line("INFO: " + label(vmid) + " has moved to node '" + node + "': backing it up there");
    AtomicBoolean saved = new AtomicBoolean();
    following
        .peers()
        .run(
            node,
            BackupRequest.forGuest(following.options(), vmid),
            new WatchedProgress(
                report,
                line -> saved.compareAndSet(false, VzdumpLines.isFinishedOn(node, line, vmid))));
    if (saved.get()) {
      reported.remove(vmid);
      finish(vmid);
    } else if (state(vmid).equals(new GuestWaits.Moved(node))) {
      fail(
          vmid,
          Message.of(
              "backup.not-confirmed",
              "it has moved to node '{node}', which did not confirm a backup: see the task log",
              node));
    } else {
      claims.release(vmid); // it has moved again
    }
  }

  private void fail(VmId vmid, Message reason) {
    report.begin();
    VzdumpLines.failed(vmid, reason, run.clock().instant()).forEach(report::line);
    report.failed(vmid, "", reason);
    finish(vmid);
  }

  private void finish(VmId vmid) {
    pending.remove(vmid);
    report.result(vmid).ifPresentOrElse(claims::finish, () -> claims.finish(vmid));
  }

  private void omit(VmId vmid, String why) {
    report.line("INFO: " + label(vmid) + " " + why);
    pending.remove(vmid);
    reported.remove(vmid);
  }
}
