package org.quorate.api.daemon;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.quorate.access.pool.GuestPools;
import org.quorate.api.MethodSet;
import org.quorate.api.console.ConsoleTickets;
import org.quorate.api.guests.GuestRegistrations;
import org.quorate.api.guests.RemovalWiring;
import org.quorate.api.lxc.ContainerMethodsWiring;
import org.quorate.api.lxcnodes.ContainerTargetMethods;
import org.quorate.api.qemu.ConsoleMethods;
import org.quorate.api.qemu.MigrationCluster;
import org.quorate.api.qemu.VmMethodsWiring;
import org.quorate.api.wiring.GuestModulesWiring;
import org.quorate.cluster.status.GuestConfigs;
import org.quorate.cluster.status.StartQuorum;
import org.quorate.clusterfs.client.ClusterFsClient;
import org.quorate.guest.Guards;
import org.quorate.guest.settings.GuestSettings;
import org.quorate.ha.manage.commands.HaGuestRules;
import org.quorate.ha.manage.commands.HaRequests;
import org.quorate.ha.watchdog.Protection;
import org.quorate.linux.kernel.SystemCalls;
import org.quorate.model.GuestType;
import org.quorate.model.ServiceId;
import org.quorate.model.VmId;
import org.quorate.operations.schedule.Scheduler;
import org.quorate.storage.node.Storages;
import org.quorate.tree.identity.RulesOwner;
import org.quorate.tree.remote.StartGate;
import org.quorate.vm.files.VmConfigStore;
import org.quorate.vm.watch.AutoBallooning;
import org.quorate.vm.watch.CrashReporter;
import org.quorate.vm.watch.HoldWatch;
import org.quorate.vm.watch.MisplacedGuestAlarm;
import org.quorate.vm.watch.NicWatch;
import org.quorate.vm.watch.PauseReporter;

/** Builds the guests of this node, their methods and their scheduled checks. */
final class GuestWiring {
  /** quorate-clusterfs answers within milliseconds; if it does not, a start should fail early. */
  private static final Duration QUORUM_LIMIT = Duration.ofSeconds(5);

  private final NodeContext node;
  private final GuestSettings settings;
  private final GuestModulesWiring guests;

  GuestWiring(
      NodeContext node,
      Storages storages,
      HaRequests ha,
      StartGate claims,
      FirewallWiring firewall) {
    this.node = node;
    ApiSettings api = node.settings();
    StartQuorum quorum =
        new StartQuorum(
            new ClusterFsClient(api.clusterFsSocket(), QUORUM_LIMIT), node.cluster(), api.etcPve());
    settings = GuestSettings.of(node.name(), api.etcPve(), api.run()).withState(api.state());
    Guards guards =
        new Guards(
            (type, vmid) -> new HaGuestRules(type, ha).requireMayStartHere(vmid, protectedHere()),
            claims,
            firewall.forGuests());
    guests =
        new GuestModulesWiring(
            settings,
            new VmConfigStore(settings.nodes(), settings.node()),
            storages,
            new MigrationCluster(
                node.cluster(),
                node.https(),
                quorum,
                node.https().streams(),
                node.https().routes()),
            quorum,
            node.journal(),
            guards,
            firewall.connections());
    guests
        .vms
        .runtime
        .processes
        .crashes()
        .reportTo(new CrashReporter(node.tasks(), node.clusterLog()::error));
    new RemovalWiring(guests, ha, new GuestRegistrations(node.tree(), node.lock())).register();
  }

  GuestModulesWiring guests() {
    return guests;
  }

  GuestSettings settings() {
    return settings;
  }

  /** This node's options in /etc/pve. */
  Path nodeConfig() {
    return settings.nodes().resolve(node.name().value()).resolve("config");
  }

  /** Records the permissions and firewall rules that guests got from 0.4.0, or in an editor. */
  private void recordGrants() throws IOException {
    if (guests.vms.runtime.ownership.isPresent()) {
      GuestPools pools = new GuestPools(node.tree(), node.lock());
      List<VmId> local = new ArrayList<>(guests.vms.runtime.store.local());
      local.addAll(guests.containers.store.local());
      pools.recordGrants(local);
      for (VmId vmid : local) {
        new RulesOwner(node.tree().root(), vmid).record();
      }
    }
  }

  private Predicate<ServiceId> protectedHere() {
    return new Protection(node.runDirectory(), SystemCalls::bootMs)::covers;
  }

  List<MethodSet> methods(HaRequests ha, GuestConfigs configs, ConsoleTickets consoles) {
    return List.of(
        new VmMethodsWiring(
            guests,
            ha,
            protectedHere(),
            configs::datacenterCfg,
            new GuestRegistrations(node.tree(), node.lock())),
        new ContainerMethodsWiring(
            guests,
            ha,
            configs::datacenterCfg,
            new GuestRegistrations(node.tree(), node.lock()),
            consoles),
        new ContainerTargetMethods(
            guests.migration.replicating.containerReceiver, guests.containers.run.startCheck),
        new ConsoleMethods(
            guests.vms.consoles, guests.vms.driver, guests.vms.runtime.misplacedGuests, consoles));
  }

  /**
   * @param statusChanged publishes this node's status
   */
  void schedule(Runnable statusChanged) {
    Scheduler scheduler = node.scheduler();
    ClusterLog log = node.clusterLog();
    new GuestRegistrations(node.tree(), node.lock())
        .registerRecovery(node.journal(), guests.vms.clones, guests.containers.clones);
    scheduler.after("guest-grants", Duration.ofMinutes(1), Duration.ofHours(1), this::recordGrants);
    new MisplacedGuestAlarm(GuestType.VM, node.name(), log::error)
        .watch(scheduler, guests.vms.runtime.misplacedGuests::find);
    new MisplacedGuestAlarm(GuestType.CONTAINER, node.name(), log::error)
        .watch(scheduler, guests.containers.run.misplaced::find);
    AutoBallooning.watch(scheduler, guests.vms.monitoring.machineControl, nodeConfig());
    guests.vms.configuration.deviceWatch.start(scheduler, log::error);
    new NicWatch(log::error).watch(scheduler, guests.nics);
    new HoldWatch(settings, guests.vms.runtime.store, guests.vms.monitoring.guestAgents)
        .watch(scheduler, statusChanged);
    new PauseReporter(log::error, log::info)
        .watch(scheduler, guests.vms.monitoring.pauseTracker, statusChanged);
  }
}
