package org.quorate.backup.job;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.ObjectKind;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.model.config.FileNotice;
import org.quorate.model.config.Section;
import org.quorate.model.config.SectionConfig;
import org.quorate.model.config.StorageTrait;
import org.quorate.model.io.ErrorText;
import org.quorate.operations.schedule.JobSchedule;
import org.quorate.storage.StorageConfig;
import org.quorate.storage.StorageDefinition;
import org.quorate.storage.key.KeyRing;
import org.quorate.tree.SectionFile;
import org.quorate.tree.Tree;
import org.quorate.tree.remote.GuestCopies;

/** The cluster's backup jobs, from {@code jobs.cfg} and {@code vzdump.cron}, and which can run. */
public final class BackupJobList {
  private static final String FILE = "jobs.cfg";

  private final List<Section> configured;
  private final CronJobs cron;
  private final StorageConfig storages;

  /** Why the key of a datastore prevents backups. */
  private final Map<StorageId, Message> keyProblems;

  private final BackupRunner.Copies source;

  /** Read at the first use, because that looks at every guest. */
  private @Nullable Set<VmId> copies;

  private BackupJobList(
      String jobs,
      String crontab,
      StorageConfig storages,
      Map<StorageId, Message> keyProblems,
      BackupRunner.Copies source) {
    this.keyProblems = keyProblems;
    this.source = source;
    configured =
        SectionConfig.parse(jobs).sections().stream()
            .filter(job -> job.type().equals(BackupJobs.TYPE))
            .toList();
    cron = CronJobs.parse(crontab).apartFrom(configured);
    this.storages = storages;
  }

  /** From the texts of {@code jobs.cfg} and {@code vzdump.cron}. */
  public static BackupJobList of(String jobs, String crontab, StorageConfig storages) {
    return new BackupJobList(jobs, crontab, storages, Map.of(), Set::of);
  }

  public static BackupJobList of(Tree tree) throws IOException {
    StorageConfig storages =
        tree.file(StorageConfig.PATH).map(StorageConfig::parse).orElseGet(StorageConfig::absent);
    Map<StorageId, Message> keyProblems = new HashMap<>();
    for (StorageDefinition storage : storages.storages()) {
      new KeyRing(tree.root())
          .status(storage)
          .reason()
          .ifPresent(why -> keyProblems.put(storage.id(), why));
    }
    return new BackupJobList(
        tree.read(FILE).orElse(""),
        tree.read(CronJobs.FILE).orElse(""),
        storages,
        keyProblems,
        () -> GuestCopies.all(tree));
  }

  public static BackupJobList read(SectionFile jobs) throws IOException {
    return of(jobs.tree());
  }

  /** The {@link GuestCopies}, which are backed up only if they are named. */
  synchronized Set<VmId> copies() {
    if (copies == null) {
      try {
        copies = source.get();
      } catch (IOException unreadable) {
        throw new UncheckedIOException(unreadable);
      }
    }
    return copies;
  }

  /** The lines of {@code vzdump.cron} that do not run. */
  public List<FileNotice> ignoredLines() {
    return cron.notices();
  }

  /** The jobs that cannot run, and the options without effect. */
  public static List<FileNotice> notices(Tree tree) throws IOException {
    BackupJobList list = of(tree);
    List<FileNotice> notices = new ArrayList<>(list.cron.notices());
    for (Section job : list.configured) {
      list.problems(job).forEach(problem -> notices.add(job.notice(FILE, problem)));
    }
    for (Section job : list.cron.jobs()) {
      list.problems(job)
          .forEach(text -> notices.add(new FileNotice(CronJobs.FILE, CronJobs.line(job), text)));
    }
    return notices;
  }

  /** Why one of its jobs cannot run, and its options without effect. */
  private List<Message> problems(Section job) {
    if (JobSchedule.isSwitchedOff(job)) {
      return List.of();
    }
    List<Message> problems = new ArrayList<>();
    List<IgnoredOption> ignored = new ArrayList<>(IgnoredOption.noticed(job.properties()));
    try {
      BackupRequest request = planned(job);
      if (job.get("storage").isPresent()) {
        request.ignoredByTarget(storages).stream()
            .filter(IgnoredOption::important)
            .forEach(ignored::add);
      }
    } catch (InvalidInput cannot) {
      problems.add(
          Message.of(
              "backup.job.cannot-run",
              "backup job '{id}' cannot run: {cause}",
              job.id(),
              ErrorText.message(cannot)));
    }
    ignored.forEach(option ->
        problems.add(
            Message.of(
                "backup.job.notice", "backup job '{id}': {option}", job.id(), option.message())));
    return problems;
  }

