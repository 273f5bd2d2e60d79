package org.quorate.api.storagemodel;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.quorate.access.AccessControl;
import org.quorate.api.MethodSet;
import org.quorate.api.MethodTable;
import org.quorate.api.access.AccessApi;
import org.quorate.api.access.TestAccess;
import org.quorate.api.backup.BackupMethods;
import org.quorate.api.console.ConsoleTickets;
import org.quorate.api.datastore.MaintenanceMethods;
import org.quorate.api.forward.FakeTopology;
import org.quorate.api.guests.GuestRegistrations;
import org.quorate.api.guests.RemovalWiring;
import org.quorate.api.ha.HaInsightMethods;
import org.quorate.api.lxc.ContainerMethodsWiring;
import org.quorate.api.lxcnodes.ContainerTargetMethods;
import org.quorate.api.pools.PoolMethods;
import org.quorate.api.qemu.MigrationCluster;
import org.quorate.api.qemu.VmMethodsWiring;
import org.quorate.api.replication.ManualScheduler;
import org.quorate.api.replication.NodeReplicationMethods;
import org.quorate.api.replication.ReplicaHostMethods;
import org.quorate.api.replication.ReplicationMethods;
import org.quorate.api.storage.StorageMethods;
import org.quorate.api.wiring.GuestModulesWiring;
import org.quorate.backup.job.BackupDefaults;
import org.quorate.backup.job.BackupRunner;
import org.quorate.blocks.stream.StreamTls;
import org.quorate.cluster.pki.ClusterKeys;
import org.quorate.cluster.pki.NodeTls;
import org.quorate.cluster.route.NodeRoutes;
import org.quorate.cluster.status.GuestConfigs;
import org.quorate.clusterfs.client.ClusterFsClient;
import org.quorate.clusterfs.client.ClusterInfo;
import org.quorate.clusterfs.client.ClusterView;
import org.quorate.clusterfs.client.LogEntry;
import org.quorate.guest.GuardedStart;
import org.quorate.guest.Guards;
import org.quorate.guest.PendingRestart;
import org.quorate.guest.firewall.GuestConnections;
import org.quorate.guest.firewall.GuestFirewall;
import org.quorate.guest.recovery.RestartRecovery;
import org.quorate.guest.settings.GuestSettings;
import org.quorate.ha.manage.commands.HaGuestRules;
import org.quorate.ha.manage.commands.HaRequests;
import org.quorate.ha.manage.config.HaResources;
import org.quorate.ha.manage.live.Evacuation;
import org.quorate.health.datastore.DatastoreMaintenance;
import org.quorate.health.datastore.DatastoreStates;
import org.quorate.linux.process.Uninterruptible;
import org.quorate.migration.replication.job.GuestReplicator;
import org.quorate.migration.replication.job.ReplicationConfig;
import org.quorate.migration.replication.job.ReplicationJobs;
import org.quorate.model.NodeName;
import org.quorate.model.VmId;
import org.quorate.operations.journal.Journal;
import org.quorate.storage.node.Storages;
import org.quorate.storage.usage.VolumeOwners;
import org.quorate.tree.FileLock;
import org.quorate.tree.Quorum;
import org.quorate.tree.SectionFile;
import org.quorate.tree.Tree;
import org.quorate.tree.remote.StartGate;
import org.quorate.tree.replication.ReplicationJob;
import org.quorate.vm.files.VmConfigStore;
import org.quorate.vm.process.HostProbe;

