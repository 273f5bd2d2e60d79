package org.quorate.cli.update;

import java.io.PrintStream;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.quorate.api.Verb;
import org.quorate.api.local.CommandSession;
import org.quorate.cli.schema.ApiCommand;
import org.quorate.cli.schema.Commands;
import org.quorate.cli.schema.Options;
import org.quorate.cli.schema.OutputFormat;
import org.quorate.model.GuestType;
import org.quorate.model.Message;
import org.quorate.model.json.JsonData;
import org.quorate.update.leader.UpdatePlan;
import org.quorate.update.leader.UpdatePlan.UpdatePlanGuest;
import org.quorate.update.leader.UpdatePlan.UpdatePlanNode;
import org.quorate.update.leader.UpdatePlan.UpdatePlanPackage;
import org.quorate.update.leader.UpdateProgress;
import org.quorate.update.leader.UpdateProgress.UpdateProgressNode;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/** {@code quorate update}: the rolling update and the rolling reboot. */
public final class UpdateCommands {
  private static final String UPDATE = "/cluster/quorate/update";
  private static final String FOLLOW = "--follow";
  private static final Duration POLL = Duration.ofSeconds(2);

  private UpdateCommands() {}

  public static CommandSpec spec(CommandSession session, List<String> arguments) {
    CommandSpec update =
        Commands.group(
            "update",
            "Update or reboot all nodes, one at a time, while the guests keep running.",
            "quorate update plan",
            "quorate update run",
            "quorate update status --follow",
            "quorate update reboot");
    ApiCommand.Converter absolute =
        (here, typed) -> here.cwd().resolve(typed).normalize().toString();
    Commands.add(
        update,
        session,
        arguments,
        ApiCommand.of("plan", Verb.GET, UPDATE + "/plan")
            .converted("file", absolute)
            .show(UpdateCommands::plan)
            .example("quorate update plan")
            .example("quorate update plan --file /mnt/pve/nas/quorate.deb"),
        ApiCommand.of("run", Verb.POST, UPDATE)
            .converted("file", absolute)
            .show(UpdateCommands::changed)
            .example("quorate update run")
            .example("quorate update run --unmovable stop --at 'sat 02:00'"),
        ApiCommand.of("reboot", Verb.POST, UPDATE + "/reboot")
            .show(UpdateCommands::changed)
            .example("quorate update reboot --nodes node2,node3"),
        ApiCommand.of("pause", Verb.POST, UPDATE + "/pause")
            .show(UpdateCommands::changed)
            .example("quorate update pause"),
        ApiCommand.of("resume", Verb.POST, UPDATE + "/resume")
            .show(UpdateCommands::changed)
            .example("quorate update resume"),
        ApiCommand.of("abort", Verb.POST, UPDATE + "/abort")
            .show(UpdateCommands::changed)
            .example("quorate update abort"));
    CommandSpec status =
        Commands.command(
            "status",
            "Show the progress of the current or last rolling update on each node. Exits with 1 if it failed.",
            parsed -> status(session, parsed),
            "quorate update status",
            "quorate update status --follow");
    status.addOption(
        OptionSpec.builder(FOLLOW, "-follow")
            .description("Print each change until the run ends, or this node itself is updated.")
            .build());
    status.addOption(Options.outputFormat());
    update.addSubcommand("status", status);
    return update;
  }

