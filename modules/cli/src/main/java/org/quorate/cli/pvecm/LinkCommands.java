package org.quorate.cli.pvecm;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.quorate.api.Verb;
import org.quorate.api.local.CommandSession;
import org.quorate.cli.schema.ApiCommand;
import org.quorate.cli.schema.Commands;
import org.quorate.cluster.link.LinkEnd;
import org.quorate.model.json.JsonData;
import picocli.CommandLine.Model.CommandSpec;

/** {@code pvecm link}: the Corosync links of a running cluster. */
final class LinkCommands {
  private static final String PATH = "/cluster/quorate/links";

  private LinkCommands() {}

  static CommandSpec spec(CommandSession session, List<String> arguments) {
    CommandSpec link =
        Commands.group(
            "link",
            "Add, change or remove Corosync links without downtime.",
            "pvecm link add 1 --network 10.0.2.0/24",
            "pvecm link change 0 --network 10.0.9.0/24",
            "pvecm link remove 1");
    Commands.add(
        link,
        session,
        arguments,
        ApiCommand.of("list", Verb.GET, PATH).show((here, answer, parsed) -> list(here, answer)),
        ApiCommand.of("add", Verb.POST, PATH)
            .arguments("link")
            .example("pvecm link add 1 --network 10.0.2.0/24"),
        ApiCommand.of("change", Verb.PUT, PATH + "/{link}")
            .arguments("link")
            .example("pvecm link change 0 --network 10.0.9.0/24"),
        ApiCommand.of("remove", Verb.DELETE, PATH + "/{link}").arguments("link"));
    return link;
  }

  private static int list(CommandSession session, @Nullable Object answer) {
    session.out().printf("%4s  %-15s %-39s %s%n", "Link", "Node", "Address", "Connected");
    if (answer != null) {
      for (LinkEnd end : JsonData.readList(answer, LinkEnd.class)) {
        session
            .out()
            .printf(
                "%4s  %-15s %-39s %s%n",
                end.link(), end.node(), end.address(), end.connected() ? "yes" : "no");
      }
    }
    return 0;
  }
}
