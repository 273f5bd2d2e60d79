package org.quorate.cli.fence;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.quorate.api.ApiException;
import org.quorate.api.Verb;
import org.quorate.api.local.CommandSession;
import org.quorate.cli.schema.ApiCommand;
import org.quorate.cli.schema.Commands;
import org.quorate.cli.schema.Options;
import org.quorate.ha.manage.fence.FenceSwitchReading;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.json.JsonData;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/** {@code quorate fence}, on Quorate's nodes and beside Proxmox VE. */
public final class FenceCommands {
  private static final String ROOT = "/cluster/ha/quorate/fencing";
  private static final String FORCE =
      "Proceed even if guests are running on the node or quorum would be lost.";

  private final CommandSession session;
  private final CommandSpec group =
      Commands.group(
          "fence",
          "Manage fence devices and node power.",
          "quorate fence list",
          "quorate fence test node2",
          "quorate fence drill node2");

  private FenceCommands(CommandSession session) {
    this.session = session;
  }

  public static CommandSpec spec(CommandSession session) {
    FenceCommands commands = new FenceCommands(session);
    commands.addQueries();
    commands.addSwitching();
    return commands.group;
  }

  private void addQueries() {
    Commands.add(
        group,
        session,
        List.of(),
        ApiCommand.of("list", Verb.GET, ROOT)
            .arguments("node")
            .show(FenceText::list)
            .example("quorate fence list")
            .example("quorate fence list node2 --output-format json"),
        ApiCommand.of("options", Verb.PUT, "/cluster/ha/quorate/fence-options")
            .arguments("node")
            .show(FenceText::options)
            .example("quorate fence options --power-on 1")
            .example("quorate fence options node2 --delay 10"));
    add(
        "status",
        "Query a node's power state from its fence devices. Exits with 1 if a device does"
            + " not respond.",
        Verb.GET,
        FenceText::answers);
    add(
        "test",
        "Test a node's fence devices without changing its power state. A device is used for"
            + " fencing once it has reported 'on' while the node is online. Exits with 1 if a device fails.",
        Verb.POST,
        FenceText::answers);
  }

  private void addSwitching() {
    add("on", "Power a node on.", Verb.POST, FenceText::switched);
    add(
        "off",
        "Power a node off without a shutdown. It stays off.",
        Verb.POST,
        FenceText::switched,
        flag("--force", FORCE));
    add(
        "cycle",
        "Power-cycle a node without a shutdown.",
        Verb.POST,
        FenceText::switched,
        flag("--force", FORCE));
    add(
        "confirm",
        "Confirm that a failed node is powered off, so that its guests are recovered. If the"
            + " node is still running, its guests run twice and corrupt their disks.",
        Verb.POST,
        FenceText::confirmed,
        flag("--yes", "Do not ask for confirmation."));
    add(
        "drill",
        "Test fencing on a node without guests: power the node off with its fence device,"
            + " report how long that took, and power it on again. A node without a fence device is"
            + " reset by its watchdog.",
        Verb.POST,
        FenceText::switched,
        flag("--watchdog", "Test the watchdog instead of a fence device."),
        OptionSpec.builder("--device")
            .type(String.class)
            .paramLabel("<name>")
            .description(
                "Test this fence device and all others with the same priority (default: the devices"
                    + " that fencing tries first).")
            .build());
  }

  private static OptionSpec flag(String name, String description) {
    return OptionSpec.builder(name).description(description).build();
  }

  private void add(
      String name, String description, Verb verb, ApiCommand.Renderer text, OptionSpec... options) {
    String example = "quorate fence " + name + " node2";
    CommandSpec command =
        Commands.command(
            name,
            description,
            parsed -> run(name, verb, text, parsed),
            example,
            example
                + " "
                + (options.length > 0 ? options[0].longestName() : "--output-format json"));
    command.addPositional(Options.argument(0, "node", "The node's name"));
    command.addOption(Options.outputFormat());
    List.of(options).forEach(command::addOption);
    group.addSubcommand(name, command);
  }

  private int run(String name, Verb verb, ApiCommand.Renderer text, ParseResult parsed)
      throws Exception {
    NodeName node = new NodeName(parsed.matchedPositionalValue(0, ""));
    if (name.equals("confirm") && !parsed.hasMatchedOption("--yes")) {
      ask(node);
    }
    Map<String, String> parameters = new HashMap<>();
    for (String flag : List.of("force", "watchdog")) {
      if (parsed.hasMatchedOption("--" + flag)) {
        parameters.put(flag, "1");
      }
    }
    if (parsed.hasMatchedOption("--device")) {
      parameters.put("device", parsed.matchedOptionValue("--device", ""));
    }
    Object answer = session.calls().call(verb, ROOT + "/" + node + "/" + name, parameters);
    var unused =
        Options.format(parsed)
            .map(format -> format.renderer())
            .orElse(text)
            .show(session, answer, parsed);
    return failed(answer) ? 1 : 0;
  }

  private static boolean failed(@Nullable Object answer) {
    return answer instanceof List<?>
        && JsonData.readList(answer, FenceSwitchReading.class).stream()
            .anyMatch(FenceSwitchReading::failed);
  }

  private void ask(NodeName node) throws IOException {

    if (!session.tty()) {
      throw ApiException.failed(
          Message.of(
              "fence.confirm-needs-yes",
              "nothing was confirmed: make sure that {node} is off, then add --yes",
              node));
    }
    session
        .err()
        .print(
            ("If %s is still running, its guests will run twice and corrupt their disks.\nType"
                    + " the node's name to confirm that it is powered off: ")
                .formatted(node));
    session.err().flush();
    String typed =
        new BufferedReader(new InputStreamReader(session.in(), StandardCharsets.UTF_8)).readLine();
    if (typed == null || !typed.strip().equals(node.value())) {
      throw ApiException.failed(
          Message.of(
              "fence.confirm-needs-name",
              "nothing was confirmed: make sure that {node} is off, then type its name",
              node));
    }
  }
}