  private static int plan(CommandSession session, @Nullable Object answer, ParseResult parsed) {
    UpdatePlan plan = JsonData.read(answer, UpdatePlan.class);
    PrintStream out = session.out();
    int position = 0;
    for (UpdatePlanNode node :
        Objects.requireNonNullElse(plan.nodes(), List.<UpdatePlanNode>of())) {
      List<UpdatePlanPackage> packages = node.packages();
      boolean reboot = node.reboot();
      out.println(
          "%d. %s: %s"
              .formatted(
                  ++position,
                  node.node(),
                  packages.isEmpty() && !reboot
                      ? "nothing to do"
                      : packages.size()
                          + (packages.size() == 1 ? " package, " : " packages, ")
                          + (reboot ? "reboot" : "no reboot")));
      packages.forEach(one ->
          out.println(
              "     %s %s"
                  .formatted(
                      one.name(),
                      one.version().isEmpty()
                          ? "is removed"
                          : (one.old().isEmpty() ? "(new)" : one.old()) + " -> " + one.version())));
      for (UpdatePlanGuest guest : node.guests()) {
        out.println(
            "     "
                + (GuestType.CONTAINER.apiName().equals(guest.type())
                        ? GuestType.CONTAINER
                        : GuestType.VM)
                    .label()
                + " "
                + guest.vmid()
                + switch (guest.action()) {
                  case MIGRATE -> " migrates live, and returns";
                  case RESTART_MIGRATE ->
                      " needs a restart migration: it is down while it leaves, and again while it returns";
                  case STOP -> " is shut down and started again: " + guest.reason();
                  case REFUSE -> " cannot migrate: " + guest.reason();
                });
      }
    }
    List<Message> obstacles = plan.obstacles();
    if (obstacles == null) {
      out.println("\nIt is unknown whether the update can start: unexpected response.");
      return 1;
    }
    out.println(
        obstacles.isEmpty()
            ? "\nThe update can start. It refreshes the package lists first, and may then find more packages."
            : "\nThe update cannot start now:");
    obstacles.forEach(obstacle -> out.println("  " + obstacle));
    return obstacles.isEmpty() ? 0 : 1;
  }

  private static int changed(CommandSession session, @Nullable Object answer, ParseResult parsed) {
    print(session.out(), JsonData.read(answer, UpdateProgress.class));
    session.out().println("It continues in the background: see 'quorate update status --follow'.");
    return 0;
  }

  private static int status(CommandSession session, ParseResult parsed) throws Exception {
    OutputFormat format = Options.format(parsed).orElse(OutputFormat.TEXT);
    UpdateProgress run = read(session);
    Map<String, String> shown = new HashMap<>();
    while (parsed.hasMatchedOption(FOLLOW) && !run.ended()) {
      for (UpdateProgressNode node :
          format == OutputFormat.TEXT
              ? run.nodes().orElse(List.of())
              : List.<UpdateProgressNode>of()) {
        String line = line(node);
        if (!line.equals(shown.put(node.node(), line))) {
          session.out().println(line);
          session.out().flush();
        }
      }
      Thread.sleep(POLL);
      run = read(session);
    }
    if (format == OutputFormat.TEXT) {
      print(session.out(), run);
    } else {
      format.renderer().show(session, JsonData.of(run), parsed);
    }
    return run.state().equals("failed") ? 1 : 0;
  }

  private static UpdateProgress read(CommandSession session) {
    return JsonData.read(session.calls().call(Verb.GET, UPDATE, Map.of()), UpdateProgress.class);
  }

  private static void print(PrintStream out, UpdateProgress run) {
    Instant start = Instant.ofEpochSecond(Objects.requireNonNullElse(run.start(), 0L));
    String summary = run.summary().text();
    out.println(summary.substring(0, 1).toUpperCase(Locale.ROOT) + summary.substring(1) + ".");
    if (!run.ended()) {
      out.println(
          "Start: %s. Leading node: %s."
              .formatted(
                  DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm", Locale.ROOT)
                      .format(start.atZone(ZoneId.systemDefault())),
                  run.leader()));
    }
    run.nodes().orElse(List.of()).forEach(node -> out.println(line(node)));
    run.notes().orElse(List.of()).forEach(note -> out.println("Note: " + note));
  }

  private static String line(UpdateProgressNode node) {
    String waiting = node.waitingFor().text();
    String work =
        node.step().equals("download")
            ? ""
            : "packages: " + node.packages() + (node.reboot() ? ", reboot" : "");
    return "%-16s %-9s %-22s %s"
        .formatted(
            node.node(), node.step(), work, waiting.isEmpty() ? "" : "waiting for: " + waiting)
        .stripTrailing();
  }
}
