package org.quorate.lab.bmc;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.quorate.lab.network.Namespaces;
import org.quorate.lab.plan.LabNode;
import org.quorate.lab.plan.LabPaths;
import org.quorate.lab.plan.LabPlan;
import org.quorate.lab.power.PowerSwitch;
import org.quorate.lab.process.ProcessId;
import org.quorate.lab.process.Processes;
import org.quorate.lab.process.Programs;
import org.quorate.lab.process.Waiting;
import org.quorate.lab.report.Events;

/** Keeps an {@code ipmi_sim} running for every node that has mains power. */
public final class Bmcs {
  private static final Duration PAUSE = Duration.ofSeconds(1);
  private static final Duration END_LIMIT = Duration.ofSeconds(15);

  private final LabPlan plan;
  private final LabPaths paths;
  private final PowerSwitch power;
  private final Map<LabNode, Process> running = new ConcurrentHashMap<>();

  /** The BMCs of {@code plan}'s nodes. */
  public Bmcs(LabPlan plan, LabPaths paths, PowerSwitch power) {
    this.plan = plan;
    this.power = power;
    this.paths = paths;
  }

  /** Kills the BMCs that a crashed supervisor of this lab left: the next one needs their ports. */
  public static void killOrphans(LabPaths paths) {
    List<ProcessId> orphans =
        Processes.of(paths.state()).stream().filter(Bmcs::isSimulator).toList();
    orphans.forEach(ProcessId::kill);
    new Waiting("the old BMCs to exit", "ps -ef", END_LIMIT)
        .until(() -> orphans.stream().noneMatch(ProcessId::alive));
  }

  private static boolean isSimulator(ProcessId process) {
    return ProcessHandle.of(process.pid())
        .flatMap(handle -> handle.info().command())
        .filter(command -> command.endsWith("/ipmi_sim"))
        .isPresent();
  }

  /** Whether the BMC of {@code node} runs. */
  public boolean running(LabNode node) {
    Process process = running.get(node);
    return process != null && process.isAlive() && power.hasMains(node);
  }

  /** Starts the BMCs and restarts each one that exits; never returns. */
  public void run() throws IOException, InterruptedException {
    String password = Files.readString(paths.bmcPasswordFile()).strip();
    beIndependent();
    while (true) {
      for (LabNode node : plan.nodes()) {
        Process process = running.get(node);
        if (!power.hasMains(node)) {
          if (process != null) {
            process.destroyForcibly(); // its address is already removed; this ends its sessions
          }
        } else if (process == null || !process.isAlive()) {
          running.put(node, start(node, password));
          Events.say(node.name() + ": BMC at " + node.bmcAddress());
        }
      }
      Thread.sleep(PAUSE);
    }
  }

  /**
   * A real BMC has its own processor, so this one must not wait for the CPUs that the nodes keep
   * busy.
   */
  private static void beIndependent() {
    try {
      Files.writeString(Path.of("/proc/self/autogroup"), "-10");
    } catch (IOException none) {
      Events.say("the BMCs share CPUs with the nodes: " + none.getMessage());
    }
  }

  private Process start(LabNode node, String password) throws IOException {
    Path directory = paths.bmc(node);
    Files.createDirectories(directory.resolve("state"));
    Programs.writeSecret(directory.resolve("lan.conf"), BmcFiles.lan(node, password));
    Files.writeString(directory.resolve("sim.emu"), BmcFiles.emulator());
    Programs.extract("bmc/chassis", directory.resolve("chassis"));
    List<String> argv = new ArrayList<>(Namespaces.enter(LabPlan.BMC_NAMESPACE));
    argv.addAll(List.of("ipmi_sim", "-c", "lan.conf", "-f", "sim.emu", "-s", "state", "-n"));
    ProcessBuilder builder = new ProcessBuilder(argv).directory(directory.toFile());
    builder.redirectErrorStream(true);
    builder.redirectOutput(directory.resolve("log").toFile());
    builder.environment().put(Processes.MARKER, paths.state().toString());
    builder.environment().put("LAB_NODE", node.name());
    builder.environment().put("LAB_CHASSIS_PORT", Integer.toString(Chassis.PORT));
    return builder.start();
  }
}
