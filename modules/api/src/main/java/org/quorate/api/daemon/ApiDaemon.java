package org.quorate.api.daemon;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.logging.Level;
import org.jspecify.annotations.Nullable;
import org.quorate.access.store.AccessStore;
import org.quorate.access.users.Roles;
import org.quorate.api.Dispatcher;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.MethodTable;
import org.quorate.api.Request;
import org.quorate.api.bulk.BatchMethods;
import org.quorate.api.ceph.CephDelegation;
import org.quorate.api.console.ConsoleTickets;
import org.quorate.api.guests.BelongingWarnings;
import org.quorate.api.local.CommandLines;
import org.quorate.api.local.LocalServer;
import org.quorate.api.overview.NoticeMethods;
import org.quorate.api.overview.RemovalWarnings;
import org.quorate.api.overview.SettingWarnings;
import org.quorate.api.qemu.MigrationObstacles;
import org.quorate.api.qemu.PublishedMachines;
import org.quorate.api.reserve.ReserveQuotas;
import org.quorate.api.tasks.OperationMethods;
import org.quorate.api.tasks.TaskMethods;
import org.quorate.api.unsupported.SdnMethods;
import org.quorate.api.unsupported.SubscriptionMethods;
import org.quorate.api.update.RemoteNodes;
import org.quorate.api.wiring.GuestModulesWiring;
import org.quorate.cluster.status.GuestConfigs;
import org.quorate.cluster.status.StatusPublisher;
import org.quorate.cluster.unsupported.UnsupportedSettings;
import org.quorate.clusterfs.client.ClusterEvent;
import org.quorate.clusterfs.client.Watch;
import org.quorate.guest.RecoveryListener;
import org.quorate.ha.manage.live.Evacuation;
import org.quorate.health.checks.CephCheck;
import org.quorate.health.node.ReplicationJobState;
import org.quorate.health.service.HealthModule;
import org.quorate.health.settings.SettingsAudit;
import org.quorate.linux.service.HeapTrimmer;
import org.quorate.linux.service.ServiceManager;
import org.quorate.model.GuestType;
import org.quorate.model.InvalidInput;
import org.quorate.model.io.ErrorText;
import org.quorate.storage.node.BackupInventory;
import org.quorate.update.leader.UpdateContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The daemon quorate-api. */
public final class ApiDaemon implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ApiDaemon.class);

  /**
   * The changes that {@link #onEvent} needs at once: permissions, keys, firewall rules and this
   * node's guests.
   */
  private static final List<String> URGENT =
      List.of("*.cfg", "priv/*.json", "*.pem", "*.key", "*.fw", "local/*.conf", "remote-guests/*");

  /** Helidon logs through java.util.logging; a logger without a reference loses its level. */
  private static final java.util.logging.Logger HELIDON =
      java.util.logging.Logger.getLogger("io.helidon");

  /** Longer than the pauses within a burst of requests. */
  private static final Duration HEAP_CALM = Duration.ofSeconds(20);

  private final HealthWiring health;
  private final ConsoleTickets consoles = new ConsoleTickets(System::nanoTime);
  private final NodeContext node;
  private final AccessWiring access;
  private final StorageWiring storage;
  private final FirewallWiring firewall;
  private final MetricsWiring metrics;
  private final RemoteWiring remote;
  private final MigrationObstacles migrationObstacles;
  private final MethodTable table;
  private final Dispatcher dispatcher;
  private final StatusPublisher publisher;
  private final Watch watch;
  private final LocalServer local;

  /** Starts everything but HTTPS, which {@link #serve} opens when there are keys. */
  public ApiDaemon(ApiSettings settings) throws IOException {
    AtomicReference<@Nullable StatusPublisher> publishing = new AtomicReference<>();
    node = NodeContext.open(settings, () -> wake(publishing.get()));
    GuestConfigs configs = new GuestConfigs(node.tree().withOwnQueue());

    // The capabilities, each after those that it uses.
    access = new AccessWiring(node);
    storage = new StorageWiring(node, configs);
    firewall = new FirewallWiring(node);
    HaWiring ha =
        new HaWiring(
            settings,
            node.tree().withOwnQueue(),
            node.clusterFs(),
            node.cluster(),
            this::migrationObstacles);
    ClaimGateWiring claims = new ClaimGateWiring(node);
    GuestWiring guest =
        new GuestWiring(node, storage.storages(), ha.requests(), claims.gate, firewall);
    GuestModulesWiring guests = guest.guests();
    HostWiring host = new HostWiring(node, guests);
    ClusterWiring cluster = new ClusterWiring(node, configs, access.users());
    AcmeWiring acme = new AcmeWiring(node, cluster.module().certificates());
    firewall.firewall().onLoaded(acme::rulesLoaded);
    metrics = new MetricsWiring(node, guests, cluster.resources(), host.status());
    PublishedMachines machines = new PublishedMachines(node.cluster());
    migrationObstacles =
        new MigrationObstacles(
            guests.migration.migrationPreconditions,
            guests.migration.containerMigration.conditions(),
            machines);
    ReplicationWiring replication = new ReplicationWiring(node, guests, configs, ha);
    remote =
        new RemoteWiring(
            new RemoteWiring.Context(node, access, storage, guest, claims, ha, this::dispatch));
    SettingsAudit audit = new SettingsAudit(node.tree(), configs, Roles.BUILT_IN.keySet());
    CephDelegation ceph = new CephDelegation(storage.ceph(), () -> node.cluster().info().storing());
    health =
        new HealthWiring(
            node,
            new HealthModule.Sources(
                cluster.resources(),
                ha.files(),
                ha::statusRows,
                ha::capacity,
                cluster.clocks()::offsets,
                CephCheck.of(storage.ceph(), () -> ceph.status(node.https())),
                () -> BackupWiring.coverage(node, access.users()),
                new BackupInventory(storage.storages(), node.name())::list,
                () -> ReplicationJobState.summarize(replication.rows()),
                remote.syncs()::rows,
                new NoticeMethods(ha.files())::all,
                () -> HealthWiring.ownFileNotices(node, storage.storages()),
                audit,
                remote::offsiteCopies,
                remote.plans()::statuses,
                HealthWiring.addresses(access.users())));
    BackupWiring backup =
        new BackupWiring(
            node,
            guests,
            storage.storages(),
            access.users(),
            ha.requests(),
            health.module()::backupFinished,
            health.module().cluster().datastores()::writers);
    DatastoreWiring datastores =
        new DatastoreWiring(node, storage.storages(), health.module().cluster());
    UpdateWiring update =
        new UpdateWiring(
            node,
            guests,
            health.module(),
            new UpdateContext(
                node.name(),
                health.module().cluster(),
                health.module().monitor(),
                new RemoteNodes(this::dispatch),
                ha.requests(),
                ha.evacuation(),
                storage.ceph()));
    ValidationWiring validation =
        new ValidationWiring(node, ha.files(), storage.storages(), guests, this::dispatch);
    BulkWiring bulk = new BulkWiring(node, guest, configs, ha.requests(), host.commands());

    List<MethodSet> methods = new ArrayList<>(host.methods(consoles));
    methods.add(new BatchMethods(this::table));
    methods.add(new TaskMethods(node.tasks()));
    methods.add(new OperationMethods(node.journal(), node.scheduler(), node.tasks()));
    methods.addAll(storage.methods(guests));
    methods.addAll(cluster.methods());
    methods.addAll(acme.methods());
    methods.add(new RenameWiring(node, guests).methods(cluster.module(), host.commands()));
    methods.addAll(metrics.methods(health.module().monitor()::recordScrape));
    methods.addAll(cluster.restoreMethods(guests, storage.storages(), this::dispatch));
    methods.addAll(access.methods(cluster.resources(), consoles));
    methods.add(
        new NoticeMethods(ha.files(), health.module()::nodeNotices, () -> audit.all().lasting()));
    UnsupportedSettings unsupported = new UnsupportedSettings(node.tree());
    methods.addAll(List.of(new SdnMethods(unsupported), new SubscriptionMethods()));

    methods.addAll(health.methods(cluster.clocks()));
    methods.addAll(update.methods());
    methods.add(validation.methods());
    methods.add(firewall.methods());
    methods.addAll(ha.methods(storage.cephSafety()::withoutNode, this::dispatch));
    methods.addAll(guest.methods(ha.requests(), configs, consoles));
    methods.addAll(backup.methods(cluster.resources(), configs, this::dispatch));
    methods.add(datastores.methods());
    methods.addAll(replication.methods());
    methods.addAll(remote.methods());
    methods.addAll(bulk.methods(this::dispatch));
    table =
        new MethodTable(
            methods,
            access.users(),
            new ReserveQuotas(node.tree()),
            new SettingWarnings(audit)
                .and(new RemovalWarnings(node.tree()))
                .and(new BelongingWarnings(node.tree(), node.name(), guests.drivers())));
    dispatcher =
        new Dispatcher(
            node.name(), table, node.tasks(), node.https(), node.clusterFs()::onBehalf, ceph);

    // Background work. It may dispatch requests, so it starts last.
    firewall.schedule();
    RecoveryListener findings = node.tasks()::found;
    LocalGuestsWiring localGuests =
        new LocalGuestsWiring(
            guests, findings.logging(node.clusterLog()::warning, node.clusterLog()::error));
    NodeState state = new NodeState(host.status(), storage.status(), node.tasks(), metrics.store());
    publisher =
        new StatusPublisher(
            node.scheduler(),
            node.clusterFs(),
            state.with(
                new LocalGuestStates(guests.drivers(), metrics.store()),
                () ->
                    metrics.hasEnabledServer() || health.module().monitor().wasScrapedRecently()));
    publishing.set(publisher);
    localGuests.recoverWhenMounted(
        node.scheduler(), settings.etcPve(), backup::registerRestartRecovery);
    localGuests.rehearseForFailover(
        node.scheduler(), node.tree(), node.runDirectory().resolve("rehearsal"));
    bulk.schedule(update::isEmptied);
    node.journal().start(node.scheduler());
    access.schedule();
    acme.schedule(health.module().queue());
    metrics.schedule();
    replication.schedule();
    validation.schedule();
    remote.schedule();
    ha.scheduleRearming(node.scheduler(), node.members()::isFirst);
    backup.schedule(this::dispatch);
    datastores.schedule(guests.backups.liveRestores);
    health.module().schedule(node.scheduler(), publisher::awaitFirst);
    Consumer<ClusterEvent> updates = update.schedule();
    machines.schedule(
        node.scheduler(),
        node.name(),
        guests.migration.migrationPreconditions.arrivals(),
        node.clusterFs()::statusSet);
    guest.schedule(publisher::wake);
    Consumer<ClusterEvent> enrolment = ha.scheduleEnrolment(node, guests);
    watch =
        node.clusterFs()
            .watch(
                URGENT,
                event -> {
                  onEvent(event);
                  firewall.see(event);
                  remote.see(event);
                  cluster.changes().see(event);
                  enrolment.accept(event);
                  updates.accept(event);
                });
    cluster.start();
    cluster.clocks().schedule(node.scheduler(), health.clockHints());
    storage.start();
    local =
        LocalServer.start(
            settings.localSocket(), ownUid(), node.name(), table, dispatcher, commands());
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
    node.https().keepOpen(() -> dispatcher, access.sessions(), consoles, remote.tunnels());
  }

  HttpsEndpoint https() {
    return node.https();
  }

  MethodTable table() {
    return table;
  }

  /** HA asks the guests' modules, which are built after it because each start asks HA. */
  private Evacuation.Obstacles migrationObstacles() {
    return migrationObstacles;
  }

  private @Nullable Object dispatch(Request request) {
    return dispatcher.answer(request);
  }

  /** The daemon's methods, for documentation and tests. */
  public List<Method> methods() {
    return table.methods();
  }

  /** The port of HTTPS once it is open. */
  public Optional<Integer> port() {
    return node.https().port();
  }

  private void onEvent(ClusterEvent event) {
    AccessStore users = access.users();
    HttpsEndpoint https = node.https();
    node.cluster().see(event);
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
        if (GuestType.isConfigOf(node.name(), path)) {
          publisher.wake(); // a guest that migrates here counts as stopped until it is published
        }
        if (path.isEmpty()
            || path.endsWith(".pem")
            || path.endsWith(".pub")
            || path.endsWith(".key")) {
          https.look();
        }
      }
      case ClusterEvent.Info(var info) -> {
        https.membership(info);
        https.look();
      }
      case ClusterEvent.Lost(String reason) ->
          LOG.info("quorate-clusterfs is unavailable: {}", reason);
    }
  }

  /** The first tasks may start before the publisher exists. */
  private static void wake(@Nullable StatusPublisher publisher) {
    if (publisher != null) {
      publisher.wake();
    }
  }

  private static CommandLines commands() {
    return ServiceLoader.load(CommandLines.class)
        .findFirst()
        .orElse((argv, session) -> {
          session.err().println("quorate-api was started without its commands (cli.jar)");
          return 255;
        });
  }

  @Override
  public void close() throws IOException {
    node.scheduler().close();
    node.journal().close();
    health.close();
    remote.close();
    watch.close();
    firewall.close();
    metrics.close();
    local.close();
    node.https().close();
  }

  /** Runs the daemon; exit code 1 with one sentence when it cannot start. */
  @SuppressWarnings("SystemOut")
  public static void main(String[] arguments) {
    HELIDON.setLevel(Level.WARNING);
    try (var _ = HeapTrimmer.start(HEAP_CALM)) {
      ApiDaemon daemon = new ApiDaemon(ApiSettings.of(ApiSettings.hostName(), System.getenv()));
      Runtime.getRuntime().addShutdownHook(new Thread(() -> end(daemon), "shutdown"));
      ServiceManager
          .ready(); // commands are accepted; HTTPS follows when /etc/pve provides a certificate
      daemon.serve();
    } catch (InterruptedException stop) {
      System.exit(0);
    } catch (IOException | InvalidInput cannotStart) {
      System.err.println("quorate-api: " + ErrorText.describe(cannotStart));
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
