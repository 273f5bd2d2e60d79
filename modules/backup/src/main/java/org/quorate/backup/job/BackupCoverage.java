package org.quorate.backup.job;

import java.time.LocalDateTime;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Predicate;
import org.quorate.model.InvalidInput;
import org.quorate.model.NodeName;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.model.config.Section;
import org.quorate.operations.schedule.JobSchedule;
import org.quorate.storage.StorageDefinition;

/** Which guests the backup jobs cover. */
public final class BackupCoverage {
  /** Each job is parsed when the first of thousands of guests is compared with it. */
  private final Map<Section, BiPredicate<VmId, NodeName>> selections =
      Collections.synchronizedMap(new IdentityHashMap<>());

  private record Run(LocalDateTime after, Optional<LocalDateTime> next) {}

  /** The run that was last looked up for each job. */
  private final Map<Section, Run> runs = Collections.synchronizedMap(new IdentityHashMap<>());

  private final BackupJobList jobs;
  private final Function<String, List<VmId>> pools;

  /**
   * @param pools the guests of a pool
   */
  public BackupCoverage(BackupJobList jobs, Function<String, List<VmId>> pools) {
    this.jobs = jobs;
    this.pools = pools;
  }

  /** All jobs, also the disabled ones. */
  public List<Section> all() {
    return jobs.all();
  }

  /**
   * Whether a job selects the guest and can run on its node. A copy of another cluster's guest
   * needs none.
   *
   * @param defaults this node's, which stand in for those of the guest's node
   */
  public boolean isCovered(VmId vmid, NodeName node, BackupDefaults defaults) {
    return jobs.copies().contains(vmid)
        || jobs.all().stream()
            .anyMatch(job -> selects(job, vmid, node) && canRun(job, node, defaults));
  }

  /** The guests that need no job: copies, and those that an enabled job excludes by their IDs. */
  public Set<VmId> exempted() {
    Set<VmId> guests = new HashSet<>(jobs.copies());
    for (Section job : jobs.all().stream().filter(JobSchedule::isEnabled).toList()) {
      try {
        guests.addAll(BackupRequest.of(job.properties()).exclude());
      } catch (InvalidInput broken) {
        // A job that cannot run exempts nothing, and has a notice.
      }
    }
    return guests;
  }

  /** The first run after a time of the jobs that select the guest; empty if there is none. */
  public Optional<LocalDateTime> nextRun(VmId vmid, NodeName node, LocalDateTime after) {
    return jobs.all().stream()
        .filter(job -> selects(job, vmid, node))
        .flatMap(job -> next(job, after).stream())
        .min(Comparator.naturalOrder());
  }

  /** Whether a guest on a node has a {@link #nextRun}; for a loop over all guests. */
  public BiPredicate<VmId, NodeName> scheduledAfter(LocalDateTime after) {
    List<BiPredicate<VmId, NodeName>> due =
        jobs.all().stream()
            .filter(job -> next(job, after).isPresent())
            .map(this::selector)
            .toList();
    return (vmid, node) -> {
      for (BiPredicate<VmId, NodeName> job : due) {
        if (job.test(vmid, node)) {
          return true;
        }
      }
      return false;
    };
  }

  private Optional<LocalDateTime> next(Section job, LocalDateTime after) {
    return runs.compute(
            job,
            (_, last) ->
                last != null && last.after().equals(after)
                    ? last
                    : new Run(after, JobSchedule.next(job, after)))
        .next();
  }

  private boolean canRun(Section job, NodeName node, BackupDefaults defaults) {
    try {
      return jobs.target(BackupJobList.runnable(job, defaults))
          .map(storage -> storage.nodes().isEmpty() || storage.nodes().contains(node))
          .orElse(true);
    } catch (InvalidInput cannot) {
      return false;
    }
  }

  /**
   * The datastore that the job names, if it may save the cluster configuration there on this node.
   */
  public Optional<StorageId> configurationTarget(Section job, NodeName node) {
    return jobs.configurationTarget(job)
        .filter(_ -> job.get("node").map(node.value()::equals).orElse(true))
        .filter(storage -> storage.refusal(node).isEmpty())
        .map(StorageDefinition::id);
  }

  /** Whether the job selects the guest. */
  public boolean selects(Section job, VmId vmid, NodeName node) {
    return selections.computeIfAbsent(job, this::selector).test(vmid, node);
  }

  private BiPredicate<VmId, NodeName> selector(Section job) {
    String only = job.get("node").orElse(null);
    Predicate<VmId> guests = selection(job);
    return (vmid, node) -> (only == null || only.equals(node.value())) && guests.test(vmid);
  }

  private Predicate<VmId> selection(Section job) {
    try {
      BackupRequest request = BackupRequest.of(job.properties());
      if (request.datastore().withoutGuests()) {
        return _ -> false;
      }
      Set<VmId> excluded = new HashSet<>(request.exclude());
      if (request.guests().isEmpty()) {
        excluded.addAll(jobs.copies());
      }
      if (request.guests().isEmpty() && request.pool().isEmpty()) {
        return vmid -> !excluded.contains(vmid);
      }
      Set<VmId> meant =
          new HashSet<>(
              request.guests().isEmpty() ? pools.apply(request.pool()) : request.guests());
      meant.removeAll(excluded);
      return meant::contains;
    } catch (InvalidInput broken) {
      return _ -> false;
    }
  }
}
