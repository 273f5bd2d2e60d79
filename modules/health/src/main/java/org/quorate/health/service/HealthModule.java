package org.quorate.health.service;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.Callable;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.quorate.backup.job.BackupCoverage;
import org.quorate.backup.job.BackupReport;
import org.quorate.cluster.clock.ClockOffset;
import org.quorate.cluster.clock.ClusterClock;
import org.quorate.cluster.status.ClusterResources;
import org.quorate.clusterfs.client.ClusterView;
import org.quorate.containment.hold.HoldRecords;
import org.quorate.ha.files.HaFiles;
import org.quorate.ha.manage.live.CapacityReport;
import org.quorate.ha.manage.report.HaStatusRow;
import org.quorate.health.backup.Archives;
import org.quorate.health.backup.BackupNotifications;
import org.quorate.health.backup.BackupRecords;
import org.quorate.health.backup.BackupResults;
import org.quorate.health.checks.AlertingFindings;
import org.quorate.health.checks.AppliedCheck;
import org.quorate.health.checks.CephCheck;
import org.quorate.health.checks.CheckInputs;
import org.quorate.health.checks.ClusterFacts;
import org.quorate.health.checks.ConfigurationChecks;
import org.quorate.health.checks.DataProtectionChecks;
import org.quorate.health.checks.DatastoreCheck;
import org.quorate.health.checks.EnrolmentFindings;
import org.quorate.health.checks.FencingChecks;
import org.quorate.health.checks.FirewallCheck;
import org.quorate.health.checks.HaChecks;
import org.quorate.health.checks.HostChecks;
import org.quorate.health.checks.ImpairmentCheck;
import org.quorate.health.checks.LastValidationCheck;
import org.quorate.health.checks.LinkCheck;
import org.quorate.health.checks.OwnershipCheck;
import org.quorate.health.checks.QuorumChecks;
import org.quorate.health.checks.RecoveryPlanCheck;
import org.quorate.health.checks.RedundancyCheck;
import org.quorate.health.checks.ReferenceCheck;
import org.quorate.health.checks.RemoteCheck;
import org.quorate.health.checks.RemoteReplicaCheck;
import org.quorate.health.checks.RemoteReplicationCheck;
import org.quorate.health.checks.StorageChecks;
import org.quorate.health.events.AlertLoop;
import org.quorate.health.events.HoldReports;
import org.quorate.health.events.IncidentLoop;
import org.quorate.health.metrics.ClusterMetrics;
import org.quorate.health.node.HostReadings;
import org.quorate.health.node.NodeReport;
import org.quorate.health.node.NodeReporter;
import org.quorate.health.node.ReportingNodes;
import org.quorate.health.protection.OffsiteCopies;
import org.quorate.health.protection.RecoveryStatements;
import org.quorate.health.run.HealthMonitor;
import org.quorate.health.run.NamedCheck;
import org.quorate.health.settings.SettingsAudit;
import org.quorate.linux.process.Uninterruptible;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.model.config.FileNotice;
import org.quorate.model.io.ErrorText;
import org.quorate.notifications.Severity;
import org.quorate.notifications.queue.NotificationQueue;
import org.quorate.notifications.send.TargetSender;
import org.quorate.offsite.job.RemoteSyncRow;
import org.quorate.operations.schedule.Scheduler;
import org.quorate.operations.schedule.UnchangedInputs;
import org.quorate.remote.plan.PlanStatus;
import org.quorate.tree.FileLock;
import org.quorate.tree.TestVms;
import org.quorate.tree.Tree;

/** Wires the checks, alerts, incidents and notifications of one node. */
public final class HealthModule {
  private static final Duration OFTEN = Duration.ofSeconds(5);
  private static final Duration REGULARLY = Duration.ofSeconds(15);
  private static final Duration RARELY = Duration.ofMinutes(1);
  private static final Duration LASTING = UnchangedInputs.LONG_LIFETIME;

  /**
   * What the daemon provides.
   *
   * @param state the node's persistent state, normally {@code /var/lib/quorate}
   * @param log writes to the cluster log
   */
  public record Node(
      NodeName name,
      ClusterView view,
      NodeReporter.Publisher publisher,
      BiConsumer<Severity, String> log,
      FileLock lock,
      Path state,
      HostReadings host,
      HoldRecords holds,
      InstantSource clock,
      LongSupplier nanos) {}

