package org.quorate.guest.bulk.action;

import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.quorate.guest.GuestDriver;
import org.quorate.guest.Ownership;
import org.quorate.guest.StartObstacle;
import org.quorate.guest.StartOptions;
import org.quorate.guest.Startup;
import org.quorate.guest.bulk.BulkScheduler;
import org.quorate.model.GuestType;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.model.config.GuestSummary;
import org.quorate.model.config.Workers;
import org.quorate.model.io.ErrorText;

/**
 * Runs an action on all guests of this node in their order. HA-managed guests are skipped; if one
 * is named explicitly, the request is passed to HA.
 */
public final class BulkActions {
  private static final String NOT_RUNNING = " is not running on this node";

  private static final long POLL_MS = 50;

  private final NodeGuests guests;
  private final Map<GuestType, EvacuationDriver> migrations;
  private final Ownership ownership;
  private final HaControl ha;
  private final Supplier<String> datacenter;
  private final Workers ofThisHost;

  /** Threads that are starting guests: a node that is shut down starts none. */
  private final Set<Thread> starting = ConcurrentHashMap.newKeySet();

  /** Set by the first {@link #shutDownAll} of everything, and never reset. */
  private volatile boolean shutDown;

  /**
   * @param drivers one for each type of guest
   * @param datacenter the text of datacenter.cfg
   */
  public BulkActions(
      List<GuestDriver> drivers,
      Map<GuestType, EvacuationDriver> migrations,
      Ownership ownership,
      HaControl ha,
      Supplier<String> datacenter,
      int cpus) {
    this.ofThisHost = Workers.forCpus(cpus);
    this.guests = new NodeGuests(List.copyOf(drivers));
    this.migrations = migrations;
    this.ownership = ownership;
    this.ha = ha;
    this.datacenter = datacenter;
  }

  NodeGuests guests() {
    return guests;
  }

  /** The guests of all types whose configuration is on this node. */
  public Set<VmId> local() throws IOException {
    return guests.local().keySet();
  }

  /** Whether HA controls the guest, of any type and on any node. */
  public boolean isManaged(VmId vmid) throws IOException {
    for (GuestType type : GuestType.values()) {
      if (ha.controls(type.service(vmid))) {
        return true;
      }
    }
    return false;
  }

  Ownership ownership() {
    return ownership;
  }

  /** Refuses a start that would have to wait for quorum. */
  public void requireQuorum() {
    ownership.requireQuorumToStart();
  }

  /** Whether all guests were shut down since this daemon started. */
  boolean wasShutDown() {
    return shutDown;
  }

  /** Whether any guest would be started now. */
  boolean anyToStart() throws IOException {
    for (BulkGuest guest : guests.local().values()) {
      try {
        if (isWanted(guest, BootOptions.read(guest), GuestSelection.ALL)) {
          return true;
        }
      } catch (IOException | Refused | InvalidInput unreadable) {
        return true; // the task reports the error
      }
    }
    return false;
  }

  boolean isWanted(BulkGuest guest, BootOptions options, GuestSelection selection)
      throws IOException {
    return selection.has(guest.vmid())
        && (selection.anyway() || options.onboot())
        && !options.template()
        && !(selection.everything() && ha.controls(guest.service()));
  }

  /** Starts guests in their order; waits for quorum without a timeout. */
  public void startAll(GuestSelection selection, Progress log)
      throws IOException, InterruptedException {
    starting.add(Thread.currentThread());
    try {
      ownership.await(log::line);

      BulkOutcome outcome = new BulkOutcome(log);
      SortedMap<VmId, Startup> wanted = new TreeMap<>();
      SortedMap<VmId, BulkGuest> local = guests.local();
      selection.named().stream().filter(vmid -> !local.containsKey(vmid)).forEach(outcome::notHere);
      for (BulkGuest guest : local.values()) {
        try {
          BootOptions options = BootOptions.read(guest);
          if (isWanted(guest, options, selection)
              && !isRunning(guest, selection, log)
              && !(selection.everything() && isAway(guest, log))) {
            wanted.put(guest.vmid(), startup(guest, options, log));
          } else if (selection.named().contains(guest.vmid())
              && !isWanted(guest, options, selection)
              && !isRunning(guest, selection, log)) {
            outcome.fail(
                guest.vmid(),
                "skipping "
                    + guest.label()
                    + (options.template()
                        ? ": it is a template"
                        : ": it does not start at boot; add --force 1"));
          }
        } catch (IOException | Refused | InvalidInput unreadable) {
          if (selection.has(guest.vmid())) {
            outcome.fail(
                guest.vmid(), "skipping " + guest.label() + ": " + ErrorText.describe(unreadable));
          }
        }
      }
      int workers = workers(selection).starts();
      new BulkPasses(local, selection, ": ", outcome, log)
          .run(wanted, due -> BulkScheduler.toStart(due, workers), guest -> start(guest, log));
      outcome.requireSuccess();
    } finally {
      starting.remove(Thread.currentThread());
    }
  }