  /**
   * What one of its jobs would do on a node without defaults.
   *
   * @throws InvalidInput if it can run on no node
   */
  public BackupRequest planned(Section job) {
    BackupRequest request = runnable(job, BackupDefaults.NONE);
    if (job.get("storage").isPresent()) { // otherwise each node's vzdump.conf decides
      var usable = target(request);
    }
    return request;
  }

  /** A job's options without effect that do not change what is backed up, a sentence each. */
  public static List<String> remarks(Section job) {
    return IgnoredOption.noticed(job.properties()).stream()
        .filter(option -> !option.important())
        .map(IgnoredOption::text)
        .toList();
  }

  public List<Section> all() {
    List<Section> all = new ArrayList<>(configured);
    all.addAll(cron.jobs());
    return all;
  }

  public Section job(String id) {
    return all().stream()
        .filter(job -> job.id().equals(id))
        .findFirst()
        .orElseThrow(() -> ObjectKind.JOB.missing(id));
  }

  /** A notice at the place where one of {@link #all} is defined. */
  public FileNotice notice(Section job, Message reason) {
    return isCronLine(job)
        ? new FileNotice(CronJobs.FILE, CronJobs.line(job), reason)
        : job.notice(FILE, reason);
  }

  /** Whether one of {@link #all} is a line of {@code vzdump.cron}. */
  boolean isCronLine(Section job) {
    return cron.jobs().contains(job);
  }

  /**
   * What a job does when it runs.
   *
   * @throws InvalidInput when it is disabled, never comes due, or has an invalid option
   */
  static BackupRequest runnable(Section job, BackupDefaults defaults) {
    if (!JobSchedule.isEnabled(job)) {
      throw new InvalidInput(Message.of("backup.job.disabled", "'enabled' is not 1"));
    }
    if (JobSchedule.next(job, LocalDateTime.now(ZoneId.systemDefault())).isEmpty()) {
      throw new InvalidInput(
          Message.of("backup.job.never-due", "its schedule is invalid or has no future run"));
    }
    BackupRequest request = BackupRequest.of(job.properties(), defaults);
    Optional<Message> refusal = BackupHook.refusal(request.script());
    if (refusal.isPresent()) {
      throw new InvalidInput(refusal.get());
    }
    return request;
  }

  /** As {@link BackupRequest#plannedTarget}, with the cluster's storages. */
  Optional<StorageDefinition> target(BackupRequest request) {
    Optional<StorageDefinition> target = request.plannedTarget(storages);
    Optional<Message> problem = target.map(storage -> keyProblems.get(storage.id()));
    if (problem.isPresent()) {
      throw new InvalidInput(problem.get());
    }
    return target;
  }

  /**
   * Whether a job would write the cluster's secrets to a datastore of this name, even unencrypted.
   * A job without a storage takes each node's default.
   */
  public boolean mayExposeConfiguration(String storage) {
    return all().stream()
        .filter(job -> job.flag(DatastoreOptions.CLUSTER_CONFIG, false))
        .anyMatch(job -> job.get("storage").orElse(storage).equals(storage));
  }

  public boolean isUnencryptedDatastore(String id) {
    return storages.storages().stream()
        .filter(storage -> storage.id().value().equals(id))
        .anyMatch(
            storage -> storage.has(StorageTrait.DEDUPLICATED) && !KeyRing.isEncrypted(storage));
  }

  /** As {@link BackupCoverage#configurationTarget}, on any node. */
  Optional<StorageDefinition> configurationTarget(Section job) {
    try {
      BackupRequest request = BackupRequest.of(job.properties());
      return request.targetDatastore(storages).filter(_ -> request.savesConfiguration(storages));
    } catch (InvalidInput broken) {
      return Optional.empty();
    }
  }
}
