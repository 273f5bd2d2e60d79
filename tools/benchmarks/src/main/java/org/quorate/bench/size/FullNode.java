package org.quorate.bench.size;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.quorate.lab.bare.BareNode;
import org.quorate.lab.process.Command;
import org.quorate.lab.process.Waiting;
import org.quorate.lab.report.LabFailure;
import org.quorate.linux.process.HostProcess;
import org.quorate.metrics.rrd.MetricKind;
import org.quorate.metrics.store.MetricStore;
import org.quorate.model.GuestType;
import org.quorate.model.VmId;

/** A bare node with all three daemons, running guests, and an hour of their metric history. */
final class FullNode implements AutoCloseable {
  private static final String SCRIPT = "full-node.sh";
  private static final Duration LIMIT = Duration.ofMinutes(5);
  private static final Duration HISTORY = Duration.ofHours(1);

  /** Characters of a log. */
  private static final int SHOWN = 2000;

  private final BareNode node;
  private final Path product;
  private final Path state;
  private final Process init;

  FullNode(BareNode node, Path product, List<VmId> guests) throws IOException {
    this.node = node;
    this.product = product;
    state = Files.createDirectory(node.daemonLog().resolveSibling("state"));
    writeHistory(guests);
    Path script = state.resolveSibling(SCRIPT);
    try (InputStream text = Objects.requireNonNull(FullNode.class.getResourceAsStream(SCRIPT))) {
      Files.copy(text, script);
    }
    Files.createDirectories(Path.of("/var/lib/quorate"));
    List<String> argv =
        new ArrayList<>(List.of("unshare", "--pid", "--kill-child", "--mount-proc"));
    argv.addAll(List.of("bash", script.toString(), product.toString(), state.toString()));
    guests.forEach(vmid -> argv.add(vmid.toString()));
    init = node.start(argv, state.resolve("init.log"), Map.of());
    Runtime.getRuntime().addShutdownHook(new Thread(init::destroyForcibly));
  }

  private void writeHistory(List<VmId> guests) {
    Instant end = Instant.now();
    AtomicReference<Instant> now = new AtomicReference<>(end.minus(HISTORY));
    try (MetricStore store = MetricStore.open(state.resolve("rrd"), Set::of, now::get)) {
      for (long minute = 1; now.get().isBefore(end); minute++) {
        Map<String, Long> sample = new HashMap<>();
        for (String metric : MetricKind.GUEST.metrics()) {
          sample.put(metric, minute * 123_456_789);
        }
        guests.forEach(vmid -> store.guest(GuestType.VM, vmid, sample));
        now.set(now.get().plusSeconds(60));
      }
    }
  }

  /** Returns when quorate-api serves requests. */
  void awaitApi() {
    new Waiting("quorate-api to listen", state.toString(), LIMIT)
        .until(() -> {
          if (!init.isAlive()) {
            throw new LabFailure("Cannot start the node's guests: " + endOfLog("init"));
          }
          return log("quorate-api").contains("listening on port");
        });
  }

  /** The process ID of {@code quorate-api} or {@code quorate-ha}, as the host sees it. */
  long pid(String daemon) {
    Optional<ProcessHandle> found =
        init.children()
            .flatMap(ProcessHandle::children)
            .filter(child -> runs(child, daemon))
            .findFirst();
    return found
        .orElseThrow(() -> new LabFailure(daemon + " has exited: " + endOfLog(daemon)))
        .pid();
  }

  /** One of the product's commands on the node. */
  Command command(List<String> words) {
    List<String> argv = new ArrayList<>(words);
    argv.set(0, product.resolve("bin").resolve(words.getFirst()).toString());
    return Command.of(argv).by(node.inside(List.of()), " on " + node.name()).within(LIMIT);
  }

  private String endOfLog(String name) {
    String all = log(name);
    return all.substring(Math.max(0, all.length() - SHOWN));
  }

  private String log(String name) {
    try {
      return Files.readString(state.resolve(name + ".log"));
    } catch (IOException notYet) {
      return "";
    }
  }

  /** Kills the daemons and the guests. */
  @Override
  public void close() {
    init.children().forEach(ProcessHandle::destroyForcibly);
    init.onExit().join();
  }

  private static boolean runs(ProcessHandle process, String daemon) {
    try {
      return HostProcess.of(process.pid()).commandLine().contains("-Dquorate.program=" + daemon);
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }
}
