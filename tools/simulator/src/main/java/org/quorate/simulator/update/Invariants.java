package org.quorate.simulator.update;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.quorate.update.NodeProgress;
import org.quorate.update.UpdateCommand;
import org.quorate.update.UpdateFacts;
import org.quorate.update.UpdateMachine;
import org.quorate.update.UpdateOptions;
import org.quorate.update.UpdateRun;
import org.quorate.update.UpdateRun.State;

/** What must hold in every run. Each invariant is counted by its name. */
final class Invariants {
  /** The longest wait is that for migrations. */
  private static final int WAIT_FACTOR = 4;

  final Map<String, Long> checks = new TreeMap<>();

  /** The first violation, which ends the run. */
  Optional<String> violation = Optional.empty();

  private final World world;

  // The nodes' steps, and since when they are unchanged.
  private String steps = "";
  private long stepsSinceMs;
  private @Nullable UpdateFacts lastLeader;

  /** Whether the cluster could spare no node at the leader's last step. */
  private boolean seenWithoutRedundancy;

  /** The boot of each node after its last ordered reboot in this run. */
  private final Map<String, String> rebooted = new HashMap<>();

  /** The nodes that began to change, until they are verified or the run is aborted. */
  private final Set<String> halfChanged = new HashSet<>();

  Invariants(World world) {
    this.world = world;
  }

  void require(String name, boolean holds, Supplier<Object> details) {
    checks.merge(name, 1L, Long::sum);
    if (!holds && violation.isEmpty()) {
      violation = Optional.of("%s at %d s: %s".formatted(name, world.nowMs / 1000, details.get()));
    }
  }

  /** A node begins to install or to reboot. */
  void beforeChange(Host host) {
    require(
        "OneNodeOut",
        world.hosts.stream().allMatch(other -> other.equals(host) || (other.up && !other.isOut())),
        () -> host.name);
    require(
        "NoChangeUnderGuests",
        world.guests.stream().noneMatch(guest -> guest.running && guest.host.equals(host)),
        () -> host.name);
    require(
        "SuspendedDuringChange",
        (!world.hasCeph || world.noout)
            && (world.maintenance.contains(host.name)
                || world.guests.stream().noneMatch(guest -> guest.managed)),
        () -> host.name);
  }

  void beforeReboot(Host host) {
    beforeChange(host);
    require(
        "NoRebootWithoutRedundancy",
        !(seenWithoutRedundancy && world.lacksRedundancy()),
        () -> host.name);
    String run = world.run().id();
    String boot = run + "/" + host.boots;
    String last = rebooted.put(host.name, boot);
    require(
        "OneRebootPerNode",
        last == null || last.equals(boot) || !last.startsWith(run + "/"),
        () -> host.name);
  }

  void afterStep(UpdateRun before, UpdateMachine.Result result, UpdateFacts facts) {
    UpdateRun run = result.run();
    seenWithoutRedundancy = world.lacksRedundancy();
    for (NodeProgress node : run.nodes()) {
      if (node.step().isChanging()) {
        halfChanged.add(node.node());
      } else if (node.step().compareTo(NodeProgress.Step.RETURN) >= 0
          || run.state() == State.ABORTING
          || run.state() == State.ABORTED) {
        halfChanged.remove(node.node());
      }
    }
    require(
        "OneNodeOut",
        run.nodes().stream().filter(node -> node.step().isActive()).count() <= 1,
        () -> run);
    if (run.current().isPresent()) {
      require("FetchedFirst", world.hosts.stream().allMatch(host -> host.fetched), () -> run);
    }
    if (before.state().hasEnded()) {
      require(
          "FailureStops",
          run.state() == before.state()
              && run.reason().equals(before.reason())
              && result.commands().stream().allMatch(Invariants::restores),
          () -> result);
    } else if (before.state() != State.ABORTING && hasFailedOrder(before, facts)) {
      require("FailureStops", run.state() == State.FAILED && !run.reason().isEmpty(), () -> run);
    }
    if (world.has(Fault.BACKUP)
        && run.current().filter(node -> node.step().isEmptied()).isPresent()) {
      require(
          "NoEvacuationDuringBackup",
          result.commands().stream()
              .noneMatch(command ->
                  command instanceof UpdateCommand.Migrate
                      || command instanceof UpdateCommand.ShutDown),
          () -> result);
    }
    checkWait(run, facts);
  }

  private static boolean hasFailedOrder(UpdateRun run, UpdateFacts facts) {
    return run.nodes().stream()
        .flatMap(node -> facts.agent(node.node()).stream())
        .anyMatch(
            status -> status.attemptId().equals(run.attemptId()) && !status.error().isEmpty());
  }

  private static boolean restores(UpdateCommand command) {
    return switch (command) {
      case UpdateCommand.Start _ -> true;
      case UpdateCommand.SetMaintenance(String _, boolean enabled) -> !enabled;
      case UpdateCommand.SetNoout(boolean set) -> !set;
      case UpdateCommand.Migrate _, UpdateCommand.ShutDown _ -> false;
    };
  }

  /** A leader that has restarted or taken over cannot trust the stored times, and waits again. */
  private void checkWait(UpdateRun run, UpdateFacts leader) {
    String now = run.attemptId() + run.nodes().stream().map(NodeProgress::step).toList();
    if (!now.equals(steps)
        || !leader.equals(lastLeader)
        || run.state().hasEnded()
        || (run.state() == State.PAUSED && run.current().isEmpty())) {
      steps = now;
      lastLeader = leader;
      stepsSinceMs = world.nowMs;
    }
    require(
        "EveryWaitEnds",
        world.nowMs - stepsSinceMs <= WAIT_FACTOR * 60_000L * run.options().timeoutMinutes(),
        () -> run);
  }

  /** The run has ended, and the cluster has been free of faults for a while. */
  void afterEnd() {
    UpdateRun run = world.run();
    require(
        "Restored",
        world.noout == world.nooutBefore
            && (run.state() == State.FAILED ? halfChanged : Set.<String>of())
                .containsAll(world.maintenance),
        () -> "noout " + world.noout + ", maintenance " + world.maintenance);
    for (Guest guest : world.guests) {
      require("NoGuestLeftDown", guest.running || guest.lost, () -> "VM " + guest.vmid);
    }
    if (run.state() == State.DONE && run.options().packages()) {
      for (Host host : world.hosts) {
        require(
            "DoneIsUpdated",
            host.installed && (!host.needsReboot() || !run.options().reboots(true)),
            () -> host.name);
      }
    }
  }

  void afterRunWithoutFaults() {
    UpdateRun run = world.run();
    require(
        "GuestsGoHome",
        run.state() == State.DONE
            && run.warnings().isEmpty()
            && world.guests.stream()
                .allMatch(guest -> guest.running && guest.host.equals(guest.home)),
        () -> run);
    if (run.options().reboot() == UpdateOptions.Reboot.ALWAYS) {
      require(
          "DoneIsUpdated",
          world.hosts.stream().allMatch(host -> host.orderedReboots == 1),
          () -> run);
    }
  }
}
