package org.quorate.cli.beside;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.quorate.api.beside.BesideProxmoxVe;
import org.quorate.api.local.CommandSession;
import org.quorate.cli.Programs;
import org.quorate.cli.fence.FenceCommands;
import org.quorate.cli.hamanager.HaManager;
import org.quorate.cli.quorate.PreflightCommand;
import org.quorate.cli.schema.BashCompletion;
import org.quorate.cli.schema.Commands;
import org.quorate.cli.schema.ToolDefinition;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.ParseResult;

/** {@code quorate ha}: Quorate's HA manager on a host that keeps Proxmox VE. */
public final class BesideCommands implements ToolDefinition {
  private static final String FORCE = "--force";

  private final BesideProxmoxVe host;

  private BesideCommands(BesideProxmoxVe host) {
    this.host = host;
  }

  /** The program for this host. The host is not queried until a command runs. */
  public static ToolDefinition ofThisHost() {
    return new BesideCommands(BesideProxmoxVe.ofThisHost(System.err::println));
  }

  /**
   * Runs one command.
   *
   * @param arguments those of {@code quorate}
   */
  public static void main(String[] arguments) {
    BesideProxmoxVe host = BesideProxmoxVe.ofThisHost(System.err::println);
    int code =
        Programs.run(new BesideCommands(host), Arrays.asList(arguments), ProcessTerminal.of(host));
    System.out.flush();
    System.exit(code); // connections to Corosync have threads of their own
  }

  @Override
  public CommandSpec spec(CommandSession session, List<String> arguments) {
    CommandSpec program =
        Commands.group(
            "quorate",
            "Quorate's HA manager for Proxmox VE hosts: failover in seconds.",
            "quorate ha takeover",
            "quorate ha status");
    CommandSpec ha =
        Commands.group(
            "ha",
            "Switch and inspect the HA manager of this host. Use 'ha-manager' to manage HA"
                + " resources, as before.",
            "quorate ha takeover",
            "quorate ha status",
            "quorate ha fence",
            "quorate ha why vm:100",
            "quorate ha giveback");
    HaManager.addOwn(ha, session, arguments);
    ha.subcommands().values().forEach(line -> renamed(line.getCommandSpec()));
    ha.addSubcommand("takeover", takeover(session));
    ha.addSubcommand("giveback", giveback(session));
    ha.addSubcommand("fence", fence(session));
    ha.addSubcommand("without", without());
    program.addSubcommand("ha", ha);
    program.addSubcommand("fence", FenceCommands.spec(session));
    program.addSubcommand(
        PreflightCommand.NAME, PreflightCommand.spec(() -> session.out(), () -> session.cwd()));
    program.addSubcommand("completion", completion(session));
    return program;
  }

  private CommandSpec completion(CommandSession session) {
    return Commands.command(
        "completion",
        "Print the bash completion script that the package installs.",
        parsed -> {
          session.out().println(BashCompletion.script("quorate", spec(session, List.of())));
          return 0;
        },
        "source <(quorate completion)");
  }

  /** Proxmox VE's own {@code ha-manager} does not know these commands. */
  private static void renamed(CommandSpec spec) {
    spec.usageMessage()
        .footer(
            Arrays.stream(spec.usageMessage().footer())
                .map(line -> line.replace("ha-manager ", "quorate ha "))
                .toArray(String[]::new));
    spec.subcommands().values().forEach(line -> renamed(line.getCommandSpec()));
  }

  private CommandSpec takeover(CommandSession session) {
    CommandSpec spec =
        Commands.command(
            "takeover",
            "Switch a node to Quorate's HA manager; its guests keep running. All preconditions"
                + " are checked first, and nothing is changed if one fails.",
            parsed -> {
              if (isElsewhere(parsed)) {
                return elsewhere(parsed, "takeover");
              }
              host.takeOver(session.out()::println);
              return 0;
            },
            "quorate ha takeover",
            "quorate ha takeover pve2");
    return spec.addPositional(node("The node whose HA manager is switched (default: this node)"));
  }

  private CommandSpec giveback(CommandSession session) {
    CommandSpec spec =
        Commands.command(
            "giveback",
            "Switch a node back to Proxmox VE's HA manager; its guests keep running.",
            parsed -> {
              if (isElsewhere(parsed)) {
                return parsed.hasMatchedOption(FORCE)
                    ? elsewhere(parsed, "giveback", FORCE)
                    : elsewhere(parsed, "giveback");
              }
              host.giveBack(parsed.hasMatchedOption(FORCE), session.out()::println);
              return 0;
            },
            "quorate ha giveback",
            "quorate ha giveback pve2");
    spec.addOption(
        OptionSpec.builder(FORCE)
            .description("Switch even without quorum, or while guests are being migrated.")
            .build());
    return spec.addPositional(node("The node whose HA manager is switched (default: this node)"));
  }

  private static PositionalParamSpec node(String description) {
    return PositionalParamSpec.builder()
        .index("0")
        .arity("0..1")
        .type(String.class)
        .paramLabel("NODE")
        .description(description)
        .build();
  }

  private boolean isElsewhere(ParseResult parsed) {
    return parsed.hasMatchedPositional(0)
        && !host.node().value().equals(parsed.<String>matchedPositionalValue(0, ""));
  }

  /** Cluster nodes accept each other's root logins. */
  private int elsewhere(ParseResult parsed, String... command)
      throws IOException, InterruptedException {
    String name = parsed.matchedPositionalValue(0, "");
    String address = host.address(name);
    List<String> argv =
        new ArrayList<>(List.of("ssh", "-o", "BatchMode=yes", "-o", "HostKeyAlias=" + name));
    host.sshKey(name)
        .ifPresent(key ->
            argv.addAll(
                List.of("-o", "UserKnownHostsFile=" + key, "-o", "GlobalKnownHostsFile=none")));
    argv.addAll(List.of("root@" + address, "quorate", "ha"));
    argv.addAll(List.of(command));
    return new ProcessBuilder(argv).inheritIO().start().waitFor();
  }

  private CommandSpec without() {
    CommandSpec spec =
        Commands.command(
            "without",
            "Confirm that a missing node is powered off, so that this node can start guests. A"
                + " node that rejoins with quorum only through the QDevice starts no guests,"
                + " because they may be running on the missing node. Check the missing node's power"
                + " state first.",
            parsed -> {
              host.withoutNode(parsed.matchedPositionalValue(0, ""));
              return 0;
            },
            "quorate ha without pve2");
    return spec.addPositional(
        PositionalParamSpec.builder()
            .index("0")
            .arity("1")
            .type(String.class)
            .paramLabel("NODE")
            .description("The node that is powered off")
            .build());
  }

  private CommandSpec fence(CommandSession session) {
    return Commands.command(
        "fence",
        "Query the power state of every node from its fence devices, without changing it. A"
            + " device that does not respond cannot fence its node after a failure.",
        parsed -> host.askFenceDevices(session.out()::println) ? 0 : 1,
        "quorate ha fence");
  }
}
