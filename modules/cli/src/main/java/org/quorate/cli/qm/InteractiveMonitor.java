package org.quorate.cli.qm;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.quorate.api.ApiException;
import org.quorate.api.Verb;
import org.quorate.api.local.CommandSession;
import org.quorate.cli.schema.Commands;
import org.quorate.cli.schema.Options;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParseResult;

/** {@code qm monitor 100} without a command: an interactive QEMU monitor. */
final class InteractiveMonitor {
  private static final String NAME = "monitor";
  private static final String PROMPT = "qm> ";

  private InteractiveMonitor() {}

  /** Replaces the single-command form if no command was given. */
  static void offer(CommandSpec qm, CommandSession session, List<String> arguments) {
    boolean bare =
        arguments.size() == 2
            && arguments.getFirst().equals(NAME)
            && !arguments.getLast().startsWith("-");
    if (bare) {
      CommandSpec lines =
          Commands.command(
              NAME, "Run commands in the QEMU monitor.", parsed -> run(session, parsed));
      lines.addPositional(Options.argument(0, "vmid", "The VM ID."));
      qm.removeSubcommand(NAME);
      qm.addSubcommand(NAME, lines);
    }
  }

  private static int run(CommandSession session, ParseResult parsed) throws Exception {
    String vmid = parsed.matchedPositionalValue(0, "");
    String path = "/nodes/" + session.node() + "/qemu/" + vmid + "/monitor";
    session.out().println("QEMU monitor of VM " + vmid + ": type 'help' for a list of commands");
    // Reports a stopped VM immediately, not after the first line.
    var running = session.calls().call(Verb.POST, path, Map.of("command", "info status"));
    BufferedReader typed =
        new BufferedReader(new InputStreamReader(session.in(), StandardCharsets.UTF_8));
    while (true) {
      session.out().print(PROMPT);
      session.out().flush();
      String line = typed.readLine();
      // QEMU's own 'quit' would end the VM.
      if (line == null || line.strip().matches("q|quit|exit")) {
        session.out().println();
        return 0;
      }
      if (!line.isBlank()) {
        carryOut(session, path, line.strip());
      }
    }
  }

  private static void carryOut(CommandSession session, String path, String line) throws Exception {
    try {
      Object answer = session.calls().call(Verb.POST, path, Map.of("command", line));
      session.out().print(String.valueOf(answer).replace("\r", ""));
    } catch (ApiException refused) {
      session.out().println(refused.sentence());
    }
  }
}
