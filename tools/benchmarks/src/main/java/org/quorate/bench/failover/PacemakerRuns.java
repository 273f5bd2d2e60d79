package org.quorate.bench.failover;

import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Pattern;
import org.quorate.lab.cluster.FenceDevices;
import org.quorate.lab.cluster.NodeShell;
import org.quorate.lab.demo.Failover;
import org.quorate.lab.demo.HeartbeatGuest;
import org.quorate.lab.demo.HostFault;
import org.quorate.lab.plan.LabNode;
import org.quorate.lab.plan.LabPaths;
import org.quorate.lab.plan.LabPlan;
import org.quorate.lab.process.Waiting;
import org.quorate.lab.report.LabFailure;
import org.quorate.lab.report.Progress;
import org.quorate.lab.supervisor.Request.Operation;
import org.quorate.lab.supervisor.SupervisorClient;

/**
 * The same crashes under Pacemaker, on the same nodes with the same Corosync, BMCs and QEMU command
 * line. It is tuned to power a node off without the fence agent's pauses, as Quorate does.
 */
final class PacemakerRuns {
  private static final Duration LIMIT = Duration.ofMinutes(3);
  private static final Pattern DISK = Pattern.compile("/mnt/shared/(bare/[^\",\\s]*)");
  private static final long DISK_BYTES = 1L << 30;

  private static final String FENCE_DEVICE =
      """
      <primitive id="bmc-NODE" class="stonith" type="fence_ipmilan">
        <instance_attributes id="bmc-NODE-options">
          <nvpair id="bmc-NODE-ip" name="ip" value="%s"/>
          <nvpair id="bmc-NODE-user" name="username" value="admin"/>
          <nvpair id="bmc-NODE-password" name="password" value="%s"/>
          <nvpair id="bmc-NODE-lanplus" name="lanplus" value="1"/>
          <nvpair id="bmc-NODE-cipher" name="cipher" value="3"/>
          <nvpair id="bmc-NODE-wait" name="power_wait" value="0"/>
          <nvpair id="bmc-NODE-host" name="pcmk_host_list" value="NODE"/>
        </instance_attributes>
        <operations><op id="bmc-NODE-monitor" name="monitor" interval="60s"/></operations>
      </primitive>
      """;
  private static final String NOT_ON_ITS_NODE =
      """
      <rsc_location id="bmc-NODE-elsewhere" rsc="bmc-NODE" node="NODE" score="-INFINITY"/>
      """;
  private static final String CONFIGURATION =
      """
      <configuration>
        <crm_config>
          <cluster_property_set id="options">
            <nvpair id="fence-action" name="stonith-action" value="off"/>
            <!-- Every node sees the load of the whole lab, and would run one action at a time. -->
            <nvpair id="no-throttling" name="load-threshold" value="2000%%"/>
          </cluster_property_set>
        </crm_config>
        <nodes/>
        <resources>
          %s
          <primitive id="guest" class="ocf" provider="bench" type="guest">
            <operations><op id="guest-monitor" name="monitor" interval="10s"/></operations>
          </primitive>
        </resources>
        <constraints>%s</constraints>
        <rsc_defaults>
          <meta_attributes id="defaults">
            <nvpair id="stickiness" name="resource-stickiness" value="1000"/>
          </meta_attributes>
        </rsc_defaults>
      </configuration>
      """;

  private final LabPlan plan;
  private final LabPaths paths;
  private final NodeShell shell;
  private final PrintStream out;

  PacemakerRuns(LabPlan plan, LabPaths paths, PrintStream out) {
    this.plan = plan;
    this.paths = paths;
    this.shell = new NodeShell(paths);
    this.out = out;
  }

  /**
   * Replaces Quorate in the lab, whose heartbeat guest runs on {@code host}.
   *
   * @return the milliseconds from each crash until QEMU had started on another node
   */
  List<Long> measure(int runs, LabNode host, Duration calm) throws IOException {
    writeGuest(NodeFiles.of(paths, host).commandLine(HeartbeatGuest.VMID));
    new HeartbeatGuest(plan, paths).remove();
    new FenceDevices(plan, paths).removeAll();
    stopQuorate(plan.nodes());
    plan.nodes().forEach(this::startPacemaker);
    awaitIdle();
    var configured =
        shell
            .command(
                host,
                "cibadmin",
                "--modify",
                "--allow-create",
                "--scope",
                "configuration",
                "--xml-pipe")
            .reading(configuration())
            .check();

    List<Long> all = new ArrayList<>();
    for (int run = 1; run <= runs; run++) {
      LabNode victim = awaitGuest(plan.nodes());
      String coordinator = awaitIdle();
      Waiting.pause(calm);
      long crashMs = new Failover(plan, paths, new Progress(out)).inject(HostFault.CRASH, victim);
      LabNode next =
          awaitGuest(plan.nodes().stream().filter(node -> !node.equals(victim)).toList());
      all.add(NodeFiles.writtenMs(pidFile(next)) - crashMs);
      out.printf(
          Locale.ROOT,
          "%3d  Pacemaker: QEMU started after %.2f s%s%n",
          run,
          all.getLast() / 1e3,
          coordinator.equals(victim.name()) ? "; its coordinator failed" : "");
      if (!shell
          .command(next, "stonith_admin", "--history", victim.name())
          .check()
          .contains("successful")) {
        throw new LabFailure("Pacemaker started the guest without fencing " + victim.name() + ".");
      }
      if (run < runs) {
        rejoin(victim);
      }
    }
    return all;
  }

