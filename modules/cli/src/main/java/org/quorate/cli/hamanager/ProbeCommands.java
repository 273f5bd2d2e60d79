package org.quorate.cli.hamanager;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.quorate.api.Verb;
import org.quorate.api.local.CommandSession;
import org.quorate.cli.schema.ApiCommand;
import org.quorate.cli.schema.Commands;
import org.quorate.ha.manage.config.HaProbeConfig;
import org.quorate.model.Message;
import org.quorate.model.config.Flag;
import org.quorate.model.json.JsonData;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParseResult;

/** {@code ha-manager probe}. */
final class ProbeCommands {
  private static final String PROBES = "/cluster/ha/quorate/probes";
  private static final String PROBE = PROBES + "/{sid}";

  private ProbeCommands() {}

  static CommandSpec spec(CommandSession session, List<String> arguments) {
    CommandSpec probes =
        Commands.group(
            "probe",
            "Manage health probes, which restart or relocate running guests that stop responding.",
            "ha-manager probe add vm:100 agent",
            "ha-manager probe add vm:101 http://10.0.0.7:8080/health --interval 5 --restarts 2",
            "ha-manager probe list");
    Commands.add(
        probes,
        session,
        arguments,
        ApiCommand.of("list", Verb.GET, PROBES)
            .example("ha-manager probe list")
            .show(ProbeCommands::list),
        ApiCommand.of("add", Verb.POST, PROBES)
            .arguments("sid", "check")
            .example("ha-manager probe add vm:100 tcp:10.0.0.7:80 --strikes 3"),
        ApiCommand.of("set", Verb.PUT, PROBE)
            .arguments("sid")
            .example("ha-manager probe set vm:100 --disable 1")
            .example("ha-manager probe set vm:100 --delete interval"),
        ApiCommand.of("remove", Verb.DELETE, PROBE)
            .arguments("sid")
            .example("ha-manager probe remove vm:100"));
    return probes;
  }

  /** One line per guest, followed by the reason if its probe has no effect. */
  private static int list(CommandSession session, @Nullable Object answer, ParseResult parsed) {
    for (HaProbeConfig row : JsonData.readList(answer, HaProbeConfig.class)) {
      String health = row.health();
      String disabled =
          Flag.isOn(String.valueOf(row.settings().get("disable"))) ? " (disabled)" : "";
      session
          .out()
          .println(
              row.sid()
                  + ": "
                  + row.settings().get("check")
                  + disabled
                  + (health == null ? "" : ", on " + row.node() + " " + health));
      Message problem = row.problem();
      if (problem != null) {
        session.out().println("  no effect: " + problem);
      }
    }
    return 0;
  }
}
