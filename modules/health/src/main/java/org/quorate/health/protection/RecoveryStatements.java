package org.quorate.health.protection;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.quorate.backup.job.BackupCoverage;
import org.quorate.cluster.status.ReportedGuest;
import org.quorate.guest.belongings.Belonging;
import org.quorate.guest.belongings.OptionParts;
import org.quorate.ha.manage.report.HaInsights;
import org.quorate.ha.observed.Subject;
import org.quorate.ha.observed.Validated;
import org.quorate.health.CheckOutcome;
import org.quorate.health.Finding;
import org.quorate.health.backup.BackupRecords;
import org.quorate.health.checks.ClusterFacts;
import org.quorate.health.datastore.DatastoreState;
import org.quorate.health.datastore.DatastoreSurvey;
import org.quorate.health.incident.Incident;
import org.quorate.model.Message;
import org.quorate.model.VmId;
import org.quorate.model.config.Sites;
import org.quorate.tree.FormerGuests;
import org.quorate.tree.StoredGuest;
import org.quorate.tree.remote.GuestCopies;

/**
 * Assembles the guests' recovery statements from replicated data; it asks no other node or cluster.
 */
public record RecoveryStatements(
    ClusterFacts cluster,
    BackupRecords backups,
    Callable<List<Incident>> incidents,
    Callable<OffsiteCopies> offsite,
    Callable<BackupCoverage> backupJobs) {
  /**
   * Templates and {@link GuestCopies} have none, and neither have the guests that another cluster
   * owns.
   */
  public List<GuestProtection> of(Predicate<VmId> wanted) throws Exception {
    return statements(wanted, RecoveryTargets.read(cluster.ha().tree()), false);
  }

  private List<GuestProtection> statements(
      Predicate<VmId> wanted, RecoveryTargets targets, boolean onlyWithTarget) throws Exception {
    Instant now = cluster.clock().instant();
    Sites sites = Sites.parse(cluster.ha().tree().read(Sites.PATH).orElse(""));
    Predicate<GuestLoss> asked = loss -> !onlyWithTarget || targets.hasAny(loss);
    Map<VmId, StoredGuest> stored = new HashMap<>();
    cluster.ha().tree().guests().all().forEach(guest -> stored.put(guest.id(), guest));
    BiFunction<VmId, Belonging, List<String>> disks =
        (vmid, part) ->
            Stream.ofNullable(stored.get(vmid)).flatMap(guest -> options(guest, part)).toList();
    BiFunction<VmId, Belonging, List<String>> copied =
        (vmid, part) ->
            Stream.ofNullable(stored.get(vmid))
                .flatMap(guest ->
                    OptionParts.copiedDisks(guest.type(), guest.config().settings(), part).stream())
                .toList();
    CopyCosts copies =
        asked.test(GuestLoss.DELETION)
            ? new CopyCosts(
                offsite.call(),
                backups.all(cluster.nodes()),
                surveys(),
                disks,
                copied,
                backups.lostFirewallNames(),
                now)
            : new CopyCosts(offsite.call(), Map.of(), Map.of(), disks, copied, _ -> List.of(), now);
    Optional<FailoverCosts> failovers =
        asked.test(GuestLoss.HOST) || (asked.test(GuestLoss.SITE) && sites.all().size() > 1)
            ? Optional.of(failovers())
            : Optional.empty();
    Optional<Validated> validated =
        failovers.isPresent()
            ? Optional.of(Validated.read(cluster.ha(), cluster.view()))
            : Optional.empty();
    DisabledJobs disabled = DisabledJobs.read(cluster.ha().tree(), backupJobs.call(), now);
    Map<VmId, FormerGuests> former = FormerGuests.read(cluster.ha().tree(), stored.keySet());
    Set<VmId> onlyCopies = GuestCopies.all(cluster.ha().tree());
    List<GuestProtection> all = new ArrayList<>();
    for (ReportedGuest guest : cluster.guests()) {
      if (guest.template()
          || onlyCopies.contains(guest.vmid())
          || !wanted.test(guest.vmid())
          || copies.offsite().notOwned().contains(guest.vmid())) {
        continue;
      }
      String pool = guest.pool();
      List<GuestProtection.LossStatement> losses = new ArrayList<>();
      for (GuestLoss loss : GuestLoss.values()) {
        RecoveryTarget target = targets.of(guest.vmid(), pool, loss);
        if (onlyWithTarget && target.equals(RecoveryTarget.NONE)) {
          continue;
        }
        RecoveryCost cost =
            switch (loss) {
              case HOST -> failovers.orElseThrow().of(guest, new TreeSet<>(Set.of(guest.node())));
              case SITE -> ofSite(guest, sites, failovers, copies);
              case DELETION -> copies.afterDeletion(guest.vmid());
            };
        if (cost.recovery() == RecoveryCost.Recovery.AUTOMATIC
            && stored.containsKey(guest.vmid())) {
          cost = withValidation(cost, validated.orElseThrow(), stored.get(guest.vmid()));
        }
        FormerGuests earlier = former.getOrDefault(guest.vmid(), FormerGuests.NONE);
        cost =
            disabled
                .named(cost, loss, guest)
                .shownBy(cost.shown().filter(proof -> !earlier.isFormer(proof.time())));
        RecoveryTarget.Assessment found = target.assess(cost, now);
        losses.add(
            new GuestProtection.LossStatement(loss, cost, target, found.state(), found.reason()));
      }
      all.add(
          new GuestProtection(
              guest.vmid(), guest.kind(), guest.name(), guest.node(), pool, losses));
    }
    all.sort(Comparator.comparing(GuestProtection::vmid));
    return all;
  }

  /** A forecast counts only if no validation has shown that what it assumes is wrong. */
  private static RecoveryCost withValidation(
      RecoveryCost cost, Validated validated, StoredGuest guest) {
    Predicate<Subject> needed = Validated.neededBy(guest.config());
    List<Message> doubts = validated.doubts(needed);
    return doubts.isEmpty()
        ? validated.note(needed).map(cost::withGap).orElse(cost)
        : RecoveryCost.without(RecoveryCost.Recovery.UNKNOWN, doubts.getFirst())
            .shownBy(cost.shown());
  }

  private static Stream<String> options(StoredGuest guest, Belonging part) {
    return guest.config().settings().entrySet().stream()
        .filter(option ->
            OptionParts.of(guest.type(), option.getKey(), option.getValue()).contains(part))
        .map(Map.Entry::getKey)
        .sorted();
  }

  private FailoverCosts failovers() throws Exception {
    return new FailoverCosts(
        new HaInsights(cluster.ha(), cluster.view(), cluster.clock()).nodeForecasts()::losing,
        cluster.members(),
        incidents.call());
  }

  /** A cluster that spans several sites may recover the guest itself. */
  private static RecoveryCost ofSite(
      ReportedGuest guest, Sites sites, Optional<FailoverCosts> failovers, CopyCosts copies) {
    RecoveryCost remote = copies.fromRemote(guest.vmid());
    return sites
        .of(guest.node())
        .filter(_ -> sites.all().size() > 1)
        .map(site -> sites.all().get(site))
        .map(nodes -> failovers.orElseThrow().of(guest, nodes))
        .filter(own ->
            own.recovery() == RecoveryCost.Recovery.AUTOMATIC
                || remote.recovery() == RecoveryCost.Recovery.NONE)
        .orElse(remote);
  }

  private Map<String, List<DatastoreSurvey>> surveys() throws IOException {
    Map<String, List<DatastoreSurvey>> surveys = new HashMap<>();
    for (DatastoreState state : cluster.datastores().enabled()) {
      state
          .record()
          .survey()
          .ifPresent(
              surveys.computeIfAbsent(state.instance().id().value(), _ -> new ArrayList<>())::add);
    }
    return surveys;
  }

  /** The health check {@code protection}. */
  public CheckOutcome check() throws Exception {
    RecoveryTargets targets = RecoveryTargets.read(cluster.ha().tree());
    if (targets.isEmpty()) {
      return CheckOutcome.unused(
          Message.of("health.protection.unused", "no recovery targets are set"));
    }
    List<Finding> findings = new ArrayList<>();
    int met = 0;
    for (GuestProtection guest : statements(_ -> true, targets, true)) {
      for (GuestProtection.LossStatement statement : guest.losses()) {
        switch (statement.state()) {
          case NONE -> {}
          case MET -> met++;
          case UNPROVEN, MISSED -> findings.add(finding(guest, statement));
        }
      }
    }
    if (met == 0 && findings.isEmpty()) {
      return CheckOutcome.unused(
          Message.of(
              "health.protection.none-apply",
              "no recovery target applies to a guest that runs here"));
    }
    return CheckOutcome.of(
        Message.of(
            "health.protection.ok", "{count} recovery {count|target is|targets are} met", met),
        findings);
  }

  private static Finding finding(GuestProtection guest, GuestProtection.LossStatement statement) {
    VmId vmid = guest.vmid();
    String id = "protection/" + statement.loss().word() + ":" + vmid;
    Finding finding =
        statement.state() == RecoveryTarget.TargetState.MISSED
            ? Finding.warning(
                id,
                Message.of(
                    "finding.protection.missed",
                    "guest {vmid} misses its target for {loss}: {reason}",
                    vmid,
                    statement.loss().label(),
                    statement.reason()),
                Message.of(
                    "remedy.protection.missed",
                    "See 'quorate protection {vmid}'. Put the guest under HA, replicate it or back it up more often, or change the target with 'quorate protection set'.",
                    vmid))
            : Finding.warning(
                id,
                Message.of(
                    "finding.protection.unproven",
                    "it is unknown whether guest {vmid} meets its target for {loss}: {reason}",
                    vmid,
                    statement.loss().label(),
                    statement.reason()),
                Message.of(
                    "remedy.protection.unproven",
                    "See 'quorate protection {vmid}'. 'quorate recovery test' measures the downtime of a guest that is replicated to another cluster.",
                    vmid));
    // A failover or a slow sync must not be notified twice.
    return finding.about(Finding.VMID, vmid.value()).notifiedAfter(Duration.ofMinutes(5));
  }
}
