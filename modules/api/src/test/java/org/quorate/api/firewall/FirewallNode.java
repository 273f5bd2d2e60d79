package org.quorate.api.firewall;

import static org.awaitility.Awaitility.await;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;
import org.quorate.api.ApiException;
import org.quorate.api.Caller;
import org.quorate.api.MethodTable;
import org.quorate.api.Page;
import org.quorate.api.TasksAtOnce;
import org.quorate.api.Verb;
import org.quorate.firewall.edit.FirewallStore;
import org.quorate.firewall.lockout.ConnectionReview;
import org.quorate.firewall.lockout.HostAddress;
import org.quorate.firewall.lockout.LockoutGuard;
import org.quorate.firewall.log.FirewallLog;
import org.quorate.firewall.node.EnforcementWait;
import org.quorate.firewall.node.FirewallCluster;
import org.quorate.firewall.node.FirewallReport;
import org.quorate.firewall.node.FirewallSettings;
import org.quorate.firewall.node.NoKernel;
import org.quorate.firewall.node.NodeFirewall;
import org.quorate.firewall.overview.FirewallNodes;
import org.quorate.firewall.overview.FirewallOverview;
import org.quorate.firewall.overview.NodeFirewallStatus;
import org.quorate.firewall.rules.Address;
import org.quorate.firewall.rules.AddressRange;
import org.quorate.firewall.rules.AddressSet;
import org.quorate.firewall.rules.Direction;
import org.quorate.firewall.rules.GuestInterface;
import org.quorate.firewall.rules.PortRange;
import org.quorate.firewall.rules.RequiredTraffic;
import org.quorate.firewall.rules.Service;
import org.quorate.guest.firewall.FilteredPorts;
import org.quorate.health.traffic.ImpliedTraffic;
import org.quorate.model.GuestType;
import org.quorate.model.NodeName;
import org.quorate.model.UserId;
import org.quorate.model.VmId;
import org.quorate.operations.schedule.Scheduler;
import org.quorate.tree.FileLock;
import org.quorate.tree.Quorum;
import org.quorate.tree.Tree;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The firewall's methods on node1 (10.0.0.1) of two nodes, with real files and no kernel. */
final class FirewallNode implements AutoCloseable {
  static final String CLUSTER = "/cluster/firewall";
  static final String HOST = "/nodes/node1/firewall";
  static final String VM = "/nodes/node1/qemu/100/firewall";
  static final String CT = "/nodes/node2/lxc/200/firewall";
  static final String CLUSTER_FILE = "firewall/cluster.fw";

  /** Has all privileges on VM 100, and no others. */
  static final Caller TENANT = new Caller(UserId.parse("anna@pve"), "192.0.2.9", null, null, false);

  static final NodeName NAME = new NodeName("node1");

  final MethodTable table;

  /** Who makes the next calls. */
  Caller caller = Caller.LOCAL_ROOT;

  /** Whether the node has quorum, without which it gets no lock. */
  volatile boolean quorate = true;

  /** Passes besides the API calls of node2. */
  volatile List<RequiredTraffic> exceptions = List.of();

  private final Path pve;
  private final Tree tree;
  final NodeFirewall firewall;
  final ConnectionReview review;
  private final Scheduler scheduler = new Scheduler(InstantSource.system());

  FirewallNode(Path directory) throws IOException {
    pve = directory.resolve("pve");
    tree = new Tree(pve, Tree.LIMIT);
    Peers peers = new Peers();
    firewall =
        new NodeFirewall(
            new FirewallSettings(
                NAME,
                directory.resolve("state"),
                directory.resolve("run"),
                directory.resolve("net"),
                FirewallSettings.WAIT_LIMIT),
            tree,
            peers,
            new NoKernel(),
            new FirewallLog(directory),
            System::nanoTime);
    write(
        "nodes/node1/qemu-server/100.conf",
        "net0: virtio=BC:24:11:00:00:01,firewall=1\nnet1: virtio=BC:24:11:00:00:02\n");
    write(
        "nodes/node2/lxc/200.conf",
        "net0: name=eth0,hwaddr=BC:24:11:00:00:03,firewall=1,ip=10.0.0.200/24\n");
    firewall.schedule(scheduler);
    FileLock lock =
        (_, edit) -> {
          if (!quorate) {
            throw new IOException("no quorum");
          }
          edit.call();
          firewall.changed("");
        };
    review =
        new ConnectionReview(
            NAME, () -> List.of(NAME), new ImpliedTraffic(tree), () -> peers.addresses(NAME));
    table =
        new MethodTable(
            List.of(
                new FirewallMethods(
                    new FirewallOverview(
                        NAME,
                        firewall,
                        new FirewallStore(
                            tree,
                            lock,
                            guest ->
                                FilteredPorts.of(
                                        guest.type(), guest.id(), guest.config().settings())
                                    .size()),
                        peers),
                    new LockoutGuard(NAME, firewall, () -> peers.addresses(NAME)),
                    review,
                    new EnforcementWait(
                        review.nodes(),
                        _ ->
                            Optional.of(
                                new FirewallReport(
                                    firewall.status(), true, List.of(), 0, List.of())),
                        Duration.ofSeconds(20)))),
            user ->
                Optional.of((path, _) ->
                    user.equals(UserId.ROOT)
                        || (user.equals(TENANT.user()) && path.equals("/vms/100"))));
  }

