package org.quorate.backup.job;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.quorate.guest.ConfigStore;
import org.quorate.guest.Ownership;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Refused;
import org.quorate.model.Upid;
import org.quorate.model.UserId;
import org.quorate.model.VmId;
import org.quorate.model.config.Flag;
import org.quorate.model.config.Section;
import org.quorate.model.io.ErrorText;
import org.quorate.operations.schedule.JobSchedule;
import org.quorate.operations.schedule.Scheduler;
import org.quorate.operations.schedule.UnchangedInputs;
import org.quorate.operations.tasks.TaskBody;
import org.quorate.operations.tasks.Tasks;
import org.quorate.tree.SectionFile;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the backup jobs when they come due, each node for the guests that it has or gets. */
public final class BackupJobs {
  static final String TYPE = "vzdump";
  static final String REPEAT_MISSED = "repeat-missed";

  /** After this long, a late run no longer gives way to the start of the node's guests. */
  private static final Duration BOOT_WAIT = Duration.ofHours(1);

  private static final Logger LOG = LoggerFactory.getLogger(BackupJobs.class);
  private final SectionFile file;
  private final BackupRunner backups;
  private final Ownership ownership;
  private final NodeName node;
  private final InstantSource clock;
  private final Nodes nodes;
  private final JobRuns runs;

  /**
   * The place of each job's latest task. While it waits, the job gets no other, so none pile up.
   */
  private final Map<String, BackupQueue.Place> places = new HashMap<>();

  /** The runs that a failed check has started, and its repetition must not; emptied after that. */
  private final Map<String, LocalDateTime> started = new HashMap<>();

  private final UnchangedInputs unchanged = new UnchangedInputs(System::nanoTime);

  /** When the last check began; empty unless it found no enabled job and no run. */
  private OptionalLong idleNs = OptionalLong.empty();

  /**
   * The cluster.
   *
   * @param configs tells the node of each guest
   * @param peers with the privileges of root@pam
   */
  public record Nodes(ConfigStore<?> configs, Supplier<Set<NodeName>> online, BackupPeers peers) {}

  public BackupJobs(
      SectionFile file,
      BackupRunner backups,
      Ownership ownership,
      NodeName node,
      Nodes nodes,
      InstantSource clock) {
    this.nodes = nodes;
    this.runs = new JobRuns(file.tree(), node, nodes.online(), nodes.peers(), clock);
    this.file = file;
    this.backups = backups;
    this.ownership = ownership;
    this.node = node;
    this.clock = clock;
  }

  /** Runs the scheduler until interrupted. */
  public void schedule(Scheduler scheduler, Path run, Tasks tasks) {
    JobSchedule.watch(scheduler, "backup-jobs", run, now(), seen -> look(seen, tasks));
  }

  private LocalDateTime now() {
    return LocalDateTime.ofInstant(clock.instant(), ZoneId.systemDefault());
  }

  /**
   * Starts the jobs that came due since the last check, and continues open runs for guests that
   * have arrived.
   *
   * @return the start of the next check's interval; jobs that could not be started are retried
   */
  public LocalDateTime look(LocalDateTime seen, Tasks tasks) {
    LocalDateTime now = now();
    if (unchanged.skips(ownership.settingsVersion(), idleNs)) {
      return now;
    }
    long beganNs = System.nanoTime();
    idleNs = OptionalLong.empty();
    // Without quorum /etc/pve may be gone, and its jobs with it.
    if (!ownership.isPresent()) {
      return seen;
    }
    try {
      List<Section> all =
          BackupJobList.read(file).all().stream().filter(job -> job.type().equals(TYPE)).toList();
      List<Section> jobs = all.stream().filter(JobSchedule::isEnabled).toList();
      runs.refresh(
          jobs.stream().map(Section::id).collect(Collectors.toSet()),
          jobs.stream().filter(BackupJobs::catchesUp).map(Section::id).collect(Collectors.toSet()));
      runs.reportInherited(
          (id, results, due) -> backups.reportInterrupted(recipients(id, all), results, due));
      places.values().removeIf(place -> !place.isWaiting());
      for (Section job : jobs) {

        Optional<LocalDateTime> due = due(job, seen, now);
        if (due.isPresent() || (runs.isOpen(job.id()) && !runs.isSettling(job.id()))) {
          check(job, due, now, tasks);
        }
        if (due.isPresent()) {
          started.put(job.id(), due.get());
          runs.markHandled(job.id());
        }
      }
      runs.save();
      started.clear();
      if (jobs.isEmpty() && runs.isEmpty()) {
        idleNs = OptionalLong.of(beganNs);
      }
      return now;
    } catch (IOException | RuntimeException again) {
      LOG.warn("backup jobs are postponed: {}", ErrorText.describe(again));
      return seen;
    }
  }

  private static boolean catchesUp(Section job) {
    return !Flag.isOff(job.get(REPEAT_MISSED).orElse(""));
  }