  /** A guest that another cluster owns is no failure, unless it was named. */
  private static boolean isAway(BulkGuest guest, Progress log) throws IOException {
    List<StartObstacle> away =
        guest.driver().unfinishedOperations(guest.vmid()).stream()
            .filter(obstacle -> obstacle.kind() == StartObstacle.Kind.REMOTE)
            .toList();
    if (!away.isEmpty()) {
      log.line(guest.label() + ": not started: " + StartObstacle.joined(away));
    }
    return !away.isEmpty();
  }

  private boolean isRunning(BulkGuest guest, GuestSelection selection, Progress log)
      throws IOException {
    boolean running = guest.driver().running(guest.vmid());
    if (running && !selection.everything()) {
      log.line(BulkResult.ALREADY_RUNNING.line(guest.label()));
    }
    return running;
  }

  /** An invalid option is logged, and the guest is treated as if it had none. */
  private static Startup startup(BulkGuest guest, BootOptions options, Progress log) {
    try {
      return options.order();
    } catch (InvalidInput wrong) {
      log.warn(guest.label() + ": " + ErrorText.describe(wrong));
      return Startup.UNSAID;
    }
  }

  /**
   * Migrates guests to other nodes.
   *
   * @param copies whether to copy the local disks of running guests
   */
  public void migrateAll(
      GuestSelection selection, Optional<NodeName> target, boolean copies, Progress log)
      throws IOException, InterruptedException {
    new NodeEvacuation(guests, migrations, ha, copies)
        .run(selection, target, workers(selection).migrations(), log);
  }

  Workers workers(GuestSelection selection) {
    if (selection.workers() > 0) {
      return Workers.of(selection.workers());
    }

    try {
      String text = GuestSummary.parse(datacenter.get()).get("max_workers", "").strip();
      return text.matches("[1-9][0-9]{0,2}") ? Workers.of(Integer.parseInt(text)) : ofThisHost;
    } catch (Refused | InvalidInput unreadable) {
      return ofThisHost;
    }
  }

  private void start(BulkGuest guest, Progress log) throws IOException, InterruptedException {
    if (ha.controls(guest.service())) {
      ha.start(guest.service());
      log.line(BulkResult.LEFT_TO_HA.line(guest.label()) + " start");
    } else if (guest.driver().running(guest.vmid())) {
      log.line(BulkResult.ALREADY_RUNNING.line(guest.label()));
    } else {
      requireNoHaObstacle(guest);
      log.line(guest.label() + ": starting");
      startWithQuorum(guest, log);
      log.line(BulkResult.STARTED.line(guest.label()));
    }
  }

  void requireNoHaObstacle(BulkGuest guest) throws IOException {
    var obstacle = ha.startObstacle(guest.service());
    if (obstacle.isPresent()) {
      throw new Refused(obstacle.get());
    }
  }

  /** The threads that {@link #shutDownAll} of everything interrupts and waits for. */
  Set<Thread> starting() {
    return starting;
  }

  /** Membership is unstable after a power loss, so starts refused for that reason are retried. */
  private void startWithQuorum(BulkGuest guest, Progress log)
      throws IOException, InterruptedException {
    while (true) {
      ownership.await(log::line);
      try {
        guest.driver().start(guest.vmid(), StartOptions.DEFAULT, new GuestProgress(log, guest));
        return;
      } catch (Refused refused) {
        if (ownership.isPresent()) {
          throw refused;
        }
      }
    }
  }

  /** The selected guests that run here; a selection of all excludes those that HA stops itself. */
  private SortedMap<VmId, BulkGuest> running(
      GuestSelection selection, BulkOutcome outcome, Progress log) throws IOException {
    SortedMap<VmId, BulkGuest> running = guests.running();
    if (!selection.lockWait().isZero()) {
      running.putAll(guests.locked(selection));
    }
    running
        .values()
        .removeIf(guest ->
            !selection.has(guest.vmid()) || (selection.everything() && isLeftToHa(guest, log)));
    sayWhichDoNotRun(selection, running.keySet(), outcome, log);
    return running;
  }

  private interface Turn {
    void take(BulkGuest guest, Startup startup) throws IOException, InterruptedException;
  }

  private void inReverseOrder(
      SortedMap<VmId, BulkGuest> running,
      GuestSelection selection,
      BulkOutcome outcome,
      Progress log,
      Turn turn)
      throws InterruptedException {
    SortedMap<VmId, Startup> order = new TreeMap<>();
    running.forEach((vmid, guest) -> order.put(vmid, startupOf(guest, log)));
    int workers = workers(selection).others();
    new BulkPasses(running, selection, ": ", outcome, log)
        .run(
            order,
            due -> BulkScheduler.toShutDown(due, workers),
            guest -> {
              if (selection.lockWait().isZero() || guest.driver().running(guest.vmid())) {
                turn.take(guest, order.getOrDefault(guest.vmid(), Startup.UNSAID));
              } else {
                log.line(guest.label() + NOT_RUNNING);
              }
            });
  }

