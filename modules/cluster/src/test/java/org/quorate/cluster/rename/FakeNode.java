package org.quorate.cluster.rename;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.quorate.cluster.config.ClusterFiles;
import org.quorate.cluster.config.ClusterState;
import org.quorate.cluster.config.CorosyncConfiguration;
import org.quorate.cluster.link.HostNetwork;
import org.quorate.cluster.link.LinkChange;
import org.quorate.cluster.link.LinkReport;
import org.quorate.clusterfs.client.ClusterInfo;
import org.quorate.clusterfs.client.ClusterNode;
import org.quorate.corosync.conf.CorosyncConf;
import org.quorate.corosync.conf.LinkAddress;
import org.quorate.corosync.conf.NewCluster;
import org.quorate.ha.files.HaFiles;
import org.quorate.ha.status.Disarm;
import org.quorate.ha.status.ManagerStatus;
import org.quorate.host.system.Services;
import org.quorate.model.NodeName;
import org.quorate.model.net.Cidr;
import org.quorate.operations.journal.Journal;
import org.quorate.tree.Tree;

/** The first node of two, in a directory. Its process can die at each effect on the host. */
final class FakeNode
    implements NodeDaemon, Services, CorosyncConfiguration, HostNetwork, AutoCloseable {
  static final NodeName OLD = new NodeName("node1");
  static final NodeName OTHER = new NodeName("node2");

  /** The death of the process. */
  static final class Killed extends RuntimeException {
    private static final long serialVersionUID = 1;
  }

  final Tree disk;
  final Tree tree;
  final Journal journal;
  final List<String> guests = new ArrayList<>();
  final List<String> haCommands = new ArrayList<>();
  boolean otherOnline = true;
  boolean haRuns = true;

  /** Whether the other node fails when this one restarts quorate-clusterfs. */
  boolean otherFails;

  /** What the other node was told. */
  final List<String> announced = new ArrayList<>();

  /** The number of effects until the process dies; negative for never. */
  int effectsLeft = -1;

  NodeName hostName = OLD;

  /** What quorate-clusterfs found when it started. */
  NodeName served = OLD;

  String address = "10.0.3.1";

  private final ClusterFiles files;
  private final HostNames host;

  FakeNode(Path root) throws IOException {
    Files.createDirectories(root.resolve("etc/pve"));
    disk = new Tree(root, Tree.LIMIT);
    tree = new Tree(root.resolve("etc/pve"), Tree.LIMIT);
    files = new ClusterFiles(tree.root(), tree.root(), root);
    journal = Journal.in(root);
    host =
        new HostNames(
            root,
            argv -> {
              hostName = new NodeName(argv.getLast().split("\\.", 2)[0]);
              effect();
              return "";
            });
    disk.write("etc/hostname", "node1.example.org\n");
    disk.write("etc/hosts", "10.0.3.1 node1\n10.0.3.2 node2\n");
    put(".version", "");
    put(
        "corosync.conf",
        CorosyncConf.create(NewCluster.of("demo", OLD, link0("10.0.0.1")))
            .withNode(OTHER, 1, link0("10.0.0.2"))
            .text()
            .replace("linknumber: 0", "linknumber: 0\n    knet_link_priority: 7"));
    setDisarmed(false);
  }

  static SortedMap<Integer, LinkAddress> link0(String address) {
    return new TreeMap<>(Map.of(0, new LinkAddress(address)));
  }

  void put(String file, String text) throws IOException {
    Files.createDirectories(tree.root().resolve(file).getParent());
    tree.write(file, text);
  }

  void setDisarmed(boolean disarmed) throws IOException {
    new HaFiles(tree)
        .write(
            new ManagerStatus(
                OTHER,
                0,
                Map.of(),
                Map.of(),
                Set.of(),
                disarmed ? new Disarm(Disarm.Mode.FREEZE, Disarm.Phase.DISARMED) : null,
                Map.of()));
  }

  boolean isDisarmed() throws IOException {
    var unused = info();
    return new HaFiles(tree).managerStatus().isDisarmed();
  }

  private void effect() {
    if (effectsLeft-- == 0) {
      throw new Killed();
    }
  }

  /** Also runs a round of the HA master. */
  private ClusterInfo info() throws IOException {
    for (String command : tree.read(HaFiles.COMMANDS).orElse("").lines().toList()) {
      haCommands.add(command);
      if (command.contains("arm-ha")) {
        setDisarmed(command.startsWith("disarm"));
      }
    }
    tree.remove(HaFiles.COMMANDS);
    return new ClusterInfo(
        served,
        1,
        true,
        true,
        true,
        false,
        "demo",
        read().configVersion(),
        1,
        List.of(
            new ClusterNode(served, 1, true, true, address),
            new ClusterNode(OTHER, 2, otherOnline, otherOnline, "10.0.3.2")));
  }

  private NodeChange process() {
    return new NodeChange(
        hostName,
        tree,
        (file, edit) -> {
          edit.call();
          effect();
        },
        new ClusterState(this::info, () -> true),
        this,
        this,
        host,
        journal,
        this);
  }

  /** That of a newly started daemon. */
  NodeRename rename() {
    return new NodeRename(process(), files, name -> {});
  }

  NodeReaddress readdress() {
    return new NodeReaddress(process(), new LinkChange(this, this::report, Duration.ZERO), this);
  }

  private LinkReport report(NodeName node) throws IOException {
    SortedMap<Integer, Boolean> connected = new TreeMap<>();
    read().node(node).orElseThrow().links().keySet().forEach(link -> connected.put(link, true));
    return new LinkReport(List.of(), read().configVersion(), connected, new TreeMap<>());
  }

  @Override
  public CorosyncConf read() throws IOException {
    return files.conf().orElseThrow();
  }

  @Override
  public void change(UnaryOperator<CorosyncConf> edit) throws IOException {
    tree.write("corosync.conf", edit.apply(read()).text());
    effect();
  }

  @Override
  public void start(String unit) {
    haRuns |= unit.equals(HA);
    effect();
  }

  @Override
  public void stop(String unit) throws IOException {
    assertThat(isDisarmed()).isTrue();
    haRuns = false;
    effect();
  }

  @Override
  public void restart(String unit) throws IOException {
    assertThat(isDisarmed()).isTrue();
    assertThat(read().node(hostName)).isPresent();
    served = hostName;
    otherOnline &= !otherFails;
    address = host.addresses(hostName).getFirst();
    effect();
  }

  @Override
  public void restart() {}

  @Override
  public List<String> runningGuests() {
    return guests;
  }

  @Override
  public List<String> otherTasks() {
    return List.of();
  }

  @Override
  public String listenAddress() {
    return "0.0.0.0";
  }

  @Override
  public void renewCertificate() {
    effect();
  }

  @Override
  public void announceName(NodeName other, NodeName from, NodeName to) throws IOException {
    announce(from + " " + to);
  }

  @Override
  public void announceAddress(NodeName other, String previous, String next) throws IOException {
    announce(previous + " " + next);
  }

  private void announce(String change) throws IOException {
    if (!otherOnline) {
      throw new IOException("no route to host");
    }
    announced.add(change);
    effect();
  }

  @Override
  public List<Cidr> addresses() {
    return List.of(new Cidr("10.0.0.11", 24), new Cidr("10.0.3.11", 24));
  }

  @Override
  public List<String> named(NodeName name) {
    return List.of();
  }

  @Override
  public boolean reaches(LinkAddress from, String peer) {
    return new Cidr(from.value(), 24).isInSameNetwork(peer);
  }

  @Override
  public void close() {
    journal.close();
    tree.close();
    disk.close();
  }
}
