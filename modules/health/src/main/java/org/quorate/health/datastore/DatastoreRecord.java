package org.quorate.health.datastore;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.quorate.model.Message;
import org.quorate.model.NodeName;

/**
 * What the cluster knows about a {@link DatastoreInstance}.
 *
 * @param path tells it from a removed storage of the same name
 * @param since when it was first seen, in seconds since 1970; it has missed no earlier run
 * @param zone of the schedules: that of the node that last began a run, so that all nodes agree
 * @param unreadable why the last survey failed
 * @param access what each node has last found, by its name
 */
public record DatastoreRecord(
    String path,
    long since,
    String zone,
    Map<MaintenanceJob, JobHistory> jobs,
    Optional<DatastoreSurvey> survey,
    Optional<Message> unreadable,
    Map<String, Access> access) {
  /** What a node can do with the directory. */
  public enum Access {
    WRITABLE,
    READ_ONLY,
    UNUSABLE
  }

  /** A run that kills its daemon must not do so in a tight loop. */
  static final Duration REPEAT_DELAY = Duration.ofMinutes(10);

  /** A time that is further ahead came from a wrong clock, and postpones nothing. */
  static final Duration MAX_SKEW = Duration.ofHours(1);

  public DatastoreRecord {
    jobs = Collections.unmodifiableMap(new TreeMap<>(jobs));
    zone = ZoneId.of(zone).getId();
    // Older files have none.
    access =
        Collections.unmodifiableMap(new TreeMap<>(Objects.requireNonNullElse(access, Map.of())));
  }

  static DatastoreRecord first(DatastoreInstance instance, Instant now) {
    return new DatastoreRecord(
        instance.storage().path(),
        now.getEpochSecond(),
        ZoneId.systemDefault().getId(),
        Map.of(),
        Optional.empty(),
        Optional.empty(),
        Map.of());
  }

  public JobHistory job(MaintenanceJob job) {
    return jobs.getOrDefault(job, JobHistory.NONE);
  }

  /** Empty before the node's first survey. */
  Optional<Access> accessOf(NodeName node) {
    return Optional.ofNullable(access.get(node.value()));
  }

  boolean isWritableOn(NodeName node) {
    return access.get(node.value()) == Access.WRITABLE;
  }

  /** The first scheduled time after the last finished run. If it is past, the job is due. */
  Optional<Instant> next(DatastoreInstance instance, MaintenanceJob job, Instant now) {
    JobHistory history = job(job);
    Instant last = Instant.ofEpochSecond(history.last().map(MaintenanceRun::endtime).orElse(since));
    return job.schedule(instance.storage())
        .flatMap(event ->
            last.isAfter(now.plus(MAX_SKEW))
                ? Optional.of(now)
                : event.after(last, ZoneId.of(zone)));
  }

  boolean isDue(DatastoreInstance instance, MaintenanceJob job, Instant now) {
    return next(instance, job, now).filter(time -> !time.isAfter(now)).isPresent()
        && job(job)
            .begun()
            .filter(
                run -> Math.abs(now.getEpochSecond() - run.starttime()) < REPEAT_DELAY.toSeconds())
            .isEmpty();
  }

  DatastoreRecord with(MaintenanceJob job, UnaryOperator<JobHistory> change) {
    Map<MaintenanceJob, JobHistory> all = new TreeMap<>(jobs);
    all.put(job, change.apply(job(job)));
    return new DatastoreRecord(path, since, zone, all, survey, unreadable, access);
  }

  DatastoreRecord with(DatastoreSurvey found) {
    return new DatastoreRecord(
        path, since, zone, jobs, Optional.of(found), Optional.empty(), access);
  }

  DatastoreRecord with(NodeName node, Access found) {
    Map<String, Access> all = new TreeMap<>(access);
    all.put(node.value(), found);
    return new DatastoreRecord(path, since, zone, jobs, survey, unreadable, all);
  }

  DatastoreRecord notRead(Message reason) {
    return new DatastoreRecord(path, since, zone, jobs, survey, Optional.of(reason), access);
  }

  DatastoreRecord in(ZoneId other) {
    return new DatastoreRecord(path, since, other.getId(), jobs, survey, unreadable, access);
  }
}
