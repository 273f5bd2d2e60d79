package org.quorate.api.host.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirDeletionStrategy;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.api.TasksAtOnce;
import org.quorate.api.disclosure.InterfacesView;
import org.quorate.api.wiring.GuestModulesWiring;
import org.quorate.guest.StartOptions;
import org.quorate.guest.config.MacAddress;
import org.quorate.guest.firewall.GuestFirewall;
import org.quorate.guest.network.Tap;
import org.quorate.guest.network.Taps;
import org.quorate.guest.settings.GuestSettings;
import org.quorate.host.command.HostPrograms;
import org.quorate.host.network.NetworkFiles;
import org.quorate.host.network.NetworkReload;
import org.quorate.linux.process.Program;
import org.quorate.migration.nodes.ClusterPeers;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.VmId;
import org.quorate.operations.journal.Journal;
import org.quorate.storage.node.Storages;
import org.quorate.testing.Suite;
import org.quorate.tree.Quorum;

/**
 * Real QEMUs stay connected while the real ifupdown2 changes the host's network. {@code
 * bin/test-guest-network} runs this in a machine of its own, whose network and /etc it changes.
 */
@Tag(Suite.GUEST_NETWORK)
class GuestNetworkTest {
  private static final Path NET = Path.of("/sys/class/net");
  private static final Path FILE = Path.of("/etc/network/interfaces");
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final NodeName NODE = new NodeName("node1");
  private static final VmId VM = new VmId(100);
  private static final String AWARE = "\tbridge-vlan-aware yes\n\tbridge-vids 2-100\n";

  /** Without an uplink, which any kernel with bridges can do. */
  private static final String INTERNAL =
      "auto lo\niface lo inet loopback\n\nauto vmbr0\niface vmbr0 inet manual\n\tbridge-ports none\n";

  /** Uses bonds, because only bonds and NICs count as uplinks; no frame leaves the machine. */
  private static final String PLAIN =
      """
      auto lo
      iface lo inet loopback

      auto bond0
      iface bond0 inet manual
      \tbond-slaves dummy0
      \tbond-mode active-backup

      auto bond1
      iface bond1 inet manual
      \tbond-slaves dummy1
      \tbond-mode active-backup

      auto vmbr0
      iface vmbr0 inet manual
      \tbridge-ports bond0
      """;

  @TempDir(deletionStrategy = TempDirDeletionStrategy.IgnoreFailures.class)
  Path dir;

  private final List<String> log = new CopyOnWriteArrayList<>();
  private final Progress task = new TasksAtOnce.Lines(log);
  private GuestModulesWiring guests;

  private static String run(String... argv) throws IOException, InterruptedException {
    Program.Result result = Program.run(List.of(argv), LIMIT);
    assertThat(result.exitCode()).as(result.errors()).isZero();
    return result.output();
  }

  @BeforeEach
  void aHost() throws Exception {
    assumeTrue(Boolean.getBoolean("quorate.test.network"), "see bin/test-guest-network");
    guests =
        GuestModulesWiring.unguarded(
            GuestSettings.of(NODE, dir.resolve("pve"), dir.resolve("run")),
            new Storages(dir.resolve("pve/storage.cfg"), NODE),
            ClusterPeers.ALONE,
            Quorum.of(() -> true));
    Files.writeString(FILE, INTERNAL);
    run("ifreload", "-a");
  }

  @AfterEach
  void nothingIsLeft() throws Exception {
    if (guests != null) {
      for (VmId vmid : guests.vms.driver.runningHere()) {
        guests.vms.driver.stop(vmid, true, Progress.SILENT);
      }
      for (String name : List.of("vmbr0", "vmbr0v50", "bond0.50", "bond1.50")) {
        Program.run(List.of("ip", "link", "delete", "dev", name), LIMIT);
      }
    }
  }

  /** net0 is untagged and has a rate limit, net1 is in VLAN 50. */
  private void startGuest() throws Exception {
    guests.vms.configuration.guestCreation.create(
        VM,
        Map.of(
            "memory",
            "16",
            "kvm",
            "0",
            "freeze",
            "1",
            "net0",
            "virtio,bridge=vmbr0,rate=1",
            "net1",
            "virtio,bridge=vmbr0,tag=50"),
        Progress.SILENT);
    guests.vms.driver.start(VM, StartOptions.DEFAULT, Progress.SILENT);
    repair();
  }

  private void repair() throws IOException, InterruptedException {
    guests.nics.repair(task);
  }

  /** Through the API. */
  private void apply(String text) throws Exception {
    NetworkFiles files = new NetworkFiles(Path.of("/"));
    files.prepare(text);
    new NetworkReload(
            Path.of("/"),
            files,
            new HostPrograms(),
            Set::of,
            Duration.ZERO,
            lines -> repair(),
            Journal.in(dir))
        .run(task, InterfacesView::text);
  }

  private static String master(String name) throws IOException {
    Path link = NET.resolve(name).resolve("master");
    boolean up =
        (Integer.decode(Files.readString(NET.resolve(name).resolve("flags")).strip()) & 1) == 1;
    return up && Files.exists(link) ? link.toRealPath().getFileName().toString() : "unplugged";
  }