  /**
   * What the other capabilities provide.
   *
   * @param haStatus the rows of {@code ha-manager status}
   * @param capacity the failover capacity
   * @param replication the rows of this node's replication jobs
   */
  public record Sources(
      ClusterResources resources,
      HaFiles ha,
      Callable<List<HaStatusRow>> haStatus,
      Callable<CapacityReport> capacity,
      Supplier<SortedMap<NodeName, ClockOffset>> clocks,
      CephCheck ceph,
      Callable<BackupCoverage> backupJobs,
      Archives.Source archives,
      Callable<List<NodeReport.ReplicationStatus>> replication,
      Callable<List<RemoteSyncRow>> remoteSyncs,
      Callable<List<FileNotice>> notices,
      Callable<List<FileNotice>> ownFileNotices,
      SettingsAudit settings,
      Callable<OffsiteCopies> offsite,
      Callable<List<PlanStatus>> recoveryPlans,
      TargetSender.UserAddresses users) {}

  private final Node node;
  private final Sources sources;
  private final ClusterFacts cluster;
  private final TargetSender sender;
  private final NotificationQueue queue;
  private final BackupRecords backups;
  private final UnchangedInputs withoutBackups;
  private final HealthMonitor monitor;
  private final IncidentLoop incidents;
  private final AlertLoop alerts;
  private final NodeReporter reporter;

  /** Set once by {@link #schedule}. */
  private volatile Runnable saveBackups = () -> {};

  /** Starts nothing; see {@link #schedule}. */
  public HealthModule(Node node, Sources sources) throws IOException {
    this.node = node;
    this.sources = sources;
    Tree tree = sources.ha().tree();
    cluster =
        new ClusterFacts(
            node.view(),
            new ReportingNodes(node.view(), node.clock(), node.nanos()),
            sources.resources(),
            sources.ha(),
            node.clock());
    sender = new TargetSender(node.name(), tree, sources.users(), TargetSender.SENDMAIL);
    queue =
        new NotificationQueue(
            node.name(),
            tree,
            node.lock(),
            node.state().resolve("notifications"),
            membership(cluster, node),
            sender,
            node.clock());
    backups =
        new BackupRecords(
            tree, node.name(), node.clock(), ZoneId.systemDefault(), sources.archives());
    withoutBackups = new UnchangedInputs(node.nanos(), LASTING);
    node.host().sinceBoot().ifPresent(cluster.reporting()::booted);
    monitor =
        new HealthMonitor(
            checks(),
            node.view(),
            node.nanos(),
            cluster.reporting()::isBooting,
            cluster::maintenance);
    incidents =
        new IncidentLoop(
            node.name(),
            cluster,
            new HoldReports(node.name(), node.holds(), node.publisher()),
            queue,
            node.log(),
            node.nanos());
    alerts = new AlertLoop(node.name(), cluster, monitor, queue, incidents, node.nanos());
    reporter =
        new NodeReporter(
            node.name(),
            node.host(),
            sources.replication(),
            sources.ownFileNotices(),
            node.view(),
            node.publisher(),
            cluster.reporting(),
            node.clock());
  }

  /** What the nodes report about their files outside /etc/pve, each named {@code NODE:/PATH}. */
  public List<FileNotice> nodeNotices() {
    List<FileNotice> notices = new ArrayList<>();
    cluster
        .reported(NodeReport::notices)
        .forEach((name, own) -> own.forEach(notice -> notices.add(notice.on(name))));
    return notices;
  }

  private List<FileNotice> allNotices() throws Exception {
    List<FileNotice> notices = new ArrayList<>(sources.notices().call());
    notices.addAll(nodeNotices());
    return notices;
  }

  private static NotificationQueue.Membership membership(ClusterFacts cluster, Node node) {
    return new NotificationQueue.Membership() {
      @Override
      public List<NodeName> senders() {
        return cluster.reporting().quorate();
      }

      @Override
      public void log(Severity severity, String line) {
        node.log().accept(severity, line);
      }

      @Override
      public boolean clockAgrees() {
        return ClusterClock.of(
                node.clock(), node.view(), other -> NodeReport.publishedTime(node.view(), other))
            .agrees();
      }
    };
  }

