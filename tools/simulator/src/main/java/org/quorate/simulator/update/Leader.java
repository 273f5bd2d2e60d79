package org.quorate.simulator.update;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.quorate.model.GuestType;
import org.quorate.model.Message;
import org.quorate.update.AgentStatus;
import org.quorate.update.UpdateCommand;
import org.quorate.update.UpdateFacts;
import org.quorate.update.UpdateMachine;
import org.quorate.update.UpdateRun;
import org.quorate.update.WaitTimers;

/** One daemon's leader loop, and what it observes. It follows the package {@code update.leader}. */
final class Leader implements UpdateFacts {
  private static final long SETTLE_MS = 30_000;
  private static final int HA_DELAY_SECONDS = 10;

  /**
   * @param task null once it has ended, or was handed to HA
   */
  private record Action(Guest.@Nullable Task task, long changedMs, String error) {}

  private final World world;
  private final String self;
  private final WaitTimers times;

  /** By VMID; emptied when the step changes. */
  private final Map<Integer, Action> actions = new HashMap<>();

  private String step = "";

  Leader(World world, String self) {
    this.world = world;
    this.self = self;
    this.times = new WaitTimers(() -> world.nowMs);
  }

  void tick() {
    UpdateRun run = world.run();
    if (run.leader().equals(self)) {
      lead(run);
    } else if (!world.host(run.leader()).reports()) {
      world.store(run.ledBy(self));
    }
  }

  private void lead(UpdateRun run) {
    String current =
        run.attemptId()
            + run.current().map(node -> node.node() + node.step()).orElse("")
            + run.state().hasEnded();
    if (!current.equals(step)) {
      step = current;
      actions.clear();
    }
    actions.replaceAll((_, action) -> polled(action));
    times.retain(run);
    UpdateMachine.Result result = world.machine.step(run, this, world.nowMs);
    world.invariants.afterStep(run, result, this);
    world.store(result.run());
    for (UpdateCommand command : result.commands()) {
      if (world.has(Fault.CRASH_BEFORE_COMMAND) && world.random.nextBoolean()) {
        world.end(Fault.CRASH_BEFORE_COMMAND);
        world.log("the daemon of " + self + " crashes before " + command);
        world.host(self).restartDaemon();
        return;
      }
      world.log(command);
      execute(command);
    }
  }

  private Action polled(Action action) {
    Guest.Task task = action.task();
    return task == null || task.error == null ? action : new Action(null, world.nowMs, task.error);
  }

  private void execute(UpdateCommand command) {
    switch (command) {
      case UpdateCommand.Migrate(int vmid, String _, String to) ->
          start(vmid, Guest.Action.MIGRATE, to);
      case UpdateCommand.ShutDown(int vmid, String node) ->
          start(vmid, Guest.Action.SHUT_DOWN, node);
      case UpdateCommand.Start(int vmid, String node) -> start(vmid, Guest.Action.START, node);
      case UpdateCommand.SetMaintenance change -> world.haCommands.add(change);
      case UpdateCommand.SetNoout(boolean set) -> world.noout = set;
    }
  }

  private void start(int vmid, Guest.Action action, String node) {
    Guest guest = world.guest(vmid);
    Host target = world.host(node);
    if (actions.containsKey(vmid) || !guest.host.reports() || !target.reports()) {
      guest.lost |= action == Guest.Action.START;
      actions.put(vmid, new Action(null, world.nowMs, "the request was refused"));
      return;
    }
    // A second request waits for the guest's lock, and then has nothing to do.
    Guest.Task task =
        guest.task != null
            ? guest.task
            : world.begin(guest, action, target, guest.managed ? HA_DELAY_SECONDS : 0);
    actions.put(vmid, new Action(guest.managed ? null : task, world.nowMs, ""));
  }

  @Override
  public Optional<AgentStatus> agent(String node) {
    Host host = world.host(node);
    return Optional.ofNullable(host.status).filter(_ -> host.reports());
  }

  @Override
  public List<GuestFacts> guests() {
    return world.guests.stream()
        .map(guest ->
            new GuestFacts(
                GuestType.VM,
                guest.vmid,
                guest.host.name,
                guest.running,
                guest.showsBusy(world.nowMs) || hasTask(guest.vmid),
                guest.managed))
        .toList();
  }

  private boolean hasTask(int vmid) {
    Action action = actions.get(vmid);
    return action != null && action.task() != null;
  }

  @Override
  public Map<Integer, Destination> destinations(String node) {
    Map<Integer, Destination> found = new TreeMap<>();
    for (Guest guest : world.guests) {
      if (guest.host.name.equals(node) && guest.running && !guest.showsBusy(world.nowMs)) {
        found.put(
            guest.vmid,
            world
                .placeFor(guest)
                .map(host -> new Destination(host.name, Message.EMPTY))
                .orElse(new Destination("", Message.verbatim("no node can take it"))));
      }
    }
    return found;
  }

  @Override
  public List<Message> obstacles(String node) {
    return world.has(Fault.BACKUP)
        ? List.of(Message.verbatim("a backup is running"))
        : defects(node);
  }

  @Override
  public List<Message> defects(String node) {
    return world.lacksRedundancy() || !world.hosts.stream().allMatch(Host::reports)
        ? List.of(Message.verbatim("the cluster is degraded"))
        : List.of();
  }

  @Override
  public boolean isPending(int vmid) {
    Action action = actions.get(vmid);
    return action != null
        && action.error().isEmpty()
        && (action.task() != null || world.nowMs - action.changedMs() < SETTLE_MS);
  }

  @Override
  public Optional<Message> failure(int vmid) {
    return Optional.ofNullable(actions.get(vmid))
        .map(Action::error)
        .filter(error -> !error.isEmpty())
        .map(Message::verbatim);
  }

  @Override
  public long ageMs(long storedMs) {
    return times.ageMs(storedMs);
  }

  @Override
  public Maintenance maintenance() {
    return new Maintenance(
        world.guests.stream().anyMatch(guest -> guest.managed),
        world.haCommands.isEmpty(),
        Set.copyOf(world.maintenance));
  }

  @Override
  public boolean hasCeph() {
    return world.hasCeph;
  }

  @Override
  public Optional<Boolean> noout() {
    return world.has(Fault.CEPH_SILENT) ? Optional.empty() : Optional.of(world.noout);
  }
}
