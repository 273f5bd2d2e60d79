package org.quorate.bench.size;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.quorate.lab.process.Command;
import org.quorate.lab.report.LabFailure;

/**
 * The memory of a running JVM, in MiB.
 *
 * @param live the heap in use after a full collection
 * @param limit the heap limit that its launcher gave it
 * @param resident its resident set before that collection
 * @param peak its largest resident set so far
 */
record DaemonMemory(double live, double limit, double resident, double peak) {
  private static final double KIB_PER_MIB = 1024;
  private static final double BYTES_PER_MIB = 1 << 20;

  static DaemonMemory of(long pid) throws IOException {
    Path proc = Path.of("/proc", Long.toString(pid));
    String status = Files.readString(proc.resolve("status"));
    String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
    return parse(
        Command.of(jcmd, Long.toString(pid), "GC.class_histogram").check(),
        Files.readString(proc.resolve("cmdline")),
        status);
  }

  /** From a class histogram, and the process's files {@code cmdline} and {@code status}. */
  static DaemonMemory parse(String histogram, String commandLine, String status) {
    return new DaemonMemory(
        number(histogram, "(?m)^Total +\\d+ +(\\d+)") / BYTES_PER_MIB,
        number(commandLine, "-Xmx(\\d+)m"),
        number(status, "VmRSS:\\s+(\\d+)") / KIB_PER_MIB,
        number(status, "VmHWM:\\s+(\\d+)") / KIB_PER_MIB);
  }

  private static double number(String text, String pattern) {
    Matcher found = Pattern.compile(pattern).matcher(text);
    if (!found.find()) {
      throw new LabFailure("Cannot measure a daemon's memory: nothing matches " + pattern + ".");
    }
    return Long.parseLong(found.group(1));
  }
}