  /** In the order in which they are shown. */
  public List<NamedCheck> checks() {
    QuorumChecks quorum = new QuorumChecks(cluster);
    HostChecks hosts = new HostChecks(cluster, sources.clocks());
    StorageChecks storage = new StorageChecks(cluster);
    FencingChecks fencing = new FencingChecks(cluster);
    HaChecks ha = new HaChecks(cluster, sources.haStatus(), sources.capacity());
    DataProtectionChecks data = new DataProtectionChecks(cluster, backups, sources.backupJobs());
    ConfigurationChecks configuration =
        new ConfigurationChecks(this::allNotices, sender::targetsInUse, queue::pending);
    CheckInputs inputs = new CheckInputs(cluster);
    Optional<NamedCheck.Inputs> nodes = Optional.of(inputs::ofNodes);
    Optional<NamedCheck.Inputs> guests = Optional.of(inputs::ofGuests);
    return List.of(
        new NamedCheck(HealthMonitor.QUORUM, OFTEN, nodes, quorum::quorum),
        new NamedCheck("nodes", OFTEN, nodes, quorum::nodes),
        new NamedCheck("qdevice", OFTEN, nodes, quorum::qdevice),
        new NamedCheck("links", OFTEN, nodes, LASTING, new LinkCheck(cluster)::run),
        new NamedCheck(HealthMonitor.CLOCKS, REGULARLY, hosts::clocks),
        new NamedCheck("names", REGULARLY, nodes, LASTING, hosts::names),
        new NamedCheck("versions", REGULARLY, nodes, LASTING, hosts::versions),
        new NamedCheck("applied", REGULARLY, nodes, LASTING, new AppliedCheck(cluster)::run),
        new NamedCheck("certificates", RARELY, nodes, LASTING, hosts::certificates),
        new NamedCheck("space", OFTEN, nodes, storage::space),
        new NamedCheck("storages", OFTEN, nodes, storage::storages),
        new NamedCheck("ceph", RARELY, sources.ceph()::run),
        new NamedCheck("watchdogs", REGULARLY, guests, LASTING, fencing::watchdogs),
        new NamedCheck("fence-devices", REGULARLY, nodes, LASTING, fencing::fenceDevices),
        NamedCheck.exact(
            "redundancy", RARELY, inputs::ofInfrastructure, new RedundancyCheck(cluster)::run),
        new NamedCheck("ha", REGULARLY, guests, LASTING, ha::ha),
        new NamedCheck("impairments", REGULARLY, guests, new ImpairmentCheck(cluster)::run),
        new NamedCheck(
            "failover",
            RARELY,
            Optional.of(inputs::ofFailover),
            LASTING,
            () -> new EnrolmentFindings(cluster).addTo(ha.failover())),
        new NamedCheck(
            "validation", REGULARLY, nodes, LASTING, new LastValidationCheck(cluster)::run),
        new NamedCheck("guests", REGULARLY, guests, LASTING, ha::guests),
        new NamedCheck("backups", REGULARLY, nodes, data::backups),
        new NamedCheck(
            "datastores",
            REGULARLY,
            nodes,
            new DatastoreCheck(cluster, backups, sources.backupJobs())::run),
        new NamedCheck("replication", REGULARLY, nodes, data::replication),
        new NamedCheck("remotes", REGULARLY, nodes, new RemoteCheck(cluster)::run),
        new NamedCheck(
            "remote-replication",
            REGULARLY,
            nodes,
            new RemoteReplicationCheck(sources.remoteSyncs())::run),
        new NamedCheck("ownership", REGULARLY, nodes, LASTING, new OwnershipCheck(cluster)::run),
        new NamedCheck(
            "remote-replicas",
            REGULARLY,
            nodes,
            new RemoteReplicaCheck(cluster.ha().tree(), cluster::members, cluster.clock())::run),
        new NamedCheck(
            "recovery-plans",
            REGULARLY,
            nodes,
            new RecoveryPlanCheck(sources.recoveryPlans())::run),
        new NamedCheck("protection", RARELY, nodes, () -> protection().check()),
        NamedCheck.exact("firewall", RARELY, inputs::ofFirewall, new FirewallCheck(cluster)::run),
        new NamedCheck(
            "configuration",
            RARELY,
            Optional.of(this::configurationInputs),
            LASTING,
            configuration::configuration),
        new NamedCheck(
            "references",
            REGULARLY,
            nodes,
            LASTING,
            new ReferenceCheck(cluster, sources.settings())::run),
        NamedCheck.exact(
            "notifications",
            REGULARLY,
            this::notificationInputs,
            () ->
                new AlertingFindings(cluster, sender, sources.backupJobs())
                    .addTo(configuration.notifications())));
  }

