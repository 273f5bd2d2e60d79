package org.quorate.cli.quorate;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import org.quorate.api.Type;
import org.quorate.cli.schema.Commands;
import org.quorate.cli.schema.Options;
import org.quorate.preflight.Preflight;
import org.quorate.preflight.Report;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.ParseResult;

/** {@code quorate preflight}: what of a Proxmox VE site works under Quorate. */
public final class PreflightCommand {
  public static final String NAME = "preflight";

  /** As with all other commands; picocli's default would be a verdict's code. */
  private static final int USAGE = 255;

  private PreflightCommand() {}

  /**
   * @param cwd the caller's working directory
   */
  public static CommandSpec spec(Supplier<PrintStream> out, Supplier<Path> cwd) {
    CommandSpec command =
        Commands.command(
            NAME,
            "Check a copy of a Proxmox VE cluster's /etc/pve, and show for each node, storage,"
                + " guest, job and realm whether it works under Quorate. Needs no root and no"
                + " daemon. Exits with 0 if everything works, 1 if something needs a change, 2 if"
                + " something must stay on Proxmox VE, and 3 if a file is unreadable.",
            parsed -> run(parsed, out.get(), cwd.get()),
            "quorate preflight pve-copy",
            "quorate preflight pve-copy --debian 12 --network node1=node1/interfaces",
            "quorate preflight pve-copy --output-format json");
    command.exitCodeOnInvalidInput(USAGE);
    command.addPositional(
        PositionalParamSpec.builder()
            .index("0")
            .arity("1")
            .required(true)
            .paramLabel("<directory>")
            .type(Path.class)
            .description("A copy of /etc/pve, or a directory of VMID.conf files.")
            .build());
    command.addOption(
        Options.option(
            "debian", Type.oneOf("12", "13"), "The Debian release of the new hosts (default: 13)"));
    command.addOption(
        OptionSpec.builder("--network")
            .type(List.class)
            .auxiliaryTypes(String.class)
            .arity("1")
            .paramLabel("<[node=]file>")
            .description(
                "A copy of a node's /etc/network/interfaces; without a node, for all others. Can"
                    + " be repeated (default: nodes/NODE/network/interfaces in the directory).")
            .build());
    command.addOption(Options.outputFormat());
    return command;
  }

  private static int run(ParseResult parsed, PrintStream out, Path cwd) throws IOException {
    Report report =
        Preflight.of(
            parsed.matchedPositionalValue(0, Path.of("")).toString(),
            parsed.matchedOptionValue("--debian", "13"),
            parsed.matchedOptionValue("--network", List.<String>of()),
            cwd);
    out.println(
        Options.format(parsed)
            .map(format -> format.data(PreflightText.data(report)))
            .orElseGet(() -> PreflightText.text(report)));
    return switch (report.verdict()) {
      case WORKS -> 0;
      case NEEDS_CHANGE -> 1;
      case MUST_STAY -> 2;
      case UNREADABLE -> 3;
    };
  }
}
