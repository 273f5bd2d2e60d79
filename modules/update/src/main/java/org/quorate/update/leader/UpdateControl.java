package org.quorate.update.leader;

import java.io.IOException;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.quorate.cluster.status.ReportedGuest;
import org.quorate.health.Words;
import org.quorate.health.node.NodeReport;
import org.quorate.model.CalendarEvent;
import org.quorate.model.GuestType;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Quoted;
import org.quorate.model.Refused;
import org.quorate.model.UserId;
import org.quorate.model.io.ErrorText;
import org.quorate.update.UpdateFacts;
import org.quorate.update.UpdateOptions;
import org.quorate.update.UpdateRun;
import org.quorate.update.agent.RunFile;
import org.quorate.update.apt.PackageChange;
import org.quorate.update.leader.UpdatePlan.UpdatePlanAction;
import org.quorate.update.leader.UpdatePlan.UpdatePlanGuest;
import org.quorate.update.leader.UpdatePlan.UpdatePlanNode;
import org.quorate.update.leader.UpdatePlan.UpdatePlanPackage;
import tools.jackson.databind.json.JsonMapper;

/** Plans, starts, pauses, resumes and aborts runs. */
public record UpdateControl(UpdateContext context, RunFile file, Consumer<String> clusterLog) {
  /** This node comes last, so that its commands keep working for as long as possible. */
  private List<String> order(List<String> chosen) {
    List<String> all = context.cluster().nodes().stream().map(NodeName::value).toList();
    for (String node : chosen) {
      if (!all.contains(node)) {
        throw Refused.parameter(
            "nodes",
            Message.of(
                "update.unknown-node", "node '{node}' is not in this cluster", Quoted.of(node)));
      }
    }
    return all.stream()
        .filter(node -> chosen.isEmpty() || chosen.contains(node))
        .sorted(Comparator.comparing(context.node().value()::equals))
        .toList();
  }

  /**
   * What a run would do, by the nodes' present package lists. It changes nothing.
   *
   * @param chosen the nodes; empty for all
   */
  public UpdatePlan plan(UpdateOptions options, List<String> chosen)
      throws IOException, InterruptedException {
    Set<Message> obstacles = new LinkedHashSet<>();
    List<UpdatePlanNode> nodes = nodes(options, chosen, obstacles);
    return new UpdatePlan(nodes, List.copyOf(obstacles));
  }

  private List<UpdatePlanNode> nodes(
      UpdateOptions options, List<String> chosen, Set<Message> obstacles)
      throws IOException, InterruptedException {
    if (!Readiness.IGNORABLE.containsAll(options.ignoredChecks())) {
      throw Refused.parameter(
          "ignore",
          Message.of(
              "update.not-ignorable",
              "only these checks can be ignored: {checks}",
              Words.list(new TreeSet<>(Readiness.IGNORABLE))));
    }
    List<UpdatePlanNode> rows = new ArrayList<>();
    for (String node : order(chosen)) {
      obstacles.addAll(
          new Readiness(context, options.ignoredChecks()).obstacles(new NodeName(node)));
      NodeReport report = context.cluster().reporting().reports().get(new NodeName(node));
      if (report != null) {
        rows.add(node(node, report, options, obstacles));
      }
    }
    return rows;
  }

  private UpdatePlanNode node(
      String node, NodeReport report, UpdateOptions options, Set<Message> obstacles)
      throws IOException {
    List<PackageChange> changes = List.of();
    if (options.packages()) {
      try {
        Object answer =
            context
                .nodes()
                .get(
                    node,
                    "quorate/upgrade",
                    options.file().isEmpty() ? Map.of() : Map.of("file", options.file()));
        changes = List.of(JsonMapper.shared().convertValue(answer, PackageChange[].class));
      } catch (IOException failed) {
        obstacles.add(failure(node, failed));
      }
    }
    boolean reboot =
        options.reboots(
            !report.rebootReason().orElse(Message.EMPTY).isEmpty()
                || changes.stream().anyMatch(PackageChange::needsReboot));
    List<UpdatePlanGuest> guests = new ArrayList<>();
    if (reboot || !changes.isEmpty()) {
      List<ReportedGuest> rows = context.cluster().resources().guests();
      Map<Integer, GuestType> types = new HashMap<>();
      rows.forEach(row -> types.put(row.vmid().value(), row.type()));
      rows.stream()
          .filter(row -> node.equals(row.node().value()) && Destinations.isBusy(row))
          .forEach(row -> obstacles.add(Destinations.whyBusy(row)));
      Map<Integer, UpdateFacts.Destination> destinations = Map.of();
      try {
        destinations = new Destinations(context).of(node);
      } catch (IOException unknown) {
        obstacles.add(failure(node, unknown));
      }
      destinations.forEach((vmid, to) -> {
        boolean moves = to.obstacle().isEmpty();
        GuestType type = types.getOrDefault(vmid, GuestType.VM);
        UpdatePlanAction migration =
            type == GuestType.VM ? UpdatePlanAction.MIGRATE : UpdatePlanAction.RESTART_MIGRATE;
        UpdatePlanAction otherwise =
            options.stopGuests() ? UpdatePlanAction.STOP : UpdatePlanAction.REFUSE;
        guests.add(
            new UpdatePlanGuest(
                vmid, type.apiName(), moves ? migration : otherwise, to.obstacle()));
        if (!moves && !options.stopGuests()) {
          obstacles.add(unmovable(type.label() + " " + vmid, node, to.obstacle()));
        }
      });
    }
    return new UpdatePlanNode(
        node,
        reboot,
        guests,
        changes.stream()
            .map(change ->
                new UpdatePlanPackage(change.name(), change.oldVersion(), change.version()))
            .toList());
  }

