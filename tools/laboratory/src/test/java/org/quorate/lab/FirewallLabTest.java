package org.quorate.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.quorate.lab.FirewallProbes.ALLOWED;
import static org.quorate.lab.FirewallProbes.FORBIDDEN;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.lab.cluster.FenceDevices;
import org.quorate.lab.demo.HeartbeatContainer;
import org.quorate.lab.demo.HeartbeatGuest;
import org.quorate.lab.network.Namespaces;
import org.quorate.lab.plan.LabNode;
import org.quorate.lab.plan.LabPlan;
import org.quorate.lab.plan.Network;
import org.quorate.lab.process.Command;
import org.quorate.lab.process.Waiting;
import org.quorate.testing.Suite;

/**
 * A VM and a container are probed without interruption while they start, migrate and fail over, on
 * hosts whose own rules drop everything.
 */
@Tag(Suite.FIREWALL_LAB)
class FirewallLabTest {
  @RegisterExtension
  static final TestLab LAB =
      new TestLab("firewall-state", 3, Duration.ofSeconds(120))
          .withContainers()
          .formedFromScratch();

  private static final LabFaults FAULTS = new LabFaults(LAB);
  private static final HaGuest VM = new HaGuest(LAB);
  private static final HeartbeatContainer CONTAINER = new HeartbeatContainer(LAB.plan, LAB.paths);
  private static final LabNode FIRST = new LabNode(1);
  private static final LabNode SECOND = new LabNode(2);
  private static final LabNode THIRD = new LabNode(3);

  private static final String VM_ADDRESS = Network.MANAGEMENT.address(200);
  private static final int ECHO_PORT = 7000;
  private static final int API_PORT = 8006;

  /** Has {@code firewall=1} but no firewall file. It shows that the probes can fail. */
  private static final String UNFILTERED = "tap101i0";

  private static final String DROP_ALL =
      "[OPTIONS]\nenable: 1\npolicy_in: DROP\npolicy_out: DROP\n[RULES]\n";
  private static final String GUEST_RULES =
      DROP_ALL
          + "IN ACCEPT -p udp -dport %d\nIN DROP -p udp -dport %d -log info\n"
              .formatted(ALLOWED, FORBIDDEN);

  /** Longer than a lease, and than the time after which a silent node is fenced. */
  private static final Duration PAST_THE_LEASE = Duration.ofSeconds(40);

  private FirewallProbes probes;

  @TestFactory
  List<DynamicTest> noForbiddenPacketArrives(@TempDir Path directory) throws IOException {
    probes = new FirewallProbes(LAB, directory);
    start();
    return List.of(
        step("hosts that drop everything", this::hostsDropEverything),
        step("log and simulation", this::logAndSimulation),
        step("migration", this::migration),
        step("hotplug", this::hotplug),
        step("restart of the daemons", this::restartOfTheDaemons),
        step("failover with invalid files", this::failoverWithInvalidFiles),
        step("failover past a node without a firewall", this::failoverPastAStoppedFirewall));
  }

  @AfterEach
  void stopProbes() {
    probes.close();
  }

  private DynamicTest step(String name, Executable action) {
    return LAB.step(
        "firewall",
        name,
        () -> true,
        () -> {
          action.execute();
          assertFiltered();
        });
  }

  private void start() throws IOException {
    type(FIRST, "pvesh set /cluster/firewall/options --enable 1");
    HeartbeatGuest open = HeartbeatGuest.ofNode(LAB.plan, LAB.paths, FIRST);
    open.create(FIRST);
    LAB.guest().create(SECOND);
    CONTAINER.create(SECOND);
    LAB.run(
        SECOND,
        "sed",
        "-i",
        "1a /bin/busybox ip link set eth0 up",
        HeartbeatContainer.WITNESS + "/init");
    type(FIRST, "qm set 101 --net0 virtio,bridge=vmbr0,firewall=1");
    type(SECOND, "qm set 100 --net0 virtio,bridge=vmbr0,firewall=1");
    type(SECOND, "pct set 200 --net0 name=eth0,bridge=vmbr0,firewall=1");
    write("200.fw", GUEST_RULES);
    CONTAINER.makeHighlyAvailable(SECOND);
    write("100.fw", GUEST_RULES);
    LAB.guest().makeHighlyAvailable(SECOND);
    open.makeHighlyAvailable(FIRST);
    VM.awaitStartedOn(SECOND);
    probes.awaitArrival(FIRST, UNFILTERED, FORBIDDEN);
    assertFiltered();
  }

