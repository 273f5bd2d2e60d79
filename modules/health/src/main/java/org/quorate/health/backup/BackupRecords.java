package org.quorate.health.backup;

import java.io.IOException;
import java.time.DateTimeException;
import java.time.InstantSource;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.quorate.backup.job.BackupCoverage;
import org.quorate.backup.job.BackupReport;
import org.quorate.firewall.config.ClusterNames;
import org.quorate.firewall.config.FirewallFile;
import org.quorate.firewall.config.FirewallPath;
import org.quorate.guest.belongings.Belonging;
import org.quorate.guest.belongings.OptionParts;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Refused;
import org.quorate.model.StoredTimes;
import org.quorate.model.VmId;
import org.quorate.model.config.Section;
import org.quorate.operations.schedule.JobSchedule;
import org.quorate.operations.tasks.CurrentTask;
import org.quorate.tree.FormerGuests;
import org.quorate.tree.JsonFile;
import org.quorate.tree.Tree;
import org.quorate.tree.identity.GuestIdentities;
import org.quorate.tree.identity.GuestUid;
import org.quorate.tree.replication.LocalData;

/** {@code priv/health/backups-NODE.json}: the results of the backups that each node has made. */
public final class BackupRecords {

  /**
   * The file's content, by VMID and by job ID.
   *
   * @param zone the time zone in which the node runs its jobs; empty text if it is unknown
   * @param owners whose the results of a VMID are; without an entry, their times decide
   */
  record Content(
      Map<Integer, BackupRecord> guests,
      Map<String, JobRecord> jobs,
      String zone,
      Map<Integer, GuestUid> owners) {
    Content {
      owners =
          Collections.unmodifiableMap(new TreeMap<>(Objects.requireNonNullElse(owners, Map.of())));
      zone = Objects.requireNonNullElse(zone, "");
      guests = Collections.unmodifiableMap(new TreeMap<>(guests));
      // Older files have no jobs.
      jobs = Collections.unmodifiableMap(new TreeMap<>(Objects.requireNonNullElse(jobs, Map.of())));
    }
  }

  private static final String DIRECTORY = "priv/health";

  private final Tree tree;
  private final NodeName node;
  private final InstantSource clock;
  private final ZoneId zone;
  private final Archives.Source archives;

  /** Results that are not in the file yet; emptied by {@link #saveResults}. */
  private final Map<VmId, BackupRecord> unsaved = new ConcurrentHashMap<>();

  /** The same for the runs of jobs, by job ID. */
  private final Map<String, JobRecord.Run> unsavedRuns = new ConcurrentHashMap<>();

  /** By job; each finished task adds to it. */
  private final Map<String, JobRecord.Run> totals = new ConcurrentHashMap<>();

  /** What the previous daemon has left, to which the totals add; set by the first read. */
  private final AtomicReference<@Nullable Map<String, JobRecord>> inherited =
      new AtomicReference<>();

  public BackupRecords(
      Tree tree, NodeName node, InstantSource clock, ZoneId zone, Archives.Source archives) {
    this.zone = zone;
    this.archives = archives;
    this.tree = tree;
    this.node = node;
    this.clock = clock;
  }

  private JsonFile<Content> file(NodeName of) {
    return new JsonFile<>(
        tree,
        DIRECTORY + "/backups-" + of + ".json",
        Content.class,
        new Content(Map.of(), Map.of(), "", Map.of()));
  }

  private Map<VmId, BackupRecord> stored(Collection<NodeName> nodes) throws IOException {
    Map<VmId, BackupRecord> all = new HashMap<>(unsaved);
    for (NodeName one : nodes) {
      file(one)
          .read()
          .guests()
          .forEach((vmid, record) -> all.merge(new VmId(vmid), record, BackupRecord::merged));
    }
    return all;
  }

  public Map<VmId, BackupRecord> all(Collection<NodeName> nodes) throws IOException {
    Map<VmId, BackupRecord> all = stored(nodes);
    Map<VmId, FormerGuests> reused = FormerGuests.read(tree, all.keySet());
    List<Content> files = new ArrayList<>();
    for (NodeName one : reused.isEmpty() ? List.<NodeName>of() : nodes) {
      files.add(file(one).read());
    }
    for (var former : reused.entrySet()) {
      VmId vmid = former.getKey();
      Optional<GuestUid> present = new GuestIdentities(tree.root()).owners(vmid).present();
      BackupRecord own = unsaved.getOrDefault(vmid, BackupRecord.NONE).ofPresent(former.getValue());
      for (Content content : files) {
        own = own.merged(ofPresent(content, vmid, present, former.getValue()));
      }
      all.put(vmid, own);
    }
    return all;
  }

  private static BackupRecord ofPresent(
      Content content, VmId vmid, Optional<GuestUid> present, FormerGuests former) {
    BackupRecord record = content.guests().getOrDefault(vmid.value(), BackupRecord.NONE);
    BackupRecord byTime = record.ofPresent(former);
    GuestUid owner = content.owners().get(vmid.value());
    if (owner == null) {
      return byTime;
    }
    return present.equals(Optional.of(owner))
        ? record
        : BackupRecord.NONE.withCoveredSince(byTime.coveredSince());
  }

