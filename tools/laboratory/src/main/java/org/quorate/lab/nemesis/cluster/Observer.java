package org.quorate.lab.nemesis.cluster;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.quorate.lab.demo.HeartbeatGuest;
import org.quorate.lab.heartbeat.DiskRecord;
import org.quorate.lab.nemesis.timeline.Sample;
import org.quorate.lab.nemesis.timeline.Timeline;
import org.quorate.lab.plan.LabNode;
import org.quorate.lab.plan.LabPaths;
import org.quorate.lab.process.ProcessId;
import org.quorate.lab.process.Waiting;

/**
 * Samples the nodes' processes and the guests' disks. It relies on nothing that Quorate reports.
 */
final class Observer implements AutoCloseable {
  static final Duration PERIOD = Duration.ofMillis(250);

  /** A read that overlaps the guest's write is repeated. */
  private static final Duration RECORD_LIMIT = Duration.ofSeconds(10);

  /**
   * In /proc/PID/status: dead, or SIGKILL (0x100) is pending, which wakes a stopped process only to
   * end it.
   */
  private static final Pattern EXITING =
      Pattern.compile("(?m)^(State:\t[ZX]|Threads:\t0$|ShdPnd:.*[13579bdf]..$)");

  private final LabPaths paths;
  private final List<LabNode> nodes;
  private final List<HeartbeatGuest> guests;
  private final long startNs = System.nanoTime();
  private final List<Sample> samples = new CopyOnWriteArrayList<>();
  private final Repeated thread;

  /** Set before the first migration, and never reset. */
  private volatile boolean migrating;

  /** Returns with the first sample taken. */
  Observer(LabPaths paths, List<LabNode> nodes, List<HeartbeatGuest> guests) {
    this.paths = paths;
    this.nodes = nodes;
    this.guests = guests;
    sample();
    this.thread = new Repeated(PERIOD, this::sample);
  }

  Timeline timeline() {
    thread.check();
    return new Timeline(samples);
  }

  void expectMigrations() {
    migrating = true;
  }

  private void sample() {
    Map<String, String> hosts = new HashMap<>();
    Map<String, List<Qemu>> processes = new HashMap<>();
    for (LabNode node : nodes) {
      Optional<ProcessId> init = ProcessId.read(paths.pid1(node)).filter(ProcessId::alive);
      if (init.isPresent()) {
        hosts.put(node.name(), Long.toString(init.get().startTicks()));
        processes.put(node.name(), qemus(init.get()));
      }
    }
    Map<String, Sample.Guest> states = new HashMap<>();
    for (HeartbeatGuest guest : guests) {
      Set<String> running = nodesWith(new Qemu(guest.service(), false), processes);
      Set<String> held = nodesWith(new Qemu(guest.service(), true), processes);
      DiskRecord last = lastRecord(guest);
      states.put(
          guest.service(),
          new Sample.Guest(running, held, last.boot(), last.counter(), last.violations()));
    }
    long atMs = Duration.ofNanos(System.nanoTime() - startNs).toMillis();
    samples.add(new Sample(atMs, migrating, hosts, states));
  }

  private record Qemu(String service, boolean stopped) {}

  private static Set<String> nodesWith(Qemu qemu, Map<String, List<Qemu>> processes) {
    return processes.entrySet().stream()
        .filter(node -> node.getValue().contains(qemu))
        .map(Map.Entry::getKey)
        .collect(Collectors.toSet());
  }

  private List<Qemu> qemus(ProcessId init) {
    List<Qemu> found = new ArrayList<>();
    Path root = Path.of("/proc/" + init.pid() + "/root");
    if (!Files.exists(root.resolve("run/lab"))) {
      return found; // early in its boot, a node still has the host's /proc
    }
    try (DirectoryStream<Path> all = Files.newDirectoryStream(root.resolve("proc"), "[0-9]*")) {
      for (Path process : all) {
        try {
          String commandLine = Files.readString(process.resolve("cmdline"), ISO_8859_1);
          for (HeartbeatGuest guest : guests) {
            if (guest.isQemu(commandLine)) {
              String status = Files.readString(process.resolve("status"), ISO_8859_1);
              if (!EXITING.matcher(status).find()) {
                found.add(new Qemu(guest.service(), status.contains("\nState:\tT")));
              }
            }
          }
        } catch (IOException exited) {
          // It no longer counts.
        }
      }
    } catch (IOException | DirectoryIteratorException poweredOff) {
      return List.of();
    }
    return found;
  }

  private static DiskRecord lastRecord(HeartbeatGuest guest) {
    return new Waiting("a valid record of " + guest.service(), "its disk", RECORD_LIMIT)
        .forValue(() -> {
          try {
            return DiskRecord.read(guest.disk());
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        });
  }

  @Override
  public void close() {
    thread.close();
  }
}