  /** Unknown if there are jobs, because a schedule can run out. */
  private Optional<?> configurationInputs() throws Exception {
    Optional<Long> version = node.view().settingsVersion();
    return sources.ha().tree().read("jobs.cfg").orElse("").isBlank()
            && sources.backupJobs().call().all().isEmpty()
        ? version.map(files -> List.of(files, nodeNotices()))
        : Optional.empty();
  }

  private Optional<?> notificationInputs() throws IOException {
    return queue.pending().isEmpty()
        ? node.view().settingsVersion().map(files -> List.of(files, sender.hasSendmail()))
        : Optional.empty();
  }

  /**
   * @param statusPublished see {@link NodeReporter#schedule}
   */
  public void schedule(Scheduler scheduler, Callable<Boolean> statusPublished) {
    reporter.schedule(scheduler, statusPublished);
    queue.schedule(scheduler);
    incidents.schedule(scheduler);
    alerts.schedule(scheduler);
    saveBackups = scheduler.after("backup-results", REGULARLY, REGULARLY, this::saveBackups)::wake;
  }

  /** Records this node's backup results in {@code /etc/pve}. */
  public void saveBackups() throws Exception {
    withoutBackups.run(
        backups.hasUnsaved() ? Optional.empty() : node.view().settingsVersion(),
        () -> {
          if (cluster.reporting().quorate().isEmpty()) {
            return false;
          }
          BackupCoverage jobs = sources.backupJobs().call();
          backups.save(guests(), jobs);
          return jobs.all().isEmpty() && backups.all(List.of(node.name())).isEmpty();
        });
  }

  private Map<VmId, NodeName> guests() {
    return sources.resources().homes();
  }

  public BackupResults backupResults() throws Exception {
    return new BackupResults(
        backups, sources.backupJobs().call(), cluster.nodes(), guests(), node.clock().instant());
  }

  /** Records and notifies the result of a backup before its job forgets it. */
  public void backupFinished(BackupReport report, Progress log) {
    if (backups.isRepeated(report) || isOfTestVm(report)) {
      return;
    }
    backups.add(report);
    new BackupNotifications(node.name(), queue, TargetSender.SENDMAIL, node.clock())
        .finished(report, log);
    try {
      Uninterruptible.run(backups::saveResults);
    } catch (IOException | Refused later) {
      log.line(
          "INFO: the result will be recorded when /etc/pve is writable: "
              + ErrorText.describe(later));
    }
    saveBackups.run();
  }

  private boolean isOfTestVm(BackupReport report) {
    try {
      return report.guests().size() == 1
          && TestVms.all(sources.ha().tree()).contains(report.guests().getFirst().vmid());
    } catch (IOException | Refused unknown) {
      return false;
    }
  }

  public RecoveryStatements protection() {
    return new RecoveryStatements(
        cluster, backups, () -> incidents.incidents(), sources.offsite(), sources.backupJobs());
  }

  public ClusterFacts cluster() {
    return cluster;
  }

  public HealthMonitor monitor() {
    return monitor;
  }

  public NodeReporter reporter() {
    return reporter;
  }

  public AlertLoop alerts() {
    return alerts;
  }

  public IncidentLoop incidents() {
    return incidents;
  }

  public NotificationQueue queue() {
    return queue;
  }

  public TargetSender sender() {
    return sender;
  }

  public ClusterMetrics metrics(ClusterMetrics.ApiRelease version) {
    return new ClusterMetrics(cluster, monitor, incidents, backups, sources.backupJobs(), version);
  }
}
