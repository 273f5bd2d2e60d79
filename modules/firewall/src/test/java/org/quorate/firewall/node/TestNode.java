package org.quorate.firewall.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;
import org.quorate.firewall.log.FirewallLog;
import org.quorate.firewall.rules.AddressRange;
import org.quorate.firewall.rules.AddressSet;
import org.quorate.firewall.rules.Direction;
import org.quorate.firewall.rules.GuestInterface;
import org.quorate.firewall.rules.PortRange;
import org.quorate.firewall.rules.RequiredTraffic;
import org.quorate.firewall.rules.Service;
import org.quorate.model.GuestType;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.VmId;
import org.quorate.model.config.PropertyString;
import org.quorate.operations.schedule.Scheduler;
import org.quorate.tree.Quorum;
import org.quorate.tree.Tree;

/** A node's firewall on an ordinary directory, with its jobs and a clock that the test advances. */
final class TestNode implements FirewallCluster, AutoCloseable {
  final NodeName name;
  final Path root;
  final FakeKernel kernel = new FakeKernel();
  final AtomicLong nanos = new AtomicLong();
  private final Tree tree;
  volatile Quorum.State quorum = Quorum.State.PRESENT;
  volatile String peer = "10.0.0.2";
  volatile boolean upgradingPeer;
  volatile boolean guestsRun;
  volatile FirewallReport report;
  volatile CountDownLatch answers = new CountDownLatch(0);
  Duration waitLimit = FirewallSettings.WAIT_LIMIT;
  NodeFirewall firewall;
  private Scheduler scheduler;

  TestNode(String name, Path directory, Tree tree) throws IOException {
    this.name = new NodeName(name);
    this.tree = tree;
    root = directory.resolve(name);
    Files.createDirectories(root.resolve("net"));
  }

  TestNode start() throws Exception {
    return start(kernel);
  }

  /** Starts or restarts the daemon. */
  TestNode start(FirewallKernel tables) throws Exception {
    close();
    firewall =
        new NodeFirewall(
            new FirewallSettings(
                name,
                root.resolve("var/lib/quorate"),
                root.resolve("run/quorate"),
                root.resolve("net"),
                waitLimit),
            tree,
            this,
            tables,
            new FirewallLog(root),
            nanos::get);
    storeMetrics();
    scheduler = new Scheduler(InstantSource.system());
    firewall.schedule(scheduler);
    sync();
    return this;
  }

  /** As every release does after its start. */
  TestNode storeMetrics() throws IOException {
    Files.createDirectories(root.resolve("var/lib/quorate/rrd"));
    return this;
  }

  void powerOff() throws Exception {
    close();
    kernel.flush();
    Files.move(root.resolve("run"), Files.createTempDirectory(root, "boot").resolve("run"));
  }

  /** Waits for a round, and for what it saves. */
  FirewallStatus sync() throws InterruptedException {
    FirewallStatus status = firewall.status();
    firewall.saver().changed();
    firewall.saver().run(status.state() != FirewallStatus.State.UNKNOWN);
    return status;
  }

  FirewallStatus pass(Duration time) throws InterruptedException {
    nanos.addAndGet(time.toNanos());
    return sync();
  }

  void plug(String port) throws IOException {
    Files.createFile(root.resolve("net").resolve(port));
  }

  void unplug(String port) throws IOException {
    Files.delete(root.resolve("net").resolve(port));
  }

  /** The TCP ports in the kernel's rules for a guest. */
  List<Integer> open(int vmid) {
    return kernel.rules.guests().stream()
        .filter(guest -> guest.vmid().value() == vmid)
        .flatMap(guest -> FakeKernel.open(guest.rules()).stream())
        .toList();
  }

  List<Integer> openOnHost() {
    return FakeKernel.open(kernel.rules.host().orElseThrow().rules());
  }

  List<String> ports() {
    return kernel.rules.guests().stream()
        .flatMap(guest -> guest.ports().stream())
        .map(port -> port.device().port())
        .toList();
  }

  /** Ends before the jobs' own intervals of a minute and more could make it true. */
  static void eventually(Callable<Boolean> condition) throws Exception {
    for (int attempt = 0; !condition.call(); attempt++) {
      assertThat(attempt).as("the condition became true").isLessThan(3000);
      Thread.sleep(10);
    }
  }

  @Override
  public Quorum.View quorum() {
    try {
      answers.await();
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    }
    return new Quorum.View(quorum, Message.verbatim("not mounted"));
  }

  @Override
  public Optional<AddressSet> network(NodeName node) {
    return Optional.of(addresses("10.0.0.0/24"));
  }

  @Override
  public List<RequiredTraffic> required(NodeName node) {
    return List.of(
        new RequiredTraffic(
            "Corosync link 0",
            Direction.IN,
            addresses(peer),
            new Service(
                Service.UDP,
                List.of(),
                List.of(PortRange.of(6000)),
                OptionalInt.empty(),
                OptionalInt.empty()),
            true));
  }

  private static AddressSet addresses(String range) {
    return AddressSet.of(List.of(AddressRange.parse(range).orElseThrow()));
  }

  @Override
  public boolean hasUpgradingPeer() {
    return upgradingPeer;
  }

  @Override
  public Optional<GuestInterface> device(GuestType type, VmId vmid, int index, String value) {
    PropertyString device = PropertyString.parse(value, "model");
    return device
        .get("firewall")
        .filter(flag -> flag.equals("1") && value.startsWith("virtio")) // the others have no bridge
        .map(_ ->
            new GuestInterface(
                index, "tap" + vmid + "i" + index, device.get("virtio").orElse(""), List.of()));
  }

  @Override
  public boolean runs(VmId vmid) {
    return guestsRun;
  }

  @Override
  public void publish(FirewallReport published) {
    report = published;
  }

  /** Also waits for the jobs' threads, as the end of a process would. */
  @Override
  public void close() throws Exception {
    if (firewall != null) {
      eventually(() -> scheduler.status().stream().allMatch(job -> job.runningSince().isEmpty()));
      scheduler.close();
      firewall.close();
      firewall = null;
    }
  }
}
