package org.quorate.cli.pvesm;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.quorate.api.Verb;
import org.quorate.api.local.CommandSession;
import org.quorate.api.storage.PruneMark;
import org.quorate.cli.schema.Commands;
import org.quorate.cli.schema.Options;
import org.quorate.cli.schema.TaskFollower;
import org.quorate.model.config.Flag;
import org.quorate.model.json.JsonData;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/** {@code pvesm prune-backups}: the retention rules are separate options. */
final class PruneCommand {
  private static final List<String> KEEP =
      List.of(
          "keep-all",
          "keep-last",
          "keep-hourly",
          "keep-daily",
          "keep-weekly",
          "keep-monthly",
          "keep-yearly");
  private static final String DRY_RUN = "--dry-run";

  private PruneCommand() {}

  static CommandSpec spec(CommandSession session) {
    CommandSpec spec =
        Commands.command(
            "prune-backups",
            "Prune backups according to the retention options.",
            parsed -> run(session, parsed),
            "pvesm prune-backups local --keep-last 3 --dry-run");
    spec.addPositional(Options.argument(0, "storage", "The storage ID"));
    for (String keep : KEEP) {
      spec.addOption(
          keep.equals("keep-all")
              ? option(keep, "0..1", "Retention: keep all backups")
              : option(keep, "1", "Retention: the number of backups to keep"));
    }
    spec.addOption(
        option(
            "type",
            "1",
            "Prune only the backups of this guest type: qemu, lxc, or host for the cluster configuration"));
    spec.addOption(option("vmid", "1", "Prune only the backups of this guest"));
    spec.addOption(option("dry-run", "0..1", "Only show what would be pruned"));
    return spec;
  }

  private static OptionSpec option(String name, String arity, String description) {
    return OptionSpec.builder("--" + name, "-" + name)
        .type(String.class)
        .arity(arity)
        .fallbackValue("1")
        .paramLabel("<value>")
        .description(description)
        .build();
  }

  private static int run(CommandSession session, ParseResult parsed) throws InterruptedException {
    Map<String, String> parameters = new LinkedHashMap<>();
    List<String> keep = new ArrayList<>();
    for (String name : KEEP) {
      if (parsed.hasMatchedOption("--" + name)) {
        keep.add(name + "=" + parsed.matchedOptionValue("--" + name, ""));
      }
    }
    if (!keep.isEmpty()) {
      parameters.put("prune-backups", String.join(",", keep));
    }
    for (String name : List.of("type", "vmid")) {
      if (parsed.hasMatchedOption("--" + name)) {
        parameters.put(name, parsed.matchedOptionValue("--" + name, ""));
      }
    }
    String url =
        "/nodes/"
            + session.node()
            + "/storage/"
            + parsed.matchedPositionalValue(0, "")
            + "/prunebackups";
    if (!parsed.hasMatchedOption(DRY_RUN) || Flag.isOff(parsed.matchedOptionValue(DRY_RUN, "1"))) {
      return TaskFollower.show(session, session.calls().call(Verb.DELETE, url, parameters));
    }
    for (PruneMark backup :
        JsonData.readList(session.calls().call(Verb.GET, url, parameters), PruneMark.class)) {
      session.out().printf("%-10s %s%n", backup.mark(), backup.volid());
    }
    return 0;
  }
}