  /** The results of one node's backups, by VMID. */
  Map<Integer, BackupRecord> guests(NodeName of) throws IOException {
    return file(of).read().guests();
  }

  /** The time zone in which a node runs its jobs; this node's own if that is unknown. */
  ZoneId zone(NodeName of) throws IOException {
    try {
      return of.equals(node) ? zone : ZoneId.of(file(of).read().zone());
    } catch (DateTimeException unknown) {
      return zone;
    }
  }

  /** A node's part in each job, by job ID. */
  Map<String, JobRecord> jobs(NodeName of) throws IOException {
    Map<String, JobRecord> jobs = new HashMap<>(file(of).read().jobs());
    if (of.equals(node)) {
      inherited.compareAndSet(null, Map.copyOf(jobs));
      Map<String, JobRecord> earlier = Objects.requireNonNull(inherited.get());
      unsavedRuns.forEach((id, run) -> {
        JobRecord.Run total = earlier.getOrDefault(id, JobRecord.NONE).last().plus(run);
        jobs.put(id, jobs.getOrDefault(id, JobRecord.NONE).after(total));
      });
    }
    return jobs;
  }

  /** Call from the backup's task, which is recorded with the results. */
  public void add(BackupReport report) {
    long now = clock.instant().getEpochSecond();
    String task = CurrentTask.upid().map(Object::toString).orElse("");
    int failed = (int) report.guests().stream().filter(BackupReport.GuestResult::failed).count();
    JobRecord.Run run =
        new JobRecord.Run(
            now,
            task,
            report.guests().size(),
            failed,
            BackupReport.shortened(report.error()),
            report.due());
    report
        .recipients()
        .jobId()
        .ifPresent(id -> unsavedRuns.put(id, totals.merge(id, run, JobRecord.Run::plus)));
    Map<VmId, BackupRecord> known = knownResults(report);
    for (BackupReport.GuestResult guest : report.guests()) {
      long end = guest.end() == 0 ? now : guest.end();
      Message error = BackupReport.shortened(guest.error());
      unsaved.put(
          guest.vmid(),
          unsaved
              .getOrDefault(guest.vmid(), BackupRecord.NONE)
              .merged(
                  (guest.failed()
                          ? new BackupRecord(0, 0, end, error, task, BackupRecord.NONE.kept())
                          : new BackupRecord(
                              0,
                              end,
                              0,
                              Message.EMPTY,
                              task,
                              new KeptArchive(guest.archive(), guest.archive(), end)))
                      .after(known.getOrDefault(guest.vmid(), BackupRecord.NONE))));
    }
  }

  /**
   * The results that precede those of the report. One that is reported after a restart may be older
   * than another node's, so their times decide.
   */
  private Map<VmId, BackupRecord> knownResults(BackupReport report) {
    boolean inherited = report.guests().stream().anyMatch(guest -> guest.end() != 0);
    try {
      return stored(
          inherited
              ? List.of(node)
              : tree.list(DIRECTORY).stream()
                  .flatMap(name ->
                      name.matches("backups-.*\\.json")
                          ? NodeName.of(name.replaceAll("^backups-|\\.json$", "")).stream()
                          : Stream.empty())
                  .toList());
    } catch (IOException | Refused unreadable) {
      return Map.copyOf(unsaved); // the result is kept, and ranked by its time
    }
  }

  /** Whether the previous daemon stored these results, and died before it could note that. */
  public boolean isRepeated(BackupReport report) {
    if (report.guests().isEmpty() || report.guests().stream().anyMatch(guest -> guest.end() == 0)) {
      return false;
    }
    try {
      Content stored = file(node).read();
      JobRecord.Run run =
          report.recipients().jobId().map(stored.jobs()::get).orElse(JobRecord.NONE).last();
      // A run can have several tasks, each with its own guests.
      return run.due() == report.due()
          && report.guests().stream()
              .allMatch(guest ->
                  run.end() >= guest.end()
                      && stored
                              .guests()
                              .getOrDefault(guest.vmid().value(), BackupRecord.NONE)
                              .lastAttempt()
                          >= guest.end());
    } catch (IOException | Refused unknown) {
      return false;
    }
  }

  public boolean hasUnsaved() {
    return !unsaved.isEmpty() || !unsavedRuns.isEmpty();
  }

