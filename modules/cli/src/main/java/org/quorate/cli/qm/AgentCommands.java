package org.quorate.cli.qm;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.quorate.api.Verb;
import org.quorate.api.local.CommandSession;
import org.quorate.cli.schema.ApiCommand;
import org.quorate.cli.schema.Commands;
import org.quorate.cli.schema.Options;
import org.quorate.cli.schema.OutputFormat;
import org.quorate.model.config.Flag;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.ParseResult;

/** {@code qm guest}: guest agent commands. */
final class AgentCommands {
  private static final String AGENT = "/nodes/{node}/qemu/{vmid}/agent";
  private static final int LIMIT_SECONDS = 30;
  private static final int PAUSE_MS = 200;

  private AgentCommands() {}

  static CommandSpec spec(CommandSession session, List<String> arguments) {
    CommandSpec guest =
        Commands.group(
            "guest",
            "Send commands to the QEMU guest agent of a VM.",
            "qm guest cmd 100 network-get-interfaces",
            "qm guest exec 100 -- uname -a",
            "qm guest passwd 100 root");
    Commands.add(
        guest,
        session,
        arguments,
        ApiCommand.of("cmd", Verb.POST, AGENT)
            .arguments("vmid", "command")
            .show(AgentText::result)
            .example("qm guest cmd 100 get-osinfo"),
        ApiCommand.of("exec-status", Verb.GET, AGENT + "/exec-status")
            .arguments("vmid", "pid")
            .show(AgentCommands::json),
        ApiCommand.of("passwd", Verb.POST, AGENT + "/set-user-password")
            .arguments("vmid", "username")
            .asked("password")
            .calling(
                (given, path) -> {
                  Map<String, String> call = new LinkedHashMap<>(given);
                  if (!call.containsKey("password")) {
                    call.put("password", session.secret("New password: "));
                  }
                  session.calls().call(Verb.POST, path, call);
                  return 0;
                }));
    guest.addSubcommand("exec", exec(session));
    return guest;
  }

  private static int json(CommandSession session, @Nullable Object answer, ParseResult parsed)
      throws Exception {
    return OutputFormat.JSON_PRETTY.renderer().show(session, answer, parsed);
  }

  private static CommandSpec exec(CommandSession session) {
    CommandSpec exec =
        Commands.command(
            "exec",
            "Run a program in a VM, wait for it to exit, and show its output as JSON.",
            parsed -> run(session, parsed),
            "qm guest exec 100 -- ls -l /root",
            "qm guest exec 100 --timeout 0 -- long-job");
    exec.addOption(
        OptionSpec.builder("--timeout")
            .type(int.class)
            .defaultValue(Integer.toString(LIMIT_SECONDS))
            .paramLabel("<seconds>")
            .description("Timeout in seconds (default: 30); with 0, only the PID is shown.")
            .build());
    exec.addPositional(Options.argument(0, "vmid", "The VM ID."));
    exec.addPositional(
        PositionalParamSpec.builder()
            .index("1..*")
            .arity("1..*")
            .paramLabel("<word>")
            .type(List.class)
            .auxiliaryTypes(String.class)
            .required(true)
            .description("The program and its arguments.")
            .build());
    return exec;
  }

  private static int run(CommandSession session, ParseResult parsed) throws Exception {
    String agent =
        AGENT
            .replace("{node}", session.node().value())
            .replace("{vmid}", parsed.matchedPositionalValue(0, ""));
    List<String> words = parsed.matchedPositionalValue(1, List.of());
    Object begun =
        session
            .calls()
            .call(Verb.POST, agent + "/exec", Map.of("command", String.join("\0", words) + "\0"));
    String pid = String.valueOf(begun instanceof Map<?, ?> told ? told.get("pid") : "");
    int seconds = parsed.matchedOptionValue("--timeout", LIMIT_SECONDS);
    Object status = begun;
    for (long left = seconds * 1000L; left > 0; left -= PAUSE_MS) {
      status = session.calls().call(Verb.GET, agent + "/exec-status", Map.of("pid", pid));
      if (status instanceof Map<?, ?> told && !Flag.isOff(String.valueOf(told.get("exited")))) {
        break;
      }
      Thread.sleep(PAUSE_MS);
    }
    return json(session, status, parsed);
  }
}
