package org.quorate.lab.setup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.quorate.lab.bmc.Bmcs;
import org.quorate.lab.cluster.Formation;
import org.quorate.lab.cluster.NodeShell;
import org.quorate.lab.heartbeat.GuestImages;
import org.quorate.lab.network.ClusterLink;
import org.quorate.lab.network.Cuts;
import org.quorate.lab.network.Namespaces;
import org.quorate.lab.network.Switch;
import org.quorate.lab.plan.LabNode;
import org.quorate.lab.plan.LabPaths;
import org.quorate.lab.plan.LabPlan;
import org.quorate.lab.plan.Site;
import org.quorate.lab.process.CommandLock;
import org.quorate.lab.process.ProcessId;
import org.quorate.lab.process.Processes;
import org.quorate.lab.process.Programs;
import org.quorate.lab.process.Waiting;
import org.quorate.lab.report.LabFailure;
import org.quorate.lab.report.Progress;
import org.quorate.lab.supervisor.Request.Operation;
import org.quorate.lab.supervisor.Supervisor;
import org.quorate.lab.supervisor.SupervisorClient;

/** Brings a lab up, from whatever state it is in. */
public final class BringUp {
  private static final Duration SUPERVISOR_LIMIT = Duration.ofSeconds(20);
  private static final Duration INIT_LIMIT = Duration.ofSeconds(120);

  private final LabPaths paths;
  private final Progress progress;
  private final SupervisorClient supervisor;

  /** Set by {@link #withSecondCluster}, before the lab starts. */
  private Optional<LabPlan> wantedSecond = Optional.empty();

  /** Brings up the lab under {@code paths} and reports to {@code progress}. */
  public BringUp(LabPaths paths, Progress progress) {
    this.paths = paths;
    this.progress = progress;
    this.supervisor = new SupervisorClient(paths);
  }

  /** Gives a new lab a second cluster of that many nodes. A lab that has one keeps it anyway. */
  public BringUp withSecondCluster(int nodes) {
    wantedSecond = Optional.of(new LabPlan(nodes, Site.SECOND));
    return this;
  }

  /**
   * Brings the lab up.
   *
   * @param nodes how many; empty for the existing number, or three
   * @param fresh whether to discard an existing lab first
   */
  public LabPlan up(Optional<Integer> nodes, boolean fresh) throws IOException {
    return up(nodes, fresh, true);
  }

  /**
   * Brings the lab up.
   *
   * @param cluster whether to form one; otherwise each node stays as it is
   */
  public LabPlan up(Optional<Integer> nodes, boolean fresh, boolean cluster) throws IOException {
    Requirements.checkMachine();
    try (var unused = CommandLock.onNamespaces()) {
      return upLocked(nodes, fresh, cluster);
    }
  }

  private LabPlan upLocked(Optional<Integer> nodes, boolean fresh, boolean cluster)
      throws IOException {
    Requirements.checkAlone(paths);
    LabPlan plan = plan(nodes, fresh);
    List<LabPlan> clusters = Stream.concat(Stream.of(plan), second(fresh).stream()).toList();
    if (!fresh && clusters.stream().allMatch(this::isUp)) {
      progress.say("The lab is already up: " + plan.size() + " nodes.");
      return plan;
    }
    if (fresh) {
      progress.step(
          "removing the old lab",
          () -> {
            var unused = new Removal(paths).downLocked();
            new Removal(paths).wipe();
          });
    }
    prepare(clusters);
    if (!supervisor.running()) {
      startSupervisor(plan);
    }
    for (LabPlan each : clusters) {
      boot(each);
      form(each, cluster);
    }
    return plan;
  }

  private void form(LabPlan plan, boolean cluster) {
    Formation formation = new Formation(plan, paths, progress);
    if (cluster) {
      formation.form();
    } else {
      progress.step("consoles of " + plan.size() + " nodes", formation::waitForConsoles);
    }
  }

  private Optional<LabPlan> second(boolean fresh) {
    if (fresh || LabState.load(paths).isEmpty()) {
      return wantedSecond;
    }
    Optional<LabPlan> existing = LabState.load(paths, Site.SECOND);
    if (wantedSecond.isPresent() && !wantedSecond.equals(existing)) {
      throw new LabFailure(
          "This lab has no second cluster of %d nodes: add --fresh to create a new lab."
              .formatted(wantedSecond.get().size()));
    }
    return existing;
  }

  private LabPlan plan(Optional<Integer> nodes, boolean fresh) {
    Optional<LabPlan> existing = fresh ? Optional.empty() : LabState.load(paths);
    LabPlan wanted =
        new LabPlan(nodes.orElse(existing.map(LabPlan::size).orElse(LabPlan.NODES_DEFAULT)));
    existing.ifPresent(old -> Removal.checkSize(old, wanted));
    return wanted;
  }