  /** The time of the run to begin now: one that has just come due, or the last that was missed. */
  private Optional<LocalDateTime> due(Section job, LocalDateTime seen, LocalDateTime now) {
    Optional<LocalDateTime> missed = runs.missed(job).filter(time -> !time.isAfter(now));
    Optional<LocalDateTime> onTime =
        JobSchedule.lastDue(job, seen, now).filter(time -> !time.equals(started.get(job.id())));
    if (onTime.isPresent()) {
      runs.markLate(job.id(), false);
      return onTime;
    }
    if (missed.isPresent() && catchesUp(job)) {
      runs.markLate(job.id(), true);
      return missed.filter(_ -> !runs.isSettling(job.id()));
    }
    missed.ifPresent(_ -> runs.markHandled(job.id()));
    return Optional.empty();
  }

  private static Map<String, String> options(Section job) {
    Map<String, String> options = BackupRequest.options(job);
    options.put("job-id", job.id());
    return options;
  }

  /** The results of a deleted job go to the notification targets. */
  private static BackupRecipients recipients(String id, List<Section> jobs) {
    return BackupRecipients.of(
        jobs.stream()
            .filter(job -> job.id().equals(id))
            .findFirst()
            .map(BackupJobs::options)
            .orElse(Map.of("job-id", id)));
  }

  private boolean isHere(Section job) {
    return job.get("node").map(node.value()::equals).orElse(true);
  }

  /**
   * @param due empty to continue the job's open run
   */
  private void check(Section job, Optional<LocalDateTime> due, LocalDateTime now, Tasks tasks) {
    boolean begins = due.isPresent() && isHere(job);
    Map<String, String> options = options(job);
    boolean late = runs.isLate(job.id());
    if (!begins || late) {
      options.remove("stop");
    }
    BackupRequest request;
    List<VmId> here;
    try {
      BackupRequest whole = BackupRequest.of(options, backups.defaults());
      // Downtime is accepted at the scheduled hour, and at any other only on request.
      if (late && whole.stopped() && job.get(REPEAT_MISSED).isEmpty()) {
        options.put("mode", "snapshot");
      }
      if (backups.savesConfiguration(whole)
          && !(begins
              && backups.isConfigurationNode(
                  whole, job.get("node").isPresent() ? Set.of(node) : nodes.online().get()))) {
        if (whole.datastore().withoutGuests()) {
          return;
        }
        options.put(DatastoreOptions.CLUSTER_CONFIG, "0");
      }
      request = BackupRequest.of(options, backups.defaults());
      if (due.isPresent()) {
        runs.open(job.id(), due.get(), selected(job, request));
      }
      here = new ArrayList<>(backups.here(request));
      here.addAll(runs.unattended(job.id(), nodes.configs().everywhere()));
    } catch (IOException | InvalidInput | Refused reason) {
      if (begins) {
        start(
            job,
            tasks,
            log -> {
              backups.reportFailure(BackupRecipients.of(options), ErrorText.message(reason), log);
              throw reason;
            });
      }
      return;
    }
    if (places.containsKey(job.id())) {
      return;
    }
    JobRuns.Share share = runs.take(job.id(), here);
    if (!begins && share.guests().isEmpty()) {
      return;
    }
    List<Message> skipped = begins ? outOfReach(job) : List.of();
    BackupQueue.Place place = backups.queue().join(request.targetName(), now);
    try {
      start(
          job,
          tasks,
          log -> {
            try (share;
                place) {
              if (late) {
                log.line("INFO: catching up on a run that was missed, in mode " + request.mode());
                tasks.awaitEnd(Set.of("startall"), "", BOOT_WAIT);
              } else if (!begins) {
                log.line(
                    "INFO: continuing the job's last run for guests that it has not backed up");
              }
              backups.run(
                  request,
                  share.guests(),
                  _ -> true,
                  place,
                  new BackupRounds.Following(nodes.peers(), options, share, skipped),
                  log);
            }
          });
      places.put(job.id(), place);
    } catch (RuntimeException notStarted) {
      place.close();
      share.guests().forEach(share::giveBack);
      throw notStarted;
    }
  }

  private List<Message> outOfReach(Section job) {
    return runs.outOfReach(job.id()).entrySet().stream()
        .map(guest ->
            Message.of(
                "backup.guest-offline",
                "skipping guest {vmid}: its node '{node}' is offline",
                guest.getKey(),
                guest.getValue()))
        .toList();
  }

  /** The job's guests in the whole cluster, with their nodes. */
  private Map<VmId, NodeName> selected(Section job, BackupRequest request) throws IOException {
    Map<VmId, NodeName> guests = new HashMap<>(nodes.configs().everywhere());
    nodes.configs().everywhere().forEach(guests::putIfAbsent); // one listing can miss a moving file
    job.get("node").ifPresent(only -> guests.values().removeIf(home -> !home.value().equals(only)));
    guests.keySet().retainAll(Set.copyOf(backups.selected(request, guests.keySet())));
    return guests;
  }

  private static void start(Section job, Tasks tasks, TaskBody body) {
    Upid task =
        tasks.start(
            TYPE,
            "",
            UserId.ROOT,
            log -> {
              log.line(VzdumpLines.job(job.id()));
              try {
                body.run(log);
              } catch (IOException | InvalidInput | Refused reason) {
                log.line("ERROR: job '" + job.id() + "': " + ErrorText.describe(reason));
                throw reason;
              }
            });
    LOG.info("backup job '{}' started as task {}", job.id(), task);
  }
}