  private void hostsDropEverything() throws IOException {
    new FenceDevices(LAB.plan, LAB.paths).awaitVerified();
    var hosts = LAB.hosts();
    String run = LAB.unbrokenRun(SECOND, 100);
    assertThat(accepts(FIRST.address(Network.MANAGEMENT), API_PORT)).isTrue();
    write("cluster.fw", DROP_ALL + "IN DROP\nOUT DROP\n");
    for (LabNode node : LAB.plan.nodes()) {
      LAB.waitFor(
          "a closed API port", node, () -> !accepts(node.address(Network.MANAGEMENT), API_PORT));
      type(node, "conntrack -F"); // nothing may pass only because it was established
    }
    Waiting.pause(PAST_THE_LEASE);
    FAULTS.awaitLinks();
    type(FIRST, "quorate fence test node2");
    assertThat(type(THIRD, "pvesh get /nodes/node2/qemu/100/status/current")).contains("running");
    assertThat(LAB.hosts()).isEqualTo(hosts);
    assertThat(LAB.unbrokenRun(SECOND, 100)).isEqualTo(run);
  }

  private void logAndSimulation() {
    awaitOutput(
        "pvesh get /nodes/node2/qemu/100/firewall/log --output-format json", "DPT=" + FORBIDDEN);
    awaitOutput(
        "pve-firewall simulate --from outside --to vm100 --protocol udp --dport " + FORBIDDEN,
        "IN DROP -p udp");
  }

  /** No rule accepts the connection any more, so it survives only by its state. */
  private void migration() throws IOException {
    write("100.fw", GUEST_RULES + "IN ACCEPT -p tcp -dport " + ECHO_PORT + "\n");
    String serve = "busybox nc -ll -p " + ECHO_PORT + " -e /bin/busybox cat";
    LAB.run(
        SECOND,
        "sh",
        "-ec",
        "(echo sh; sleep 2; echo \"$0\"; sleep 2) | socat - UNIX:/run/qemu-server/100.serial0",
        serve);
    LAB.waitFor("the guest's echo server", SECOND, () -> accepts(VM_ADDRESS, ECHO_PORT));
    try (Socket connection = connect(VM_ADDRESS, ECHO_PORT).orElseThrow()) {
      write("100.fw", GUEST_RULES);
      LAB.waitFor("a closed echo port", SECOND, () -> !accepts(VM_ADDRESS, ECHO_PORT));
      assertEchoes(connection);
      for (LabNode target : List.of(THIRD, SECOND)) {
        move(target);
        assertEchoes(connection);
        assertFiltered();
      }
    }
  }

  private void hotplug() {
    type(SECOND, "qm set 100 --net1 virtio,bridge=vmbr0,firewall=1");
    probes.awaitArrival(SECOND, "tap100i1", ALLOWED);
    type(SECOND, "pct set 200 --net1 name=eth1,bridge=vmbr0,firewall=1");
    type(SECOND, "pct exec 200 -- /bin/busybox ip link set eth1 up");
    probes.awaitArrival(SECOND, "veth200i1", ALLOWED);
  }

  private void restartOfTheDaemons() {
    FAULTS.kill(SECOND, "quorate-api");
    FAULTS.awaitAllMembers();
    FAULTS.whileStopped(SECOND, "quorate-api", this::assertFiltered);
    for (String daemon : List.of("quorate-clusterfs", "quorate-ha", "corosync")) {
      FAULTS.restart(SECOND, daemon);
      FAULTS.awaitAllMembers();
      LAB.awaitNoHolds();
    }
    type(SECOND, "pve-firewall restart");
  }