  /** Adds the new results to this node's file. It asks no storage, and waits for none. */
  public synchronized void saveResults() throws IOException {
    Map<VmId, BackupRecord> added = Map.copyOf(unsaved);
    Map<String, JobRecord.Run> addedRuns = Map.copyOf(unsavedRuns);
    if (added.isEmpty() && addedRuns.isEmpty()) {
      return;
    }
    Content before = file(node).read();
    Map<Integer, BackupRecord> records = new TreeMap<>(before.guests());
    Map<Integer, GuestUid> owners = new TreeMap<>(before.owners());
    for (var result : added.entrySet()) {
      VmId vmid = result.getKey();
      Optional<GuestUid> owner =
          new GuestIdentities(tree.root())
              .owners(vmid)
              .presentSince(result.getValue().lastAttempt());
      if (owner.isPresent()) {
        records.put(vmid.value(), ofPresent(before, vmid, owner, FormerGuests.read(tree, vmid)));
      }
      owners.compute(vmid.value(), (_, _) -> owner.orElse(null));
      records.merge(
          result.getKey().value(),
          withContents(result.getKey(), result.getValue()),
          BackupRecord::merged);
    }
    file(node).write(new Content(records, jobs(node), zone.getId(), owners));
    added.forEach(unsaved::remove);
    addedRuns.forEach(unsavedRuns::remove);
  }

  /** The guest's disks and the names in its rules may change, and those of its backup do not. */
  private BackupRecord withContents(VmId vmid, BackupRecord record) throws IOException {
    if (record.success() == 0) {
      return record;
    }
    FirewallFile rules = firewall(FirewallPath.guest(vmid));
    KeptArchive kept = record.kept();
    return record.with(
        new KeptArchive(
            kept.made(),
            kept.name(),
            kept.time(),
            rules.enabled()
                ? new ClusterNames(firewall(FirewallPath.CLUSTER)).usedBy(rules)
                : List.of(),
            tree.guests().all().stream()
                .filter(guest -> guest.id().equals(vmid))
                .map(guest ->
                    OptionParts.copiedDisks(
                        guest.type(), guest.config().settings(), Belonging.NOT_BACKED_UP))
                .findFirst()
                .orElse(null)));
  }

  /** What a backup's firewall rules name, and {@code cluster.fw} no longer defines. */
  public Function<KeptArchive, List<String>> lostFirewallNames() throws IOException {
    ClusterNames names = new ClusterNames(firewall(FirewallPath.CLUSTER));
    return kept -> kept.firewallNames().isEmpty() ? List.of() : names.missing(kept.firewallNames());
  }

  private FirewallFile firewall(FirewallPath path) throws IOException {
    return FirewallFile.parse(path, tree.read(path.path()).orElse(""));
  }

  /**
   * Writes this node's file, without the guests and jobs that no longer exist, and with the
   * archives that do.
   *
   * @param guests all guests of the cluster, with their nodes
   */
  public void save(Map<VmId, NodeName> guests, BackupCoverage jobs)
      throws IOException, InterruptedException {
    saveResults();
    Content before = file(node).read();
    LocalDateTime now = LocalDateTime.ofInstant(clock.instant(), zone);
    Map<Integer, BackupRecord> records = new TreeMap<>();
    guests.forEach((vmid, home) -> {
      BackupRecord record = before.guests().getOrDefault(vmid.value(), BackupRecord.NONE);
      if (home.equals(node) || record.coveredSince() != 0) {
        long since =
            StoredTimes.orNever(record.coveredSince(), clock.instant()) == 0
                ? clock.instant().getEpochSecond()
                : record.coveredSince();
        record = record.withCoveredSince(jobs.nextRun(vmid, home, now).isPresent() ? since : 0);
      }
      if (!record.equals(BackupRecord.NONE)) {
        records.put(vmid.value(), record);
      }
    });
    Archives present = new Archives(archives, records.values(), zone, clock.instant());
    long reinstalled = LocalData.read(tree::read, node).reinstalledSeconds();
    records.replaceAll((vmid, record) -> present.verified(new VmId(vmid), record, reinstalled));
    Map<String, JobRecord> parts = currentJobs(guests, jobs, now);
    Map<Integer, GuestUid> owners = new TreeMap<>(before.owners());
    owners.keySet().retainAll(records.keySet());
    Content after =
        new Content(
            records, parts, records.isEmpty() && parts.isEmpty() ? "" : zone.getId(), owners);
    synchronized (this) {
      // A result that was stored while the storages answered is left to the next call.
      if (!after.equals(before) && file(node).read().equals(before)) {
        file(node).write(after);
      }
    }
  }

  private Map<String, JobRecord> currentJobs(
      Map<VmId, NodeName> guests, BackupCoverage jobs, LocalDateTime now) throws IOException {
    Map<String, JobRecord> known = jobs(node);
    Map<String, JobRecord> current = new TreeMap<>();
    for (Section job : jobs.all()) {
      boolean expected =
          JobSchedule.next(job, now).isPresent()
              && (jobs.configurationTarget(job, node).isPresent()
                  || guests.entrySet().stream()
                      .anyMatch(guest ->
                          guest.getValue().equals(node)
                              && jobs.selects(job, guest.getKey(), node)));
      JobRecord record = known.getOrDefault(job.id(), JobRecord.NONE);
      current.put(
          job.id(),
          expected
              ? record.expected(JobSchedule.schedule(job), clock.instant().getEpochSecond())
              : record.notExpected());
    }
    current.values().removeIf(JobRecord.NONE::equals);
    return current;
  }
}
