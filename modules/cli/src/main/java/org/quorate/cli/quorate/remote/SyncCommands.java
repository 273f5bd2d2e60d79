package org.quorate.cli.quorate.remote;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.quorate.api.Verb;
import org.quorate.api.local.CommandSession;
import org.quorate.api.tasks.TaskLogLine;
import org.quorate.cli.output.Rows;
import org.quorate.cli.pvesr.Pvesr;
import org.quorate.cli.schema.ApiCommand;
import org.quorate.cli.schema.Commands;
import org.quorate.cli.schema.FormatOptions;
import org.quorate.cli.schema.TaskFollower;
import org.quorate.health.Words;
import org.quorate.model.ByteSize;
import org.quorate.model.json.JsonData;
import org.quorate.offsite.job.RemoteJobRow;
import org.quorate.offsite.job.RemoteSyncRow;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParseResult;

/** The commands that replicate guests to another cluster. */
final class SyncCommands {
  private static final String ALL = "/cluster/remote-replication";
  private static final String JOB = ALL + "/jobs/{job}";
  private static final String GUEST = "/nodes/{node}/remote-replication/{vmid}";

  private SyncCommands() {}

  static void add(CommandSpec remote, CommandSession session, List<String> arguments) {
    Commands.add(
        remote,
        session,
        arguments,
        ApiCommand.of("replicate", Verb.POST, ALL)
            .arguments("remote")
            .show(SyncCommands::created)
            .example("quorate remote replicate lyon --guests 100,101 --schedule '*/1'")
            .example("quorate remote replicate lyon --pool web --rate 20"),
        ApiCommand.of("jobs", Verb.GET, ALL + "/status")
            .show(SyncCommands::status)
            .example("quorate remote jobs"),
        ApiCommand.of("sync", Verb.POST, GUEST + "/sync")
            .arguments("vmid", "remote")
            .calling((given, path) ->
                TaskFollower.show(session, onGuestsNode(session, Verb.POST, path, given)))
            .example("quorate remote sync 100 lyon"));
    CommandSpec job =
        Commands.group("job", "Manage remote replication jobs.", "quorate remote job list");
    Commands.add(
        job,
        session,
        arguments,
        ApiCommand.of("list", Verb.GET, ALL)
            .table(SyncCommands::list)
            .example("quorate remote job list"),
        ApiCommand.of("set", Verb.PUT, JOB)
            .arguments("job")
            .example("quorate remote job set lyon-100 --schedule '*/5' --rate 50")
            .example("quorate remote job set lyon-100 --disable 1"),
        ApiCommand.of("remove", Verb.DELETE, JOB)
            .arguments("job")
            .example("quorate remote job remove lyon-100"),
        ApiCommand.of("log", Verb.GET, GUEST + "/log")
            .arguments("vmid")
            .querying((given, path) -> onGuestsNode(session, Verb.GET, path, given))
            .show(SyncCommands::log)
            .example("quorate remote job log 100"));
    remote.addSubcommand("job", job);
  }

  private static @Nullable Object onGuestsNode(
      CommandSession session, Verb verb, String path, Map<String, String> given) throws Exception {
    String node = Pvesr.nodeFor(session, path.replaceFirst(".*/([^/]*)/[a-z]+$", "$1"));
    return session.calls().call(verb, path.replaceFirst("^/nodes/[^/]+", "/nodes/" + node), given);
  }

  private static int list(CommandSession session, @Nullable Object answer, ParseResult parsed)
      throws Exception {
    return FormatOptions.of(parsed, List.of("job", "remote", "guests", "pool", "schedule"))
        .show(session, answer, parsed);
  }

  private static int created(CommandSession session, @Nullable Object answer, ParseResult parsed) {
    session
        .out()
        .printf(
            "Created job '%s'. See its progress with 'quorate remote jobs'.%n",
            JsonData.read(answer, RemoteJobRow.class).job());
    return 0;
  }

  private static int log(CommandSession session, @Nullable Object answer, ParseResult parsed) {
    JsonData.readList(Rows.of(answer), TaskLogLine.class)
        .forEach(line -> session.out().println(line.text()));
    return 0;
  }

  private static int status(CommandSession session, @Nullable Object answer, ParseResult parsed) {
    List<RemoteSyncRow> rows = JsonData.readList(Rows.of(answer), RemoteSyncRow.class);
    if (rows.isEmpty()) {
      session.out().println("No guest is replicated: see 'quorate remote replicate --help'.");
      return 0;
    }
    String format = "%-9s %-12s %-16s %-10s %-12s %-11s %-9s %s%n";
    session
        .out()
        .printf(
            format, "GUEST", "REMOTE", "JOB", "SCHEDULE", "POINT AGE", "SENT", "DURATION", "STATE");
    for (RemoteSyncRow row : rows) {
      session
          .out()
          .printf(
              format,
              row.guest(),
              row.remote(),
              row.job(),
              row.schedule(),
              row.age().map(age -> Words.duration(Duration.ofSeconds(age))).orElse("-"),
              row.bytes().map(ByteSize::text).orElse("-"),
              row.duration().map(time -> String.format(Locale.ROOT, "%.1f s", time)).orElse("-"),
              state(row));
    }
    return 0;
  }

  private static String state(RemoteSyncRow row) {
    if (!row.enabled()) {
      return "disabled";
    } else if (row.running()) {
      return "syncing";
    } else if (row.error().isPresent()) {
      return "failed: " + row.error().get();
    }
    return row.overdue() ? "overdue" : row.lastPoint().isEmpty() ? "pending" : "ok";
  }
}