  void write(String file, String text) throws IOException {
    Files.createDirectories(pve.resolve(file).getParent());
    tree.write(file, text);
    firewall.changed(file);
  }

  String read(String file) throws IOException {
    return tree.read(file).orElse("");
  }

  /** Each parameter is {@code NAME=VALUE}. */
  JsonNode call(Verb verb, String path, String... parameters) {
    Map<String, String> given = new LinkedHashMap<>();
    Stream.of(parameters)
        .map(one -> one.split("=", 2))
        .forEach(pair -> given.put(pair[0], pair[1]));
    Object answer =
        table.answer(
            table.find(verb, path), caller, given, new TasksAtOnce(NAME, new ArrayList<>()));
    return JsonMapper.shared()
        .readTree(
            JsonMapper.shared()
                .writeValueAsString(answer instanceof Page page ? page.rows() : answer));
  }

  JsonNode get(String path, String... parameters) {
    return call(Verb.GET, path, parameters);
  }

  List<String> column(String path, String key, String... parameters) {
    return get(path, parameters).valueStream().map(row -> row.path(key).asString("")).toList();
  }

  String refusal(Verb verb, String path, String... parameters) {
    try {
      throw new AssertionError(
          verb + " " + path + " was answered: " + call(verb, path, parameters));
    } catch (ApiException error) {
      return error.status() + " " + error.sentence() + " " + error.errors();
    }
  }

  @Override
  public void close() {
    scheduler.close();
    firewall.close();
    tree.close();
    // An interrupted job may still be writing a file, which would fail JUnit's own removal.
    await().pollDelay(Duration.ZERO).until(() -> remove(pve.getParent().toFile()));
  }

  private static boolean remove(File file) {
    Stream.ofNullable(file.listFiles()).flatMap(Stream::of).forEach(FirewallNode::remove);
    return file.delete();
  }

  private final class Peers implements FirewallCluster, FirewallNodes {
    @Override
    public Quorum.View quorum() {
      return Quorum.of(() -> quorate).look();
    }

    @Override
    public Optional<AddressSet> network(NodeName node) {
      return AddressRange.parse("10.0.0.0/24").map(range -> AddressSet.of(List.of(range)));
    }

    @Override
    public List<RequiredTraffic> required(NodeName node) {
      List<RequiredTraffic> all = new ArrayList<>(exceptions);
      all.add(
          new RequiredTraffic(
              "API",
              Direction.IN,
              AddressSet.of(AddressRange.parse("10.0.0.2").stream().toList()),
              new Service(
                  Service.TCP,
                  List.of(),
                  List.of(PortRange.of(8006)),
                  OptionalInt.empty(),
                  OptionalInt.empty()),
              false));
      return all;
    }

    @Override
    public boolean hasUpgradingPeer() {
      return false;
    }

    @Override
    public Optional<GuestInterface> device(GuestType type, VmId vmid, int index, String value) {
      return Optional.of(
              new GuestInterface(index, "tap" + vmid + "i" + index, "bc:24:11:00:00:01", List.of()))
          .filter(_ -> value.contains("firewall=1"));
    }

    @Override
    public boolean runs(VmId vmid) {
      return true;
    }

    @Override
    public void publish(FirewallReport report) {}

    @Override
    public List<NodeName> all() {
      return List.of(NAME, new NodeName("node2"));
    }

    @Override
    public NodeFirewallStatus status(NodeName node) throws IOException {
      throw new IOException("connection refused");
    }

    @Override
    public List<HostAddress> addresses(NodeName node) {
      int number = all().indexOf(node) + 1;
      return List.of(
          address("vmbr0", "10.0.0." + number, 24),
          address("vmbr0", "fd00::" + number, 64),
          address("eth1", "10.1.0." + number, 24),
          address("lo", "127.0.0.1", 8),
          address("lo", "10.9.0." + number, 32));
    }

    private static HostAddress address(String device, String text, int prefix) {
      return new HostAddress(device, Address.parse(text).orElseThrow(), prefix);
    }
  }
}
