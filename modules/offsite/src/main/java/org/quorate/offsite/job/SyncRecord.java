package org.quorate.offsite.job;

import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.quorate.migration.replication.job.JobState;
import org.quorate.model.Message;
import org.quorate.model.VmId;
import org.quorate.model.json.StoredJson;
import org.quorate.offsite.source.RemoteSyncSource;
import org.quorate.offsite.visit.Visit;
import org.quorate.storage.tracking.TrackingRecord;
import org.quorate.tree.Tree;
import org.quorate.tree.remote.GuestOwnership;
import org.quorate.tree.remote.RemoteName;
import tools.jackson.core.JacksonException;

/**
 * The state of a guest's syncs to its remote. It is in {@code /etc/pve}, so it follows the guest,
 * and outlives its node. Only the guest's node writes it.
 *
 * @param point the newest one that the remote has confirmed; empty text for none
 * @param bytes what its sync sent
 * @param warnings what the remote said about that point
 * @param disks the options of those that the point has; null if that is unknown
 * @param missedWrite the last one that was known when that point was taken; 0 or null for none
 * @param running whether a sync has begun and not ended
 * @param waitingSince when the first attempt after that point began; 0 if there was none
 */
record SyncRecord(
    JobState state,
    String point,
    long bytes,
    boolean running,
    long waitingSince,
    List<String> warnings,
    @Nullable List<String> disks,
    @Nullable Long missedWrite) {
  static final String DIRECTORY = Visit.DIRECTORY;
  static final SyncRecord NEW =
      new SyncRecord(JobState.NEW, "", 0, false, 0, List.of(), null, null);

  SyncRecord {
    Objects.requireNonNull(state.error());
    Objects.requireNonNull(point);
    warnings = List.copyOf(Objects.requireNonNullElse(warnings, List.of()));
  }

  static String path(VmId guest) {
    return DIRECTORY + "/" + guest;
  }

  /** What a record is about: the same ID may be another guest, or go to another remote. */
  static String subject(Optional<GuestOwnership.Claim> claim, RemoteName remote) {
    return claim.map(one -> one.identity().value()).orElse("") + " " + remote;
  }

  /** A damaged record, or one of another subject, counts as none. */
  static SyncRecord read(Tree tree, VmId guest, String subject) throws IOException {
    try {
      return tree.read(path(guest))
          .map(text -> StoredJson.read(text, SyncRecord.class))
          .filter(record -> subject.equals(record.state().subject()))
          .orElse(NEW);
    } catch (JacksonException | IllegalArgumentException damaged) {
      return NEW;
    }
  }

  void write(Tree tree, VmId guest, String subject) throws IOException {
    if (!tree.exists(DIRECTORY)) {
      tree.directories(DIRECTORY);
    }
    tree.write(
        path(guest),
        StoredJson.text(
            new SyncRecord(
                state.about(subject),
                point,
                bytes,
                running,
                waitingSince,
                warnings,
                disks,
                missedWrite)));
  }

  /** Whether a backup has found a missed write since the point was taken. */
  boolean isSuspect(TrackingRecord tracking) {
    long last = tracking.lastMissedWrite();
    return !point.isEmpty() && last != 0 && !Objects.equals(missedWrite, last);
  }

  SyncRecord begun(long now) {
    return new SyncRecord(
        state.begun(now),
        point,
        bytes,
        true,
        waitingSince == 0 ? now : waitingSince,
        warnings,
        disks,
        missedWrite);
  }

  /** The point is dated at the start of its sync, which is never too late. */
  SyncRecord done(RemoteSyncSource.Sent sent, double seconds) {
    return new SyncRecord(
        state.done(state.lastTry(), seconds),
        sent.point(),
        sent.bytes(),
        false,
        0,
        sent.warnings(),
        sent.disks(),
        sent.missedWrite());
  }

  SyncRecord ended(UnaryOperator<JobState> outcome) {
    return new SyncRecord(
        outcome.apply(state), point, bytes, false, waitingSince, warnings, disks, missedWrite);
  }

  /** The remote has no point any more, so the job begins again. */
  SyncRecord withoutReplica() {
    Message why =
        Message.of("remote.sync.replica-gone", "the remote no longer has a replica of the guest");
    return new SyncRecord(
        JobState.NEW.begun(state.lastTry()).failed(why), "", 0, false, 0, List.of(), null, null);
  }

  SyncRecord with(List<String> newWarnings) {
    return new SyncRecord(
        state, point, bytes, running, waitingSince, newWarnings, disks, missedWrite);
  }
}