  private boolean isUp(LabPlan plan) {
    return supervisor.running()
        && plan.nodes().stream().allMatch(new NodeShell(paths)::on)
        && new Formation(plan, paths, progress).formed();
  }

  private void prepare(List<LabPlan> clusters) throws IOException {
    if (!supervisor.running()) {
      clusters.forEach(Requirements::checkPorts);
    }
    Downloads.share(paths);
    Files.createDirectories(paths.cache());
    Files.createDirectories(paths.shared());
    progress.step("heartbeat guest: kernel and initramfs", () -> new GuestImages(paths).install());
    for (LabPlan plan : clusters) {
      Files.createDirectories(paths.shared(plan.site()));
      progress.step("disks of " + plan.size() + " nodes", () -> disks(plan));
    }
  }

  private void disks(LabPlan plan) throws IOException {
    Files.createDirectories(paths.nodePrograms());
    for (String program : List.of("boot", "cgroups", "init", "keep", "systemctl")) {
      Programs.extract("node/" + program, paths.nodePrograms().resolve(program));
    }
    String hash = Secrets.shadowHash(Secrets.password(paths.passwordFile()));
    var unused = Secrets.password(paths.bmcPasswordFile());
    NodeDisk disk = new NodeDisk(paths, plan);
    for (LabNode node : plan.nodes()) {
      Files.createDirectories(paths.node(node));
      disk.create(node, hash);
    }
    LabState.save(paths, plan);
  }

  private void startSupervisor(LabPlan plan) throws IOException {
    Bmcs.killOrphans(paths);
    if (Processes.of(paths.state()).isEmpty()) {
      new Switch().delete(); // a crashed lab of another size may have left it
    }
    if (!Files.exists(Namespaces.DIRECTORY)) {
      Files.writeString(paths.madeNamespaceDirectory(), "");
    }
    progress.step("switch with four networks", () -> new Switch().create(plan));
    if (LabState.load(paths, Site.SECOND).isPresent()) {
      progress.step(
          "second switch, and a link with a round trip of " + ClusterLink.ROUND_TRIP_MS + " ms",
          () -> new Switch().createSecond(paths));
    }
    new Cuts(paths.cutsFile()).apply();
    progress.step(
        "BMCs, PDUs, watchdogs and port forwarding",
        () -> {
          launch(plan);
          new Waiting("the lab's supervisor", paths.supervisorLog().toString(), SUPERVISOR_LIMIT)
              .until(supervisor::running);
        });
  }

  private void launch(LabPlan plan) throws IOException {
    Files.deleteIfExists(paths.supervisorPid());
    List<String> argv =
        List.of(
            "setsid",
            Path.of(System.getProperty("java.home"), "bin/java").toString(),
            "--enable-native-access=ALL-UNNAMED",
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "-Xmx96m",
            "-D" + LabPaths.HOME_PROPERTY + "=" + paths.home(),
            "-D" + LabPaths.STATE_PROPERTY + "=" + paths.state(),
            "-cp",
            System.getProperty("java.class.path"),
            Supervisor.class.getName(),
            Integer.toString(plan.size()),
            Integer.toString(LabState.load(paths, Site.SECOND).map(LabPlan::size).orElse(0)));
    ProcessBuilder builder = new ProcessBuilder(argv);
    builder.environment().put(Processes.MARKER, paths.state().toString());
    builder.redirectInput(ProcessBuilder.Redirect.from(new java.io.File("/dev/null")));
    builder.redirectErrorStream(true);
    builder.redirectOutput(ProcessBuilder.Redirect.appendTo(paths.supervisorLog().toFile()));
    var unused = builder.start();
  }

  private void boot(LabPlan plan) {
    List<LabNode> off =
        plan.nodes().stream().filter(node -> !new NodeShell(paths).on(node)).toList();
    if (!off.isEmpty()) {
      progress.step(
          "booting " + String.join(", ", off.stream().map(LabNode::name).toList()),
          () -> {
            off.forEach(node -> supervisor.power(Operation.ON, node));
            off.forEach(this::waitForInit);
          });
    }
  }

  private void waitForInit(LabNode node) {
    ProcessId first =
        ProcessId.read(paths.pid1(node))
            .orElseThrow(() ->
                new LabFailure(
                    "%s did not boot; see %s.".formatted(node.name(), paths.console(node))));
    // /proc/PID/root shows the node's files to the host.
    Path started = Path.of("/proc/" + first.pid() + "/root/run/lab/started");
    new Waiting("the services of " + node.name(), paths.logs(node).toString(), INIT_LIMIT)
        .until(() -> Files.exists(started) || !first.alive());
    if (!first.alive()) {
      throw new LabFailure(
          "%s powered off while booting; see %s.".formatted(node.name(), paths.console(node)));
    }
  }
}
