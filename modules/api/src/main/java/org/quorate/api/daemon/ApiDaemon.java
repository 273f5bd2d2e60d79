package org.quorate.api.daemon;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.logging.Level;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.quorate.access.AccessControl;
import org.quorate.access.acl.RemovedObjects;
import org.quorate.access.pam.PamRealm;
import org.quorate.access.session.Sessions;
import org.quorate.access.store.AccessStore;
import org.quorate.access.syslog.SyslogLoginLog;
import org.quorate.access.users.UserEntry;
import org.quorate.api.Dispatcher;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.MethodTable;
import org.quorate.api.Request;
import org.quorate.api.access.AccessApi;
import org.quorate.api.backup.BackupInfoMethods;
import org.quorate.api.backup.BackupJobMethods;
import org.quorate.api.backup.BackupMethods;
import org.quorate.api.backup.VerifyMethods;
import org.quorate.api.bulk.BatchMethods;
import org.quorate.api.bulk.BulkMethods;
import org.quorate.api.bulk.ClusterBulkMethods;
import org.quorate.api.bulk.ClusterShutdownMethods;
import org.quorate.api.bulk.HaAbsence;
import org.quorate.api.bulk.HaBulkControl;
import org.quorate.api.ceph.CephMethods;
import org.quorate.api.cluster.CertificateAuthorityMethods;
import org.quorate.api.cluster.CertificateMethods;
import org.quorate.api.cluster.ClockMethods;
import org.quorate.api.cluster.ClusterConfigMethods;
import org.quorate.api.cluster.JoinMethods;
import org.quorate.api.cluster.LinkMethods;
import org.quorate.api.cluster.MemberConfigurationMethods;
import org.quorate.api.cluster.NodeReports;
import org.quorate.api.cluster.QDeviceMethods;
import org.quorate.api.console.ConsoleTickets;
import org.quorate.api.console.TicketMethods;
import org.quorate.api.disks.DiskMethods;
import org.quorate.api.hardware.CpuModelMethods;
import org.quorate.api.hardware.HardwareMethods;
import org.quorate.api.hardware.MappingMethods;
import org.quorate.api.history.HistoryMethods;
import org.quorate.api.host.HostMethods;
import org.quorate.api.host.LogMethods;
import org.quorate.api.host.ReportMethods;
import org.quorate.api.host.ServiceMethods;
import org.quorate.api.host.ShellMethods;
import org.quorate.api.host.SystemMethods;
import org.quorate.api.host.network.NetworkChangeMethods;
import org.quorate.api.host.network.NetworkMethods;
import org.quorate.api.local.CommandLines;
import org.quorate.api.local.LocalServer;
import org.quorate.api.metrics.ExportMethods;
import org.quorate.api.metrics.MetricMethods;
import org.quorate.api.metrics.RemoteMetrics;
import org.quorate.api.metrics.RrdMethods;
import org.quorate.api.options.OptionMethods;
import org.quorate.api.options.WakeMethods;
import org.quorate.api.overview.ChangeMethods;
import org.quorate.api.overview.ClusterMethods;
import org.quorate.api.overview.NoticeMethods;
import org.quorate.api.overview.ResourceVisibility;
import org.quorate.api.pools.PoolMethods;
import org.quorate.api.qemu.CapabilityMethods;
import org.quorate.api.qemu.ClusterNodes;
import org.quorate.api.qemu.ConsoleMethods;
import org.quorate.api.qemu.GuestTraces;
import org.quorate.api.qemu.MigrationObstacles;
import org.quorate.api.qemu.QemuMethods;
import org.quorate.api.qemu.QuorumNow;
import org.quorate.api.replication.NodeReplicationMethods;
import org.quorate.api.replication.ReplicaHostMethods;
import org.quorate.api.replication.ReplicationMethods;
import org.quorate.api.reserve.ReserveQuotas;
import org.quorate.api.rest.RestServer;
import org.quorate.api.storage.ImportMethods;
import org.quorate.api.storage.StorageMethods;
import org.quorate.api.tasks.OperationMethods;
import org.quorate.api.tasks.TaskMethods;
import org.quorate.ceph.CephFile;
import org.quorate.ceph.CephNode;
import org.quorate.ceph.DaemonSafetyCheck;
import org.quorate.ceph.MonitorStandbyService;
import org.quorate.cluster.ClusterModule;
import org.quorate.cluster.config.FileLocks;
import org.quorate.cluster.options.OptionStore;
import org.quorate.cluster.pki.TicketKeyFiles;
import org.quorate.cluster.removal.NodeCleanup;
import org.quorate.cluster.status.ChangeCounter;
import org.quorate.cluster.status.ClusterResources;
import org.quorate.cluster.status.GuestConfigs;
import org.quorate.cluster.status.StatusPublisher;
import org.quorate.clusterfs.client.ClusterEvent;
import org.quorate.clusterfs.client.ClusterFsClient;
import org.quorate.clusterfs.client.ClusterFsView;
import org.quorate.clusterfs.client.ClusterInfo;
import org.quorate.clusterfs.client.ClusterNode;
import org.quorate.clusterfs.client.Watch;
import org.quorate.guest.GuestSettings;
import org.quorate.guest.backup.job.BackupDefaults;
import org.quorate.guest.backup.job.BackupJobs;
import org.quorate.guest.backup.job.BackupRunner;
import org.quorate.guest.bulk.action.BootStart;
import org.quorate.guest.bulk.action.BulkActions;
import org.quorate.guest.replication.job.GuestReplicator;
import org.quorate.guest.replication.job.ReplicationConfig;
import org.quorate.guest.replication.job.ReplicationJobs;
import org.quorate.guest.vm.Guests;
import org.quorate.guest.vm.VmEvacuation;
import org.quorate.guest.watch.AutoBallooning;
import org.quorate.guest.watch.MisplacedGuestAlarm;
import org.quorate.guest.watch.NicWatch;
import org.quorate.guest.watch.PauseReporter;
import org.quorate.ha.files.ClusterShutdownMark;
import org.quorate.ha.watchdog.Protection;
import org.quorate.host.HostModule;
import org.quorate.host.command.HostCommands;
import org.quorate.host.hardware.CustomCpuModels;
import org.quorate.host.hardware.HostDevices;
import org.quorate.host.network.WakeOnLan;
import org.quorate.host.status.HostStatus;
import org.quorate.metrics.Metrics;
import org.quorate.metrics.store.MetricStore;
import org.quorate.model.GuestType;
import org.quorate.model.InvalidInput;
import org.quorate.model.NodeName;
import org.quorate.model.Refused;
import org.quorate.model.UserId;
import org.quorate.model.VmId;
import org.quorate.model.kernel.SystemCalls;
import org.quorate.model.replication.ReplicationJob;
import org.quorate.model.service.ServiceManager;
import org.quorate.model.tree.FileReserve;
import org.quorate.model.tree.SectionFile;
import org.quorate.model.tree.Tree;
import org.quorate.operations.journal.Journal;
import org.quorate.operations.schedule.Scheduler;
import org.quorate.operations.tasks.TaskList;
import org.quorate.storage.block.ProgramRunner;
import org.quorate.storage.node.Storages;
import org.quorate.storage.usage.VolumeOwners;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The daemon quorate-api. */
public final class ApiDaemon implements AutoCloseable {
  private static final int SYSLOG_INFO = 6;
  private static final int SYSLOG_ERROR = 3;

