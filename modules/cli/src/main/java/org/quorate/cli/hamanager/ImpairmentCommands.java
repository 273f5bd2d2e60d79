package org.quorate.cli.hamanager;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.quorate.api.Verb;
import org.quorate.api.local.CommandSession;
import org.quorate.cli.output.Rows;
import org.quorate.cli.schema.ApiCommand;
import org.quorate.cli.schema.Commands;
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
    if (answer instanceof Map<?, ?> overview) {
      for (Map<?, ?> node : Rows.of(overview.get("nodes"))) {
        session.out().println(node.get("node") + ": " + node.get("state"));
        Rows.of(node.get("impairments")).forEach(one -> impairment(session, one));
        lines(session, "  note: ", node.get("notes"));
      }
      remarks(session, overview);
    }
    return 0;
  }

  private static void impairment(CommandSession session, Map<?, ?> one) {
    session.out().println("  %s: %s".formatted(one.get("stage"), one.get("text")));
    session
        .out()
        .println("    %s=%s: %s".formatted(one.get("kind"), one.get("action"), one.get("effect")));
    for (Map<?, ?> guest : Rows.of(one.get("guests"))) {
      String remedy = Rows.text(guest, "remedy");
      session
          .out()
          .println(
              "    %s: %s%s"
                  .formatted(
                      guest.get("sid"),
                      guest.get("outcome"),
                      remedy.isEmpty() ? "" : "; " + remedy));
    }
  }

  private static int options(CommandSession session, @Nullable Object answer, ParseResult parsed) {
    if (answer instanceof Map<?, ?> listing) {
      for (Map<?, ?> option : Rows.of(listing.get("options"))) {
        String value = Rows.text(option, "value");
        session
            .out()
            .println(
                "%-24s %s"
                    .formatted(
                        option.get("key") + ": " + (value.isEmpty() ? "none" : value),
                        option.get("description")));
      }
      remarks(session, listing);
    }
    return 0;
  }

  private static void remarks(CommandSession session, Map<?, ?> answer) {
    lines(session, "ignored in /etc/pve/quorate.cfg: ", answer.get("problems"));
    lines(session, "note: ", answer.get("notes"));
  }

  private static void lines(CommandSession session, String prefix, @Nullable Object texts) {
    if (texts instanceof List<?> all) {
      all.forEach(text -> session.out().println(prefix + text));
    }
  }
}