  private void assertConnected(boolean aware, String uplink) throws Exception {
    assertThat(log).noneMatch(line -> line.startsWith("WARN"));
    assertThat(master("tap100i0")).isEqualTo("vmbr0");
    assertThat(run("tc", "qdisc", "show", "dev", "tap100i0")).contains("tbf", "ingress");
    assertThat(master("tap100i1")).isEqualTo(aware ? "vmbr0" : "vmbr0v50");
    if (aware) {
      assertThat(run("bridge", "vlan", "show", "dev", "tap100i1").strip())
          .matches("(?s)port[^\n]*\ntap100i1 +50 PVID Egress Untagged");
      assertThat(run("bridge", "vlan", "show", "dev", "tap100i0")).contains("4094");
      assertThat(NET.resolve(uplink + ".50")).doesNotExist();
    } else {

      assertThat(run("ip", "-6", "address", "show", "dev", "vmbr0v50")).isEmpty();
      if (!uplink.isEmpty()) {
        assertThat(master(uplink + ".50")).isEqualTo("vmbr0v50");
        assertThat(run("ip", "-6", "address", "show", "dev", uplink + ".50")).isEmpty();
      }
    }
    assertThat(run("ip", "-6", "address", "show", "dev", "tap100i0")).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void everyWayToReloadLeavesTheGuestConnected(boolean aware) throws Exception {
    reloadInEveryWay(aware ? PLAIN + AWARE : PLAIN, aware, "bond0");
  }

  @Test
  void soItDoesOnABridgeWithoutAnUplink() throws Exception {
    reloadInEveryWay(INTERNAL, false, "");
  }

  private void reloadInEveryWay(String text, boolean aware, String uplink) throws Exception {
    Files.writeString(FILE, text);
    run("ifreload", "-a");
    startGuest();
    assertConnected(aware, uplink);

    run("ifreload", "-a"); // by hand, of a file that was never applied through the API
    assertThat(master("tap100i0")).isEqualTo("unplugged");
    repair();
    assertConnected(aware, uplink);

    log.clear();
    apply(text);
    run("ifreload", "-a");
    assertConnected(aware, uplink);
    assertThat(log).noneMatch(line -> line.contains("again")); // it was never unplugged

    run("ifdown", "-a"); // as 'systemctl restart networking'
    run("ifup", "-a");
    repair();
    assertConnected(aware, uplink);
  }

  @Test
  void theGuestFollowsANewUplinkAndStaysInItsVlanWhenTheBridgeChangesItsKind() throws Exception {
    apply(PLAIN);
    startGuest();
    String moved = PLAIN.replace("bridge-ports bond0", "bridge-ports bond1");
    apply(moved);
    assertConnected(false, "bond1");
    assertThat(NET.resolve("bond0.50")).doesNotExist();
    apply(moved + AWARE);
    assertConnected(true, "bond1");
    assertThat(NET.resolve("vmbr0v50")).doesNotExist();
    apply(moved + "\tbridge-vlan-aware no\n");
    assertConnected(false, "bond1");
  }

  @Test
  void cardsOfOneVlanCanBeMadeAtOnce() throws Exception {
    List<Callable<Boolean>> starts = new ArrayList<>();
    Taps taps = new Taps(dir, GuestFirewall.NONE);
    for (int index = 0; index < 4; index++) {
      Tap tap =
          new Tap(
              "tap200i" + index,
              "vmbr0",
              new MacAddress("FE:24:11:00:00:0" + index),
              OptionalInt.of(1500),
              false,
              OptionalInt.of(50),
              "",
              false,
              0,
              new VmId(200),
              Optional.empty());
      starts.add(() -> {
        taps.attach(tap);
        return master(tap.name()).equals("vmbr0v50");
      });
    }
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      for (Future<Boolean> start : threads.invokeAll(starts)) {
        assertThat(start.get()).isTrue();
      }
    } finally {
      taps.detachAll(new VmId(200));
    }
  }

  @Test
  void aVlanBridgeWithAnAddressOfTheHostKeepsIt() throws Exception {
    run("ip", "link", "add", "name", "vmbr0v50", "type", "bridge");
    run("ip", "address", "add", "2001:db8::1/64", "dev", "vmbr0v50", "nodad");
    startGuest();
    assertThat(run("ip", "-6", "address", "show", "dev", "vmbr0v50")).contains("2001:db8::1");
  }

  @Test
  void anAddressEndsTheIsolationOfAVlanBridge() throws Exception {
    startGuest();
    Path arp = Path.of("/proc/sys/net/ipv4/conf/vmbr0v50/arp_ignore");
    assertThat(Files.readAllLines(arp)).containsExactly("8");
    run("ip", "address", "add", "192.0.2.1/24", "dev", "vmbr0v50");
    repair();
    assertThat(Files.readAllLines(arp)).containsExactly("0");
    run("ip", "address", "add", "2001:db8::1/64", "dev", "vmbr0v50", "nodad");
  }
}