  /** It answers within milliseconds; who starts a guest should soon hear that it does not. */
  private static final Duration QUORUM_LIMIT = Duration.ofSeconds(5);

  private static final Logger LOG = LoggerFactory.getLogger(ApiDaemon.class);

  /** Helidon logs through java.util.logging; a logger without a reference loses its level. */
  private static final java.util.logging.Logger HELIDON =
      java.util.logging.Logger.getLogger("io.helidon");

  private final Scheduler scheduler;
  private final Journal journal;
  private final HttpsEndpoint https;
  private final AccessStore users;
  private final Sessions sessions;
  private final ConsoleTickets consoles = new ConsoleTickets(System::nanoTime);
  private final MethodTable table;
  private final Dispatcher dispatcher;
  private final LocalServer local;
  private final Watch watch;
  private final StatusPublisher publisher;
  private final MetricStore history;
  private final MonitorStandbyService cephMonitors;

  /** Starts everything but HTTPS, which {@link #serve} opens when there are keys. */
  public ApiDaemon(ApiSettings settings) throws IOException {
    InstantSource clock = InstantSource.system();
    ClusterFsClient clusterFs =
        new ClusterFsClient(settings.clusterFsSocket(), ClusterFsClient.LIMIT);
    ClusterFsView cluster = new ClusterFsView(clusterFs);
    AtomicReference<@Nullable StatusPublisher> publishing = new AtomicReference<>();
    TaskList tasks =
        TaskList.open(
            settings.node(),
            settings.taskLogs(),
            clock,
            () -> wake(publishing.get()),
            (user, body) -> FileReserve.inherited(() -> clusterFs.onBehalf(user, body)));
    scheduler = new Scheduler(clock);
    journal = Journal.ofNode(settings.state(), settings.run(), tasks::report);
    HostStatus host = new HostStatus(Path.of("/proc"), Path.of("/"));
    Storages storages = new Storages(settings.etcPve().resolve("storage.cfg"), settings.node());
    https = new HttpsEndpoint(settings, cluster);
    QuorumNow quorum =
        new QuorumNow(
            new ClusterFsClient(settings.clusterFsSocket(), QUORUM_LIMIT),
            cluster,
            settings.etcPve());
    GuestSettings guestSettings =
        GuestSettings.of(settings.node(), settings.etcPve(), settings.run())
            .withState(settings.state());
    Guests guests =
        new Guests(
            guestSettings, storages, new ClusterNodes(cluster, https, quorum), quorum, journal);
    history =
        MetricStore.open(
            settings.state().resolve("rrd"), () -> living(guests, settings.etcPve()), clock);
    LocalGuests localGuests = new LocalGuests(guests, tasks::found);
    Tree tree = new Tree(settings.etcPve(), Tree.LIMIT);
    FileLocks fileLocks =
        new FileLocks(tree, settings.run().resolve("quorate"), clusterFs, cluster);
    AccessControl access =
        AccessControl.of(
            tree,
            fileLocks::hold,
            new AccessControl.Node(
                new TicketKeyFiles(settings.etcPve()),
                new PamRealm(settings.pamConfiguration(), settings.pamService()),
                new SyslogLoginLog(line -> clusterLog(clusterFs, SYSLOG_INFO, line)),
                () -> cluster.info().foreign(),
                RestServer.Listen.REFUSAL_DELAY),
            clock);
    users = access.store();
    sessions = access.sessions();
    GuestConfigs configs = new GuestConfigs(settings.etcPve());
    StorageMethods storageMethods =
        new StorageMethods(
            storages,
            settings.node(),
            tree,
            fileLocks::hold,
            new VolumeOwners(configs::texts)::user);

    List<MethodSet> methods = new ArrayList<>();
    methods.add(new HostMethods(host, clock));
    HostModule server =
        new HostModule(
            settings.node(),
            tree,
            fileLocks::hold,
            StorageMethods.storageFile(tree, fileLocks::hold),
            journal,
            () -> members(cluster),
            log -> guests.nics().repair(log));
    HostCommands programs = server.commands();
    methods.add(new ServiceMethods(server.services()));
    methods.add(new LogMethods(server.log()));
    methods.add(new DiskMethods(server.disks()));
    methods.add(new NetworkMethods(server.networkStatus(), server.networkFiles()));
    methods.add(new NetworkChangeMethods(server.networkEditor(), server.networkReload()));
    methods.add(new SystemMethods(server.settings()));
    methods.add(new ReportMethods(server.diagnostics()));
    methods.add(new CapabilityMethods(programs, tree));
    methods.add(new CpuModelMethods(new SectionFile(tree, fileLocks::hold, CustomCpuModels.FILE)));
    methods.add(new HardwareMethods(HostDevices.HERE));
    methods.add(
        new MappingMethods(
            new RemovedObjects(tree, fileLocks::hold), server.mappings(), settings.node(), https));
    OptionStore options = new OptionStore(tree, fileLocks::hold);
    methods.add(new WakeMethods(options, new WakeOnLan(WakeOnLan.PORT)));
    methods.add(new BatchMethods(this::table));
    methods.add(new OptionMethods(options));
    methods.add(new TaskMethods(tasks));
    methods.add(new OperationMethods(journal, scheduler, tasks));
    methods.add(storageMethods);

    ClusterResources resources =
        new ClusterResources(cluster, configs, () -> ClusterMethods.pools(users.file()));
    methods.add(new ClusterMethods(cluster, resources, configs, users::file));
    ChangeCounter changes = new ChangeCounter(clock.millis());
    methods.add(new ChangeMethods(changes));
    methods.add(
        new PoolMethods(
            users, access.pools(), call -> ResourceVisibility.members(call, resources)));
    Metrics metrics =
        Metrics.of(
            history,
            tree,
            fileLocks::hold,
            new Metrics.Sources(
                settings.node(),
                new RemoteMetrics(() -> otherMembers(cluster.info()), https),
                resources::of,
                (vmid, option) -> guests.config(vmid).get(option).orElse("")),
            clock);
    methods.add(new RrdMethods(metrics.store(), metrics.guests()));
    methods.add(new MetricMethods(metrics.servers()));
    methods.add(new ExportMethods(metrics.export()));
    SectionFile jobs = new SectionFile(tree, fileLocks::hold, "jobs.cfg");
    methods.addAll(AccessApi.methods(access, () -> clusterName(cluster)));
    ClusterModule clustering =
        new ClusterModule(
            settings.node(),
            settings.etcPve(),
            settings.run().resolve("quorate"),
            new NodeCleanup(tree, fileLocks::hold),
            clusterFs,
            journal,
            clock,
            new ClusterModule.Transport(
                https::renew,
                https::authority,
                () -> otherMembers(cluster.info()),
                NodeReports.trust(https),
                NodeReports.links(https),
                NodeReports.clock(https),
                NodeReports.configuration(https::askAt)),
            line -> clusterLog(clusterFs, SYSLOG_ERROR, line));
    methods.add(
        new ClusterConfigMethods(
            clustering.files(), settings.node(), clustering.formation(), clustering.admission()));
    methods.add(
        new JoinMethods(
            settings.node(),
            clustering.formation(),
            clustering.admission(),
            clustering.tokens(),
            new GuestConfigs(clustering.files().etcPve())));
    methods.add(new LinkMethods(clustering.links()));
    methods.add(new CertificateMethods(https::replaceCertificate, clustering.certificates()));
    methods.add(new CertificateAuthorityMethods(clustering.caRenewer()));
    methods.add(new QDeviceMethods(clustering.qdevice()));
    methods.add(new ClockMethods(clustering.clocks()));
    methods.add(new MemberConfigurationMethods(clustering.memberConfiguration()));
    HaWiring ha =
        new HaWiring(
            settings, clusterFs, cluster, new MigrationObstacles(guests.migrationConditions()));
    methods.add(new HistoryMethods(clusterFs, settings.node(), settings.etcPve()));

    methods.add(new NoticeMethods(ha.files()));
    CephNode ceph =
        new CephNode(
            settings.node(),
            settings.etcPve(),
            Path.of("/"),
            new CephFile(tree, fileLocks::hold),
            ProgramRunner.REAL);
    cephMonitors =
        new MonitorStandbyService(
            ceph,
            settings.run().resolve("quorate"),
            () -> {
              ClusterInfo here = clusterFs.info();
              return !here.clustered() || here.quorate();
            });
    methods.addAll(ha.methods(new DaemonSafetyCheck(ceph)::withoutNode, this::asked));
    methods.add(
        new QemuMethods(
            guests,
            ha.requests(),
            new Protection(settings.run().resolve("quorate"), SystemCalls::bootMs)::covers,
            configs::datacenterCfg,
            new GuestTraces(tree, fileLocks::hold)));
    methods.add(new CephMethods(ceph, StorageMethods.storageFile(tree, fileLocks::hold)));
    BackupDefaults.Source backupDefaults =
        BackupDefaults.in(settings.etcPve().resolveSibling("vzdump.conf"));
    BackupRunner backups =
        new BackupRunner(
            guests.driver(),
            guests.backups()::take,
            storages,
            settings.node(),
            vmid -> ha.requests().steered(GuestType.VM.service(vmid)),
            pool -> poolGuests(users, pool),
            () -> clusterName(cluster).orElse(""),
            clock,
            backupDefaults);
    methods.add(new VerifyMethods(storages));
    methods.add(new BackupMethods(backups, storages, settings.node()));
    methods.add(new BackupJobMethods(jobs, clock));
    methods.add(
        new BackupInfoMethods(
            jobs,
            call -> ResourceVisibility.members(call, resources),
            configs::config,
            pool -> poolGuests(users, pool),
            backupDefaults));
    methods.add(new ImportMethods(storages, guests, new VolumeOwners(configs::texts)::user));
    SectionFile replication = new SectionFile(tree, fileLocks::hold, ReplicationJob.FILE);
    ReplicationJobs replicationJobs =
        new ReplicationJobs(
            tree,
            replication,
            settings.node(),
            guests,
            new GuestReplicator(guests.replication(), configs::datacenterCfg),
            settings.state(),
            clock);
    methods.add(
        new ReplicationMethods(new ReplicationConfig(replication, places(guests, cluster))));
    methods.add(new NodeReplicationMethods(replicationJobs));
    methods.add(new ReplicaHostMethods(guests.replication()));
    methods.add(new ConsoleMethods(guests, consoles));
    methods.add(new ShellMethods(consoles));
    methods.add(
        new TicketMethods(
            consoles,
            (user, path) ->
                users.active(user) ? users.decision().on(user, path).keySet() : Set.of()));
    BulkActions bulkActions =
        new BulkActions(
            guests.driver(),
            new VmEvacuation(guests, configs::datacenterCfg),
            guests.ownership(),
            new HaBulkControl(ha.requests(), new HaAbsence(programs)),
            configs::datacenterCfg);
    methods.add(new BulkMethods(bulkActions, guests));
    Path haRun = settings.run().resolve("quorate");
    ClusterShutdownMark shutdownMark = new ClusterShutdownMark(haRun, SystemCalls::bootMs);
    methods.add(
        new ClusterShutdownMethods(
            bulkActions, guests.configs(), shutdownMark, cluster::info, tree, this::asked));

    methods.add(new ClusterBulkMethods(guests.configs()::everywhere, this::asked));
    Path nodeConfig = guestSettings.nodes().resolve(settings.node().value()).resolve("config");
    BootStart bootStart =
        new BootStart(
            bulkActions,
            guests.bootQueue(),
            settings.run().resolve("quorate"),
            guestSettings.locks(),
            nodeConfig,
            line -> clusterLog(clusterFs, SYSLOG_ERROR, line));
    table = new MethodTable(methods, users, new ReserveQuotas(tree));
    dispatcher = new Dispatcher(settings.node(), table, tasks, https, clusterFs::onBehalf);

    publisher =
        new StatusPublisher(
            scheduler,
            clusterFs,
            new NodeState(host, storageMethods, tasks, history)
                .with(new LocalGuestStates(guests.driver(), guests.misplaced(), history)));
    publishing.set(publisher);
    localGuests.recoverWhenMounted(scheduler, settings.etcPve());
    bootStart.schedule(scheduler, tasks);
    journal.start(scheduler);
    access.syncJobs().schedule(scheduler, tasks, () -> isFirst(cluster, settings.node()));
    metrics.schedule(scheduler);
    replicationJobs.schedule(scheduler);
    ha.scheduleRearming(scheduler, () -> isFirst(cluster, settings.node()));
    new BackupJobs(jobs, backups, guests.ownership(), settings.node(), clock)
        .schedule(scheduler, tasks);
    new MisplacedGuestAlarm(settings.node(), line -> clusterLog(clusterFs, SYSLOG_ERROR, line))
        .watch(scheduler, guests.misplaced());
    AutoBallooning.watch(scheduler, guests.machines(), nodeConfig);
    new NicWatch(line -> clusterLog(clusterFs, SYSLOG_ERROR, line)).watch(scheduler, guests.nics());
    new PauseReporter(
            line -> clusterLog(clusterFs, SYSLOG_ERROR, line),
            line -> clusterLog(clusterFs, SYSLOG_INFO, line))
        .watch(scheduler, guests.pauses(), publisher::wake);

    watch =
        clusterFs.watch(
            event -> {
              see(event, cluster, settings.node());
              changes.see(event);
            });
    clustering.start(scheduler);
    cephMonitors.start();
    local =
        LocalServer.start(
            settings.localSocket(), ownUid(), settings.node(), table, dispatcher, commands());
  }