  private void failoverWithInvalidFiles() throws IOException {
    String cluster = type(FIRST, "cat /etc/pve/firewall/cluster.fw");
    write("100.fw", DROP_ALL + "IN ACCEPT\nIN DORP\n");
    write("cluster.fw", DROP_ALL + "IN ACCEPT\nIN DORP\n");
    awaitOutput("quorate doctor", "100.fw");
    awaitOutput("quorate doctor", "cluster.fw");
    var unused = failOver();
    assertThat(accepts(SECOND.address(Network.MANAGEMENT), API_PORT))
        .as("open after the reboot")
        .isFalse();
    move(SECOND);
    assertFiltered();
    write("100.fw", GUEST_RULES);
    write("cluster.fw", cluster);
  }

  /** The third node has no guest, so HA would prefer it. */
  private void failoverPastAStoppedFirewall() throws IOException {
    type(THIRD, "pve-firewall stop");
    assertThat(failOver()).isEqualTo(FIRST);
    assertThat(CONTAINER.host()).contains(FIRST);
    type(THIRD, "pve-firewall start");
  }

  /** Returns the VM's new node. A crashed host must be fenced, through the others' rules. */
  private LabNode failOver() throws IOException {
    String boot = VM.boot();
    String containerBoot = CONTAINER.awaitBootAfter("");
    FAULTS.crash(SECOND);
    LabNode host = VM.awaitRestart(boot);
    var unused = CONTAINER.awaitBootAfter(containerBoot);
    assertFiltered();
    VM.assertNoForeignWrites();
    FAULTS.rejoin(SECOND);
    probes.watch(SECOND);
    assertThat(VM.ensureRunning()).isEqualTo(host);
    return host;
  }

  private void move(LabNode target) {
    type(FIRST, "ha-manager migrate vm:100 " + target.name());
    type(FIRST, "ha-manager relocate ct:200 " + target.name());
    VM.awaitStartedOn(target);
    awaitOutput("ha-manager status", "ct:200 (" + target.name() + ", started)");
  }

  private void assertFiltered() {
    LAB.waitFor("both guests", FIRST, () -> VM.host().isPresent() && CONTAINER.host().isPresent());
    probes.awaitArrival(VM.host().orElseThrow(), "tap100i0", ALLOWED);
    probes.awaitArrival(CONTAINER.host().orElseThrow(), "veth200i0", ALLOWED);
    probes.assertForbiddenOnlyAt(UNFILTERED);
  }

  private static void assertEchoes(Socket connection) throws IOException {
    connection.setSoTimeout(60_000);
    connection.getOutputStream().write('q');
    assertThat(connection.getInputStream().read()).isEqualTo('q');
  }

  private static Optional<Socket> connect(String address, int port) {
    return Namespaces.inside(
        LabPlan.SWITCH_NAMESPACE,
        () -> {
          Socket socket = new Socket();
          try {
            socket.connect(new InetSocketAddress(address, port), 2000);
            return Optional.of(socket);
          } catch (IOException closed) {
            socket.close();
            return Optional.empty();
          }
        });
  }

  private static boolean accepts(String address, int port) {
    return Command.of(
            "socat", "-u", "/dev/null", "TCP:" + address + ":" + port + ",connect-timeout=2")
        .by(Namespaces.enter(LabPlan.SWITCH_NAMESPACE), "the switch")
        .run()
        .ok();
  }

  /** In place, as an editor does: the file is empty for a moment. */
  private static void write(String file, String text) {
    LAB.shell.command(FIRST, "tee", "/etc/pve/firewall/" + file).reading(text).check();
  }

  private static String type(LabNode node, String line) {
    return LAB.run(node, line.split(" ", -1));
  }

  private static void awaitOutput(String line, String part) {
    LAB.waitFor(
        "'" + part + "' from " + line,
        FIRST,
        () -> LAB.shell.command(FIRST, line.split(" ", -1)).run().out().contains(part));
  }
}