  private void writeGuest(List<String> commandLine) throws IOException {
    Path directory = Files.createDirectories(paths.shared().resolve("bare"));
    String command = BareStarts.copies(List.of(commandLine));
    Files.writeString(directory.resolve("command"), command);
    Files.writeString(directory.resolve("guest-agent"), script("guest-agent"));
    for (String disk : DISK.matcher(command).results().map(found -> found.group(1)).toList()) {
      try (RandomAccessFile file =
          new RandomAccessFile(paths.shared().resolve(disk).toFile(), "rw")) {
        file.setLength(DISK_BYTES);
      }
    }
  }

  private String configuration() throws IOException {
    String password = Files.readString(paths.bmcPasswordFile()).strip();
    StringBuilder devices = new StringBuilder();
    StringBuilder constraints = new StringBuilder();
    for (LabNode node : plan.nodes()) {
      devices.append(
          FENCE_DEVICE.replace("NODE", node.name()).formatted(node.bmcAddress(), password));
      constraints.append(NOT_ON_ITS_NODE.replace("NODE", node.name()));
    }
    return CONFIGURATION.formatted(devices, constraints);
  }

  /** The HA managers first, while they have a quorum and can disarm their watchdogs. */
  private void stopQuorate(List<LabNode> nodes) {
    for (String service : List.of("quorate-ha", "quorate-api", "quorate-clusterfs")) {
      for (LabNode node : nodes) {
        var stopped = shell.command(node, "systemctl", "stop", service).within(LIMIT).check();
      }
    }
  }

  private void startPacemaker(LabNode node) {
    var started = shell.command(node, "bash", "-c", script("start-pacemaker")).check();
  }

  private void rejoin(LabNode node) {
    var on = new SupervisorClient(paths).power(Operation.ON, node);
    waiting(node.name() + " to boot")
        .until(() ->
            shell.on(node) && shell.command(node, "test", "-e", "/run/lab/started").run().ok());
    stopQuorate(List.of(node));
    startPacemaker(node);
  }

  /** Waits until all nodes are online and no action is pending; returns the coordinator. */
  private String awaitIdle() {
    Pattern coordinator = Pattern.compile("<current_dc present=\"true\"[^>]* name=\"([^\"]+)\"");
    LabNode first = plan.nodes().getFirst();
    return waiting("Pacemaker to be idle on all nodes")
        .forValue(() -> {
          String status = shell.command(first, "crm_mon", "--output-as=xml").run().out();
          boolean online =
              plan.nodes().stream()
                  .allMatch(node ->
                      Pattern.compile("<node name=\"" + node.name() + "\"[^>]* online=\"true\"")
                          .matcher(status)
                          .find());
          return coordinator
              .matcher(status)
              .results()
              .map(found -> found.group(1))
              .findFirst()
              .filter(name ->
                  online
                      && shell
                          .command(first, "crmadmin", "--status", name)
                          .run()
                          .out()
                          .contains("S_IDLE"));
        });
  }

  private LabNode awaitGuest(List<LabNode> nodes) {
    return waiting("Pacemaker to start the guest")
        .forValue(() -> nodes.stream().filter(node -> Files.exists(pidFile(node))).findFirst());
  }

  private Path pidFile(LabNode node) {
    return NodeFiles.of(paths, node).root().resolve("run/bare/" + HeartbeatGuest.VMID + ".pid");
  }

  private Waiting waiting(String subject) {
    return new Waiting(subject, "the nodes' /var/log/pacemaker/pacemaker.log", LIMIT);
  }

  private static String script(String name) {
    try (InputStream text =
        Objects.requireNonNull(PacemakerRuns.class.getResourceAsStream(name), name)) {
      return new String(text.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }
}
