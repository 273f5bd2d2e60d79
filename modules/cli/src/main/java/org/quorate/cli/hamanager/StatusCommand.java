package org.quorate.cli.hamanager;

import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.quorate.api.Verb;
import org.quorate.api.local.CommandSession;
import org.quorate.cli.schema.Commands;
import org.quorate.cli.schema.Options;
import org.quorate.cli.schema.OutputFormat;
import org.quorate.model.config.Flag;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/**
 * {@code ha-manager status}: one line per item, and with {@code --verbose} the underlying records.
 */
final class StatusCommand {
  private static final String VERBOSE = "--verbose";
  private static final String STATUS = "/cluster/ha/status/";

  private StatusCommand() {}

  static CommandSpec spec(CommandSession session) {
    CommandSpec spec =
        Commands.command(
            "status",
            "Show the HA status: quorum, master, nodes, guests, failed nodes and how many node"
                + " failures the cluster tolerates.",
            parsed -> run(session, parsed),
            "ha-manager status",
            "ha-manager status --verbose",
            "ha-manager status --output-format json");
    spec.addOption(
        OptionSpec.builder(VERBOSE, "-verbose", "-v")
            .type(String.class)
            .arity("0..1")
            .fallbackValue("1")
            .paramLabel("<0|1>")
            .description(
                "Also show guests with healthy probes, and the raw status of the master and of each node.")
            .build());
    spec.addOption(Options.outputFormat());
    return spec;
  }

  private static int run(CommandSession session, ParseResult parsed) throws Exception {
    Object rows = ask(session, "current");
    boolean verbose =
        parsed.hasMatchedOption(VERBOSE)
            && !Flag.isOff(parsed.<String>matchedOptionValue(VERBOSE, "1"));
    var format = Options.format(parsed);
    if (format.isPresent()) {
      Object answer = verbose ? ask(session, "manager_status") : rows;
      return format.get().renderer().show(session, answer, parsed);
    }
    HaText.status(session, rows, verbose);
    if (verbose) {
      session.out().println("full cluster state:");
      OutputFormat.JSON_PRETTY.renderer().show(session, ask(session, "manager_status"), parsed);
    }
    return 0;
  }

  private static @Nullable Object ask(CommandSession session, String what) {
    return session.calls().call(Verb.GET, STATUS + what, Map.of());
  }
}
