package org.quorate.offsite.job;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.quorate.guest.ConfigLock;
import org.quorate.guest.GuestConfig;
import org.quorate.guest.Ownership;
import org.quorate.linux.process.Uninterruptible;
import org.quorate.migration.replication.job.JobLog;
import org.quorate.migration.replication.job.JobSlots;
import org.quorate.migration.replication.job.JobState;
import org.quorate.model.GuestType;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.model.io.ErrorText;
import org.quorate.offsite.source.LinkFailure;
import org.quorate.offsite.source.RemoteSyncSource;
import org.quorate.offsite.visit.Visit;
import org.quorate.operations.schedule.Scheduler;
import org.quorate.operations.schedule.UnchangedInputs;
import org.quorate.tree.Tree;
import org.quorate.tree.identity.GuestIdentities;
import org.quorate.tree.identity.GuestUid;
import org.quorate.tree.remote.GuestOwnership;
import org.quorate.tree.remote.RemoteName;
import org.quorate.tree.remote.RemoteSyncs;
import org.quorate.tree.remote.ReplicaIndex;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the due syncs of this node's guests to other clusters, and those that are requested. */
public final class RemoteJobs {
  private static final Logger LOG = LoggerFactory.getLogger(RemoteJobs.class);
  private static final Duration EVERY = Duration.ofSeconds(5);

  private static final Duration CHECK_EVERY = Duration.ofMinutes(1);

  /** Concurrent syncs share the node's disks and the link. */
  private static final int AT_ONCE = 4;

  /** First syncs take hours, and must leave slots for the others. */
  private static final int FIRST_AT_ONCE = 2;

  /** How long a sync may delay one within the cluster. */
  private static final Duration TURN = Duration.ofMinutes(1);

  /** A running container is compared from its start each time, so its turns must grow. */
  private static final Duration MAX_CONTAINER_TURN = Duration.ofHours(1);

  /** How long a requested sync waits for other operations on its guest. */
  private static final Duration BUSY_LIMIT = Duration.ofMinutes(10);

  private static final Duration BUSY_PAUSE = Duration.ofSeconds(2);

  private final NodeName node;
  private final RemoteCoverage coverage;
  private final RemoteSyncSource source;
  private final Ownership quorum;
  private final Path logs;
  private final Tree tree;
  private final InstantSource clock;
  private final JobSlots running = new JobSlots();

  /** The guests whose first sync is running. */
  private final Set<VmId> first = ConcurrentHashMap.newKeySet();

  /** This node's guests with an enabled job; replaced by each round. */
  private volatile Map<VmId, RemoteJob> enabled = Map.of();

  /** Raised by {@link #refresh}. */
  private final AtomicLong edits = new AtomicLong();

  /** Set once by {@link #schedule}. */
  private volatile Runnable wake = () -> {};

  /**
   * @param logs a directory
   */
  public RemoteJobs(
      NodeName node,
      RemoteCoverage coverage,
      RemoteSyncSource source,
      Ownership quorum,
      Path logs) {
    this.node = node;
    this.coverage = coverage;
    this.source = source;
    this.quorum = quorum;
    this.logs = logs;
    this.tree = coverage.file().tree();
    this.clock = coverage.clock();
  }

  public void schedule(Scheduler scheduler) {
    UnchangedInputs unchanged = new UnchangedInputs(System::nanoTime);
    wake =
        scheduler.after(
                "remote-replication",
                EVERY,
                EVERY,
                () ->
                    unchanged.run(
                        quorum.settingsVersion().map(version -> List.of(version, edits.get())),
                        this::startDue))
            ::wake;
    scheduler.after("remote-replica-check", CHECK_EVERY, CHECK_EVERY, this::checkReplicas);
  }

  /** Between two syncs, a replica can be removed, or lose what it needs to start. */
  public void checkReplicas() throws IOException, InterruptedException {
    Set<RemoteName> silent = new HashSet<>();
    for (RemoteCoverage.Covered one : coverage.covered(node::equals)) {
      VmId guest = one.guest();
      RemoteName remote = one.job().remote();
      Optional<GuestOwnership.Claim> claim = coverage.ownership().of(guest);
      if (claim.isEmpty()
          || one.record().point().isEmpty()
          || running.isRunning(guest)
          || silent.contains(remote)) {
        continue;
      }
      RemoteSyncSource.Kept kept;
      try {
        kept = source.kept(remote, claim.get().identity());
      } catch (IOException | Refused unknown) {
        silent.add(remote); // the check of the link reports that
        continue;
      }
      SyncRecord next =
          kept.point().isEmpty()
              ? one.record().withoutReplica()
              : kept.warnings().map(one.record()::with).orElse(one.record());
      if (!next.equals(one.record())) {
        var unlessBusy = running.start(guest, "check-" + guest, AT_ONCE, () -> replace(one, next));
      }
    }
  }