  /** Root on a host. Only this user may use the local socket. */
  private static int ownUid() throws IOException {
    return (Integer) Files.getAttribute(Path.of("/proc/self"), "unix:uid");
  }

  /**
   * Serves until interrupted.
   *
   * @throws IOException when the port is in use
   */
  public void serve() throws IOException, InterruptedException {
    https.keepOpen(() -> dispatcher, sessions, consoles);
  }

  private MethodTable table() {
    return table;
  }

  private @Nullable Object asked(Request request) {
    return dispatcher.answer(request);
  }

  /** What it answers, for whoever describes or checks the API. */
  public List<Method> methods() {
    return table.methods();
  }

  /** The port of HTTPS once it is open. */
  public Optional<Integer> port() {
    return https.port();
  }

  private void see(ClusterEvent event, ClusterFsView cluster, NodeName self) {
    cluster.see(event);
    switch (event) {
      case ClusterEvent.Connected _ -> users.enableCache();
      case ClusterEvent.Changed _ -> users.invalidateCache();
      case ClusterEvent.Lost _ -> users.disableCache();
      case ClusterEvent.Info _ -> {}
    }
    switch (event) {
      case ClusterEvent.Connected() -> {
        publisher.republish();
        https.look();
      }
      case ClusterEvent.Changed(String path, long version) -> {
        if (path.startsWith(GuestType.VM.configDirectory(self) + "/")) {
          publisher.wake(); // a guest that migrates here counts as stopped until it is published
        }
        if (path.isEmpty() || path.endsWith(".pem") || path.endsWith(".key")) {
          https.look();
        }
      }
      case ClusterEvent.Info(var info) -> {
        https.membership(info);
        https.look();
      }
      case ClusterEvent.Lost(String reason) -> LOG.info("quorate-clusterfs is away: {}", reason);
    }
  }

