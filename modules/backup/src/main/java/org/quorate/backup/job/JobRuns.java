package org.quorate.backup.job;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.quorate.backup.job.RunFiles.Part;
import org.quorate.model.NodeName;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.model.config.Section;
import org.quorate.model.io.ErrorText;
import org.quorate.operations.schedule.JobSchedule;
import org.quorate.tree.Tree;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Which guests the latest run of each job still owes a backup. Every node notes all selected guests
 * of the cluster, and backs up those that it has, or gets, until some node has published a result.
 * Files that cannot be read or written prevent no backup.
 */
final class JobRuns {
  private static final Logger LOG = LoggerFactory.getLogger(JobRuns.class);

  /** A run stays open this long after its last task: enough for a failover or a reboot. */
  private static final Duration OPEN = Duration.ofHours(1);

  /** The end is postponed in steps, to save writes. */
  private static final Duration STEP = Duration.ofMinutes(5);

  /** Lets a guest's new node publish its part, and start the guest before a backup locks it. */
  private static final Duration ARRIVAL = Duration.ofMinutes(2);

  /** Lets a node that has just booted start its guests before a late run locks them. */
  private static final Duration SETTLING = Duration.ofMinutes(1);

  /**
   * This node's {@link Part} in a job. {@link #open} resets all but the tasks' guests and results.
   */
  private static final class Run {
    String localTime = "";
    long due;
    long until;

    /** Both are set by {@link #missed} for a new schedule, and {@code handled} by each run. */
    String schedule = "";

    long handled;

    /** When the run was found to be late; cleared by the next one that is on time. */
    @Nullable Instant lateSince;

    final Map<Integer, String> owed = new HashMap<>();
    final Set<Integer> done = new HashSet<>();

    /** The guests that a task has taken and not finished. */
    final Set<Integer> queued = new HashSet<>();

    /** Those that are being backed up, with the run for which that counts. */
    final Map<Integer, Long> active = new HashMap<>();

    /** Those that were active when the previous daemon ended. */
    final Set<Integer> interrupted = new HashSet<>();

    /** The results of the tasks; each removes its own when it ends. */
    final List<BackupReport.GuestResult> unreported = new ArrayList<>();

    /** Those of the previous daemon's tasks; emptied by {@link #reportInherited}. */
    final List<BackupReport.GuestResult> inherited = new ArrayList<>();

    /** Since when each guest has been found by every call of {@link #unattended}. */
    final Map<VmId, Instant> unattendedSince = new HashMap<>();

    /** Nodes in different time zones agree in one of the two times, depending on the schedule. */
    boolean includes(Part part) {
      return part.due() == due || part.localTime().equals(localTime);
    }

    /** No task will continue it, and report the interrupted backups. */
    void abandon() {
      interrupted.stream()
          .filter(owed::containsKey)
          .forEach(vmid ->
              inherited.add(
                  new BackupReport.GuestResult(
                      new VmId(vmid), "", BackupReport.RESTARTED, 0, "", 0)));
      owed.clear();
    }

    boolean isReported() {
      return queued.isEmpty() && unreported.isEmpty() && inherited.isEmpty();
    }

    Part part() {
      return new Part(
          localTime,
          due,
          until,
          !queued.isEmpty(),
          owed,
          active.keySet(),
          done,
          Stream.concat(inherited.stream(), unreported.stream()).toList(),
          schedule,
          handled);
    }
  }

  private final RunFiles files;
  private final NodeName node;
  private final Supplier<Set<NodeName>> online;
  private final BackupPeers peers;
  private final InstantSource clock;

  /** By job ID. */
  private final Map<String, Run> runs = new HashMap<>();

  /** The other nodes' files at the last successful read. */
  private Map<NodeName, Map<String, Part>> others = Map.of();

  /** This node's file; null until it has been read or written. */
  private @Nullable Map<String, Part> saved;

  JobRuns(
      Tree tree,
      NodeName node,
      Supplier<Set<NodeName>> online,
      BackupPeers peers,
      InstantSource clock) {
    this.files = new RunFiles(tree);
    this.node = node;
    this.online = online;
    this.peers = peers;
    this.clock = clock;
  }

  /** Begins a run. The backup of a guest that still waits for the previous one counts for both. */
  synchronized void open(String job, LocalDateTime due, Map<VmId, NodeName> selected) {
    Run run = runs.computeIfAbsent(job, _ -> new Run());
    run.localTime = due.toString();
    run.due = due.atZone(ZoneId.systemDefault()).toEpochSecond();
    run.until = clock.instant().plus(OPEN).getEpochSecond();
    run.done.clear();
    run.interrupted.clear();
    run.unattendedSince.clear();
    run.owed.clear();
    selected.forEach((vmid, home) -> run.owed.put(vmid.value(), home.value()));
    read();
  }