  /** Unless a sync has changed the record meanwhile. */
  private void replace(RemoteCoverage.Covered checked, SyncRecord next) {
    VmId guest = checked.guest();
    RemoteName remote = checked.job().remote();
    try {
      if (SyncRecord.read(tree, guest, subject(guest, remote)).equals(checked.record())) {
        store(guest, remote, next);
      }
    } catch (IOException | Refused failed) {
      LOG.debug("cannot read the sync record of guest {}: {}", guest, ErrorText.describe(failed));
    }
  }

  /** Lets a job that this node has just changed take effect at once. */
  public void refresh() {
    edits.incrementAndGet();
    wake.run();
  }

  /** Returns whether the cluster has no job, and this node no staging volume. */
  private boolean startDue() throws IOException {
    if (!quorum.isPresent()) {

      return false;
    }
    List<RemoteCoverage.Covered> here = new ArrayList<>(coverage.covered(node::equals));
    Map<VmId, RemoteJob> jobs = new HashMap<>();
    here.stream()
        .filter(one -> one.job().enabled())
        .forEach(one -> jobs.put(one.guest(), one.job()));
    enabled = jobs;

    long now = clock.instant().getEpochSecond();
    here.sort(Comparator.comparing(one -> one.record().state().lastTry()));
    for (RemoteCoverage.Covered one : here) {
      boolean isFirst = one.record().point().isEmpty();
      if (one.next(now).filter(time -> time <= now).isPresent()
          && !running.isRunning(one.guest())
          && !isSwitchingOver(one.guest())
          && (!isFirst || first.size() < FIRST_AT_ONCE)) {
        start(one, isFirst);
      }
    }
    removeObsoleteRecords(here.stream().map(RemoteCoverage.Covered::guest).toList());
    List<VmId> staged = source.staging().guests();
    for (VmId guest : staged) {
      if (!running.isRunning(guest) && !source.staging().obsolete(guest).isEmpty()) {
        var orLater = running.start(guest, "staging-" + guest, AT_ONCE, () -> freeStaging(guest));
      }
    }
    return coverage.file().read().sections().isEmpty() && running.isEmpty() && staged.isEmpty();
  }

  private void freeStaging(VmId guest) {
    try {
      source.staging().freeObsolete(guest);
    } catch (IOException | RuntimeException failed) {
      LOG.warn("cannot free a staging volume of CT {}: {}", guest, ErrorText.describe(failed));
    }
  }

  /** A further point could make the remote's retention remove the one that is handed over. */
  private boolean isSwitchingOver(VmId guest) throws IOException {
    return source.guests().read(guest).filter(ConfigLock::isSwitchingOver).isPresent();
  }

  private void start(RemoteCoverage.Covered due, boolean isFirst) {
    VmId guest = due.guest();
    RemoteJob job = due.job();
    if (isFirst) {
      first.add(guest);
    }
    Runnable sync =
        () -> {
          try {
            if (run(
                    guest,
                    job.remote(),
                    job.settings(clock.instant()),
                    () -> goesOn(guest, job),
                    Progress.SILENT)
                .isPresent()) {
              wake.run(); // other guests may be waiting for its slot
            }
          } catch (IOException | RuntimeException failed) {
            LOG.warn("remote replication job {}: {}", job.id(), ErrorText.describe(failed));
          } catch (InterruptedException ending) {
            Thread.currentThread().interrupt();
          } finally {
            first.remove(guest);
          }
        };
    if (!running.start(guest, job.id(), AT_ONCE, sync)) {
      first.remove(guest);
    }
  }

  /** A sync whose rate limit was changed resumes with the new one. */
  private boolean goesOn(VmId guest, RemoteJob job) {
    RemoteJob now = enabled.get(guest);
    return now != null
        && now.remote().equals(job.remote())
        && now.bytesPerSecond() == job.bytesPerSecond();
  }

  /** Those of guests that were destroyed, or that the other cluster has taken over. */
  private void removeObsoleteRecords(List<VmId> covered) throws IOException {
    List<String> names = tree.list(SyncRecord.DIRECTORY);
    Map<VmId, NodeName> nodes = names.isEmpty() ? Map.of() : source.guests().vms().everywhere();
    for (String name : names) {
      String id = name.replace(Visit.SUFFIX, "");
      if (!id.equals(name)
          && VmId.isValid(id)
          && !nodes.containsKey(VmId.parse(id))
          && !tree.exists(ReplicaIndex.path(VmId.parse(id)))) {
        tree.remove(SyncRecord.DIRECTORY + "/" + name);
      }
    }
    for (String name : names.stream().filter(VmId::isValid).toList()) {
      VmId guest = VmId.parse(name);
      if (!covered.contains(guest)
          && !running.isRunning(guest)
          && (!nodes.containsKey(guest) || (node.equals(nodes.get(guest)) && !isOwned(guest)))) {
        tree.remove(SyncRecord.path(guest));
        JobLog.remove(logs.resolve(name));
      }
    }
  }

  private boolean isOwned(VmId guest) throws IOException {
    return coverage
        .ownership()
        .of(guest)
        .map(GuestOwnership.Claim::role)
        .filter(role -> role == GuestOwnership.Role.OWNER || role == GuestOwnership.Role.RELEASED)
        .isPresent();
  }

