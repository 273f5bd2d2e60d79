package org.quorate.cli.pvenode;

import java.util.List;
import org.quorate.api.Verb;
import org.quorate.api.local.CommandSession;
import org.quorate.cli.guests.ConfigText;
import org.quorate.cli.schema.ApiCommand;
import org.quorate.cli.schema.Commands;
import org.quorate.cli.schema.FormatOptions;
import org.quorate.cli.schema.KeyFile;
import org.quorate.cli.schema.ToolDefinition;
import picocli.CommandLine.Model.CommandSpec;

/** {@code pvenode}: this node's options, certificates, tasks and bulk actions. */
public final class Pvenode implements ToolDefinition {
  private static final String NODE = "/nodes/{node}";
  private static final String CUSTOM = NODE + "/certificates/custom";
  private static final List<String> TASK_COLUMNS =
      List.of("upid", "type", "id", "user", "starttime", "endtime", "status");

  @Override
  public CommandSpec spec(CommandSession session, List<String> arguments) {
    CommandSpec pvenode =
        Commands.group(
            "pvenode",
            "Manage this node: options, certificates, tasks, and all its guests at once.",
            "pvenode cert set chain.pem node1.key --force",
            "pvenode task list --errors");
    Commands.add(
        pvenode,
        session,
        arguments,
        ApiCommand.of("startall", Verb.POST, NODE + "/startall")
            .example("pvenode startall --vms 100,101 --force"),
        ApiCommand.of("stopall", Verb.POST, NODE + "/stopall")
            .example("pvenode stopall --timeout 60"),
        ApiCommand.of("migrateall", Verb.POST, NODE + "/migrateall")
            .arguments("target")
            .eitherWay("target")
            .example("pvenode migrateall node2 --with-local-disks"),
        ApiCommand.of("wakeonlan", Verb.POST, NODE + "/wakeonlan")
            .arguments("node")
            .show(NodeText::woken)
            .example("pvenode wakeonlan node2"));

    return pvenode
        .addSubcommand("config", config(session, arguments))
        .addSubcommand("cert", cert(session))
        .addSubcommand("acme", AcmeCommands.spec(session))
        .addSubcommand("task", task(session));
  }

  private static CommandSpec config(CommandSession session, List<String> arguments) {
    CommandSpec config = Commands.group("config", "Show and change this node's options.");
    Commands.add(
        config,
        session,
        arguments,
        ApiCommand.of("get", Verb.GET, NODE + "/config")
            .show(ConfigText::config)
            .example("pvenode config get --property wakeonlan"),
        ApiCommand.of("set", Verb.PUT, NODE + "/config")
            .example("pvenode config set --startall-onboot-delay 10"));
    return config;
  }

  private static CommandSpec cert(CommandSession session) {
    CommandSpec cert = Commands.group("cert", "Manage the certificate of port 8006.");
    Commands.add(
        cert,
        session,
        List.of(),
        ApiCommand.of("info", Verb.GET, NODE + "/certificates/info")
            .table(NodeText::certificates)
            .example("pvenode cert info"),
        ApiCommand.of("set", Verb.POST, CUSTOM)
            .described(
                "Install a custom certificate for port 8006 from PEM files; it takes effect"
                    + " immediately.")
            .arguments("certificates", "key")
            .converted("certificates", KeyFile::read)
            .converted("key", (caller, file) -> file.isEmpty() ? "" : KeyFile.read(caller, file))
            .table(NodeText::certificates)
            .example("pvenode cert set chain.pem node1.key --force"),
        ApiCommand.of("delete", Verb.DELETE, CUSTOM)
            .arguments("restart")
            .eitherWay("restart")
            .example("pvenode cert delete"));
    return cert;
  }

  private static CommandSpec task(CommandSession session) {
    String upid = "UPID:node1:00010D94:001CA6EA:6124E1B9:vzdump:100:root@pam:";
    CommandSpec task = Commands.group("task", "Show this node's tasks.");
    Commands.add(
        task,
        session,
        List.of(),
        ApiCommand.of("list", Verb.GET, NODE + "/tasks")
            .table((here, answer, parsed) ->
                FormatOptions.of(parsed, TASK_COLUMNS).show(here, answer, parsed))
            .example("pvenode task list --errors --vmid 100"),
        ApiCommand.of("log", Verb.GET, NODE + "/tasks/{upid}/log")
            .arguments("upid")
            .fixed("limit", "0")
            .offering("start", "download")
            .show(NodeText::log)
            .example("pvenode task log " + upid),
        ApiCommand.of("status", Verb.GET, NODE + "/tasks/{upid}/status")
            .arguments("upid")
            .table()
            .example("pvenode task status " + upid));
    return task;
  }
}
