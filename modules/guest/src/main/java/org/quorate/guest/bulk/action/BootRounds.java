package org.quorate.guest.bulk.action;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import org.quorate.guest.BootQueue;
import org.quorate.guest.GuestDriver;
import org.quorate.guest.Ownership;
import org.quorate.guest.StartObstacle;
import org.quorate.guest.Startup;
import org.quorate.guest.bulk.BulkScheduler;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.model.io.ErrorText;

/**
 * Starts the guests of the {@link BootQueue} in their order, each as soon as nothing prevents its
 * start. A waiting guest delays those of a later order for {@link BootStart#HOLD}, but never
 * indefinitely: one of them may be the storage server that it waits for.
 */
public final class BootRounds {

  static final Message QUEUED =
      Message.of("boot.queued", "waiting for its turn in the start order");

  private static final Duration RETRY = Duration.ofSeconds(2);

  /** A hook script may provide what is missing, so its guest is retried at this interval anyway. */
  private static final Duration HOOK_RETRY = Duration.ofMinutes(1);

  private final BulkActions node;
  private final Ownership ownership;
  private final BootQueue queue;
  private final Progress log;
  private final BulkOutcome outcome;
  private final Consumer<String> clusterLog;
  private final long holdEndNanos;

  /** The guests that could not start in the current round; emptied before each. */
  private final Map<VmId, List<StartObstacle>> blocked = new ConcurrentSkipListMap<>();

  /** The last message in the task log for each guest. */
  private final Map<VmId, String> logged = new ConcurrentHashMap<>();

  /** When the start of each guest was last attempted. */
  private final Map<VmId, Long> triedNanos = new ConcurrentHashMap<>();

  /** This node's guests; replaced before each round. */
  private volatile Map<VmId, BulkGuest> local = Map.of();

  BootRounds(
      BulkActions node, BootQueue queue, Duration hold, Progress log, Consumer<String> clusterLog) {
    this.node = node;
    this.ownership = node.ownership();
    this.queue = queue;
    this.log = log;
    this.outcome = new BulkOutcome(log);
    this.clusterLog = clusterLog;
    holdEndNanos = System.nanoTime() + hold.toNanos();
  }

  /** Ends when the queue is empty, and fails then if a guest has failed to start. */
  void run() throws IOException, InterruptedException {
    while (!queue.waiting().isEmpty()) {
      awaitQuorum();
      SortedMap<VmId, Startup> due = due();
      blocked.clear();
      BulkRunner.run(
          BulkScheduler.toStart(due, node.workers(GuestSelection.ALL).starts()),
          vmid -> turn(vmid, due),
          log);
      if (!queue.waiting().isEmpty()) {
        Thread.sleep(RETRY);
      }
    }
    outcome.requireSuccess();
  }

  void awaitQuorum() throws IOException, InterruptedException {
    if (!ownership.isPresent()) {
      for (VmId vmid : queue.waiting().keySet()) {
        queue.put(vmid, Message.of("boot.awaits-quorum", "waiting for quorum"));
      }
      ownership.await(log::line);
    }
  }

  /** The queued guests that are still this node's to start; the others leave the queue. */
  private SortedMap<VmId, Startup> due() throws IOException {
    SortedMap<VmId, Startup> due = new TreeMap<>();
    try {
      local = node.guests().local();
    } catch (IOException | Refused unreadable) {
      if (ownership.isPresent()) {
        throw unreadable;
      }
      return due; // /etc/pve is restarting
    }
    for (VmId vmid : queue.waiting().keySet()) {
      try {
        BootOptions options = BootOptions.read(guest(vmid));
        if (node.isWanted(guest(vmid), options, GuestSelection.ALL)
            && !guest(vmid).driver().running(vmid)) {
          due.put(vmid, startup(vmid, options));
        } else {
          queue.dequeue(vmid);
        }
      } catch (IOException | Refused | InvalidInput unreadable) {
        if (ownership.isPresent()) { // else /etc/pve is restarting
          outcome.fail(
              vmid, "skipping " + guest(vmid).label() + ": " + ErrorText.describe(unreadable));
          queue.dequeue(vmid);
        }
      }
    }
    return due;
  }

  private BulkGuest guest(VmId vmid) {
    return node.guests().of(vmid, local);
  }