  /** The first tasks may start before there is anyone to tell. */
  private static void wake(@Nullable StatusPublisher publisher) {
    if (publisher != null) {
      publisher.wake();
    }
  }

  /** A login must work while quorate-clusterfs restarts. */
  private static Optional<String> clusterName(ClusterFsView cluster) {
    try {
      return Optional.of(cluster.info().cluster()).filter(name -> !name.isEmpty());
    } catch (Refused away) {
      return Optional.empty();
    }
  }

  private static List<VmId> poolGuests(AccessStore users, String pool) {
    return users.file().all(UserEntry.Pool.class).stream()
        .filter(one -> one.name().equals(pool))
        .flatMap(one -> one.guests().stream())
        .map(VmId::parse)
        .toList();
  }

  private static void clusterLog(ClusterFsClient clusterFs, int priority, String line) {
    try {
      clusterFs.log(priority, UserId.ROOT.toString(), "pvedaemon", line);
    } catch (IOException away) {
      LOG.debug("the cluster log: {}", away.getMessage());
    }
  }

  /** Below an absent mount there are none, which must not be taken for the truth. */
  private static Set<VmId> living(Guests guests, Path etcPve) throws IOException {
    if (!Files.exists(etcPve.resolve(".version"))) {
      throw new IOException(etcPve + " is not mounted");
    }
    return guests.configs().everywhere().keySet();
  }

