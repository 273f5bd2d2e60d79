package org.quorate.cli.qm;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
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
import org.quorate.model.InvalidInput;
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

  /** The limit of the parameter {@code input-data}. */
  private static final int MAX_INPUT_BYTES = 64 << 10;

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
            .calling((given, path) -> {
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
            "qm guest exec 100 --synchronous 0 -- long-job");
    exec.addOption(
        OptionSpec.builder("--timeout")
            .type(int.class)
            .defaultValue(Integer.toString(LIMIT_SECONDS))
            .paramLabel("<seconds>")
            .description(
                "Timeout in seconds (default: 30), after which the PID is shown; 0 does not wait, or with --synchronous 1 waits without a limit.")
            .build());
    exec.addOption(
        Options.flag(
            "synchronous", "Wait for the program (default: 1); with 0, only its PID is shown."));
    exec.addOption(
        Options.flag("pass-stdin", "Pass standard input to the program: up to 64 KiB of text."));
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

    int seconds = parsed.matchedOptionValue("--timeout", LIMIT_SECONDS);
    boolean waits = Options.isOn(parsed, "synchronous", true);
    Map<String, String> parameters = new LinkedHashMap<>();
    parameters.put("command", String.join("\0", words) + "\0");
    if (Options.isOn(parsed, "pass-stdin", false)) {
      parameters.put("input-data", input(session));
    }
    Object begun = session.calls().call(Verb.POST, agent + "/exec", parameters);
    Map<Object, Object> running =
        new LinkedHashMap<>(begun instanceof Map<?, ?> told ? told : Map.of());
    Map<String, String> pid = Map.of("pid", String.valueOf(running.get("pid")));
    for (long left =
            seconds == 0 && parsed.hasMatchedOption("--synchronous")
                ? Long.MAX_VALUE
                : seconds * 1000L;
        waits && left > 0;
        left -= PAUSE_MS) {
      if (session.calls().call(Verb.GET, agent + "/exec-status", pid) instanceof Map<?, ?> status) {
        if (!Flag.isOff(String.valueOf(status.get("exited")))) {
          return json(session, status, parsed);
        }
        running.putAll(status);
      }
      Thread.sleep(PAUSE_MS);
    }
    return json(session, running, parsed);
  }

  private static String input(CommandSession session) throws IOException {
    byte[] bytes = session.in().readNBytes(MAX_INPUT_BYTES + 1);
    if (bytes.length > MAX_INPUT_BYTES) {
      throw new InvalidInput("cannot pass more than 64 KiB of standard input: send it in parts");
    }
    String text = new String(bytes, StandardCharsets.UTF_8);
    if (text.indexOf(0) >= 0 || !Arrays.equals(bytes, text.getBytes(StandardCharsets.UTF_8))) {
      throw new InvalidInput("cannot pass binary data as standard input: encode it with base64");
    }
    return text;
  }
}
