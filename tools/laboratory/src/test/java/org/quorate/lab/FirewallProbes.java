package org.quorate.lab;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.quorate.lab.network.Namespaces;
import org.quorate.lab.plan.LabNode;
import org.quorate.lab.plan.LabPlan;
import org.quorate.lab.plan.Network;

/** Sends packets to all guests of a lab 200 times a second, and records which ones arrive. */
final class FirewallProbes implements AutoCloseable {
  static final int ALLOWED = 7001;
  static final int FORBIDDEN = 7002;

  private final TestLab lab;
  private final Path directory;

  /** By network namespace. */
  private final Map<String, Process> processes = new HashMap<>();

  FirewallProbes(TestLab lab, Path directory) throws IOException {
    this.lab = lab;
    this.directory = directory;
    try (InputStream script = getClass().getResourceAsStream("firewall/probes.py")) {
      Files.copy(script, directory.resolve("probes.py"));
    }
    for (LabNode node : lab.plan.nodes()) {
      watch(node);
    }
    start(
        LabPlan.SWITCH_NAMESPACE,
        "send",
        Network.MANAGEMENT.bridge(),
        "" + FORBIDDEN,
        "" + ALLOWED);
  }

  /** Call again after a node's boot, which gives it a new namespace. */
  void watch(LabNode node) throws IOException {
    int before = count(node, "ready");
    start(node.namespace(), "watch");
    lab.waitFor("the capture on " + node.name(), node, () -> count(node, "ready") > before);
  }

  /** Waits for a new probe of each IP version. */
  void awaitArrival(LabNode node, String port, int udpPort) {
    for (String version : List.of("IPv4", "IPv6")) {
      String line = port + " " + udpPort + " " + version;
      int before = count(node, line);
      lab.waitFor("'" + line + "' on " + node.name(), node, () -> count(node, line) > before);
    }
  }

  /** Since the first probe, on all nodes. */
  void assertForbiddenOnlyAt(String unfiltered) {
    for (LabNode node : lab.plan.nodes()) {
      assertThat(lines(node).stream().distinct())
          .as("forbidden packets on " + node.name())
          .filteredOn(line -> line.contains(" " + FORBIDDEN + " "))
          .allMatch(line -> line.startsWith(unfiltered + " "));
    }
    assertThat(processes.values()).allMatch(Process::isAlive);
  }

  private int count(LabNode node, String line) {
    return Collections.frequency(lines(node), line);
  }

  private List<String> lines(LabNode node) {
    Path file = directory.resolve(node.namespace());
    try {
      return Files.exists(file) ? Files.readAllLines(file) : List.of();
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }

  private void start(String namespace, String... arguments) throws IOException {
    List<String> argv = new ArrayList<>(Namespaces.enter(namespace));
    argv.addAll(List.of("/usr/bin/python3", directory.resolve("probes.py").toString()));
    argv.addAll(List.of(arguments));
    Process previous =
        processes.put(
            namespace,
            new ProcessBuilder(argv)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .redirectOutput(
                    ProcessBuilder.Redirect.appendTo(directory.resolve(namespace).toFile()))
                .start());
    if (previous != null) {
      previous.destroy();
    }
  }

  @Override
  public void close() {
    processes.values().forEach(Process::destroy);
  }
}
