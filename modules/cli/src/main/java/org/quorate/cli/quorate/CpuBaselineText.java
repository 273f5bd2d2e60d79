package org.quorate.cli.quorate;

import org.jspecify.annotations.Nullable;
import org.quorate.api.local.CommandSession;
import org.quorate.api.qemu.CommonCpuModel;
import org.quorate.model.json.JsonData;
import picocli.CommandLine.ParseResult;

/** The best CPU type that all nodes support, as text. */
final class CpuBaselineText {
  private CpuBaselineText() {}

  static int show(CommandSession session, @Nullable Object answer, ParseResult parsed) {
    CommonCpuModel model = JsonData.read(answer, CommonCpuModel.class);
    session.out().println(model.type());
    model
        .lacking()
        .forEach((node, flags) ->
            session
                .out()
                .println(
                    node
                        + " lacks these CPU flags for "
                        + model.next()
                        + ": "
                        + String.join(" ", flags)));
    model.silent().forEach(node -> session.err().println(node + " did not report its CPU flags"));
    return 0;
  }
}
