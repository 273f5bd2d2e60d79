package org.quorate.cli.hamanager;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.quorate.api.ApiException;
import org.quorate.api.Verb;
import org.quorate.api.local.CommandSession;
import org.quorate.cli.schema.ApiCommand;
import picocli.CommandLine.ParseResult;

/** {@code ha-manager migrate} and {@code relocate}, also below {@code crm-command}. */
final class MigrationCommands {
  private MigrationCommands() {}

  /**
   * The command.
   *
   * @param how migrate or relocate
   */
  static ApiCommand of(String how, String example) {
    return ApiCommand.of(how, Verb.POST, "/cluster/ha/resources/{sid}/" + how)
        .arguments("sid", "node")
        .example(example)
        .show(MigrationCommands::show);
  }

  /** Prints the guests that migrate with this one or block it, if any. */
  private static int show(CommandSession session, @Nullable Object answer, ParseResult parsed) {
    if (!(answer instanceof Map<?, ?> motion)) {
      return 0;
    }
    String target = motion.get("sid") + " to " + motion.get("requested-node");
    if (motion.get("blocking-resources") instanceof List<?> blockers) {
      List<String> names =
          blockers.stream().map(one -> String.valueOf(((Map<?, ?>) one).get("sid"))).toList();
      throw ApiException.failed(
          "cannot migrate "
              + target
              + ": a negative affinity rule separates it from "
              + String.join(", ", names)
              + ", which is on that node. Migrate that resource first, or change the rule"
              + " ('ha-manager rules list')");
    }
    if (motion.get("warning") instanceof String warning) {
      session.err().println("warning: " + warning);
    }
    if (motion.get("comigrated-resources") instanceof List<?> followers) {
      session
          .out()
          .println(
              target
                  + ": "
                  + String.join(", ", followers.stream().map(String::valueOf).toList())
                  + " will be migrated too, because of a positive affinity rule");
    }
    return 0;
  }
}
