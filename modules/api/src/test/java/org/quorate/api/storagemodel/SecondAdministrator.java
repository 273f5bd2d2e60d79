package org.quorate.api.storagemodel;

import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/**
 * Gives a command while another is held. The held one goes on when the second has ended, or waits
 * for it.
 */
final class SecondAdministrator {
  /** The first that is possible at that moment is given, so rare chances have a high weight. */
  private static final List<Operation> OPERATIONS =
      Stream.of(Operation.values())
          .flatMap(one -> Collections.nCopies(weight(one), one).stream())
          .toList();

  private static final int MAX_DRAWS = 50;

  /** A command without a checkpoint for this long waits for something that the held one has. */
  private static final Duration STALLED = Duration.ofSeconds(5);

  private static final Duration POLL = Duration.ofMillis(50);

  /** The command, and what became of it. */
  record Given(Command command, Attempt attempt) {}

  private final Context first;
  private final Plan held;
  private final CompletableFuture<Optional<Given>> result = new CompletableFuture<>();

  /** Set when the held command has a cluster lock for longer than the second waits. */
  private volatile boolean timedOut;

  SecondAdministrator(Context first, Plan held) {
    this.first = first;
    this.held = held;
  }

  private static int weight(Operation operation) {
    return switch (operation) {
      case FREE_VOLUME -> 30;
      case CREATE, DESTROY, RESCAN -> 6;
      case CLONE, GRANT, FREE_UNUSED, ATTACH_UNUSED, REASSIGN, RESTORE_SAVED, PRUNE_SAVED -> 3;
      case MIGRATE, START, STOP, ADD_DISK, MOVE_DISK, BACKUP_AND_PRUNE -> 2;
      case RESIZE, REMOVE_DISK, TEMPLATE, SNAPSHOT, ROLLBACK, DELETE_SNAPSHOT -> 1;
      default -> 0;
    };
  }

  /** About the number of a command's points, among which the hold is drawn. */
  static int points(Context c) {
    int stopped =
        switch (c.command().operation()) {
          case GRANT, FREE_VOLUME, PRUNE_SAVED, ATTACH_UNUSED, REMOVE_DISK, RESIZE -> 2;
          case MIGRATE -> 40;
          case CREATE, MOVE_DISK, CLONE, RESTORE_SAVED, BACKUP_AND_PRUNE -> 14;
          default -> 8;
        };
    return c.guest() != null && c.guest().running ? 2 * stopped : stopped;
  }

  /** Runs on the thread that is held. */
  boolean act() {
    TestCluster cluster = first.cluster();
    boolean impatient = first.command().chance("impatient", 50);
    cluster
        .faults()
        .onContention(_ -> {
          timedOut |= impatient;
          return impatient;
        });
    Thread.startVirtualThread(() -> {
      try {
        result.complete(give());
      } catch (IOException | InterruptedException | RuntimeException | Error failed) {
        result.completeExceptionally(failed);
      }
    });
    long passed = -1;
    long progressNs = 0;
    while (!result.isDone()
        && cluster.nodesOn().stream().map(cluster::daemon).noneMatch(Daemon::waitsForLock)) {
      if (passed != cluster.faults().passed()) {
        passed = cluster.faults().passed();
        progressNs = System.nanoTime();
      } else if (System.nanoTime() - progressNs > STALLED.toNanos()) {
        break;
      }
      LockSupport.parkNanos(POLL.toNanos());
    }
    cluster.faults().onContention(_ -> false);
    return true;
  }

  /** Waits for the end of the command; empty if none was possible. */
  Optional<Given> given() {
    return result.join();
  }

  private Optional<Given> give() throws IOException, InterruptedException {
    Map<Integer, GuestFile> files = Observation.guestsNow(first.cluster());
    Model after = first.model().copy();
    held.effect.accept(after);
    boolean committed = shows(files, after) && !shows(files, first.model());
    Model model = committed ? after : first.model();
    Observation seen = shows(files, model) ? first.seen().with(files) : first.seen();
    Set<Operation> impossible = EnumSet.noneOf(Operation.class);
    for (int draw = 0; draw < MAX_DRAWS; draw++) {
      Command command = draw(draw);
      Optional<Plan> plan =
          Optional.of(command.operation())
              .filter(one -> !impossible.contains(one))
              .flatMap(one ->
                  one.planner.apply(
                      new Context(command, first.cluster(), model, seen, first.pattern())))
              .filter(one -> one.faults.contains(Fault.SECOND_ADMINISTRATOR));
      if (plan.isPresent()) {
        Optional<String> failure = Sequence.attempt(plan.get());
        return Optional.of(new Given(command, new Attempt(plan.get(), failure, timedOut)));
      }
      if (command.operation() == Operation.FREE_VOLUME) {
        impossible.add(Operation.FREE_VOLUME); // listing the storages takes long
      }
    }
    return Optional.empty();
  }

  /** Whether the configurations have the model's guests, on their nodes and with their disks. */
  private static boolean shows(Map<Integer, GuestFile> files, Model model) {
    return files.keySet().equals(model.guests.keySet())
        && files.values().stream()
            .allMatch(file ->
                file.node().equals(model.guests.get(file.vmid()).node)
                    && file.disks().keySet().equals(model.guests.get(file.vmid()).disks.keySet()));
  }

  /** Mostly about the guests of the held command. A script names the operation as a choice. */
  private Command draw(int number) {
    Command one = first.command();
    if (one.script().isPresent()) {
      Operation asked =
          OPERATIONS.stream().filter(it -> one.asks(it.name())).findFirst().orElseThrow();
      return Command.step(asked).of(one.vmid()).to("node2");
    }
    String n = " " + number;
    List<Integer> vmids =
        List.of(one.vmid(), one.vmid(), one.other(), one.pick("any" + n, Command.VMIDS));
    return new Command(
        -one.index(),
        one.pick("operation" + n, OPERATIONS),
        one.pick("vmid" + n, vmids),
        one.pick("other" + n, vmids),
        one.pick("node" + n, TestCluster.NODES),
        one.pick("disk" + n, Command.DISKS),
        one.pick("storage" + n, List.of(one.storage(), Storage.TANK, Storage.NAS)),
        one.qcow2(),
        one.choose("dice" + n, Integer.MAX_VALUE),
        Fault.NONE);
  }
}
