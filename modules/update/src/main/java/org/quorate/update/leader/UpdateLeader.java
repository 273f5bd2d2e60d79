package org.quorate.update.leader;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.quorate.ceph.OsdFlags;
import org.quorate.ha.manage.live.LiveImpairments;
import org.quorate.model.GuestType;
import org.quorate.model.NodeName;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.model.io.ErrorText;
import org.quorate.notifications.queue.NotificationQueue;
import org.quorate.operations.schedule.Scheduler;
import org.quorate.update.UpdateCommand;
import org.quorate.update.UpdateFacts;
import org.quorate.update.UpdateMachine;
import org.quorate.update.UpdateRun;
import org.quorate.update.WaitTimers;
import org.quorate.update.agent.RunFile;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Advances the run while this node leads it, and takes it over when its leader stops reporting. */
public final class UpdateLeader {
  private static final Logger LOG = LoggerFactory.getLogger(UpdateLeader.class);
  private static final Duration INTERVAL = Duration.ofSeconds(2);

  /** After this, HA stops its guest by force; the shutdown of another guest fails. */
  private static final String SHUTDOWN_SECONDS = "180";

  private final UpdateContext context;
  private final RunFile file;
  private final NotificationQueue notifications;
  private final Consumer<String> clusterLog;
  private final Destinations destinations;
  private final GuestActions actions;
  private final WaitTimers times;

  public UpdateLeader(
      UpdateContext context,
      RunFile file,
      NotificationQueue notifications,
      Consumer<String> clusterLog) {
    this(context, file, notifications, clusterLog, () -> System.nanoTime() / 1_000_000);
  }

  UpdateLeader(
      UpdateContext context,
      RunFile file,
      NotificationQueue notifications,
      Consumer<String> clusterLog,
      LongSupplier monotonicMs) {
    this.context = context;
    this.file = file;
    this.notifications = notifications;
    this.clusterLog = clusterLog;
    this.destinations = new Destinations(context);
    this.actions = new GuestActions(context.nodes(), monotonicMs);
    this.times = new WaitTimers(monotonicMs);
  }

  /** See {@link RunFile#whileActive}. */
  public Runnable schedule(Scheduler scheduler) {
    return file.whileActive(scheduler, "update-leader", INTERVAL, this::run);
  }

  /** One round. */
  void run() throws IOException {
    List<String> reporting =
        context.cluster().reporting().quorate().stream().map(NodeName::value).toList();
    Optional<UpdateRun> stored =
        reporting.isEmpty() ? Optional.empty() : file.read().filter(run -> !run.isSettled());
    if (stored.isEmpty()) {
      return;
    }
    UpdateRun run = stored.get();
    String self = context.node().value();
    if (run.leader().equals(self)) {
      lead(run);
    } else if (!reporting.contains(run.leader())
        && reporting.getFirst().equals(self)
        && replace(run, run.ledBy(self))) {
      clusterLog.accept(
          "%s: node %s takes over from node %s"
              .formatted(run.options().noun(), self, run.leader()));
    }
  }

  private void lead(UpdateRun run) throws IOException {
    actions.refresh(step(run));
    times.retain(run);
    Instant now = context.cluster().clock().instant();
    UpdateFacts facts = new LiveFacts(context, run.options(), destinations, actions, times);
    UpdateMachine.Result result = UpdateMachine.step(run, facts, now.toEpochMilli());
    UpdateRun next = result.run();
    if (next.state().hasEnded()
        && !run.state().hasEnded()
        && file.read().equals(Optional.of(run))) {
      // The message first: after a crash it is recognized as a repetition, but cannot get lost.
      notifications.post(UpdateStatus.notification(next, context.node(), now));
    }
    if (!replace(run, next)) {
      return; // paused, aborted or taken over meanwhile
    }
    if (!step(next).equals(step(run))) {
      next.current()
          .filter(_ -> !next.state().hasEnded())
          .ifPresent(node ->
              clusterLog.accept(
                  "%s: node %s: %s"
                      .formatted(run.options().noun(), node.node(), node.step().word())));
    }
    for (UpdateCommand command : result.commands()) {
      execute(command, facts);
    }
  }

  private static String step(UpdateRun run) {
    return run.attemptId()
        + run.current().map(node -> node.node() + node.step()).orElse("")
        + run.state().hasEnded();
  }

  /** Commands are executed only for a state that is stored, and only by its leader. */
  private boolean replace(UpdateRun expected, UpdateRun next) throws IOException {
    if (expected.equals(next)) {
      return file.read().equals(Optional.of(expected));
    }
    return file.edit(stored -> stored.filter(run -> !run.equals(expected)).orElse(next))
        .equals(next);
  }

  /** A node may come back from its update without an uplink or a storage. */
  private void migrate(GuestType type, int vmid, String from, String to) throws IOException {
    new LiveImpairments(context.cluster().ha(), context.cluster().view())
        .objection(type.service(new VmId(vmid)), new NodeName(to))
        .filter(LiveImpairments.Objection::barred)
        .ifPresentOrElse(
            objection -> actions.refuse(vmid, from, objection.text()),
            () -> actions.migrate(type, vmid, from, to));
  }

  private void execute(UpdateCommand command, UpdateFacts facts) {
    try {
      switch (command) {
        case UpdateCommand.Migrate(int vmid, String from, String to) ->
            migrate(facts.type(vmid), vmid, from, to);
        case UpdateCommand.ShutDown(int vmid, String node) ->
            actions.start(
                facts.type(vmid),
                vmid,
                node,
                "status/shutdown",
                Map.of("timeout", SHUTDOWN_SECONDS));
        case UpdateCommand.Start(int vmid, String node) ->
            actions.start(facts.type(vmid), vmid, node, "status/start", Map.of());
        case UpdateCommand.SetMaintenance(String node, boolean enabled) ->
            context.ha().maintenance(new NodeName(node), enabled);
        case UpdateCommand.SetNoout(boolean set) ->
            new OsdFlags(context.ceph()).change("noout", set);
      }
    } catch (IOException | Refused failed) {
      LOG.warn(
          "rolling update: {} failed and will be repeated: {}",
          command,
          ErrorText.describe(failed));
    }
  }
}
