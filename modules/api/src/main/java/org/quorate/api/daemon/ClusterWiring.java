package org.quorate.api.daemon;

import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.quorate.access.account.RestoredAccounts;
import org.quorate.access.store.AccessStore;
import org.quorate.access.store.GuestGrants;
import org.quorate.api.MethodSet;
import org.quorate.api.Request;
import org.quorate.api.cluster.CertificateAuthorityMethods;
import org.quorate.api.cluster.CertificateMethods;
import org.quorate.api.cluster.ClockMethods;
import org.quorate.api.cluster.ClusterConfigMethods;
import org.quorate.api.cluster.ExposedKeyMethods;
import org.quorate.api.cluster.JoinMethods;
import org.quorate.api.cluster.LinkMethods;
import org.quorate.api.cluster.MemberConfigurationMethods;
import org.quorate.api.cluster.NodeReports;
import org.quorate.api.cluster.QDeviceMethods;
import org.quorate.api.history.ConfigBackups;
import org.quorate.api.history.GuestRestoreMethods;
import org.quorate.api.history.HistoryMethods;
import org.quorate.api.history.RemoteGuestNodes;
import org.quorate.api.history.RestoreMethods;
import org.quorate.api.options.OptionMethods;
import org.quorate.api.options.WakeMethods;
import org.quorate.api.overview.ChangeMethods;
import org.quorate.api.overview.ClusterMethods;
import org.quorate.api.wiring.GuestModulesWiring;
import org.quorate.cluster.ClusterModule;
import org.quorate.cluster.clock.ClockMonitor;
import org.quorate.cluster.options.OptionStore;
import org.quorate.cluster.removal.NodeCleanup;
import org.quorate.cluster.restore.ConfigCopies;
import org.quorate.cluster.restore.ConfigRestore;
import org.quorate.cluster.status.ChangeCounter;
import org.quorate.cluster.status.ClusterResources;
import org.quorate.cluster.status.GuestConfigs;
import org.quorate.host.network.WakeOnLan;
import org.quorate.storage.node.Storages;
import org.quorate.vm.monitor.VmStatusReader;

/**
 * Builds the management of the cluster: membership, certificates, options and resource overview.
 */
final class ClusterWiring {
  private final NodeContext node;
  private final GuestConfigs configs;
  private final AccessStore users;
  private final ClusterModule cluster;
  private final ClusterResources resources;
  private final ChangeCounter changes;

  ClusterWiring(NodeContext node, GuestConfigs configs, AccessStore users) {
    this.node = node;
    this.configs = configs;
    this.users = users;
    HttpsEndpoint https = node.https();
    cluster =
        new ClusterModule(
            node.name(),
            node.settings().etcPve(),
            node.runDirectory(),
            new NodeCleanup(node.tree(), node.lock()),
            node.clusterFs(),
            node.journal(),
            node.clock(),
            node.clusterClock(),
            new ClusterModule.Transport(
                https::renew,
                https::authority,
                node.members()::others,
                NodeReports.trust(https),
                NodeReports.links(https),
                NodeReports.clock(https),
                NodeReports.configuration(https::askAt),
                ExposedKeyMethods.transport(https::askAt)),
            node.clusterLog()::error);
    resources =
        new ClusterResources(
            node.cluster(),
            configs,
            () -> ClusterMethods.pools(users.file()),
            VmStatusReader::firstDiskBytes);
    changes = new ChangeCounter(node.clock().millis());
  }

  ClusterResources resources() {
    return resources;
  }

  ClusterModule module() {
    return cluster;
  }

  ClockMonitor clocks() {
    return cluster.clocks();
  }

  ChangeCounter changes() {
    return changes;
  }

  List<MethodSet> methods() {
    OptionStore options = new OptionStore(node.tree(), node.lock());
    return List.of(
        new WakeMethods(options, new WakeOnLan(WakeOnLan.PORT)),
        new OptionMethods(options),
        new ClusterMethods(node.cluster(), resources, configs, users::file),
        new ChangeMethods(changes, node.cluster()::info),
        new ClusterConfigMethods(
            cluster.files(), node.name(), cluster.formation(), cluster.admission()),
        new JoinMethods(
            node.name(),
            cluster.formation(),
            cluster.admission(),
            cluster.tokens(),
            new GuestConfigs(node.tree())),
        new LinkMethods(cluster.links()),
        new CertificateMethods(node.https()::replaceCertificate, cluster.certificates()),
        new CertificateAuthorityMethods(cluster.caRenewer()),
        new ExposedKeyMethods(cluster.exposedKeys(), cluster.corosyncKey()),
        new QDeviceMethods(cluster.qdevice()),
        new ClockMethods(cluster.clocks()),
        new MemberConfigurationMethods(cluster.memberConfiguration()));
  }

  /** The history and the restores, which ask the guests' nodes through {@code api}. */
  List<MethodSet> restoreMethods(
      GuestModulesWiring guests, Storages storages, Function<Request, @Nullable Object> api) {
    ConfigRestore restore =
        new ConfigRestore(
            node.tree(),
            node.lock(),
            node.clusterFs()::info,
            new RemoteGuestNodes(api),
            (path, saved, files, sameCluster, notes) ->
                RestoredAccounts.text(
                    new GuestGrants(node.tree()), path, saved, files::read, sameCluster, notes));
    ConfigBackups backups = configBackups(node, storages);
    return List.of(
        new HistoryMethods(node.clusterFs(), node.name(), restore),
        new RestoreMethods(backups.copies(), backups, restore, cluster.rebuild()),
        new GuestRestoreMethods(
            guests.backups.restores.configuration(),
            guests.backups.containerRestores.configuration()));
  }

  static ConfigBackups configBackups(NodeContext node, Storages storages) {
    return new ConfigBackups(
        new ConfigCopies(
            node.settings().state().resolveSibling("pve-cluster/config.db"),
            node.settings().etcPve(),
            node.clusterFs()::info,
            node.clock()),
        storages);
  }

  void start() {
    cluster.start(node.scheduler(), node.cluster());
  }
}
