package org.quorate.health.backup;

import java.io.IOException;
import java.time.InstantSource;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.quorate.guest.backup.job.BackupCoverage;
import org.quorate.guest.backup.job.BackupReport;
import org.quorate.health.run.JsonFile;
import org.quorate.model.NodeName;
import org.quorate.model.VmId;
import org.quorate.model.tree.Tree;

/** {@code priv/health/backups-NODE.json}: the results of the backups that each node has made. */
public final class BackupRecords {
  private static final int ERROR_MAX = 200;

  /** The file's content, by VMID. */
  record Content(Map<Integer, BackupRecord> guests) {
    Content {
      guests = Collections.unmodifiableMap(new TreeMap<>(guests));
    }
  }

  private final Tree tree;
  private final NodeName node;
  private final InstantSource clock;

  /** Results that are not in the file yet; emptied by {@link #save}. */
  private final Map<VmId, BackupRecord> unsaved = new ConcurrentHashMap<>();

  public BackupRecords(Tree tree, NodeName node, InstantSource clock) {
    this.tree = tree;
    this.node = node;
    this.clock = clock;
  }

  private JsonFile<Content> file(NodeName of) {
    return new JsonFile<>(
        tree, "priv/health/backups-" + of + ".json", Content.class, new Content(Map.of()));
  }

  public Map<VmId, BackupRecord> all(Collection<NodeName> nodes) throws IOException {
    Map<VmId, BackupRecord> all = new HashMap<>(unsaved);
    for (NodeName one : nodes) {
      file(one)
          .read()
          .guests()
          .forEach((vmid, record) -> all.merge(new VmId(vmid), record, BackupRecord::merged));
    }
    return all;
  }

  public void add(BackupReport report) {
    long now = clock.instant().getEpochSecond();
    for (BackupReport.GuestResult guest : report.guests()) {
      String error = guest.error().substring(0, Math.min(guest.error().length(), ERROR_MAX));
      unsaved.put(
          guest.vmid(),
          unsaved
              .getOrDefault(guest.vmid(), BackupRecord.NONE)
              .merged(
                  guest.failed()
                      ? new BackupRecord(0, 0, now, error)
                      : new BackupRecord(0, now, 0, "")));
    }
  }

  /**
   * Writes this node's file, without the guests that no longer exist.
   *
   * @param guests all guests of the cluster, with their nodes
   */
  public void save(Map<VmId, NodeName> guests, BackupCoverage jobs) throws IOException {
    Map<VmId, BackupRecord> added = Map.copyOf(unsaved);
    Content before = file(node).read();
    LocalDateTime now = LocalDateTime.ofInstant(clock.instant(), ZoneId.systemDefault());
    Map<Integer, BackupRecord> records = new TreeMap<>();
    guests.forEach(
        (vmid, home) -> {
          BackupRecord record =
              before
                  .guests()
                  .getOrDefault(vmid.value(), BackupRecord.NONE)
                  .merged(added.getOrDefault(vmid, BackupRecord.NONE));
          if (home.equals(node) || record.coveredSince() != 0) {
            long since =
                record.coveredSince() == 0
                    ? clock.instant().getEpochSecond()
                    : record.coveredSince();
            record =
                new BackupRecord(
                    jobs.nextRun(vmid, home, now).isPresent() ? since : 0,
                    record.success(),
                    record.failure(),
                    record.error());
          }
          if (!record.equals(BackupRecord.NONE)) {
            records.put(vmid.value(), record);
          }
        });
    if (!records.equals(before.guests())) {
      file(node).write(new Content(records));
    }
    added.forEach(unsaved::remove);
  }
}
