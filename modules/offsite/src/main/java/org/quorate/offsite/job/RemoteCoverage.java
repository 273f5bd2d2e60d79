package org.quorate.offsite.job;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.quorate.guest.GuestConfig;
import org.quorate.migration.replication.files.ReplicatedGuests;
import org.quorate.migration.replication.job.JobState;
import org.quorate.model.GuestType;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.storage.tracking.ChangeTracking;
import org.quorate.tree.SectionFile;
import org.quorate.tree.remote.GuestOwnership;
import org.quorate.tree.remote.RemoteName;
import org.quorate.tree.remote.RemoteSyncs;
import org.quorate.tree.remote.ReplicaIndex;

/** Which guests the jobs cover now, and how their syncs went. It reads only {@code /etc/pve}. */
public record RemoteCoverage(
    SectionFile file,
    ReplicatedGuests guests,
    GuestOwnership ownership,
    Pools pools,
    InstantSource clock) {
  /** A due sync waits for a free slot, or for another operation on its guest. */
  private static final Duration GRACE = Duration.ofHours(1);

  /** The cluster's pools. */
  @FunctionalInterface
  public interface Pools {
    /** Empty if there is no such pool. */
    Optional<List<VmId>> members(String pool) throws IOException;
  }

  /** A guest that this cluster owns, with its job. */
  record Covered(
      RemoteJob job,
      VmId guest,
      GuestType type,
      NodeName node,
      SyncRecord record,
      boolean suspect) {
    /** In seconds since 1970; empty if the job is disabled. */
    Optional<Long> next(long now) {
      JobState state = record.running() ? record.state().passed() : record.state();
      return job.enabled() ? state.next(job.schedule(), now, true, suspect) : Optional.empty();
    }
  }

  /** The refusal of a guest that no node has. */
  public static Refused missing(VmId guest) {
    return Refused.missing(Message.of("remote.job.no-guest", "guest {vmid} does not exist", guest));
  }

  /** A job that names a guest takes precedence over one for its pool. */
  private SortedMap<VmId, RemoteJob> jobs() throws IOException {
    List<RemoteJob> all = RemoteJob.in(file.read());
    SortedMap<VmId, RemoteJob> jobs = new TreeMap<>();
    all.forEach(job -> job.guests().forEach(guest -> jobs.putIfAbsent(guest, job)));
    for (RemoteJob job : all) {
      if (job.pool().isPresent()) {
        for (VmId guest : pools.members(job.pool().get()).orElse(List.of())) {
          jobs.putIfAbsent(guest, job);
        }
      }
    }
    return jobs;
  }

  public Optional<RemoteJob> jobOf(VmId guest) throws IOException {
    return Optional.ofNullable(jobs().get(guest));
  }

  /** Those on the nodes that the predicate selects. */
  List<Covered> covered(Predicate<NodeName> which) throws IOException {
    SortedMap<VmId, RemoteJob> jobs = jobs();
    Map<VmId, NodeName> nodes = jobs.isEmpty() ? Map.of() : guests.vms().everywhere();
    List<Covered> covered = new ArrayList<>();
    for (Map.Entry<VmId, RemoteJob> entry : jobs.entrySet()) {
      VmId guest = entry.getKey();
      RemoteJob job = entry.getValue();
      NodeName node = nodes.get(guest);
      if (node == null || !which.test(node)) {
        continue;
      }
      GuestConfig config = guests.read(node, guest).orElse(null);
      Optional<GuestOwnership.Claim> claim;
      try {
        claim = ownership.of(guest);
      } catch (Refused unreadable) {
        continue; // it may be the remote's; the health check of claims reports it
      }
      if (config != null
          && !(config.isTemplate() && job.pool().isPresent())
          && claim.stream().allMatch(one -> one.role() == GuestOwnership.Role.OWNER)) {
        String subject = SyncRecord.subject(claim, job.remote());
        SyncRecord record = SyncRecord.read(file.tree(), guest, subject);
        boolean suspect = record.isSuspect(new ChangeTracking(file.tree().root()).read(guest));
        covered.add(new Covered(job, guest, config.type(), node, record, suspect));
      }
    }
    return covered;
  }

  /** One for each guest that a job covers and this cluster owns. */
  public List<RemoteSyncRow> rows() throws IOException {
    long now = clock.instant().getEpochSecond();
    return covered(_ -> true).stream().map(covered -> row(covered, now)).toList();
  }

  private static RemoteSyncRow row(Covered covered, long now) {
    RemoteJob job = covered.job();
    SyncRecord record = covered.record();
    JobState state = record.state();
    Optional<Long> point = Optional.of(state.lastSync()).filter(time -> time > 0);
    Optional<Long> next = covered.next(now);
    // Attempts that yield to other operations do not postpone this.
    long dueSince = record.waitingSince() > 0 ? record.waitingSince() : next.orElse(0L);
    boolean firstSyncRuns = point.isEmpty() && record.running();
    return new RemoteSyncRow(
        job.id(),
        job.remote().value(),
        covered.guest().value(),
        covered.type().apiName(),
        covered.node(),
        job.enabled(),
        job.schedule().toString(),
        point,
        point.map(time -> Math.max(0, now - time)),
        point.map(_ -> record.bytes()),
        point.map(_ -> state.duration()),
        Optional.of(state.lastTry()).filter(time -> time > 0),
        next.map(time -> Math.max(time, now)),
        state.failures(),
        Optional.of(state.error()).filter(error -> !error.isEmpty()),
        record.running(),
        job.enabled() && !firstSyncRuns && dueSince > 0 && now - dueSince > GRACE.toSeconds(),
        covered.suspect()
            ? Stream.concat(Stream.of(ReplicaIndex.SUSPECT.text()), record.warnings().stream())
                .toList()
            : record.warnings());
  }

  /** As {@link RemoteSyncs#statuses}. */
  public List<RemoteSyncs.Status> statuses() throws IOException {
    Instant now = clock.instant();
    Map<String, Duration> intervals = new HashMap<>();
    List<RemoteSyncs.Status> statuses = new ArrayList<>();
    for (Covered covered : covered(_ -> true)) {
      RemoteJob job = covered.job();
      RemoteSyncRow row = row(covered, now.getEpochSecond());
      statuses.add(
          new RemoteSyncs.Status(
              covered.guest(),
              job.remote(),
              job.id(),
              job.enabled(),
              intervals.computeIfAbsent(row.schedule(), _ -> job.interval(now)),
              row.lastPoint().map(Instant::ofEpochSecond),
              row.duration().map(seconds -> Duration.ofMillis(Math.round(seconds * 1000))),
              row.error(),
              row.warnings(),
              Optional.ofNullable(covered.record().disks())));
    }
    return statuses;
  }

  /** The newest point that the remote has confirmed. */
  public Optional<RemoteSyncs.Synced> lastSync(VmId guest, RemoteName remote) throws IOException {
    SyncRecord record =
        SyncRecord.read(file.tree(), guest, SyncRecord.subject(ownership.of(guest), remote));
    return record.point().isEmpty()
        ? Optional.empty()
        : Optional.of(new RemoteSyncs.Synced(record.point(), record.bytes()));
  }
}