/** The product's methods of one node, wired as in {@code ApiDaemon}. */
record NodeApi(
    GuestModulesWiring guests,
    MethodTable table,
    ManualScheduler scheduler,
    HaRequests ha,
    GuestRegistrations registrations) {
  static NodeApi of(Daemon daemon, TestCluster cluster) throws IOException {
    NodeName node = new NodeName(daemon.node());
    Path etcPve = cluster.etcPve();
    Path run = cluster.runDirectory(daemon.node());
    Path state = Files.createDirectories(run.resolveSibling("state"));
    GuestSettings usual = GuestSettings.of(node, etcPve, run).withState(state);
    GuestSettings settings =
        new GuestSettings(
            node,
            usual.nodes(),
            usual.run(),
            daemon.locks(),
            usual.qemu(),
            usual.macPrefix(),
            Host.LIMIT.dividedBy(5),
            Host.LIMIT,
            Host.LIMIT,
            usual.replicas(),
            usual.cpus());
    if (Instrumented.isActive()) { // it runs once in a JVM, so its programs must not be kill points
      var unused =
          DaemonProcess.outside(() -> Uninterruptible.get(HostProbe.of(usual.qemu())::host));
    }
    ClusterView view = view(daemon, cluster);
    Quorum quorum = Quorum.of(() -> view.info().quorate());
    Storages storages = new Storages(cluster.storageCfg(daemon.node()), node);
    NodeTls tls = NodeTls.load(new ClusterKeys(etcPve), node);
    StreamTls streams = StreamTls.of(tls::serving, tls::asking);
    // As in the daemon, each start asks HA, and HA asks what a migration would refuse.
    AtomicReference<HaApi> built = new AtomicReference<>();
    GuardedStart.HaRule rule =
        cluster.ha().isEmpty()
            ? GuardedStart.HaRule.NONE
            : (type, vmid) ->
                new HaGuestRules(type, built.get().requests())
                    .requireMayStartHere(vmid, built.get().protectedHere());
    GuestModulesWiring guests =
        new GuestModulesWiring(
            settings,
            new VmConfigStore(settings.nodes(), settings.node()),
            storages,
            new MigrationCluster(
                view,
                daemon,
                quorum,
                streams,
                new NodeRoutes(settings.node(), new FakeTopology(), 0, NodeRoutes.Timing.DEFAULT)),
            quorum,
            settings.openJournal(),
            new Guards(rule, StartGate.OPEN, GuestFirewall.NONE),
            GuestConnections.NONE);
    HaApi ha = HaApi.of(daemon.node(), cluster, view, guests);
    built.set(ha);
    Tree tree = new Tree(etcPve, Tree.LIMIT);
    FileLock lock = cluster.fileLock();
    GuestConfigs configs = new GuestConfigs(etcPve);
    SectionFile jobFile = new SectionFile(tree, lock, ReplicationJob.FILE);
    ReplicationJobs jobs =
        new ReplicationJobs(
            tree,
            jobFile,
            node,
            guests.migration.replicating.replication,
            guests.vms.runtime.ownership,
            guests.migration.replicating.syncViews.admission(),
            new GuestReplicator(guests.migration.replicating.replication, configs::datacenterCfg),
            state,
            daemon);
    BackupRunner backups =
        new BackupRunner(
            List.of(
                new BackupRunner.Source(guests.vms.driver, guests.backups.backups::take),
                new BackupRunner.Source(guests.containers.driver, guests.backups.containerBackups)),
            storages,
            guests.shared.journal,
            node,
            ha::steers,
            pool -> List.of(),
            () -> "",
            daemon,
            () -> BackupDefaults.NONE,
            (_, _) -> {});
    ClusterFsClient unused = new ClusterFsClient(run.resolve("none"), ClusterFsClient.LIMIT);
    HaResources resources = HaResources.of(new Tree(etcPve, Tree.LIMIT), run, unused, view);
    GuestRegistrations registrations = new GuestRegistrations(tree, lock);
    List<MethodSet> methods =
        List.of(
            new VmMethodsWiring(
                guests, ha.requests(), ha.protectedHere(), configs::datacenterCfg, registrations),
            new ContainerMethodsWiring(
                guests,
                ha.requests(),
                configs::datacenterCfg,
                registrations,
                new ConsoleTickets(System::nanoTime)),
            new ContainerTargetMethods(
                guests.migration.replicating.containerReceiver, guests.containers.run.startCheck),
            new BackupMethods(backups, storages, node),
            new MaintenanceMethods(
                new DatastoreMaintenance(
                    node,
                    storages,
                    new DatastoreStates(
                        tree,
                        () -> List.of(node),
                        () -> List.of(node),
                        List::of,
                        InstantSource.system()),
                    lock)),
            new StorageMethods(storages, node, tree, lock, new VolumeOwners(configs::texts)::user),
            new ReplicationMethods(new ReplicationConfig(jobFile, places(guests))),
            new NodeReplicationMethods(jobs),
            new ReplicaHostMethods(guests.migration.replicating.replication),
            new HaInsightMethods(
                resources,
                view,
                InstantSource.system(),
                new Evacuation(resources.files(), view, (_, _, _) -> List.of())));
    List<MethodSet> all = new ArrayList<>(methods);
    all.addAll(ha.methods());
    AccessControl access = TestAccess.withoutLogins(tree, lock);
    if (cluster.hasTenants()) {
      all.addAll(AccessApi.methods(access, Optional::empty));
      all.add(new PoolMethods(access.store(), access.pools(), _ -> List.of()));
    }
    return new NodeApi(
        guests,
        cluster.hasTenants() ? new MethodTable(all, access.store()) : new MethodTable(all),
        new ManualScheduler(jobs, guests),
        ha.requests(),
        registrations);
  }

  /** Registers the recoveries that {@code ApiDaemon} adds to those of the guests. */
  void registerRecoveries() {
    registrations.registerRecovery(
        guests.shared.journal, guests.vms.clones, guests.containers.clones);
    Journal journal = guests.shared.journal;
    new RemovalWiring(guests, ha, registrations).register();
    journal.completeDetection();
    journal.register(
        PendingRestart.KIND,
        new RestartRecovery(
            journal,
            List.of(guests.vms.driver, guests.containers.driver),
            guests.vms.runtime.ownership,
            guests.migration.replicating.cluster::containers,
            service -> ha.steered(service) || ha.obstacle(service).isPresent(),
            InstantSource.system()));
  }

  private static ReplicationConfig.Locations places(GuestModulesWiring guests) {
    return new ReplicationConfig.Locations() {
      @Override
      public Optional<NodeName> of(VmId guest) throws IOException {
        return Optional.ofNullable(guests.vms.runtime.store.everywhere().get(guest));
      }

      @Override
      public boolean isNode(NodeName name) {
        return TestCluster.NODES.contains(name.value());
      }
    };
  }

  private static ClusterView view(Daemon daemon, TestCluster cluster) {
    return new ClusterView() {
      @Override
      public ClusterInfo info() {
        daemon.stopIfDead();
        return cluster.info(daemon.node());
      }

      @Override
      public Optional<byte[]> published(NodeName node, String key) {
        return cluster.ha().flatMap(ha -> ha.published(node, key));
      }

      @Override
      public List<LogEntry> log(int max) {
        return List.of();
      }
    };
  }
}
