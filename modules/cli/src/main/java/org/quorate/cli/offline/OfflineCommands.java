package org.quorate.cli.offline;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.quorate.cli.pvecm.QuorumCommands;
import org.quorate.cli.pvereport.Pvereport;
import org.quorate.cli.pveversion.Pveversion;
import org.quorate.cli.quorate.CheckGuestsCommand;
import org.quorate.cli.quorate.PreflightCommand;
import org.quorate.cli.schema.BashCompletion;
import org.quorate.cli.schema.Commands;
import org.quorate.model.io.ErrorText;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/**
 * {@code pvecm status|nodes|expected}, {@code pveversion}, {@code pvereport} and {@code quorate
 * check-guests|preflight} without quorate-api.
 */
public final class OfflineCommands {
  private static final int FAILED = 255;

  private OfflineCommands() {}

  /**
   * @param args the program's name, then its arguments
   */
  public static void main(String[] args) {
    if (List.of(args).equals(List.of("quorate", "completion", "quorate"))) {
      System.out.println(BashCompletion.script("quorate", quorate()));
      return;
    }
    CommandLine line =
        new CommandLine(
            switch (args[0]) {
              case "pveversion" -> Pveversion.spec(System.out);
              case "pvereport" -> Pvereport.spec(System.out);
              case "quorate" -> quorate();
              default -> pvecm();
            });
    line.setExecutionExceptionHandler((failure, command, parsed) -> {
      System.err.println(ErrorText.describe(failure));
      return FAILED;
    });
    int code = line.execute(Arrays.copyOfRange(args, 1, args.length));
    System.out.flush();
    System.exit(code);
  }

  private static CommandSpec quorate() {
    return Commands.group("quorate", "Quorate-specific commands that work without quorate-api.")
        .addSubcommand(
            CheckGuestsCommand.NAME, CheckGuestsCommand.spec(() -> System.out, () -> Path.of("")))
        .addSubcommand(
            PreflightCommand.NAME, PreflightCommand.spec(() -> System.out, () -> Path.of("")));
  }

  private static CommandSpec pvecm() {
    CommandSpec pvecm = Commands.group("pvecm", "Cluster commands that work without quorate-api.");
    QuorumCommands.add(pvecm, System.out, () -> "");
    return pvecm;
  }
}
