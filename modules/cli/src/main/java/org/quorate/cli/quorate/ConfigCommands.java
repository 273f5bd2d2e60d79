package org.quorate.cli.quorate;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.quorate.api.Verb;
import org.quorate.api.history.ConfigBackups;
import org.quorate.api.local.CommandSession;
import org.quorate.cli.schema.ApiCommand;
import org.quorate.cli.schema.Commands;
import org.quorate.cli.schema.TaskFollower;
import org.quorate.cluster.restore.ConfigCopies;
import org.quorate.cluster.restore.RestoredFile;
import org.quorate.model.json.JsonData;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParseResult;

/** {@code quorate config}: saves and restores /etc/pve. */
final class ConfigCommands {
  private static final String CONFIG = "/nodes/{node}/quorate/config";

  private ConfigCommands() {}

  static CommandSpec spec(CommandSession session, List<String> arguments) {
    CommandSpec config =
        Commands.group(
            "config",
            "Save and restore the cluster's configuration, /etc/pve.",
            "quorate config save /mnt/backup/pve.db",
            "quorate config preview /mnt/backup/pve.db",
            "quorate config restore /mnt/backup/pve.db");
    Commands.add(
        config,
        session,
        arguments,
        command("save", Verb.POST, "-save")
            .show(ConfigCommands::saved)
            .example("quorate config save /mnt/backup/pve.db")
            .example("quorate config save /mnt/backup --output-format json"),
        command("preview", Verb.GET, "-restore")
            .rest("paths")
            .offering("diff", "force", "target", "powered-off")
            .show(ConfigCommands::preview)
            .example("quorate config preview /mnt/backup/pve.db")
            .example("quorate config preview /mnt/backup/pve.db storage.cfg 100 --diff"),
        command("restore", Verb.POST, "-restore")
            .rest("paths")
            .offering("force", "target", "powered-off")
            .show((here, answer, _) -> TaskFollower.show(here, answer))
            .example("quorate config restore /mnt/backup/pve.db")
            .example("quorate config restore /mnt/backup/pve.db storage.cfg")
            .example("quorate config restore vault:backup/host/production/2026-12-19T18:00:00Z")
            .example(
                "quorate config restore /mnt/backup/pve.db 100 --target node1 --powered-off node3"));
    return config;
  }

  private static ApiCommand command(String name, Verb verb, String path) {
    return ApiCommand.of(name, verb, CONFIG + path)
        .arguments("file")
        .converted(
            "file",
            (session, typed) ->
                typed.isEmpty() || typed.startsWith("/") || ConfigBackups.isVolume(typed)
                    ? typed
                    : session.cwd() + "/" + typed);
  }

  private static int saved(CommandSession session, @Nullable Object answer, ParseResult parsed) {
    if (answer != null) {
      ConfigCopies.SavedConfiguration saved =
          JsonData.read(answer, ConfigCopies.SavedConfiguration.class);
      session
          .out()
          .println(
              "Saved %d files to %s. It contains the cluster's keys and passwords."
                  .formatted(saved.files(), saved.file()));
      if (!saved.warning().isEmpty()) {
        session.err().println("warning: " + saved.warning());
      }
    }
    return 0;
  }

  private static int preview(CommandSession session, @Nullable Object answer, ParseResult parsed) {
    List<?> rows = answer instanceof List<?> list ? list : List.of();
    for (Object row : rows) {
      RestoredFile file = JsonData.read(row, RestoredFile.class);
      file.lines().forEach(session.out()::println);
      session.out().print(file.diff());
    }
    if (rows.isEmpty()) {
      session.out().println("A restore would change nothing.");
    }
    return 0;
  }
}
