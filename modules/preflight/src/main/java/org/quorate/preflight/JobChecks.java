package org.quorate.preflight;

import java.io.IOException;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.quorate.access.realm.RealmFile;
import org.quorate.backup.job.BackupJobList;
import org.quorate.backup.job.BackupRequest;
import org.quorate.model.Quoted;
import org.quorate.model.Refused;
import org.quorate.model.StorageId;
import org.quorate.model.config.FileNotice;
import org.quorate.model.config.Section;
import org.quorate.operations.schedule.JobSchedule;
import org.quorate.preflight.Reason.Topic;
import org.quorate.storage.StorageConfig;
import org.quorate.tree.replication.ReplicationJob;

/** Checks the backup, replication and realm sync jobs. */
record JobChecks(SiteCopy site) {
  private static final String JOBS = "jobs.cfg";
  private static final String CRON = "vzdump.cron";

  /**
   * The jobs of {@code jobs.cfg} and {@code vzdump.cron}; an unreadable file hides only its own.
   */
  List<Item> backups() {
    BackupJobList jobs = BackupJobList.of(readable(JOBS), readable(CRON), readableStorages());
    List<Item> items = new ArrayList<>();
    for (Section job : jobs.all()) {
      Item.Draft draft = new Item.Draft();
      draft.check(Topic.OPTION, () -> backup(jobs, job, draft));
      items.add(draft.item(Item.Kind.BACKUP_JOB, job.id(), ""));
    }
    for (FileNotice line : jobs.ignoredLines()) {
      Item.Draft draft = new Item.Draft();
      draft.reasons.add(Reason.change(Topic.OPTION, line.reason()));
      items.add(draft.item(Item.Kind.BACKUP_JOB, line.file() + ":" + line.line(), ""));
    }
    return items;
  }

  private String readable(String path) {
    try {
      return site.text(path);
    } catch (IOException unreadable) {
      return ""; // the file has a verdict of its own
    }
  }

  private StorageConfig readableStorages() {
    try {
      return site.storages();
    } catch (IOException unreadable) {
      return StorageConfig.absent(); // each job reads it again, and gets that verdict
    }
  }

  private void backup(BackupJobList jobs, Section job, Item.Draft draft) throws IOException {
    if (JobSchedule.isSwitchedOff(job)) {
      draft.notes.add("it is disabled, and its options were not checked");
      return;
    }
    StorageConfig storages = site.storages();
    Optional<Reason> unsupported =
        job.get("storage")
            .flatMap(id -> storages.storage(new StorageId(id)))
            .flatMap(StorageChecks::unsupported);
    if (unsupported.isPresent()) {
      draft.reasons.add(unsupported.get());
      return;
    }
    BackupRequest request = jobs.planned(job);
    request.warnings().forEach(text -> draft.reasons.add(Reason.change(Topic.OPTION, text)));
    draft.notes.addAll(BackupJobList.remarks(job));
    if (request.dumpDirectory().isPresent()) {
      draft.unchecked.add("dumpdir: the hosts must have '" + request.dumpDirectory().get() + "'");
    } else if (job.get("storage").isEmpty()) {
      draft.unchecked.add("its storage, which each host's /etc/vzdump.conf selects");
    }
    job.get("script")
        .ifPresent(script ->
            draft.unchecked.add("script: the hosts must have '" + Quoted.of(script) + "'"));
  }

  /**
   * @param guests the results for all guests
   */
  List<Item> replications(List<Item> guests) throws IOException {
    List<Item> items = new ArrayList<>();
    for (Section job : site.sections(ReplicationJob.FILE).sections()) {
      Item.Draft draft = new Item.Draft();
      draft.check(Topic.OPTION, () -> replication(ReplicationJob.of(job), guests, draft));
      items.add(draft.item(Item.Kind.REPLICATION_JOB, job.id(), ""));
    }
    return items;
  }

  private void replication(ReplicationJob job, List<Item> guests, Item.Draft draft) {
    if (!site.nodes().contains(job.target())) {
      draft.reasons.add(
          Reason.change(
              Topic.OPTION, "its target '" + job.target() + "' is not a node: delete the job"));
    }
    Item guest =
        guests.stream()
            .filter(one -> one.id().equals(job.guest().toString()))
            .findFirst()
            .orElseThrow(
                () -> new Refused("guest " + job.guest() + " is not in the copy: delete the job"));
    for (Reason reason : guest.reasons()) {
      if (reason.verdict() != Verdict.NEEDS_CHANGE) {
        draft.reasons.add(
            new Reason(reason.verdict(), reason.topic(), "see its guest " + guest.id()));
      }
    }
    draft.notes.add(
        "it runs only when both nodes run Quorate, and its first run sends the disks in full");
  }

  List<Item> syncs() throws IOException {
    List<Item> items = new ArrayList<>();
    for (Section job : site.sections(JOBS).sections()) {
      if (job.type().equals("realm-sync")) {
        Item.Draft draft = new Item.Draft();
        draft.check(Topic.OPTION, () -> sync(job));
        items.add(draft.item(Item.Kind.SYNC_JOB, job.id(), ""));
      }
    }
    return items;
  }

  private void sync(Section job) throws IOException {
    String realm = job.get("realm").orElse("");
    if (site.sections(RealmFile.PATH)
        .section(realm)
        .filter(found -> RealmFile.isDirectory(found.type()))
        .isEmpty()) {
      throw new Refused(
          "'"
              + Quoted.of(realm)
              + "' is no LDAP or Active Directory realm: correct or delete the job");
    }
    if (!JobSchedule.isSwitchedOff(job)
        && JobSchedule.next(job, LocalDateTime.now(ZoneId.systemDefault())).isEmpty()) {
      throw new Refused("it never runs: correct 'schedule' or 'enabled'");
    }
  }
}