  private static Message unmovable(String guest, String node, Message reason) {
    return Message.of(
        "update.plan.needs-stop",
        "{problem}. Add '--unmovable stop' to shut it down meanwhile",
        Message.of(
            "update.plan.unmovable",
            "{guest} cannot migrate from node {node}: {reason}",
            guest,
            node,
            reason));
  }

  private static Message failure(String node, IOException failed) {
    return Message.of(
        "update.plan.node-failed", "node {node}: {cause}", node, ErrorText.message(failed));
  }

  /**
   * Starts a run.
   *
   * @param at a calendar event at whose next occurrence it begins; empty for now
   * @throws Refused if a run is in progress, or the plan of an immediate run has an obstacle
   */
  public UpdateProgress start(
      UpdateOptions options, List<String> chosen, Optional<String> at, UserId user)
      throws IOException, InterruptedException {
    requireNoRun(file.read());
    Instant now = context.cluster().clock().instant();
    ZoneId zone = ZoneId.systemDefault();
    Instant start =
        at.map(text ->
                CalendarEvent.parse(text)
                    .after(now, zone)
                    .orElseThrow(() ->
                        Refused.parameter(
                            "at", Message.of("update.time-passed", "this time has passed"))))
            .orElse(now);
    Set<Message> obstacles = new LinkedHashSet<>();
    var plan = nodes(options, chosen, obstacles);
    if (!obstacles.isEmpty() && at.isEmpty()) {
      throw new Refused(
          Message.of(
              "update.cannot-start",
              "cannot start the {kind}: {obstacles}",
              options.noun(),
              Message.joined("; ", obstacles)));
    }
    UpdateRun run =
        file.edit(previous -> {
          requireNoRun(previous);
          return UpdateRun.begin(
              Long.toString(now.toEpochMilli()),
              options,
              context.node().value(),
              order(chosen),
              start.toEpochMilli(),
              previous);
        });
    clusterLog.accept(
        "%s %s by %s"
            .formatted(
                options.noun(),
                at.isPresent()
                    ? "scheduled for " + Words.time(start.toEpochMilli(), zone)
                    : "started",
                user));
    return data(run, true)
        .withNotes(
            obstacles.stream()
                .map(obstacle ->
                    Message.of(
                        "update.note.obstacle",
                        "the run could not begin now: {obstacle}",
                        obstacle))
                .toList());
  }

  private UpdateProgress data(UpdateRun run, boolean details) {
    return UpdateStatus.data(run, context.cluster().clock().instant(), details);
  }

  private static void requireNoRun(Optional<UpdateRun> stored) {
    stored
        .filter(run -> !run.state().hasEnded())
        .ifPresent(run -> {
          throw new Refused(
              Message.of(
                  "update.in-progress",
                  "a {kind} is in progress: see 'quorate update status', or end it with 'quorate update abort'",
                  run.options().noun()));
        });
  }

  /**
   * Only the state {@code none} if there has been no run.
   *
   * @param details whether to include the texts that can name guests and volumes
   */
  public UpdateProgress status(boolean details) throws IOException {
    return file.read().map(run -> data(run, details)).orElse(UpdateProgress.NONE);
  }

  public UpdateProgress pause(UserId user) {
    return change("paused", user, UpdateRun::paused);
  }

  public UpdateProgress resume(UserId user) {
    return change("resumed", user, run -> run.resumed(context.cluster().clock().millis()));
  }

  public UpdateProgress abort(UserId user) {
    return change("aborted", user, run -> run.aborted(context.cluster().clock().millis()));
  }

  private UpdateProgress change(String verb, UserId user, UnaryOperator<UpdateRun> change) {
    UpdateRun run =
        file.edit(stored ->
            change.apply(stored.orElseThrow(() -> new Refused(UpdateProgress.NONE.summary()))));
    clusterLog.accept("%s %s by %s".formatted(run.options().noun(), verb, user));
    return data(run, true);
  }
}
