package org.quorate.testing.runner;

import java.time.Instant;
import java.util.Locale;
import java.util.OptionalDouble;

/**
 * The last complete run of a unit: one line of {@link Verdicts#FILE}.
 *
 * @param passes how many runs in a row have passed; 0 if this one failed
 * @param cpuSeconds empty where the machine cannot measure them
 * @param system the Debian release and the JDK
 */
record Verdict(
    String suite,
    String unit,
    int passes,
    String inputs,
    String commit,
    Instant time,
    long tests,
    double wallSeconds,
    OptionalDouble cpuSeconds,
    String system) {

  static final String COLUMNS =
      "suite\tunit\tresult\tpasses\tinputs\tcommit\ttime\ttests\twall_s\tcpu_s\tsystem";

  static String key(String suite, String unit) {
    return suite + ": " + unit;
  }

  /**
   * @throws RuntimeException if the line is no verdict
   */
  static Verdict parse(String line) {
    String[] column = line.split("\t");
    Verdict verdict =
        new Verdict(
            column[0],
            column[1],
            Integer.parseUnsignedInt(column[3]),
            column[4],
            column[5],
            Instant.parse(column[6]),
            Long.parseLong(column[7]),
            Double.parseDouble(column[8]),
            column[9].equals("-")
                ? OptionalDouble.empty()
                : OptionalDouble.of(Double.parseDouble(column[9])),
            column[10]);
    if (!verdict.line().equals(line)) {
      throw new IllegalArgumentException("the runner does not write such a line");
    }
    return verdict;
  }

  String key() {
    return key(suite, unit);
  }

  boolean passed() {
    return passes > 0;
  }

  String line() {
    return String.join(
        "\t",
        suite,
        unit,
        passed() ? "passed" : "FAILED",
        Integer.toString(passes),
        inputs,
        commit,
        time.toString(),
        Long.toString(tests),
        tenths(wallSeconds),
        cpuSeconds.isPresent() ? tenths(cpuSeconds.getAsDouble()) : "-",
        system);
  }

  private static String tenths(double seconds) {
    return String.format(Locale.ROOT, "%.1f", seconds);
  }
}
