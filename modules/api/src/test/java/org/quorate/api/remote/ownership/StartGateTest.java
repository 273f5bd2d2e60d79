package org.quorate.api.remote.ownership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.api.TasksAtOnce;
import org.quorate.api.wiring.GuestModulesWiring;
import org.quorate.guest.GuardedStart.HaRule;
import org.quorate.guest.Guards;
import org.quorate.guest.GuestDriver;
import org.quorate.guest.ShutdownOptions;
import org.quorate.guest.StartObstacle;
import org.quorate.guest.StartOptions;
import org.quorate.guest.bulk.action.BootStart;
import org.quorate.guest.bulk.action.BulkActions;
import org.quorate.guest.bulk.action.HaControl;
import org.quorate.guest.firewall.GuestConnections;
import org.quorate.guest.firewall.GuestFirewall;
import org.quorate.guest.settings.GuestSettings;
import org.quorate.migration.nodes.ClusterPeers;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.VmId;
import org.quorate.operations.schedule.Scheduler;
import org.quorate.storage.node.Storages;
import org.quorate.tree.Quorum;
import org.quorate.tree.remote.StartGate;
import org.quorate.vm.files.VmConfigStore;

/** A VM and a container whose claims do not let them start. */
class StartGateTest {
  private static final NodeName NODE = new NodeName("node1");
  private static final VmId VM = new VmId(100);
  private static final VmId CT = new VmId(200);

  @TempDir Path directory;

  private final List<String> log = new CopyOnWriteArrayList<>();
  private volatile Optional<StartGate.Closed> closed = closed(false);
  private GuestModulesWiring guests;
  private Map<VmId, GuestDriver> drivers;

  private static Optional<StartGate.Closed> closed(boolean away) {
    return Optional.of(new StartGate.Closed(away, Message.verbatim(away ? "away" : "unconfirmed")));
  }

  @BeforeEach
  void twoGuests() throws Exception {
    Path pve = directory.resolve("pve");
    for (String file : List.of("qemu-server/100.conf", "lxc/200.conf")) {
      Path config = pve.resolve("nodes/node1/" + file);
      Files.createDirectories(config.getParent());
      Files.writeString(config, "memory: 16\nonboot: 1\n");
    }
    GuestSettings settings = GuestSettings.of(NODE, pve, directory.resolve("run"));
    guests =
        new GuestModulesWiring(
            settings,
            new VmConfigStore(settings.nodes(), settings.node()),
            new Storages(Files.writeString(pve.resolve("storage.cfg"), ""), NODE),
            ClusterPeers.ALONE,
            Quorum.of(() -> true),
            settings.openJournal(),
            new Guards(HaRule.NONE, _ -> closed, GuestFirewall.NONE),
            GuestConnections.NONE);

    drivers = Map.of(VM, guests.vms.driver, CT, guests.containers.driver);
  }

  @Test
  void noOptionBypassesItAndEveryCheckNamesIt() throws Exception {
    for (VmId vmid : drivers.keySet()) {
      GuestDriver driver = drivers.get(vmid);
      for (StartOptions options :
          List.of(new StartOptions(true, false, false), StartOptions.REPEATED_FAILOVER)) {
        assertThatThrownBy(() -> driver.start(vmid, options, new TasksAtOnce.Lines(log)))
            .hasMessage("cannot start " + driver.type().label(vmid) + ": unconfirmed");
      }
      assertThat(driver.startObstacles(vmid).getFirst().kind()).isEqualTo(StartObstacle.Kind.CLAIM);
      assertThat(driver.unfinishedOperations(vmid)).hasSize(1);
    }
    assertThatThrownBy(() -> guests.containers.driver.resume(CT))
        .hasMessage("cannot resume guest 200: unconfirmed");
  }

  @Test
  void noGuestIsShutDownForARestart() {
    ShutdownOptions restart = new ShutdownOptions(Duration.ZERO, true, true, true);
    drivers.forEach((vmid, driver) ->
        assertThatThrownBy(() -> driver.shutdown(vmid, restart, new TasksAtOnce.Lines(log)))
            .hasMessage(
                "cannot stop guest %s, because it could not start again: unconfirmed", vmid));
  }

  @Test
  void anotherNodeDoesNotOfferAStartTheMomentTheGateOpens() throws Exception {
    var claims = guests.vms.runtime.ownership.claims();
    assertThat(claims.obstacle(VM, false)).isPresent();

    closed = Optional.empty();

    assertThat(claims.obstacle(VM, false)).isPresent();
    assertThat(claims.obstacle(VM, true)).isEmpty();
  }

  @Test
  void onbootWaitsForTheConfirmationAndSkipsAGuestThatIsAway() throws Exception {
    HaControl noHa =
        (HaControl)
            Proxy.newProxyInstance(
                HaControl.class.getClassLoader(),
                new Class<?>[] {HaControl.class},
                (_, method, _) ->
                    method.getReturnType() == boolean.class ? false : Optional.empty());
    BulkActions bulk =
        new BulkActions(
            List.copyOf(drivers.values()),
            Map.of(),
            guests.vms.runtime.ownership,
            noHa,
            () -> "",
            2);
    Path boot = directory.resolve("boot");
    try (Scheduler scheduler = new Scheduler(InstantSource.system())) {
      new BootStart(
              bulk,
              guests.shared.bootQueue,
              boot,
              boot.resolve("locks"),
              boot.resolve("config"),
              log::add)
          .schedule(scheduler, new TasksAtOnce(NODE, log));
      await().until(() -> log.toString().contains("VM 100: waiting to start: unconfirmed"));
      closed = closed(true);
      await().until(() -> log.stream().anyMatch(line -> line.startsWith("TASK ")));
    }

    assertThat(log)
        .contains("TASK OK")
        .anyMatch(line -> line.startsWith("VM 100: not started: away"))
        .anyMatch(line -> line.startsWith("CT 200: not started: away"));
  }
}