  private Startup startup(VmId vmid, BootOptions options) {
    try {
      return options.order();
    } catch (InvalidInput wrong) {
      if (logged.putIfAbsent(vmid, "") == null) {
        log.warn(guest(vmid).label() + ": " + ErrorText.describe(wrong));
      }
      return Startup.UNSAID;
    }
  }

  /** Whether the guest was started. */
  private boolean turn(VmId vmid, SortedMap<VmId, Startup> due) throws InterruptedException {
    try {
      try {
        if (isBlocked(vmid, isHookDue(vmid)) || isHeldBack(vmid, due)) {
          return false;
        }
        triedNanos.put(vmid, System.nanoTime());
        return start(vmid);
      } catch (IOException | RuntimeException failed) {
        if (!ownership.isPresent()) {
          blocked.put(vmid, List.of());
        } else if (!isBlocked(vmid, false)) {
          throw failed;
        }
        return false;
      }
    } catch (IOException | RuntimeException failed) {
      outcome.fail(vmid, guest(vmid).label() + ": " + ErrorText.describe(failed));
      queue.dequeue(vmid);
      return false;
    }
  }

  private boolean isHookDue(VmId vmid) throws IOException {
    Long last = triedNanos.get(vmid);
    return guest(vmid).driver().option(vmid, "hookscript").isPresent()
        && (last == null || System.nanoTime() - last >= HOOK_RETRY.toNanos());
  }

  private boolean isBlocked(VmId vmid, boolean hookMayHelp)
      throws IOException, InterruptedException {
    GuestDriver driver = guest(vmid).driver();
    List<StartObstacle> obstacles =
        hookMayHelp ? driver.unfinishedOperations(vmid) : driver.startObstacles(vmid);
    if (obstacles.isEmpty()) {
      return false;
    }
    if (obstacles.stream().anyMatch(obstacle -> obstacle.kind() == StartObstacle.Kind.REMOTE)) {
      log.line(guest(vmid).label() + ": not started: " + StartObstacle.joined(obstacles));
      queue.dequeue(vmid);
      return true;
    }
    blocked.put(vmid, obstacles);
    Message why = StartObstacle.joined(obstacles);
    note(vmid, Message.of("boot.blocked", "waiting to start: {why}", why));
    if (queue.markReported(vmid)) {
      clusterLog.accept(guest(vmid).label() + " (onboot) is waiting to start: " + why);
    }
    return true;
  }

  private boolean isHeldBack(VmId vmid, SortedMap<VmId, Startup> due)
      throws IOException, InterruptedException {
    boolean holding = System.nanoTime() - holdEndNanos < 0;
    for (Map.Entry<VmId, List<StartObstacle>> other : blocked.entrySet()) {
      if (order(due, other.getKey()) >= order(due, vmid)) {
        continue;
      }
      boolean awaited = holding && other.getValue().stream().allMatch(o -> o.kind().isTransient());
      // Its storage may have come up since its turn: then it goes first in the next round.
      if (awaited || guest(other.getKey()).driver().startObstacles(other.getKey()).isEmpty()) {
        note(
            vmid,
            Message.of(
                "boot.preceded",
                "waiting to start: {guest} precedes it in the start order",
                guest(other.getKey()).label()));
        return true;
      }
    }
    return false;
  }

  private static long order(SortedMap<VmId, Startup> due, VmId vmid) {
    return due.getOrDefault(vmid, Startup.UNSAID).place();
  }

  private void note(VmId vmid, Message reason) throws IOException {
    queue.put(vmid, reason);
    // Numbers such as free memory change constantly, and would flood the log.
    String kind = reason.text().replaceAll("[0-9]+ MiB", "");
    if (!kind.equals(logged.put(vmid, kind))) {
      log.line(guest(vmid).label() + ": " + reason);
    }
  }

  private boolean start(VmId vmid) throws IOException, InterruptedException {
    if (queue.reason(vmid).isEmpty()) {
      return false;
    }
    node.requireNoHaObstacle(guest(vmid));
    log.line(guest(vmid).label() + ": starting");
    boolean started = guest(vmid).driver().startQueued(vmid, new GuestProgress(log, guest(vmid)));
    log.line(
        started
            ? BulkResult.STARTED.line(guest(vmid).label())
            : guest(vmid).label() + ": already started or stopped by another operation");
    return started;
  }
}
