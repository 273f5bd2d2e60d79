package org.quorate.health.protection;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;
import org.quorate.datastore.BackupId;
import org.quorate.guest.belongings.Belonging;
import org.quorate.health.backup.BackupRecord;
import org.quorate.health.backup.KeptArchive;
import org.quorate.health.datastore.DatastoreSurvey;
import org.quorate.model.Message;
import org.quorate.model.StoredTimes;
import org.quorate.model.VmId;
import org.quorate.remote.plan.GuestResult;
import org.quorate.remote.plan.RunResults;
import org.quorate.tree.remote.RemoteName;

/**
 * What it costs to bring a guest back from another cluster or from a backup.
 *
 * @param surveys of the datastores, by their IDs
 * @param disks the options of a guest that are that part of it
 * @param copied the options of the disks that a copy without that part would have now
 */
record CopyCosts(
    OffsiteCopies offsite,
    Map<VmId, BackupRecord> backups,
    Map<String, List<DatastoreSurvey>> surveys,
    BiFunction<VmId, Belonging, List<String>> disks,
    BiFunction<VmId, Belonging, List<String>> copied,
    Function<KeptArchive, List<String>> lostFirewallNames,
    Instant now) {
  RecoveryCost fromRemote(VmId guest) {
    OffsiteCopies.Copy copy = offsite.copies().get(guest);
    RemoteName shared = offsite.withoutJob().get(guest);
    if (shared != null) {
      return RecoveryCost.without(
          RecoveryCost.Recovery.UNKNOWN,
          Message.of(
              "protection.no-job",
              "no job replicates it, but remote '{remote}' may have older recovery points: see 'quorate remote replicas' there",
              shared));
    }
    if (copy == null) {
      return RecoveryCost.without(
          RecoveryCost.Recovery.NONE,
          Message.of("protection.no-remote", "it is not replicated to another cluster"));
    }
    if (copy.point().isEmpty()) {
      return RecoveryCost.without(
          RecoveryCost.Recovery.NONE,
          Message.of(
              "protection.no-point",
              "remote '{remote}' has no recovery point of it yet",
              copy.remote()));
    }
    Optional<RecoveryCost.RecoveryProof> shown =
        copy.runs().stream().flatMap(run -> proof(run).stream()).findFirst();
    return new RecoveryCost(
        RecoveryCost.Recovery.MANUAL,
        copy.plan()
            .map(plan ->
                Message.of(
                    "protection.plan",
                    "run 'quorate recovery failover {plan}' on remote '{remote}'",
                    plan,
                    copy.remote()))
            .orElseGet(() ->
                Message.of(
                    "protection.no-plan",
                    "remote '{remote}' has a replica, but no recovery plan for it",
                    copy.remote())),
        shown.filter(_ -> copy.plan().isPresent()).flatMap(RecoveryCost.RecoveryProof::seconds),
        age(copy.point().get().getEpochSecond()),
        shown,
        gaps(guest, copy));
  }

  private List<Message> gaps(VmId guest, OffsiteCopies.Copy copy) {
    List<Message> gaps = new ArrayList<>();
    List<String> excluded = disks.apply(guest, Belonging.NOT_REPLICATED);
    if (!excluded.isEmpty()) {
      gaps.add(
          Message.of(
              "protection.not-replicated",
              "all of {disks} would be lost, which {disks|has|have} replicate=0",
              excluded));
    }
    gaps.addAll(lacking(guest, Belonging.NOT_REPLICATED, copy.disks()));
    if (!copy.enabled()) {
      gaps.add(Message.of("protection.job-disabled", "its replication job is disabled"));
    }
    copy.warnings().forEach(warning -> gaps.add(Message.verbatim(warning)));
    return gaps;
  }

  private List<Message> gaps(VmId guest, KeptArchive backup) {
    List<Message> gaps = new ArrayList<>();
    List<String> excluded = disks.apply(guest, Belonging.NOT_BACKED_UP);
    if (!excluded.isEmpty()) {
      gaps.add(
          Message.of(
              "protection.not-backed-up",
              "{disks} {disks|is|are} not included in backups",
              excluded));
    }
    gaps.addAll(lacking(guest, Belonging.NOT_BACKED_UP, Optional.ofNullable(backup.disks())));
    List<String> lost = lostFirewallNames.apply(backup);
    if (!lost.isEmpty()) {
      gaps.add(
          Message.of(
              "protection.firewall-names",
              "the backup's firewall rules use {names}, which cluster.fw no longer defines: they must be corrected before the guest can start",
              lost));
    }
    return gaps;
  }

  /** The disks that were added or included after the copy was made. */
  private List<Message> lacking(VmId guest, Belonging excluded, Optional<List<String>> inCopy) {
    List<String> newer =
        copied.apply(guest, excluded).stream()
            .filter(key -> inCopy.filter(has -> !has.contains(key)).isPresent())
            .toList();
    return newer.isEmpty()
        ? List.of()
        : List.of(
            Message.of(
                "protection.newer-disks",
                "{disks} {disks|is|are} not in this copy, and will be in the next",
                newer));
  }

  /** A switchover that was rolled back has not tried the recovery, so it measures nothing. */
  private static Optional<RecoveryCost.RecoveryProof> proof(RunResults.GuestRun run) {
    if (!run.isEvidence()) {
      return Optional.empty();
    }
    boolean passed = run.result().state() != GuestResult.State.FAILED;
    return Optional.of(
        new RecoveryCost.RecoveryProof(
            switch (run.kind()) {
              case TEST -> RecoveryCost.RecoveryProof.Kind.TEST;
              case SWITCHOVER -> RecoveryCost.RecoveryProof.Kind.SWITCHOVER;
              case FAILOVER -> RecoveryCost.RecoveryProof.Kind.FAILOVER;
              case FAILBACK -> RecoveryCost.RecoveryProof.Kind.FAILBACK;
            },
            run.when().getEpochSecond(),
            passed,
            run.result().elapsedMs().filter(_ -> passed).map(ms -> Math.ceilDiv(ms, 1000)),
            run.plan().toString()));
  }

  /**
   * From the backup or the remote's recovery point, whichever is newer. No test measures the
   * latter: it needs a plan, a failover and a switchover.
   */
  RecoveryCost afterDeletion(VmId guest) {
    RecoveryCost backup = fromBackup(guest);
    RecoveryCost remote = fromRemote(guest);
    if (backup.recovery() == RecoveryCost.Recovery.NONE
        && remote.recovery() == RecoveryCost.Recovery.UNKNOWN) {
      return remote;
    }
    if (remote.dataLoss().filter(age -> age < backup.dataLoss().orElse(Long.MAX_VALUE)).isEmpty()) {
      return backup;
    }
    return new RecoveryCost(
        RecoveryCost.Recovery.MANUAL,
        Message.of(
            "protection.remote-point",
            "remote '{remote}' keeps its recovery points",
            Objects.requireNonNull(offsite.copies().get(guest)).remote()),
        Optional.empty(),
        remote.dataLoss(),
        remote.shown(),
        remote.gaps());
  }

  /** Nothing measures a restore: a boot test starts the backup in place. */
  private RecoveryCost fromBackup(VmId guest) {
    KeptArchive kept = backups.getOrDefault(guest, BackupRecord.NONE).kept();
    if (kept.time() == 0) {
      return RecoveryCost.without(
          RecoveryCost.Recovery.NONE,
          Message.of("protection.no-backup", "no backup of it is recorded"));
    }
    String storage = kept.name().split(":", 2)[0];
    List<DatastoreSurvey> found = surveys.getOrDefault(storage, List.of());
    Optional<RecoveryCost.RecoveryProof> booted =
        found.stream()
            .flatMap(survey -> Stream.ofNullable(survey.bootTests().get(BackupId.VM + "/" + guest)))
            .max(Comparator.comparingLong(boot -> StoredTimes.orNever(boot.time(), now)))
            .map(boot ->
                new RecoveryCost.RecoveryProof(
                    RecoveryCost.RecoveryProof.Kind.BOOT_TEST,
                    boot.time(),
                    boot.passed(),
                    Optional.of(boot.seconds()).filter(_ -> boot.passed()),
                    storage));
    boolean unusable =
        found.stream()
            .flatMap(survey -> survey.problems().stream())
            .anyMatch(problem ->
                problem.kind() != DatastoreSurvey.Kind.BITMAP_MISMATCH
                    && kept.name().endsWith("/" + problem.backup()));
    if (found.stream()
        .flatMap(survey -> survey.suspects().stream())
        .anyMatch(suspects -> kept.name().endsWith("/" + suspects.backup()))) {
      return RecoveryCost.without(
              RecoveryCost.Recovery.UNKNOWN,
              Message.of(
                  "protection.backup-suspect",
                  "its newest backup '{backup}' may lack writes that the change tracking had missed",
                  kept.name()))
          .shownBy(booted);
    }
    if (unusable) {
      return RecoveryCost.without(
              RecoveryCost.Recovery.UNKNOWN,
              Message.of(
                  "protection.backup-unusable",
                  "its newest backup '{backup}' is damaged or does not boot",
                  kept.name()))
          .shownBy(booted);
    }
    return new RecoveryCost(
        RecoveryCost.Recovery.MANUAL,
        kept.name().isEmpty()
            ? Message.of("protection.restore-newest", "restore its newest backup")
            : Message.of("protection.restore", "restore '{backup}'", kept.name()),
        Optional.empty(),
        age(kept.time()),
        booted,
        gaps(guest, kept));
  }

  /** Unknown for a time that lies further in the future than the nodes' clocks normally differ. */
  private Optional<Long> age(long seconds) {
    return Optional.of(now.getEpochSecond() - seconds)
        .filter(age -> age > -60)
        .map(age -> Math.max(0, age));
  }
}