  private static ReplicationConfig.Locations places(Guests guests, ClusterFsView cluster) {
    return new ReplicationConfig.Locations() {
      @Override
      public Optional<NodeName> of(VmId guest) throws IOException {
        return Optional.ofNullable(guests.configs().everywhere().get(guest));
      }

      @Override
      public boolean isNode(NodeName name) {
        return cluster.info().node(name).isPresent();
      }
    };
  }

  /** The nodes that this one sees; nobody without quorum. */
  private static Set<NodeName> members(ClusterFsView cluster) {
    try {
      ClusterInfo info = cluster.info();
      return info.quorate()
          ? info.nodes().stream()
              .filter(ClusterNode::member)
              .map(ClusterNode::name)
              .collect(Collectors.toSet())
          : Set.of();
    } catch (Refused away) {
      return Set.of();
    }
  }

  /** One node of a quorate cluster does what one suffices for. */
  private static boolean isFirst(ClusterFsView cluster, NodeName node) {
    return members(cluster).stream()
        .min(Comparator.comparing(NodeName::value))
        .filter(node::equals)
        .isPresent();
  }

  private static List<NodeName> otherMembers(ClusterInfo info) {
    return info.nodes().stream()
        .filter(node -> node.member() && !node.name().equals(info.node()))
        .map(ClusterNode::name)
        .toList();
  }

