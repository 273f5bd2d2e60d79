package org.quorate.migration.replication.job;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;
import org.quorate.guest.Ownership;
import org.quorate.guest.files.ReplicaCatalogs;
import org.quorate.linux.process.Uninterruptible;
import org.quorate.migration.replication.container.CopyAdmission;
import org.quorate.migration.replication.nodes.TargetUnreachable;
import org.quorate.migration.replication.source.Replication;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.model.config.Section;
import org.quorate.model.io.ErrorText;
import org.quorate.operations.schedule.Job;
import org.quorate.operations.schedule.Scheduler;
import org.quorate.operations.schedule.UnchangedInputs;
import org.quorate.storage.process.BoundedQueries;
import org.quorate.tree.SectionFile;
import org.quorate.tree.Tree;
import org.quorate.tree.identity.GuestIdentities;
import org.quorate.tree.identity.GuestUid;
import org.quorate.tree.replication.GuestReplicas;
import org.quorate.tree.replication.LocalData;
import org.quorate.tree.replication.ReplicaCatalog;
import org.quorate.tree.replication.ReplicaLookup;
import org.quorate.tree.replication.ReplicaState;
import org.quorate.tree.replication.ReplicaTimes;
import org.quorate.tree.replication.ReplicationJob;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the due jobs of {@code replication.cfg} for the guests of this node. */
public final class ReplicationJobs {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicationJobs.class);
  private static final Duration EVERY = Duration.ofSeconds(5);

  /** How long a status call waits for a storage. */
  private static final Duration STORAGE_LIMIT = Duration.ofSeconds(5);

  /** Concurrent jobs share the node's disks and network. */
  private static final int AT_ONCE = 3;

  private final SectionFile file;
  private final Tree tree;
  private final NodeName node;
  private final Replication replication;
  private final Ownership ownership;
  private final CopyAdmission containerCopies;
  private final Replicator replicator;
  private final InstantSource clock;
  private final Path logs;
  private final JobStates states;
  private final BoundedQueries<String, Optional<Message>> freezeWarnings = new BoundedQueries<>();

  /** Set when the jobs were brought up to date; reset by the cleanup that follows. */
  private final AtomicBoolean cleanupDue = new AtomicBoolean();

  private final JobSlots running = new JobSlots();

  /**
   * @param state the location of the jobs' persistent state
   */
  public ReplicationJobs(
      Tree tree,
      SectionFile file,
      NodeName node,
      Replication replication,
      Ownership ownership,
      CopyAdmission containerCopies,
      Replicator replicator,
      Path state,
      InstantSource clock) {
    this.tree = tree;
    this.file = file;
    this.node = node;
    this.replication = replication;
    this.ownership = ownership;
    this.containerCopies = containerCopies;
    this.replicator = replicator;
    this.clock = clock;
    this.logs = state.resolve("replication");
    this.states = new JobStates(state.resolve("replication.json"));
  }

  /** Schedules the check for due jobs and the removal of obsolete replicas. */
  public void schedule(Scheduler scheduler) {
    // A separate job: a storage that hangs must not stop the jobs on the others.
    Job cleanup =
        scheduler.after("replication-cleanup", EVERY, UnchangedInputs.LIFETIME, this::cleanUp);
    UnchangedInputs unchanged = new UnchangedInputs(System::nanoTime);
    scheduler.after(
        "replication",
        EVERY,
        EVERY,
        () -> unchanged.run(ownership.settingsVersion(), () -> startDue(cleanup::wake)));
  }

  private void cleanUp() throws IOException, InterruptedException {
    if (cleanupDue.getAndSet(false) && ownership.isPresent()) {
      replication.cleanUp();
    }
  }

  /** Returns whether this node has neither a job nor anything to clean up. */
  boolean startDue(Runnable wakeCleanup) throws IOException {
    // Without quorum /etc/pve may be gone, and its jobs with it.
    if (!ownership.isPresent()) {
      return false;
    }
    maintain();
    boolean needsCleanup = replication.needsCleanup();
    if (needsCleanup) {
      cleanupDue.set(true);
      wakeCleanup.run();
    }
    for (Section job : due()) {
      running.start(ReplicationJob.guest(job.id()), job.id(), AT_ONCE, () -> run(job));
    }
    return !needsCleanup && running.isEmpty() && here().isEmpty();
  }

  /** Reverses the jobs of guests that have arrived, and forgets those of guests that left. */
  public void maintain() throws IOException {
    Set<String> ids = new HashSet<>();
    for (Section job : here()) {
      ids.add(job.id());
      var stored = follow(job);
    }
    if (ownership.isPresent()) { // else the jobs may only seem to be gone
      states.retain(ids);
      forgetReleasedTimes();
    }
  }

  /** The jobs of this node's guests, as they stand in the file. */
  public List<Section> here() throws IOException {
    var all = file.read().sections();
    Set<VmId> local = all.isEmpty() ? Set.of() : replication.guests().local();
    List<Section> jobs = new ArrayList<>();
    for (Section job : all) {
      if (job.type().equals(ReplicationJob.TYPE) && isOf(local, job)) {
        jobs.add(job);
      }
    }
    return jobs;
  }

  private static boolean isOf(Set<VmId> local, Section job) {
    try {
      return local.contains(ReplicationJob.guest(job.id()));
    } catch (InvalidInput noJob) {
      return false;
    }
  }

  /** The due jobs, the longest waiting first. */
  public List<Section> due() throws IOException {
    long now = clock.instant().getEpochSecond();
    List<JobStatus> due = new ArrayList<>();
    for (JobStatus status : statuses(here())) {
      // A replica of 0.2.0 has no identities until it was synced once more.
      boolean upgraded = status.state().subject() == null;
      if (status.next(now).filter(time -> time <= now || upgraded).isPresent()) {
        due.add(status);
      }
    }
    due.sort(Comparator.comparing(status -> status.state().lastTry()));
    return due.stream().map(JobStatus::job).toList();
  }

  public List<JobStatus> statuses(List<Section> jobs) throws IOException {
    if (jobs.isEmpty()) {
      return List.of();
    }
    ReplicaLookup lookup = catalogs().lookup();
    List<JobStatus> statuses = new ArrayList<>();
    for (Section section : jobs) {
      VmId guest = ReplicationJob.guest(section.id());
      Optional<ReplicaCatalog> catalog = catalogs().read(guest);
      Section job = JobReversal.on(node, section, catalog);
      Optional<GuestReplicas> replicas = lookup.of(guest, node);
      JobState state = states.of(job.id());
      long created = replicas.map(all -> all.disks().createdSeconds()).orElse(0L);
      boolean current =
          state.subject() == null
              ? catalog.isEmpty() && state.lastTry() >= created
              : subject(job, catalog).equals(state.subject());
      statuses.add(
          new JobStatus(
              job,
              current ? state : JobState.NEW,
              replicas,
              diskLoss(lookup, guest),
              replicas.isEmpty()
                  ? Optional.empty()
                  : replication
                      .recovery()
                      .lostDisks()
                      .absenceWarning(guest, replicas.get().disks(), lookup.localData(node)),
              reinstalledSeconds(lookup, job)));
    }
    return statuses;
  }

  private Optional<Message> diskLoss(ReplicaLookup lookup, VmId guest) throws IOException {
    List<LocalData.Disk> lost = lookup.lostDisks(guest, node);
    return lost.isEmpty()
        ? Optional.empty()
        : Optional.of(replication.recovery().lostDisks().advice(lost.getFirst()));
  }

  private long reinstalledSeconds(ReplicaLookup lookup, Section job) throws IOException {
    NodeName target = job.get("target").flatMap(NodeName::of).orElse(node);
    return Math.max(
        lookup.localData(node).reinstalledSeconds(), lookup.localData(target).reinstalledSeconds());
  }

  /** The row of the API for a job. */
  public ReplicationStatusRow row(JobStatus status, Optional<Message> freezeWarning) {
    Section job = status.job();
    JobState state = status.state();
    return new ReplicationStatusRow(
        job.id(),
        job.type(),
        ReplicationJobRow.optionsOf(job),
        replication.guests().type(ReplicationJob.guest(job.id())).apiName(),
        status.lastSync(),
        state.lastTry(),
        state.duration(),
        state.failures(),
        status.error(node),
        status.next(clock.instant().getEpochSecond()),
        status.warning(clock.instant().getEpochSecond()),
        running.isRunning(job.id()) ? Optional.of(ProcessHandle.current().pid()) : Optional.empty(),
        freezeWarning);
  }

  private ReplicaCatalogs catalogs() {
    return replication.catalogs();
  }

  private static String subject(Section job, Optional<ReplicaCatalog> catalog) {
    return catalog.map(ReplicaCatalog::identity).orElse("")
        + " "
        + job.get("target").orElse("")
        + job.get("remove_job").map(how -> " " + how).orElse("");
  }

  /** Changes a job's state, which is reset if it was about another guest or target. */
  private void change(Section job, String subject, UnaryOperator<JobState> change)
      throws IOException {
    synchronized (states) {
      JobState state = states.of(job.id());
      boolean current = subject.equals(state.subject());
      states.put(job.id(), change.apply(current ? state : JobState.NEW).about(subject));
    }
  }

  /** The subject of a job's state from now on; its guest gets an identity if it has none. */
  private String identify(Section job) throws IOException {
    return subject(job, replication.register(ReplicationJob.guest(job.id())));
  }

  public void scheduleNow(Section section) throws IOException {
    Section job = follow(section);
    containerCopies.allowRetry(ReplicationJob.guest(job.id()));
    change(job, identify(job), JobState::now);
  }

  /** A warning if the job freezes a container for a whole copy. Empty if a storage hangs. */
  public Optional<Message> freezeWarning(Section section) throws IOException {
    return Uninterruptible.get(
            freezeWarnings.start(
                    section.id(), section.id(), STORAGE_LIMIT, () -> readFreezeWarning(section))
                ::get)
        .flatMap(warning -> warning);
  }

  private Optional<Message> readFreezeWarning(Section section) {
    try {
      ReplicationJob job = ReplicationJob.of(section);
      var config = replication.guests().containers().read(job.guest());
      return config.isEmpty()
          ? Optional.empty()
          : containerCopies.warning(job.guest(), config.get(), job.target());
    } catch (IOException | InvalidInput | Refused unreadable) {
      return Optional.empty(); // the job's error reports it
    }
  }

  /** The log of the job's last run. */
  public List<String> log(String id) throws IOException {
    return JobLog.read(
        logs.resolve(id), new GuestIdentities(tree.root()).owners(ReplicationJob.guest(id)));
  }

  /** Runs one job and records the outcome in its state. */
  public void run(Section section) {
    var recorded = run(section, UnaryOperator.identity(), Progress.SILENT);
  }

  /** The last sync of a stopped guest before this node shuts down. */
  public FinalSync finalSync() {
    return new FinalSync(this, replication, FinalSync.STALL_LIMIT, FinalSync.PAUSE);
  }

  /** Runs a job without its rate limit, in place of a running sync of its guest. */
  Optional<Exception> runAtOnce(Section job, Progress progress)
      throws IOException, InterruptedException {
    VmId guest = ReplicationJob.guest(job.id());
    try (Closeable preempted = replication.preempt(guest)) {
      running.acquire(guest, job.id());
    }
    try {
      return run(job, stored -> stored.without("rate"), progress);
    } finally {
      running.release(guest);
    }
  }

  /**
   * @param options changes the job's options for this run
   * @param observer gets a copy of the job's log
   * @return why it failed
   */
  private Optional<Exception> run(
      Section section, UnaryOperator<Section> options, Progress observer) {
    String id = section.id();
    long began = clock.millis();
    Section job = section;
    String subject = subject(section, Optional.empty());
    try {
      boolean setBack = statuses(List.of(job)).getFirst().state().ranInTheFuture(began / 1000);
      job = options.apply(follow(job));
      subject = identify(job);
      change(job, subject, state -> state.begun(began / 1000));
      GuestUid guest = new GuestIdentities(tree.root()).require(ReplicationJob.guest(id));
      try (JobLog progress = new JobLog(logs.resolve(id), guest, clock, observer)) {
        progress.line(id + ": start replication job");
        if (setBack) {
          progress.warn("the last run is dated in the future: the system clock was set back");
        }
        try {
          execute(job, subject, progress, began);
          progress.line(id + ": end replication job");
        } catch (IOException | InvalidInput | Refused failed) {
          progress.line(id + ": end replication job with error: " + ErrorText.describe(failed));
          throw failed;
        }
      }
      return Optional.empty();
    } catch (InterruptedException ending) {
      Thread.currentThread().interrupt();
      return Optional.of(ending);
    } catch (IOException | RuntimeException failed) {
      fail(job, subject, failed);
      return Optional.of(failed);
    }
  }

  /** Adapts the job to its guest being on this node, and updates {@code replication.cfg}. */
  private Section follow(Section section) throws IOException {
    VmId guest = ReplicationJob.guest(section.id());
    Section stored = file.read().section(section.id()).orElse(section);
    if (JobReversal.on(node, stored, catalogs().read(guest)).equals(stored)) {
      return stored;
    }
    // A new catalog finds the replicas of 0.2.0 by the job's former direction.
    Optional<ReplicaCatalog> catalog = replication.register(guest);
    if (catalog.isEmpty()) {
      return stored; // the guest has left again
    }
    file.edit(
        Optional.empty(),
        config ->
            config
                .section(section.id())
                .map(now -> config.with(JobReversal.on(node, now, catalog)))
                .orElse(config));
    return JobReversal.on(node, stored, catalog);
  }

  private void execute(Section section, String subject, Progress progress, long began)
      throws IOException, InterruptedException {
    ReplicationJob job = ReplicationJob.of(section);
    boolean hasTarget = !job.target().equals(node);
    if (job.removal() == ReplicationJob.Removal.NONE) {
      if (!hasTarget) {
        throw new InvalidInput(JobReversal.noTarget(job.id()));
      }
      Optional<Long> moment = replicator.copy(job, progress);
      double seconds = (clock.millis() - began) / 1000.0;
      change(
          section,
          subject,
          state -> moment.map(time -> state.done(time, seconds)).orElseGet(state::passed));
    } else {
      if (job.removal() == ReplicationJob.Removal.FULL && hasTarget) {
        replicator.remove(job, progress);
      }
      file.edit(Optional.empty(), config -> config.without(job.id()));
      change(section, "", state -> JobState.NEW);
    }
    forgetReleasedTimes();
  }

  private void fail(Section job, String subject, Exception failed) {
    Message why = JobLog.oneLine(failed);
    boolean away = failed.getCause() instanceof TargetUnreachable;
    LOG.warn("replication job {}: {}", job.id(), why);
    try {
      change(job, subject, state -> away ? state.away(why) : state.failed(why));
    } catch (IOException unwritable) {
      LOG.warn("replication job {}: {}", job.id(), ErrorText.describe(unwritable));
    }
  }

  /** 0.2.0 stored its sync times in a file of the node. An entry goes once it is out of date. */
  private synchronized void forgetReleasedTimes() throws IOException {
    List<ReplicaTimes.Replica> stored =
        ReplicaTimes.parse(tree.read(ReplicaTimes.path(node)).orElse(""));
    if (stored.isEmpty()) {
      return;
    }
    List<ReplicaTimes.Replica> current = new ArrayList<>();
    for (JobStatus status : statuses(here())) {
      status
          .replica()
          .filter(ReplicaState::canStart)
          .map(one -> new ReplicaTimes.Replica(status.job().id(), one.node(), one.seconds()))
          .filter(stored::contains)
          .ifPresent(current::add);
    }
    if (current.size() < stored.size()) {
      tree.write(ReplicaTimes.path(node), ReplicaTimes.text(current));
    }
  }
}