  /** The log of the guest's last sync on this node. */
  public List<String> log(VmId guest) throws IOException {
    Optional<RemoteJob> job = coverage.jobOf(guest);
    boolean ofAnotherGuest =
        job.isPresent()
            && SyncRecord.read(tree, guest, subject(guest, job.get().remote()))
                .equals(SyncRecord.NEW);
    return ofAnotherGuest
        ? List.of()
        : JobLog.read(
            logs.resolve(guest.toString()), new GuestIdentities(tree.root()).owners(guest));
  }

  /** As {@link RemoteSyncs#sync}, for a guest of this node. */
  public RemoteSyncs.Synced syncNow(VmId guest, RemoteName remote, Progress progress)
      throws IOException, InterruptedException {
    if (running.isRunning(guest)) {
      progress.line("waiting for the running sync of guest " + guest);
    }
    running.acquire(guest, guest.toString());
    try {

      source.allowRetry(guest);
      Optional<RemoteJob> job = coverage.jobOf(guest);
      if (job.isPresent() && !job.get().remote().equals(remote)) {
        throw RemoteJobConfig.covered(job.get(), guest.toString());
      }
      RemoteSyncSource.Job settings =
          job.map(one -> one.settings(clock.instant())).orElse(RemoteSyncSource.Job.NONE);
      for (long waited = 0; waited < BUSY_LIMIT.toNanos(); ) {
        GuestConfig config = source.guests().require(guest);
        if (ConfigLock.isHibernated(config)) { // no wait would end that
          ConfigLock.requireUnlocked(guest, config, false);
        }
        Optional<RemoteSyncSource.Sent> sent = run(guest, remote, settings, () -> true, progress);
        if (sent.isPresent()) {
          return new RemoteSyncs.Synced(sent.get().point(), sent.get().bytes());
        }
        Thread.sleep(BUSY_PAUSE);
        waited += BUSY_PAUSE.toNanos();
      }
      throw new Refused(
          Message.of(
              "remote.sync.busy",
              "cannot replicate guest {vmid} to remote '{remote}': other operations keep it locked. Try again when they have finished",
              guest,
              remote));
    } finally {
      running.release(guest);
    }
  }

  /** One attempt, whose outcome it records; empty if the guest was busy. */
  private Optional<RemoteSyncSource.Sent> run(
      VmId guest,
      RemoteName remote,
      RemoteSyncSource.Job job,
      BooleanSupplier goOn,
      Progress observer)
      throws IOException, InterruptedException {
    long began = clock.millis();
    GuestUid uid = new GuestIdentities(tree.root()).require(guest);
    SyncRecord record = SyncRecord.read(tree, guest, subject(guest, remote)).begun(began / 1000);
    record.write(tree, guest, subject(guest, remote));
    var request = new RemoteSyncSource.Request(guest, remote, job, turn(guest, record), goOn);
    SyncRecord outcome = record.ended(JobState::passed);
    try (JobLog log = new JobLog(logs.resolve(guest.toString()), uid, clock, observer)) {
      log.line("replicating %s to remote '%s'".formatted(source.guests().label(guest), remote));
      try {
        Optional<RemoteSyncSource.Sent> sent = source.sync(request, log);
        if (sent.isPresent()) {
          double seconds = Math.max(0, clock.millis() - began) / 1000.0;
          outcome = record.done(sent.get(), seconds);
          log.line("the remote has recovery point " + sent.get().point());
          log.line(
              String.format(Locale.ROOT, "sent %d bytes in %.3f s", sent.get().bytes(), seconds));
        }
        return sent;
      } catch (IOException | RuntimeException failed) {
        Message why = JobLog.oneLine(failed);
        outcome =
            record.ended(
                state -> failed instanceof LinkFailure ? state.away(why) : state.failed(why));
        log.line("the sync has failed: " + why);
        throw failed;
      }
    } finally {
      store(guest, remote, outcome);
    }
  }

  private Duration turn(VmId guest, SyncRecord record) {
    Duration waited = Duration.ofSeconds(record.state().lastTry() - record.waitingSince());
    return source.guests().type(guest) == GuestType.CONTAINER
        ? Collections.min(List.of(TURN.plus(waited.abs()), MAX_CONTAINER_TURN))
        : TURN;
  }

  private String subject(VmId guest, RemoteName remote) throws IOException {
    return SyncRecord.subject(coverage.ownership().of(guest), remote);
  }

  /** A record that stays {@code running} makes the job try again soon. */
  private void store(VmId guest, RemoteName remote, SyncRecord outcome) {
    try {
      Uninterruptible.run(() -> {
        if (source.guests().read(guest).isPresent()) {
          outcome.write(tree, guest, subject(guest, remote));
        }
      });
    } catch (IOException | RuntimeException failed) {
      LOG.warn("cannot record the sync of guest {}: {}", guest, ErrorText.describe(failed));
    }
  }
}
