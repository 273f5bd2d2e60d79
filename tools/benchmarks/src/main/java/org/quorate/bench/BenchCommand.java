package org.quorate.bench;

import java.io.PrintStream;
import java.util.concurrent.Callable;
import picocli.CommandLine.Option;

/** What the commands have in common: where the report goes, and {@code --help}. */
abstract class BenchCommand implements Callable<Integer> {
  @SuppressWarnings("SystemOut") // the report
  final PrintStream out = System.out;

  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      description = "Show this help.")
  boolean help;
}
