package org.quorate.cli.pvesm;

import java.io.PrintStream;
import java.time.ZoneId;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import org.quorate.api.Verb;
import org.quorate.api.local.CommandSession;
import org.quorate.cli.schema.ApiCommand;
import org.quorate.cli.schema.Commands;
import org.quorate.health.Words;
import org.quorate.health.datastore.DatastoreStatus;
import org.quorate.model.ByteSize;
import org.quorate.model.json.JsonData;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParseResult;

/** {@code pvesm gc}, {@code sync} and {@code datastore-status}. */
final class MaintenanceCommands {
  private static final String PATH = "/nodes/{node}/storage/{storage}/quorate/";
  private static final String FACT = "%-15s %s%n";
  private static final String ROW = "%-7s %-16s %-19s %-19s %s%n";

  private MaintenanceCommands() {}

  static void add(CommandSpec pvesm, CommandSession session, List<String> arguments) {
    Commands.add(
        pvesm,
        session,
        arguments,
        ApiCommand.of("gc", Verb.POST, PATH + "gc")
            .arguments("storage")
            .example("pvesm gc backups")
            .example("pvesm gc backups --forget-missing 1"),
        ApiCommand.of("sync", Verb.POST, PATH + "sync")
            .arguments("storage", "target")
            .example("pvesm sync backups offsite"),
        ApiCommand.of("datastore-status", Verb.GET, PATH + "datastore")
            .arguments("storage")
            .show(MaintenanceCommands::status)
            .example("pvesm datastore-status backups"));
  }

  private static int status(CommandSession session, @Nullable Object answer, ParseResult parsed) {
    DatastoreStatus status = JsonData.read(answer, DatastoreStatus.class);
    PrintStream out = session.out();
    out.printf(FACT, "Datastore:", status.storage() + (status.readOnly() ? " (read-only)" : ""));
    out.printf(
        FACT,
        "File system:",
        status
            .total()
            .map(total ->
                ByteSize.text(status.used().orElse(0L)) + " of " + ByteSize.text(total) + " used")
            .orElse("unknown: see 'pvesm status'"));
    String health =
        status
            .damaged()
            .map(damaged ->
                " (%d damaged, %d not verified yet)"
                    .formatted(damaged, status.unverified().orElse(0)))
            .orElse("");
    out.printf(
        FACT, "Backups:", status.backups().map(count -> count + health).orElse("not counted yet"));
    status
        .usage()
        .ifPresent(usage ->
            out.printf(
                FACT,
                "Data:",
                "%s stored as %s, counted at %s"
                    .formatted(
                        ByteSize.text(usage.logical()),
                        ByteSize.text(usage.stored()),
                        time(usage.time()))));
    status
        .deduplication()
        .ifPresent(factor ->
            out.printf(
                FACT,
                "Deduplication:",
                String.format(Locale.ROOT, "%.1f, including compression", factor)));
    status.syncTo().ifPresent(target -> out.printf(FACT, "Sync target:", target));
    if (!status.jobs().isEmpty()) {
      out.println();
      out.printf(ROW, "Job", "Schedule", "Next run", "Last run", "Result");
    }
    for (DatastoreStatus.MaintenanceStatus job : status.jobs()) {
      out.printf(
          ROW,
          job.job().word(),
          job.schedule().orElse("never"),
          job.running().isPresent()
              ? "running"
              : job.nextRun().map(MaintenanceCommands::time).orElse("-"),
          job.last().map(run -> time(run.endtime())).orElse("-"),
          job.last()
              .map(run -> run.error().map(why -> "failed: " + why).orElse("completed"))
              .orElse("-"));
    }
    return 0;
  }

  private static String time(long seconds) {
    return Words.time(seconds * 1000, ZoneId.systemDefault());
  }
}
