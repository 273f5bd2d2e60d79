package org.quorate.cli.hamanager;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.quorate.api.Verb;
import org.quorate.api.local.CommandSession;
import org.quorate.cli.schema.ApiCommand;
import org.quorate.cli.schema.Commands;
import org.quorate.ha.manage.config.HaSites;
import org.quorate.model.Message;
import org.quorate.model.json.JsonData;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParseResult;

/** {@code ha-manager site}. */
final class SiteCommands {
  private static final String SITES = "/cluster/ha/quorate/sites";

  private SiteCommands() {}

  static CommandSpec spec(CommandSession session, List<String> arguments) {
    CommandSpec site =
        Commands.group(
            "site",
            "Manage sites: groups of nodes at the same location.",
            "ha-manager site add east --nodes node1,node2,node3",
            "ha-manager site list",
            "ha-manager forecast --lose east");
    Commands.add(
        site,
        session,
        arguments,
        ApiCommand.of("list", Verb.GET, SITES)
            .example("ha-manager site list")
            .show(SiteCommands::list),
        ApiCommand.of("add", Verb.POST, SITES)
            .arguments("site")
            .example("ha-manager site add east --nodes node1,node2,node3"),
        ApiCommand.of("set", Verb.PUT, SITES + "/{site}")
            .arguments("site")
            .example("ha-manager site set east --nodes node1,node2"),
        ApiCommand.of("remove", Verb.DELETE, SITES + "/{site}")
            .arguments("site")
            .example("ha-manager site remove east"));
    return site;
  }

  /** One line per site. */
  private static int list(CommandSession session, @Nullable Object answer, ParseResult parsed) {
    for (HaSites.HaSiteRow row : JsonData.readList(answer, HaSites.HaSiteRow.class)) {
      Message problem = row.problem();
      session
          .out()
          .println(problem == null ? row.site() + ": " + row.nodes() : "no effect: " + problem);
    }
    return 0;
  }
}
