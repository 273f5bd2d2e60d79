package org.quorate.health.backup;

import java.io.IOException;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Optional;
import org.quorate.backup.job.BackupCoverage;
import org.quorate.model.CalendarEvent;
import org.quorate.model.NodeName;
import org.quorate.model.VmId;
import org.quorate.model.config.Section;
import org.quorate.operations.schedule.JobSchedule;

/** When a guest's next backup is due. A job has missed no run from before it got its schedule. */
public final class DueBackups {
  private final BackupCoverage jobs;
  private final Instant now;

  /** By job ID, in seconds since 1970; absent until a node has recorded the present schedule. */
  private final Map<String, Long> scheduledSince = new HashMap<>();

  private final Map<NodeName, ZoneId> zones = new HashMap<>();

  /** Each guest's last success, in the time zone of the node that made it. */
  private final Map<Integer, ZonedDateTime> successes = new HashMap<>();

  /** Each job's schedule is parsed for the first of thousands of guests. */
  private final Map<Section, Optional<CalendarEvent>> events =
      Collections.synchronizedMap(new IdentityHashMap<>());

  public DueBackups(
      BackupRecords records, BackupCoverage jobs, Collection<NodeName> nodes, Instant now)
      throws IOException {
    this.jobs = jobs;
    this.now = now;
    for (NodeName node : nodes) {
      ZoneId zone = records.zone(node);
      zones.put(node, zone);
      records
          .guests(node)
          .forEach((vmid, record) -> {
            if (record.success() != 0) {
              successes.merge(
                  vmid,
                  Instant.ofEpochSecond(record.success()).atZone(zone),
                  (one, other) -> one.isAfter(other) ? one : other);
            }
          });
      Map<String, JobRecord> parts = records.jobs(node);
      for (Section job : jobs.all()) {
        JobRecord part = parts.getOrDefault(job.id(), JobRecord.NONE);
        if (part.expectedSince() != 0 && part.schedule().equals(JobSchedule.schedule(job))) {
          scheduledSince.merge(job.id(), part.expectedSince(), Math::min);
        }
      }
    }
  }

  /**
   * The first run after a time of the jobs that select the guest; empty if there is none.
   *
   * @param after in seconds since 1970
   */
  public Optional<Instant> next(VmId vmid, NodeName node, long after) {
    ZoneId zone = zones.getOrDefault(node, ZoneId.systemDefault());
    ZoneId before =
        Optional.ofNullable(successes.get(vmid.value())).map(ZonedDateTime::getZone).orElse(zone);
    return jobs.all().stream()
        .filter(job -> jobs.selects(job, vmid, node))
        .flatMap(job -> {
          long since = scheduledSince.getOrDefault(job.id(), now.getEpochSecond());
          Instant from = Instant.ofEpochSecond(Math.max(after, since));
          Optional<CalendarEvent> event = events.computeIfAbsent(job, JobSchedule::event);
          // A guest that has come from another zone may have arrived after that day's run.
          return event
              .flatMap(schedule ->
                  schedule
                      .after(from, before)
                      .flatMap(there -> schedule.after(there.minusSeconds(1), zone)))
              .stream();
        })
        .min(Comparator.naturalOrder());
  }
}