  /**
   * Learns the other nodes' results, closes old runs, and forgets disabled and deleted jobs once
   * their results are reported.
   *
   * @param catchingUp the jobs that make up for what an outage has prevented
   */
  synchronized void refresh(Set<String> enabled, Set<String> catchingUp) {
    if (saved == null || runs.values().stream().anyMatch(run -> !run.owed.isEmpty())) {
      read();
    }
    runs.forEach((job, run) -> {
      if (!enabled.contains(job) && run.queued.isEmpty()) {
        run.abandon();
      }
    });
    runs.entrySet().removeIf(run -> !enabled.contains(run.getKey()) && run.getValue().isReported());
    long now = clock.instant().getEpochSecond();
    runs.forEach((job, run) -> {
      if (run.owed.isEmpty()) {
        return;
      }
      boolean busy = !run.queued.isEmpty() || ofOnlineNodes(job).anyMatch(Part::busy);
      if (busy && run.until < now + OPEN.minus(STEP).toSeconds()) {
        run.until = now + OPEN.toSeconds();
      } else if (now > run.until && catchingUp.contains(job)) {
        keepMissedGuests(run);
      } else if (now > run.until) {
        run.owed.clear();
      }
    });
  }

  /** A closed run still owes the guests of this node, which was down, and of offline ones. */
  private void keepMissedGuests(Run run) {
    if (run.lateSince == null && run.owed.containsValue(node.value())) {
      run.until = clock.instant().plus(OPEN).getEpochSecond();
    } else {
      online.get().forEach(member -> run.owed.values().removeIf(member.value()::equals));
    }
    if (run.lateSince == null && !run.owed.isEmpty()) {
      run.lateSince = clock.instant();
    }
  }

  /**
   * The job's latest run that this node has not begun. A job that is new to the node, or has a new
   * schedule, has missed none.
   */
  synchronized Optional<LocalDateTime> missed(Section job) {
    if (saved == null) {
      return Optional.empty();
    }
    Run run = runs.computeIfAbsent(job.id(), _ -> new Run());
    Instant now = clock.instant();
    String schedule = JobSchedule.schedule(job);
    boolean rescheduled = !run.schedule.isEmpty() && !run.schedule.equals(schedule);
    if (rescheduled || run.handled == 0 || run.handled > now.getEpochSecond()) {
      run.handled = now.getEpochSecond();
    }
    run.schedule = schedule;
    ZoneId zone = ZoneId.systemDefault();
    return JobSchedule.lastMissed(
            job,
            LocalDateTime.ofInstant(Instant.ofEpochSecond(run.handled), zone),
            LocalDateTime.ofInstant(now, zone))
        .filter(time -> !time.toString().equals(run.localTime)); // the clock was set back after it
  }

  /** The job's runs until now have been begun, or are not wanted. */
  synchronized void markHandled(String job) {
    Optional.ofNullable(runs.get(job))
        .ifPresent(run -> run.handled = clock.instant().getEpochSecond());
  }

  /** Says whether the job's next {@link #open} is for a missed run. */
  synchronized void markLate(String job, boolean late) {
    Run run = runs.get(job);
    if (run != null && late == (run.lateSince == null)) {
      run.lateSince = late ? clock.instant() : null;
    }
  }

  synchronized boolean isLate(String job) {
    return lateSince(job).isPresent();
  }

  /** Whether a late run must still wait. */
  synchronized boolean isSettling(String job) {
    return lateSince(job)
        .filter(since -> Duration.between(since, clock.instant()).abs().compareTo(SETTLING) < 0)
        .isPresent();
  }

  private Optional<Instant> lateSince(String job) {
    return Optional.ofNullable(runs.get(job)).map(run -> run.lateSince);
  }

  /** Receives the results of a job's run, which was due at that time. */
  @FunctionalInterface
  interface Reporter {
    void report(String job, List<BackupReport.GuestResult> results, long due);
  }

  /** Passes on what the previous daemon did not report. */
  synchronized void reportInherited(Reporter reporter) {
    runs.forEach((job, run) -> {
      if (!run.inherited.isEmpty()) {
        reporter.report(job, List.copyOf(run.inherited), run.due);
        run.inherited.clear();
      }
    });
  }

