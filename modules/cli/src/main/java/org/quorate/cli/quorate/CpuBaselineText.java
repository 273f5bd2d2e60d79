package org.quorate.cli.quorate;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.quorate.api.local.CommandSession;
import picocli.CommandLine.ParseResult;

/** The best CPU type that all nodes support, as text. */
final class CpuBaselineText {
  private CpuBaselineText() {}

  static int show(CommandSession session, @Nullable Object answer, ParseResult parsed) {
    if (answer instanceof Map<?, ?> baseline) {
      session.out().println(baseline.get("type"));
      if (baseline.get("lacking") instanceof Map<?, ?> lacking) {
        lacking.forEach(
            (node, flags) ->
                session
                    .out()
                    .println(
                        node
                            + " lacks these CPU flags for "
                            + baseline.get("next")
                            + ": "
                            + (flags instanceof List<?> all
                                ? all.stream().map(String::valueOf).collect(Collectors.joining(" "))
                                : flags)));
      }
      if (baseline.get("silent") instanceof List<?> silent) {
        silent.forEach(node -> session.err().println(node + " did not report its CPU flags"));
      }
    }
    return 0;
  }
}
