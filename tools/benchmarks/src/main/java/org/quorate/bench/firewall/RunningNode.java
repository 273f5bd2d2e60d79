package org.quorate.bench.firewall;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.quorate.firewall.log.FirewallLog;
import org.quorate.firewall.node.FirewallCluster;
import org.quorate.firewall.node.FirewallReport;
import org.quorate.firewall.node.FirewallSettings;
import org.quorate.firewall.node.NftKernel;
import org.quorate.firewall.node.NodeFirewall;
import org.quorate.firewall.rules.AddressSet;
import org.quorate.firewall.rules.GuestInterface;
import org.quorate.firewall.rules.NodeRules;
import org.quorate.firewall.rules.RequiredTraffic;
import org.quorate.lab.report.LabFailure;
import org.quorate.model.GuestType;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.VmId;
import org.quorate.model.io.DurableFile;
import org.quorate.operations.schedule.Scheduler;
import org.quorate.tree.Quorum;
import org.quorate.tree.Tree;

/** The firewall of quorate-api, with an ordinary directory as {@code /etc/pve}. */
final class RunningNode implements FirewallCluster, AutoCloseable {
  private static final Path ROOT = Path.of("/run/node");

  private final Tree tree = new Tree(ROOT.resolve("pve"), Tree.LIMIT);
  private final Scheduler scheduler = new Scheduler(InstantSource.system());
  private final BlockingQueue<NodeRules> loads = new LinkedBlockingQueue<>();
  private final NodeFirewall firewall;

  /** Returns when all rules are loaded. */
  RunningNode(List<String> guests) throws IOException, InterruptedException {
    write("firewall/cluster.fw", GuestFiles.CLUSTER);
    for (int i = 0; i < guests.size(); i++) {
      write("firewall/" + (VmId.MIN + i) + ".fw", guests.get(i));
      write("nodes/node1/qemu-server/" + (VmId.MIN + i) + ".conf", "net0: virtio,firewall=1\n");
    }
    FirewallLog log = new FirewallLog(ROOT);
    var settings =
        new FirewallSettings(
            new NodeName("node1"),
            ROOT.resolve("state"),
            ROOT.resolve("run"),
            Files.createDirectories(ROOT.resolve("net")),
            FirewallSettings.WAIT_LIMIT);
    firewall =
        new NodeFirewall(
            settings, tree, this, new NftKernel(settings.run(), log), log, System::nanoTime);
    firewall.onLoaded(loads::add);
    firewall.schedule(scheduler);
    await(rules -> rules.guests().size() == guests.size());
  }

  /** Changes the file of guest 100, and returns when the kernel has the new rule. */
  void open(int port) throws IOException, InterruptedException {
    write("firewall/100.fw", GuestFiles.text(VmId.MIN, port));
    firewall.changed("firewall/100.fw");
    await(rules ->
        rules.guests().stream()
            .anyMatch(guest -> guest.rules().getLast().origin().text().endsWith(" " + port)));
  }

  private void await(Predicate<NodeRules> wanted) throws InterruptedException {
    NodeRules loaded;
    do {
      loaded = loads.poll(1, TimeUnit.MINUTES);
      if (loaded == null) {
        throw new LabFailure("the rules were not loaded: " + firewall.status());
      }
    } while (!wanted.test(loaded));
  }

  private void write(String path, String text) throws IOException {
    DurableFile.writeUnsynced(tree.root().resolve(path), text);
  }

  @Override
  public Quorum.View quorum() {
    return new Quorum.View(Quorum.State.PRESENT, Message.EMPTY);
  }

  @Override
  public Optional<AddressSet> network(NodeName node) {
    return Optional.of(GuestFiles.NETWORK);
  }

  @Override
  public List<RequiredTraffic> required(NodeName node) {
    return List.of();
  }

  @Override
  public boolean hasUpgradingPeer() {
    return false;
  }

  @Override
  public Optional<GuestInterface> device(GuestType type, VmId vmid, int index, String value) {
    return Optional.of(GuestFiles.device(vmid.value()));
  }

  @Override
  public boolean runs(VmId vmid) {
    return false;
  }

  @Override
  public void publish(FirewallReport report) {}

  @Override
  public void close() {
    scheduler.close();
    firewall.close();
    tree.close();
  }
}
