package org.quorate.cli.qm;

import java.util.Map;
import org.quorate.api.Verb;
import org.quorate.api.guests.StatusRow;
import org.quorate.api.local.CommandSession;
import org.quorate.cli.schema.Commands;
import org.quorate.cli.schema.Options;
import org.quorate.model.json.JsonData;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/** {@code qm wait}: waits until a VM has stopped. */
final class WaitCommand {
  private static final int PAUSE_MS = 500;

  private WaitCommand() {}

  static CommandSpec spec(CommandSession session) {
    CommandSpec wait =
        Commands.command(
            "wait",
            "Wait until a VM is stopped.",
            parsed -> run(session, parsed),
            "qm wait 100",
            "qm wait 100 --timeout 60");
    wait.addOption(
        OptionSpec.builder("--timeout")
            .type(int.class)
            .paramLabel("<seconds>")
            .description("Timeout in seconds, after which the exit code is 255.")
            .build());
    wait.addPositional(Options.argument(0, "vmid", "The VM ID."));
    return wait;
  }

  private static int run(CommandSession session, ParseResult parsed) throws Exception {
    String vmid = parsed.matchedPositionalValue(0, "");
    String path = "/nodes/" + session.node() + "/qemu/" + vmid + "/status/current";
    long left = 1000L * parsed.matchedOptionValue("--timeout", Integer.MAX_VALUE / 1000);
    while (true) {
      Object status = session.calls().call(Verb.GET, path, Map.of());
      if (JsonData.read(status, StatusRow.class).status().equals("stopped")) {
        return 0;
      }
      left -= PAUSE_MS;
      if (left < 0) {
        session.err().println("VM " + vmid + " is still running");
        return 255;
      }
      Thread.sleep(PAUSE_MS);
    }
  }
}
