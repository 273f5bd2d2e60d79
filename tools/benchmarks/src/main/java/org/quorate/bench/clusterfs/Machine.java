package org.quorate.bench.clusterfs;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import org.quorate.lab.process.Waiting;

/**
 * The machine on which the results were measured, and its load.
 *
 * @param cpu the processor model
 * @param cores the number of cores
 * @param memoryGib rounded
 * @param kernel the kernel's release
 * @param java the runtime's version
 */
public record Machine(String cpu, int cores, long memoryGib, String kernel, String java) {
  /** A load per core above this before a run indicates other workloads. */
  private static final double QUIET_LOAD_PER_CORE = 0.5;

  private static final int SAMPLES = 100;
  private static final Duration SAMPLE_INTERVAL = Duration.ofMillis(20);

  /** This machine. */
  public static Machine here() {
    return new Machine(
        field("/proc/cpuinfo", "model name"),
        Runtime.getRuntime().availableProcessors(),
        Math.round(
            Long.parseLong(field("/proc/meminfo", "MemTotal").replaceAll("[^0-9]", ""))
                / (double) (1 << 20)),
        text("/proc/sys/kernel/osrelease").strip(),
        Runtime.version().toString());
  }

  private static String field(String file, String key) {
    return text(file)
        .lines()
        .filter(line -> line.startsWith(key))
        .map(line -> line.substring(line.indexOf(':') + 1).strip())
        .findFirst()
        .orElse("0");
  }

  private static String text(String file) {
    try {
      return Files.readString(Path.of(file));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Load average of the last minute. */
  public static double load() {
    return Double.parseDouble(text("/proc/loadavg").split(" ", 2)[0]);
  }

  /**
   * The mean number of other runnable threads in the next two seconds. The load average would still
   * count the build that precedes a run.
   */
  public static double currentLoad() {
    double sum = 0;
    for (int sample = 0; sample < SAMPLES; sample++) {
      Waiting.pause(SAMPLE_INTERVAL);
      sum += Math.max(0, Integer.parseInt(text("/proc/loadavg").split("[ /]", -1)[3]) - 1);
    }
    return sum / SAMPLES;
  }

  /** The text printed before a run's results. */
  public String before(double load) {
    String quietness =
        load <= cores * QUIET_LOAD_PER_CORE
            ? "quiet"
            : "NOT IDLE: other load on this machine distorts the results";
    return String.format(Locale.ROOT, "%s%nload before: %.2f (%s)", description(), load, quietness);
  }

  /** The text printed after a run's results. */
  public static String after(double load) {
    return String.format(
        Locale.ROOT, "load average after: %.2f (this run's own work included)", load);
  }

  String description() {
    return String.format(
        Locale.ROOT,
        "%s, %d cores, %d GiB, kernel %s, Java %s",
        cpu,
        cores,
        memoryGib,
        kernel,
        java);
  }
}
