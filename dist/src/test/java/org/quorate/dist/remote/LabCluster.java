package org.quorate.dist.remote;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.quorate.dist.answers.SampleNode.Run;
import org.quorate.lab.cluster.FenceDevices;
import org.quorate.lab.cluster.Formation;
import org.quorate.lab.cluster.NodeShell;
import org.quorate.lab.plan.LabNode;
import org.quorate.lab.plan.LabPaths;
import org.quorate.lab.plan.LabPlan;
import org.quorate.lab.process.Command;
import org.quorate.lab.process.ProcessId;
import org.quorate.lab.report.Progress;
import org.quorate.lab.supervisor.Request.Operation;
import org.quorate.lab.supervisor.SupervisorClient;
import org.quorate.model.GuestType;
import org.quorate.model.NodeName;
import org.quorate.model.VmId;

/**
 * A cluster of a running lab. A command runs on its guest's node, and others where the last did.
 */
final class LabCluster implements TestedCluster {
  private static final Duration LIMIT = Duration.ofMinutes(3);
  private static final Pattern GUEST =
      Pattern.compile("(?:(?:qm|pct) (?:disk )?\\S+(?: --vmid)?|vzdump) ([0-9]+)\\b");

  private final String name;
  private final LabPlan plan;
  private final LabPaths paths;
  private final Progress progress;
  private final NodeShell shell;
  private final Map<NodeName, LabNode> hosts = new LinkedHashMap<>();
  private NodeName current;

  LabCluster(String name, LabPlan plan, LabPaths paths, Progress progress) {
    this.name = name;
    this.plan = plan;
    this.paths = paths;
    this.progress = progress;
    shell = new NodeShell(paths);
    plan.nodes().forEach(host -> hosts.put(new NodeName(host.name()), host));
    current = nodes().getFirst();
    nodes().forEach(this::addBridges);
  }

  private void addBridges(NodeName node) {
    for (String bridge : EquippedGuest.ALL_BRIDGES) {
      var unused = command(node, "ip link add " + bridge + " up type bridge").check();
    }
  }

  private LabNode host(NodeName node) {
    return Objects.requireNonNull(hosts.get(node));
  }

  private Command command(NodeName node, String line) {
    return shell.command(host(node), line.split(" ", -1)).within(LIMIT);
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public List<NodeName> nodes() {
    return List.copyOf(hosts.keySet());
  }

  NodeName otherThan(NodeName node) {
    return nodes().get((nodes().indexOf(node) + 1) % hosts.size());
  }

  @Override
  public NodeName nodeOf(int vmid) {
    return nodes().stream()
        .filter(node ->
            Stream.of(GuestType.values())
                .map(type -> etcPve().resolve(type.configPath(node, new VmId(vmid))))
                .anyMatch(Files::exists))
        .findFirst()
        .orElse(current);
  }

  @Override
  public Path etcPve() {
    return reach(current, Path.of("/etc/pve"));
  }

  @Override
  public Path storage(String id) {
    return switch (id) {
      case "local" -> Path.of("/var/lib/vz");
      case "second" -> Path.of("/var/lib/second");
      default -> Path.of("/mnt/shared", id);
    };
  }

  @Override
  public Path reach(NodeName node, Path path) {
    return Path.of(
        "/proc/" + ProcessId.read(paths.pid1(host(node))).orElseThrow().pid() + "/root" + path);
  }

  @Override
  public Run attempt(String line) {
    Matcher guest = GUEST.matcher(line);
    if (guest.lookingAt()) {
      NodeName node = nodeOf(Integer.parseInt(guest.group(1)));
      current = shell.on(host(node)) ? node : current;
    }
    Command.Finished finished = command(current, line).run();
    return new Run(finished.code(), finished.out(), finished.err());
  }

  /** Commands without a guest then run on that node. */
  void use(NodeName node) {
    current = node;
  }

  /** The kernel's ruleset must name the network device of the running guest. */
  void assertFilters(GuestType type, int vmid) {
    assertThat(command(nodeOf(vmid), "nft list ruleset").check())
        .contains((type == GuestType.VM ? "tap" : "veth") + vmid + "i0");
  }

  void cutPower(NodeName node) {
    current = otherThan(node);
    var unused = new SupervisorClient(paths).power(Operation.OFF, host(node));
  }

  void powerOn(NodeName node) {
    var unused = new SupervisorClient(paths).power(Operation.ON, host(node));
    new Formation(plan, paths, progress).form();
    addBridges(node);
  }

  void awaitFenceDevices() {
    new FenceDevices(plan, paths).awaitVerified();
  }

  void rename(NodeName node, NodeName to) throws IOException {
    current = node;
    run("pvecm rename " + to);
    hosts.put(to, hosts.remove(node));
    current = to;
  }
}