  private static CommandLines commands() {
    return ServiceLoader.load(CommandLines.class)
        .findFirst()
        .orElse(
            (argv, session) -> {
              session.err().println("quorate-api was started without its commands (cli.jar)");
              return 255;
            });
  }

  @Override
  public void close() throws IOException {
    scheduler.close();
    journal.close();

    cephMonitors.close();

    watch.close();

    history.close();
    local.close();
    https.close();
  }

  /** Runs the daemon; exit code 1 with one sentence when it cannot start. */
  @SuppressWarnings("SystemOut")
  public static void main(String[] arguments) {
    HELIDON.setLevel(Level.WARNING);
    try {
      ApiDaemon daemon = new ApiDaemon(ApiSettings.of(ApiSettings.hostName(), System.getenv()));
      Runtime.getRuntime().addShutdownHook(new Thread(() -> end(daemon), "shutdown"));
      ServiceManager.ready(); // commands are taken; HTTPS follows when /etc/pve gives a certificate
      daemon.serve();
    } catch (InterruptedException stop) {
      System.exit(0);
    } catch (IOException | InvalidInput cannotStart) {
      System.err.println("quorate-api: " + cannotStart.getMessage());
      System.exit(1);
    }
  }

  private static void end(ApiDaemon daemon) {
    ServiceManager.stopping();
    try {
      daemon.close();
    } catch (IOException e) {
      LOG.debug("closing", e);
    }
  }
}
