package org.quorate.cli.hamanager;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.quorate.api.Verb;
import org.quorate.api.ha.CrmCommandMethods.MaintenanceResult;
import org.quorate.api.local.CommandSession;
import org.quorate.cli.schema.ApiCommand;
import org.quorate.cli.schema.Commands;
import org.quorate.ha.manage.live.Evacuation;
import org.quorate.model.json.JsonData;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParseResult;

/** {@code ha-manager crm-command}: commands for the master. */
final class CrmCommands {
  private static final String OWN = "/cluster/ha/quorate";
  private static final String STATUS = "/cluster/ha/status";

  private CrmCommands() {}

  static CommandSpec spec(CommandSession session, List<String> arguments) {
    CommandSpec crm =
        Commands.group(
            "crm-command",
            "Queue a command for the HA manager to execute.",
            "ha-manager crm-command migrate vm:100 node2",
            "ha-manager crm-command stop vm:100 60",
            "ha-manager crm-command node-maintenance enable node1",
            "ha-manager crm-command disarm-ha freeze",
            "ha-manager crm-command arm-ha");
    Commands.add(
        crm,
        session,
        arguments,
        MigrationCommands.of("migrate", "ha-manager crm-command migrate vm:100 node2"),
        MigrationCommands.of("relocate", "ha-manager crm-command relocate vm:100 node2"),
        ApiCommand.of("stop", Verb.POST, OWN + "/stop/{sid}")
            .arguments("sid", "timeout")
            .example("ha-manager crm-command stop vm:100 60")
            .example("ha-manager crm-command stop vm:100 0"),
        ApiCommand.of("disarm-ha", Verb.POST, STATUS + "/disarm-ha")
            .arguments("resource-mode")
            .example("ha-manager crm-command disarm-ha freeze")
            .example("ha-manager crm-command disarm-ha freeze --minutes 60"),
        ApiCommand.of("arm-ha", Verb.POST, STATUS + "/arm-ha")
            .example("ha-manager crm-command arm-ha"));
    CommandSpec maintenance =
        Commands.group(
            "node-maintenance",
            "Enable or disable maintenance mode on a node.",
            "ha-manager crm-command node-maintenance enable node1",
            "ha-manager crm-command node-maintenance disable node1");
    Commands.add(
        maintenance,
        session,
        arguments,
        maintenance(
            "enable",
            "Enable maintenance mode: migrate the node's HA guests to other nodes. Running"
                + " guests are migrated live."),
        maintenance("disable", "Disable maintenance mode: the node's HA guests migrate back."));
    crm.addSubcommand("node-maintenance", maintenance);
    return crm;
  }

  /**
   * Lists the guests that will stay on the node, before the administrator assumes that it is empty.
   */
  private static int staying(CommandSession session, @Nullable Object answer, ParseResult parsed) {
    if (answer != null) {
      MaintenanceResult order = JsonData.read(answer, MaintenanceResult.class);
      for (Evacuation.RemainingGuest one : order.staying()) {
        String reason = one.reason().text();
        session
            .out()
            .println(
                one.sid()
                    + " will not be migrated from "
                    + order.node()
                    + " automatically: "
                    + (reason.startsWith("is ") ? "it " : "")
                    + reason);
      }
    }
    return 0;
  }

  private static ApiCommand maintenance(String action, String does) {
    return ApiCommand.of(action, Verb.POST, OWN + "/node-maintenance/{node}")
        .arguments("node")
        .fixed("action", action)
        .described(does)
        .show(CrmCommands::staying)
        .example("ha-manager crm-command node-maintenance " + action + " node1");
  }
}
