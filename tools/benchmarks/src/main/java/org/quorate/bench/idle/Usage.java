package org.quorate.bench.idle;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What a process has used so far.
 *
 * @param cpuSeconds of its own threads
 * @param childSeconds of the programs that it has run to their end
 * @param residentMib includes the pages that it shares with other processes
 */
public record Usage(double cpuSeconds, double childSeconds, double residentMib, double peakMib) {
  private static final double TICKS_PER_SECOND = 100;

  /**
   * @param process {@code /proc/PID}
   */
  public static Usage of(Path process) throws IOException {
    String stat = Files.readString(process.resolve("stat"));
    String status = Files.readString(process.resolve("status"));
    // utime, stime, cutime and cstime are fields 14 to 17 of proc(5); the name is field 2.
    String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
    return new Usage(
        (Long.parseLong(fields[11]) + Long.parseLong(fields[12])) / TICKS_PER_SECOND,
        (Long.parseLong(fields[13]) + Long.parseLong(fields[14])) / TICKS_PER_SECOND,
        mebibytes(status, "VmRSS"),
        mebibytes(status, "VmHWM"));
  }

  private static double mebibytes(String status, String key) throws IOException {
    Matcher found = Pattern.compile(key + ":\\s+(\\d+)").matcher(status);
    if (!found.find()) {
      throw new IOException("a daemon has exited");
    }
    return Long.parseLong(found.group(1)) / 1024.0;
  }

  Usage since(Usage before) {
    return new Usage(
        cpuSeconds - before.cpuSeconds, childSeconds - before.childSeconds, residentMib, peakMib);
  }

  /** The CPU time in one of so many equal periods. */
  Usage averageOf(int periods) {
    return new Usage(cpuSeconds / periods, childSeconds / periods, residentMib, peakMib);
  }

  Usage plus(Usage other) {
    return new Usage(
        cpuSeconds + other.cpuSeconds,
        childSeconds + other.childSeconds,
        residentMib + other.residentMib,
        peakMib + other.peakMib);
  }
}
