package org.quorate.backup.container.stored;

import java.io.IOException;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.quorate.container.rootfs.TreeWalk;
import org.quorate.datastore.BackupId;
import org.quorate.datastore.BackupWriter;
import org.quorate.datastore.Datastore;
import org.quorate.datastore.RestoreCheck;
import org.quorate.datastore.StallGuard;
import org.quorate.datastore.StoredBackup;
import org.quorate.datastore.format.DamagedData;
import org.quorate.linux.process.Uninterruptible;
import org.quorate.model.InvalidInput;
import org.quorate.model.Progress;
import org.quorate.model.io.ErrorText;
import org.quorate.storage.tracking.BackupTracking;
import org.quorate.storage.tracking.DiskLineage;

/**
 * Stores a container's files in one or more passes. The first reads what has changed since the
 * previous backup, and each other what has changed since the pass before it. During the last, the
 * tree must be at rest.
 */
public final class TreeBackup {
  /** The manifest's attribute with the time before which a ctime identifies a file's content. */
  private static final String SETTLED = "settled-before";

  /** Allows for coarse timestamps, writes in progress and the clock of a file server. */
  private static final Duration MARGIN = Duration.ofSeconds(10);

  private record Pass(CatalogWriter.Written tree, Instant settled) {}

  private final Datastore store;
  private final BackupWriter writer;
  private final StallGuard guard;
  private final BackupId name;
  private final BackupTracking tracking;
  private final Progress progress;

  /** Set by {@link #follow}. */
  private List<BackupId> group = List.of();

  /** Replaced by each pass. */
  private @Nullable Pass last;

  public TreeBackup(
      Datastore store,
      BackupWriter writer,
      StallGuard guard,
      BackupId name,
      BackupTracking tracking,
      Progress progress) {
    this.guard = guard;
    this.store = store;
    this.writer = writer;
    this.name = name;
    this.tracking = tracking;
    this.progress = progress;
  }

  /** Call before the first pass, with the container's own backups in the order they were made. */
  public void follow(List<BackupId> earlier) {
    group = List.copyOf(earlier);
  }

  /**
   * Makes a pass.
   *
   * @param flushed a time before the volumes were last flushed: a write to a mapped page changes
   *     the ctime only if the page is clean
   * @param bytesPerSecond the limit for reading; 0 for none
   * @param goOn is run repeatedly, and throws to end the pass
   * @param skipped gets the warnings about files that are left out
   */
  public void pass(
      TreeWalk.Scope scope,
      Instant flushed,
      long bytesPerSecond,
      Uninterruptible.Action goOn,
      Progress skipped)
      throws IOException, InterruptedException {
    PassMeter meter = new PassMeter(bytesPerSecond, goOn, progress);
    CatalogWriter.Written tree;
    if (last == null) {
      tracking.begin();
      tracking.readInFull(DiskLineage.FILES);
    }
    try (EarlierTree earlier =
        last == null
            ? previous(meter)
            : new EarlierTree(
                writer, guard, last.tree().catalog(), last.tree().data(), last.settled())) {
      tree = walk(scope, Optional.ofNullable(earlier), meter, skipped);
      if (earlier != null && earlier.lostChunks() > 0) {
        progress.warn(
            "missing or damaged chunks in the previous backup: "
                + earlier.lostChunks()
                + ". Their files were read again; check the datastore with 'pvesm verify'");
      }
    } catch (TreePass.Mismatch mismatch) {
      try {
        tracking.missed(DiskLineage.FILES);
      } finally {
        progress.warn(
            "reading all files: "
                + ErrorText.describe(mismatch)
                + ", so the backups since the last full read are suspect");
        guard.run(() -> tracking.annotate(store));
      }
      tracking.readInFull(DiskLineage.FILES);
      tree = walk(scope, Optional.empty(), new PassMeter(bytesPerSecond, goOn, progress), skipped);
    }
    last = new Pass(tree, flushed.minus(MARGIN));
  }

  private CatalogWriter.Written walk(
      TreeWalk.Scope scope, Optional<EarlierTree> earlier, PassMeter meter, Progress skipped)
      throws IOException, InterruptedException {
    CatalogWriter catalog = new CatalogWriter(writer, guard);
    TreeWalk.run(scope, new TreePass(catalog, earlier, meter), meter.goOn(), skipped);
    meter.report();
    return catalog.finish();
  }

  private @Nullable EarlierTree previous(PassMeter meter) throws IOException, InterruptedException {
    if (group.isEmpty()) {
      progress.line("reading all files: there is no previous backup");
      return null;
    }
    // One that is dated in the future would otherwise remain the base of all others.
    BackupId id =
        group.reversed().stream()
            .filter(other -> other.time().isBefore(name.time().plus(MARGIN)))
            .findFirst()
            .orElse(group.getLast());
    try {
      StoredBackup backup = guard.call(() -> store.backup(id));
      if (backup.hasCurrentKey()) {
        var authenticated = backup.requireKey();
        guard.run(() -> tracking.follow(backup));
        Optional<String> reset = tracking.whyReset(DiskLineage.FILES);
        reset.ifPresent(why -> progress.line("reading all files: " + why));
        return reset.isPresent() ? null : examined(backup, meter);
      }
      progress.line("reading all files: the encryption key has changed since '" + id + "'");
    } catch (DamagedData | InvalidInput | DateTimeException unusable) {
      progress.warn("reading all files: cannot use '" + id + "': " + ErrorText.describe(unusable));
    }
    return null;
  }

  private EarlierTree examined(StoredBackup backup, PassMeter meter)
      throws IOException, InterruptedException {
    Instant settled = Instant.parse(backup.manifest().attributes().getOrDefault(SETTLED, ""));
    EarlierTree tree =
        new EarlierTree(
            writer,
            guard,
            guard.call(() -> backup.index(StoredTree.CATALOG)),
            guard.call(() -> backup.index(StoredTree.DATA)),
            settled);
    try {
      tree.examine(meter);
      tracking.readChanges(DiskLineage.FILES);
      progress.line("reading the files that have changed since '" + backup.id() + "'");
      return tree;
    } catch (IOException | InterruptedException | RuntimeException failed) {
      tree.close();
      throw failed;
    }
  }

  /** Makes the last pass the backup. This cannot be given up, so release the container first. */
  public BackupId commit(RestoreCheck.OfStored check) throws IOException {
    Pass pass = Objects.requireNonNull(last);
    guard.run(() -> pass.tree().addTo(writer));
    writer.attribute(SETTLED, pass.settled().toString());
    tracking.addTo(writer);
    return writer.commit(name, check);
  }
}