  synchronized boolean isEmpty() {
    return runs.isEmpty();
  }

  synchronized boolean isOpen(String job) {
    Run run = runs.get(job);
    return run != null && !run.owed.isEmpty();
  }

  /**
   * The owed guests that have moved to a node that does not know the run, such as one of 0.3.0, and
   * that no task follows. The first online node that owes them gets them.
   */
  synchronized List<VmId> unattended(String job, Map<VmId, NodeName> places) {
    Run run = Objects.requireNonNull(runs.get(job));
    Set<NodeName> members = online.get();
    Map<NodeName, Part> parts = new HashMap<>();
    members.forEach(member ->
        part(member, job).filter(run::includes).ifPresent(part -> parts.put(member, part)));
    parts.put(node, run.part());
    Set<VmId> found = new TreeSet<>();
    places.forEach((vmid, home) -> {
      String origin = run.owed.getOrDefault(vmid.value(), home.value());
      boolean leftToOther =
          parts.entrySet().stream()
              .anyMatch(other ->
                  other.getValue().owed().containsKey(vmid.value())
                      && (other.getKey().compareTo(node) < 0
                          || (other.getKey().value().equals(origin) && other.getValue().busy())));
      if (!origin.equals(home.value())
          && members.contains(home)
          && !parts.containsKey(home)
          && !leftToOther) {
        found.add(vmid);
      }
    });
    Instant now = clock.instant();
    run.unattendedSince.keySet().retainAll(found);
    found.removeIf(
        vmid -> now.isBefore(run.unattendedSince.computeIfAbsent(vmid, _ -> now).plus(ARRIVAL)));
    return List.copyOf(found);
  }

  /** The owed guests whose nodes are offline, with these, if this node is the one to name them. */
  synchronized SortedMap<VmId, String> outOfReach(String job) {
    Set<String> members = online.get().stream().map(NodeName::value).collect(Collectors.toSet());
    SortedMap<VmId, String> guests = new TreeMap<>();
    if (members.contains(node.value())
        && online.get().stream().noneMatch(other -> other.compareTo(node) < 0)) {
      Objects.requireNonNull(runs.get(job))
          .owed
          .forEach((vmid, home) -> guests.put(new VmId(vmid), home));
      guests.values().removeIf(members::contains);
    }
    return guests;
  }

  /** Takes those of the guests that are owed a backup, and that no task has yet. */
  synchronized Share take(String job, List<VmId> here) {
    Run run = Objects.requireNonNull(runs.get(job));
    return new Share(
        job,
        run,
        here.stream()
            .filter(
                vmid -> run.owed.containsKey(vmid.value()) && !run.queued.contains(vmid.value()))
            .filter(vmid -> !isActiveElsewhere(job, vmid))
            .toList());
  }

  private Optional<Part> part(NodeName of, String job) {
    return Optional.ofNullable(others.getOrDefault(of, Map.of()).get(job));
  }

  private Stream<Part> ofOnlineNodes(String job) {
    return online.get().stream().flatMap(other -> part(other, job).stream());
  }

  private boolean isActiveElsewhere(String job, VmId vmid) {
    return ofOnlineNodes(job).anyMatch(part -> part.active().contains(vmid.value()));
  }

  private Set<Integer> doneElsewhere(String job, Run run) {
    Set<Integer> done = new HashSet<>();
    others
        .keySet()
        .forEach(other ->
            part(other, job).filter(run::includes).ifPresent(part -> done.addAll(part.done())));
    return done;
  }

  private void read() {
    try {
      Map<NodeName, Map<String, Part>> all = files.read();
      Map<String, Part> own = Objects.requireNonNullElse(all.remove(node), Map.of());
      others = all;
      if (saved == null) {
        saved = own;
        own.forEach((job, part) -> runs.putIfAbsent(job, resumed(part)));
      }
      runs.forEach((job, run) -> run.owed.keySet().removeAll(doneElsewhere(job, run)));
    } catch (IOException | Refused unreadable) {
      LOG.warn(
          "cannot read the other nodes' progress in backup jobs: {}",
          ErrorText.describe(unreadable));
    }
  }

  private static Run resumed(Part part) {
    Run run = new Run();
    run.localTime = part.localTime();
    run.due = part.due();
    run.until = part.until();
    run.schedule = part.schedule();
    run.handled = part.handled();
    run.done.addAll(part.done());
    run.owed.putAll(part.owed());
    run.interrupted.addAll(part.active());
    run.inherited.addAll(part.unreported());
    return run;
  }

