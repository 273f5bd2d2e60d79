package org.quorate.bench;

import org.openjdk.jmh.runner.Runner;
import org.openjdk.jmh.runner.options.OptionsBuilder;
import org.quorate.bench.micro.TreeBenchmark;
import picocli.CommandLine.Command;

@Command(
    name = "micro",
    description = "Run JMH microbenchmarks on a tree of 20,000 entries. Takes about a minute.",
    footerHeading = "%nExample:%n",
    footer = "  ./bench micro")
final class MicroCommand extends BenchCommand {
  @Override
  public Integer call() throws Exception {
    var unused =
        new Runner(
                new OptionsBuilder()
                    .include(TreeBenchmark.class.getName())
                    .jvmArgsAppend("-Xmx512m", "-XX:+UseSerialGC")
                    .build())
            .run();
    return 0;
  }
}
