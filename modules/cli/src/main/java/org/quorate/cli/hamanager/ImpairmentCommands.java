package org.quorate.cli.hamanager;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.quorate.api.Verb;
import org.quorate.api.local.CommandSession;
import org.quorate.cli.schema.ApiCommand;
import org.quorate.cli.schema.Commands;
import org.quorate.ha.manage.config.HaImpairmentOptions;
import org.quorate.ha.manage.config.HaImpairmentOptions.ImpairmentOptionList;
import org.quorate.ha.manage.report.ImpairmentOverview;
import org.quorate.model.Message;
import org.quorate.model.json.JsonData;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParseResult;

/** {@code ha-manager impairments}. */
final class ImpairmentCommands {
  private static final String IMPAIRMENTS = "/cluster/ha/quorate/impairments";

  private ImpairmentCommands() {}

  static CommandSpec spec(CommandSession session, List<String> arguments) {
    CommandSpec impairments =
        ApiCommand.of("impairments", Verb.GET, IMPAIRMENTS)
            .example("ha-manager impairments")
            .example("ha-manager impairments options --recommended 1")
            .show(ImpairmentCommands::list)
            .spec(session, arguments);
    Commands.add(
        impairments,
        session,
        arguments,
        ApiCommand.of("options", Verb.PUT, IMPAIRMENTS + "/options")
            .described("Show or set the actions, grace periods and limits for impaired nodes.")
            .readingWithoutOptions()
            .example("ha-manager impairments options")
            .example("ha-manager impairments options --uplink migrate --storage-grace 30")
            .example("ha-manager impairments options --delete storage-grace")
            .show(ImpairmentCommands::options),
        ApiCommand.of("release", Verb.POST, IMPAIRMENTS + "/release/{node}")
            .arguments("node")
            .example("ha-manager impairments release node2"));
    return impairments;
  }

  private static int list(CommandSession session, @Nullable Object answer, ParseResult parsed) {
    ImpairmentOverview overview = JsonData.read(answer, ImpairmentOverview.class);
    for (ImpairmentOverview.NodeEntry node : overview.nodes()) {
      session.out().println(node.node() + ": " + node.state());
      node.impairments().forEach(one -> impairment(session, one));
      lines(session, "  note: ", node.notes());
    }
    remarks(session, overview.problems(), overview.notes());
    return 0;
  }

  private static void impairment(CommandSession session, ImpairmentOverview.Fault one) {
    session.out().println("  %s: %s".formatted(one.stage(), one.text()));
    session.out().println("    %s=%s: %s".formatted(one.kind(), one.action(), one.effect()));
    for (ImpairmentOverview.GuestEntry guest : one.guests()) {
      Message remedy = guest.remedy();
      session
          .out()
          .println(
              "    %s: %s%s"
                  .formatted(guest.sid(), guest.outcome(), remedy.isEmpty() ? "" : "; " + remedy));
    }
  }

  private static int options(CommandSession session, @Nullable Object answer, ParseResult parsed) {
    ImpairmentOptionList listing = JsonData.read(answer, ImpairmentOptionList.class);
    for (HaImpairmentOptions.ImpairmentOptionRow option : listing.options()) {
      String value = option.value();
      session
          .out()
          .println(
              "%-24s %s"
                  .formatted(
                      option.key() + ": " + (value.isEmpty() ? "none" : value),
                      option.description()));
    }
    remarks(session, listing.problems(), listing.notes());
    return 0;
  }

  private static void remarks(CommandSession session, List<Message> problems, List<Message> notes) {
    lines(session, "ignored in /etc/pve/quorate.cfg: ", problems);
    lines(session, "note: ", notes);
  }

  private static void lines(CommandSession session, String prefix, List<Message> texts) {
    texts.forEach(text -> session.out().println(prefix + text));
  }
}