  /** Publishes this node's parts if they have changed; the next call repeats a failed write. */
  synchronized void save() {
    Map<String, Part> parts = new HashMap<>();
    runs.forEach((job, run) -> parts.put(job, run.part()));
    if (!parts.equals(Objects.requireNonNullElse(saved, Map.of()))) {
      try {
        files.write(node, parts);
        saved = parts;
      } catch (IOException | Refused later) {
        LOG.warn("cannot publish the progress of backup jobs: {}", ErrorText.describe(later));
      }
    }
  }

  /** The guests of one task. Closing it finishes the rest, so that a stopped run stays stopped. */
  final class Share implements GuestClaims, AutoCloseable {
    private final String job;
    private final Run run;
    private final long takenFor;

    /** Those that are neither finished nor given back. */
    private final List<VmId> guests;

    /** Its part of the unreported results. */
    private final List<BackupReport.GuestResult> results = new ArrayList<>();

    private Share(String job, Run run, List<VmId> taken) {
      this.job = job;
      this.run = run;
      this.takenFor = run.due;
      this.guests = new ArrayList<>(taken);
      taken.forEach(vmid -> run.queued.add(vmid.value()));
    }

    List<VmId> guests() {
      return List.copyOf(guests);
    }

    @Override
    public boolean claim(VmId vmid) {
      Optional<NodeName> origin;
      Instant due;
      synchronized (JobRuns.this) {
        read();
        if (isActiveElsewhere(job, vmid) || doneElsewhere(job, run).contains(vmid.value())) {
          giveBack(vmid);
          return false;
        }
        run.active.put(vmid.value(), run.due);
        save();
        due = Instant.ofEpochSecond(run.due);
        origin =
            NodeName.of(run.owed.getOrDefault(vmid.value(), ""))
                .filter(
                    from -> !from.equals(node) && part(from, job).filter(run::includes).isEmpty());
      }
      if (origin.filter(from -> wasSavedBy(from, vmid, due)).isPresent()) {
        finish(vmid);
        return false;
      }
      return true;
    }

    /** A node of 0.3.0 publishes nothing, so its task logs decide. */
    private boolean wasSavedBy(NodeName other, VmId vmid, Instant due) {
      return online.get().contains(other)
          && peers.logs(other, due).stream()
              .anyMatch(log -> VzdumpLines.hasFinished(log, job, vmid));
    }

    @Override
    public boolean leaveTo(NodeName other, VmId vmid) {
      Instant due;
      synchronized (JobRuns.this) {
        read();
        Optional<Part> there = part(other, job).filter(run::includes);
        if (there.isPresent()) {
          boolean expected =
              there.get().owed().containsKey(vmid.value())
                  || there.get().done().contains(vmid.value());
          if (expected) {
            giveBack(vmid);
          }
          return expected;
        }
        due = Instant.ofEpochSecond(run.due);
      }
      boolean backedUp = wasSavedBy(other, vmid, due);
      if (backedUp) {
        finish(vmid);
      }
      return backedUp;
    }

    @Override
    public boolean wasInterrupted(VmId vmid) {
      synchronized (JobRuns.this) {
        return run.interrupted.contains(vmid.value());
      }
    }

    @Override
    public void release(VmId vmid) {
      synchronized (JobRuns.this) {
        run.active.remove(vmid.value());
        save();
      }
    }

    @Override
    public void finish(VmId vmid) {
      synchronized (JobRuns.this) {
        markDone(vmid);
        save();
      }
    }

    @Override
    public void finish(BackupReport.GuestResult result) {
      synchronized (JobRuns.this) {
        results.add(result.storedAt(clock.instant().getEpochSecond()));
        run.unreported.add(results.getLast());
        finish(result.vmid());
      }
    }

    private void markDone(VmId vmid) {
      Long begunFor = run.active.remove(vmid.value());
      if (begunFor == null || begunFor == run.due) {
        run.owed.remove(vmid.value());
        run.done.add(vmid.value());
      }
      giveBack(vmid);
    }

    /** The guest leaves this task, and stays owed if it is. */
    void giveBack(VmId vmid) {
      synchronized (JobRuns.this) {
        guests.remove(vmid);
        run.queued.remove(vmid.value());
      }
    }

    @Override
    public long due() {
      return takenFor;
    }

    @Override
    public void close() {
      synchronized (JobRuns.this) {
        run.unreported.removeAll(results);
        for (VmId vmid : guests()) {
          run.active.putIfAbsent(vmid.value(), takenFor); // a later run still owes it
          markDone(vmid);
        }
        save();
      }
    }
  }
}