  /** Shuts guests down in the reverse of their order. */
  public void shutDownAll(GuestSelection selection, int seconds, boolean force, Progress log)
      throws IOException, InterruptedException {
    if (selection.everything()) {
      shutDown = true;
      endStarts();
    }
    Turn turn =
        (guest, startup) -> {
          int limit = startup.downSeconds().orElse(seconds);
          if (!selection.everything() && ha.controls(guest.service())) {
            ha.stop(guest.service(), limit);
            log.line(BulkResult.LEFT_TO_HA.line(guest.label()) + " stop");
          } else {
            boolean here = new GuestShutdown(guest, limit, force, log).run();
            if (!here && selection.follower().isPresent() && !local().contains(guest.vmid())) {
              throw new Refused(Message.of("bulk.guest-left", "it has left this node"));
            }
          }
        };
    BulkOutcome outcome = new BulkOutcome(log);
    Set<VmId> known = new HashSet<>(guests.running().keySet());
    SortedMap<VmId, BulkGuest> running = running(selection, outcome, log);
    known.addAll(running.keySet());
    inReverseOrder(running, selection, outcome, log, turn);
    if (selection.everything()) { // only once, so that the delay of the host stays bounded
      SortedMap<VmId, BulkGuest> arrived = guests.running();
      arrived.values().removeIf(guest -> known.contains(guest.vmid()) || isLeftToHa(guest, log));
      if (!arrived.isEmpty()) {
        inReverseOrder(arrived, selection, outcome, log, turn);
      }
    }
    outcome.requireSuccess();
  }

  /** Shuts the named guests down, those under HA too, while HA is paused on this node. */
  public void shutDownDirectly(GuestSelection selection, int seconds, Progress log)
      throws IOException, InterruptedException {
    endStarts();
    SortedMap<VmId, BulkGuest> running = guests.running();
    running.keySet().removeIf(vmid -> !selection.has(vmid));
    BulkOutcome outcome = new BulkOutcome(log);
    inReverseOrder(
        running,
        selection,
        outcome,
        log,
        (guest, startup) ->
            new GuestShutdown(guest, startup.downSeconds().orElse(seconds), true, log).run());
    outcome.requireSuccess();
  }

  /**
   * Hibernates or pauses running guests.
   *
   * @param storage for the memory state; empty for each guest's own
   */
  public void suspendAll(
      GuestSelection selection, boolean toDisk, Optional<StorageId> storage, Progress log)
      throws IOException, InterruptedException {
    BulkOutcome outcome = new BulkOutcome(log);
    inReverseOrder(
        running(selection, outcome, log),
        selection,
        outcome,
        log,
        (guest, _) -> {
          if (!toDisk) {
            guest.driver().pause(guest.vmid());
            log.line(BulkResult.PAUSED.line(guest.label()));
          } else if (!guest.driver().canHibernate() && selection.everything()) {
            log.line("skipping " + guest.label() + ": guests of its type cannot be hibernated");
          } else if (ha.controls(guest.service())) {
            throw new Refused(
                Message.of(
                    "bulk.ha-would-restart",
                    "HA would restart it: change its state with 'ha-manager set' first"));
          } else {
            guest.driver().hibernate(guest.vmid(), storage, new GuestProgress(log, guest));
            log.line(BulkResult.HIBERNATED.line(guest.label()));
          }
        });
    outcome.requireSuccess();
  }

  private void sayWhichDoNotRun(
      GuestSelection selection, Set<VmId> running, BulkOutcome outcome, Progress log)
      throws IOException {
    for (VmId vmid : selection.named()) {
      if (running.contains(vmid)) {
        continue;
      }
      if (local().contains(vmid)) {
        log.line("VM " + vmid + NOT_RUNNING);
      } else {
        outcome.notHere(vmid);
      }
    }
  }

  private void endStarts() throws InterruptedException {
    starting.forEach(Thread::interrupt);
    while (!starting.isEmpty()) {
      Thread.sleep(POLL_MS);
    }
  }

  /** Unknown without /etc/pve; the host is going down, and an ACPI shutdown is better than none. */
  private boolean isLeftToHa(BulkGuest guest, Progress log) {
    try {
      boolean steered = ha.controls(guest.service()) && !ha.isAbsent();
      if (steered) {
        log.line("skipping " + guest.label() + ": the HA shutdown policy applies to it");
      }
      return steered;
    } catch (IOException | Refused unknown) {
      log.warn(
          guest.label()
              + ": cannot determine whether it is managed by HA: "
              + ErrorText.describe(unknown));
      return false;
    }
  }

  private Startup startupOf(BulkGuest guest, Progress log) {
    try {
      return startup(guest, BootOptions.read(guest), log);
    } catch (IOException | Refused | InvalidInput unreadable) {
      log.warn(
          guest.label() + ": cannot read its startup order: " + ErrorText.describe(unreadable));
      return Startup.UNSAID;
    }
  }
}
