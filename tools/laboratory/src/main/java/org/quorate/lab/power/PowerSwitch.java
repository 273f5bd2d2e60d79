package org.quorate.lab.power;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.quorate.lab.network.Namespaces;
import org.quorate.lab.network.Switch;
import org.quorate.lab.plan.LabNode;
import org.quorate.lab.plan.LabPaths;
import org.quorate.lab.plan.Pdu;
import org.quorate.lab.process.ProcessId;
import org.quorate.lab.process.Processes;
import org.quorate.lab.process.Waiting;
import org.quorate.lab.report.LabFailure;

/**
 * Controls the power of the lab's nodes. Each has two power supplies, one on each PDU, which also
 * feed its BMC. A node stops immediately: the switch's ports go down and the init process of its
 * PID namespace gets SIGKILL, which kills all others.
 */
public final class PowerSwitch {
  /** Six nodes with Ceph keep two CPUs so busy that killed processes exit late. */
  private static final Duration END_LIMIT = Duration.ofSeconds(60);

  private static final Duration BOOT_LIMIT = Duration.ofSeconds(60);

  private final LabPaths paths;
  private final Path jdk;
  private final Switch cables = new Switch();
  private final Map<LabNode, ReentrantLock> locks = new ConcurrentHashMap<>();

  /** The switch for the nodes under {@code paths}, whose daemons run on {@code jdk}. */
  public PowerSwitch(LabPaths paths, Path jdk) {
    this.paths = paths;
    this.jdk = jdk;
  }

  /** The first process of {@code node}, when it is on. */
  public Optional<ProcessId> running(LabNode node) {
    return ProcessId.read(paths.pid1(node)).filter(ProcessId::alive);
  }

  /** What the BMC reports: a node that crashed still has power. */
  public boolean isOn(LabNode node) {
    return running(node).isPresent() || state(node).crashed();
  }

  /** Whether one of the node's power supplies, and so its BMC, has mains power. */
  public boolean hasMains(LabNode node) {
    return state(node).hasMains();
  }

  /** Whether the PDU feeds the node's outlet, whether or not the node is plugged in. */
  public boolean outletIsOn(Pdu pdu, LabNode node) {
    return state(node).outletIsOn(pdu);
  }

  /** Powers a node on, as the BMC does. Returns once its init process runs. */
  public void on(LabNode node) {
    change(
        node,
        () -> {
          if (hasMains(node) && !isOn(node)) {
            boot(node);
          }
        });
  }

  /** Powers a node off, as the BMC does. Returns once all its processes have exited. */
  public void off(LabNode node) {
    change(
        node,
        () -> {
          kill(node);
          state(node).setCrashed(false);
        });
  }

  /** Power-cycles a node and returns whether it was on. A node that was off stays off. */
  public boolean reset(LabNode node) {
    return alone(
        node,
        () -> {
          if (!isOn(node)) {
            return false;
          }
          off(node);
          on(node);
          return true;
        });
  }

  /** Stops a running node as a kernel hang does: it keeps its power, and no watchdog resets it. */
  public void crash(LabNode node) {
    change(
        node,
        () -> {
          if (!isOn(node)) {
            throw new LabFailure(
                "%s is off and cannot crash: start it with './lab power %s on'."
                    .formatted(node.name(), node.name()));
          }
          state(node).setCrashed(true);
          kill(node);
        });
  }

  /** Pulls both power cords: the node and its BMC stop, the outlets stay on. */
  public void unplug(LabNode node) {
    change(
        node,
        () -> {
          state(node).setUnplugged(true);
          loseMains(node);
        });
  }

  /**
   * Switches an outlet. A node boots when its power returns, as with the corresponding firmware
   * setting.
   */
  public void setOutlet(Pdu pdu, LabNode node, boolean on) {
    change(
        node,
        () -> {
          boolean before = hasMains(node);
          state(node).setOutlet(pdu, on);
          if (before && !hasMains(node)) {
            loseMains(node);
          } else if (!before && hasMains(node)) {
            cables.connectBmc(node, true);
            on(node);
          }
        });
  }

  /** Clears all power faults of the node, and boots it unless it is running. */
  public void restore(LabNode node) {
    change(
        node,
        () -> {
          PowerState state = state(node);
          state.setCrashed(false);
          state.setUnplugged(false);
          for (Pdu pdu : Pdu.values()) {
            state.setOutlet(pdu, true);
          }
          cables.connectBmc(node, true);
          on(node);
        });
  }

  private void loseMains(LabNode node) {
    cables.connectBmc(node, false);
    off(node);
  }

  private PowerState state(LabNode node) {
    return new PowerState(paths.node(node));
  }

  private void change(LabNode node, Runnable action) {
    var unused =
        alone(
            node,
            () -> {
              action.run();
              return true;
            });
  }

  private <T> T alone(LabNode node, Supplier<T> action) {
    ReentrantLock lock = locks.computeIfAbsent(node, any -> new ReentrantLock());
    lock.lock();
    try {
      return action.get();
    } finally {
      lock.unlock();
    }
  }

  private void kill(LabNode node) {
    Optional<ProcessId> first = running(node);
    if (first.isEmpty()) {
      return;
    }
    // Ports first: otherwise the dying node's kernel sends "port unreachable" to its peers, which a
    // dead machine does not.
    cables.portsDown(node);
    var unused = PowerCut.apply(paths, node);
    new Waiting(node.name() + " to exit", "/proc/" + first.get().pid(), END_LIMIT)
        .until(() -> !first.get().alive());
  }

  private void boot(LabNode node) {
    cables.connect(node);
    try {
      Files.createDirectories(paths.node(node).resolve("root"));
      Files.deleteIfExists(paths.pid1(node));
      Files.write(paths.watchdog(node), new byte[0]); // power-on disarms
      ProcessBuilder builder = new ProcessBuilder(bootCommand(node));
      Path console = paths.console(node);
      builder.redirectErrorStream(true);
      builder.redirectOutput(ProcessBuilder.Redirect.appendTo(console.toFile()));
      builder.environment().putAll(environment(node));
      Process wrapper = builder.start();
      new Waiting("the first process of " + node.name(), console.toString(), BOOT_LIMIT)
          .until(() -> Files.exists(paths.pid1(node)) || !wrapper.isAlive());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private List<String> bootCommand(LabNode node) {
    List<String> argv = new ArrayList<>(Namespaces.enter(node.namespace()));
    argv.addAll(List.of("unshare", "--pid", "--fork", "--kill-child", "--mount", "--uts", "--ipc"));
    argv.addAll(List.of("--propagation", "private"));
    argv.add(paths.nodePrograms().resolve("boot").toString());
    return argv;
  }

  private Map<String, String> environment(LabNode node) {
    return Map.of(
        Processes.MARKER,
        paths.state().toString(),
        "LAB_NODE",
        node.name(),
        "LAB_NODE_DIR",
        paths.node(node).toString(),
        "LAB_BIN",
        paths.nodePrograms().toString(),
        "LAB_DIST",
        paths.product().toString(),
        "LAB_SHARED",
        paths.shared(node.site()).toString(),
        "LAB_CONTAINERS",
        Files.exists(paths.containersMarker()) ? "1" : "",
        "LAB_JDK",
        jdk.toString());
  }
}
