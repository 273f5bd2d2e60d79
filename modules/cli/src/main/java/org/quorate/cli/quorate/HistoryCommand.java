package org.quorate.cli.quorate;

import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.quorate.api.Verb;
import org.quorate.api.local.CommandSession;
import org.quorate.cli.schema.Commands;
import org.quorate.cli.schema.Options;
import org.quorate.cli.schema.OutputFormat;
import org.quorate.cluster.history.FileChangeRow;
import org.quorate.model.InvalidInput;
import org.quorate.model.json.JsonData;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.ParseResult;

/** {@code quorate history}: lists a file's changes, or restores one of its revisions. */
final class HistoryCommand {
  private static final String LIMIT = "--limit";
  private static final String DIFF = "--diff";
  private static final String RESTORE = "--restore";
  private static final String FORCE = "--force";
  private static final String POWERED_OFF = "--powered-off";
  private static final Path MOUNT = Path.of("/etc/pve");

  private HistoryCommand() {}

  static CommandSpec spec(CommandSession session) {
    CommandSpec spec =
        Commands.command(
            "history",
            "Show who changed a file in /etc/pve, when and how. --restore reverts the file to"
                + " its content after a given change, and is itself recorded as a change.",
            parsed -> run(session, parsed),
            "quorate history storage.cfg",
            "quorate history /etc/pve/storage.cfg --diff --limit 3",
            "quorate history nodes/node1/qemu-server/100.conf --output-format json",
            "quorate history storage.cfg --restore 12");
    spec.addPositional(
        PositionalParamSpec.builder()
            .index("0")
            .arity("1")
            .type(String.class)
            .paramLabel("<path>")
            .description("The file: storage.cfg or /etc/pve/storage.cfg.")
            .build());
    spec.addOption(
        option(LIMIT, "<integer>", "The maximum number of changes, newest first (default: 20)."));
    spec.addOption(
        OptionSpec.builder(DIFF, "-diff")
            .type(boolean.class)
            .description("Show each change as a unified diff.")
            .build());
    spec.addOption(
        option(RESTORE, "<number>", "Restore the file to its content after this change."));
    spec.addOption(
        OptionSpec.builder(FORCE, "-force")
            .type(boolean.class)
            .description("With --restore: also take a guest's disks and snapshots as they were.")
            .build());
    spec.addOption(
        option(
            POWERED_OFF,
            "<nodes>",
            "With --restore: confirm that a deleted guest does not run on these offline nodes."));
    spec.addOption(Options.outputFormat());
    return spec;
  }

  private static OptionSpec option(String name, String label, String description) {
    return OptionSpec.builder(name, name.substring(1))
        .type(String.class)
        .arity("1")
        .paramLabel(label)
        .description(description)
        .build();
  }

  private static int run(CommandSession session, ParseResult parsed) throws Exception {
    String path = typed(session, parsed.matchedPositionalValue(0, ""));
    String method = "/nodes/" + session.node() + "/quorate/history";
    if (parsed.hasMatchedOption(RESTORE)) {
      Map<String, String> restore = new LinkedHashMap<>();
      restore.put("path", path);
      restore.put("number", parsed.matchedOptionValue(RESTORE, ""));
      if (parsed.hasMatchedOption(FORCE)) {
        restore.put("force", "1");
      }
      if (parsed.hasMatchedOption(POWERED_OFF)) {
        restore.put("powered-off", parsed.matchedOptionValue(POWERED_OFF, ""));
      }
      session.out().println(session.calls().call(Verb.PUT, method, restore));
      return 0;
    }
    if (parsed.hasMatchedOption(FORCE) || parsed.hasMatchedOption(POWERED_OFF)) {
      throw new InvalidInput("--force and --powered-off need --restore");
    }
    Map<String, String> asked = new LinkedHashMap<>();
    asked.put("path", path);
    if (parsed.hasMatchedOption(LIMIT)) {
      asked.put("limit", parsed.matchedOptionValue(LIMIT, ""));
    }
    if (parsed.hasMatchedOption(DIFF)) {
      asked.put("diff", "1");
    }
    Object answer = session.calls().call(Verb.GET, method, asked);
    List<FileChangeRow> rows = ChangeAuthors.completed(session, path, answer);
    Optional<OutputFormat> format = Options.format(parsed);
    if (format.isPresent()) {
      return format.get().renderer().show(session, JsonData.of(rows), parsed);
    }
    session.out().print(HistoryText.of(path, rows));
    return 0;
  }

  /** Inside /etc/pve, a relative path is resolved against the working directory. */
  private static String typed(CommandSession session, String path) {
    boolean inside = session.cwd().startsWith(MOUNT) && !path.startsWith("/");
    return inside ? session.cwd().resolve(path).normalize().toString() : path;
  }
}
