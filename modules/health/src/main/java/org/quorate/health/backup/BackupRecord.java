package org.quorate.health.backup;

import java.util.Objects;
import org.quorate.model.Message;
import org.quorate.tree.FormerGuests;

/**
 * What is known about one guest's backups. Times are seconds since 1970, or 0 for never.
 *
 * @param coveredSince when a backup job was first seen to select the guest
 * @param error the reason of the last failure
 * @param task the UPID of the last attempt; empty text if it is unknown
 * @param kept what is left of the successful backups
 * @param successOrder ranks the success among the guest's results on all nodes: its time, raised
 *     above every result that was known then, whose clock may have been ahead
 * @param failureOrder the same for the failure
 */
public record BackupRecord(
    long coveredSince,
    long success,
    long failure,
    Message error,
    String task,
    KeptArchive kept,
    Long successOrder,
    Long failureOrder) {
  public static final BackupRecord NONE = new BackupRecord(0, 0, 0, "");

  public BackupRecord {
    task = Objects.requireNonNullElse(task, ""); // older files have none
    kept = Objects.requireNonNullElse(kept, new KeptArchive("", "", success));
    successOrder = success == 0 ? 0L : Objects.requireNonNullElse(successOrder, success);
    failureOrder = failure == 0 ? 0L : Objects.requireNonNullElse(failureOrder, failure);
  }

  /** With results in the order of their times. */
  public BackupRecord(
      long coveredSince, long success, long failure, Message error, String task, KeptArchive kept) {
    this(coveredSince, success, failure, error, task, kept, success, failure);
  }

  public BackupRecord(long coveredSince, long success, long failure, String error) {
    this(
        coveredSince,
        success,
        failure,
        Message.verbatim(error),
        "",
        new KeptArchive("", "", success));
  }

  BackupRecord with(KeptArchive archive) {
    return new BackupRecord(
        coveredSince, success, failure, error, task, archive, successOrder, failureOrder);
  }

  BackupRecord withCoveredSince(long since) {
    return new BackupRecord(since, success, failure, error, task, kept, successOrder, failureOrder);
  }

  /** This single result, ranked after all in that record. */
  BackupRecord after(BackupRecord earlier) {
    long order = Math.max(lastOrder(), earlier.lastOrder() + 1);
    return new BackupRecord(coveredSince, success, failure, error, task, kept, order, order);
  }

  private long lastOrder() {
    return Math.max(successOrder, failureOrder);
  }

  /** Without what concerns a destroyed guest that had the VMID. */
  BackupRecord ofPresent(FormerGuests former) {
    boolean succeeded = success != 0 && !former.isFormer(success);
    boolean failed = failure != 0 && !former.isFormer(failure);
    return new BackupRecord(
        coveredSince != 0 && former.isFormer(coveredSince) ? former.lastEnd() + 1 : coveredSince,
        succeeded ? success : 0,
        failed ? failure : 0,
        failed ? error : Message.EMPTY,
        former.isFormer(lastAttempt()) ? "" : task,
        !succeeded
            ? NONE.kept()
            : former.isFormer(kept.time()) ? new KeptArchive(kept.made(), "", 0) : kept,
        successOrder,
        failureOrder);
  }

  /** Whether the archive of the last successful backup is gone. */
  public boolean removed() {
    return kept.time() != success;
  }

  long lastAttempt() {
    return failed() ? failure : success;
  }

  /** Whether the last attempt failed. */
  public boolean failed() {
    return failureOrder > successOrder;
  }

  /** Combines the records of two nodes: a guest is backed up wherever it runs. */
  BackupRecord merged(BackupRecord other) {
    long since =
        coveredSince == 0 || other.coveredSince == 0
            ? Math.max(coveredSince, other.coveredSince)
            : Math.min(coveredSince, other.coveredSince);
    BackupRecord succeeded = other.successOrder >= successOrder ? other : this;
    BackupRecord before = other.successOrder >= successOrder ? this : other;
    BackupRecord failed = other.failureOrder > failureOrder ? other : this;
    return new BackupRecord(
        since,
        succeeded.success,
        failed.failure,
        failed.error,
        other.lastOrder() > lastOrder() ? other.task : task,
        succeeded.newestKept(before.kept),
        succeeded.successOrder,
        failed.failureOrder);
  }

  /** An earlier backup that is dated after this one counts only if nothing else is left. */
  private KeptArchive newestKept(KeptArchive earlier) {
    boolean newer = earlier.time() > kept.time() && (earlier.time() <= success || kept.time() == 0);
    return removed() && newer ? earlier : kept;
  }
}
