package org.quorate.simulator.update;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.quorate.model.json.StoredJson;
import org.quorate.update.UpdateCommand;
import org.quorate.update.UpdateRun;

/** A simulated cluster: nodes, guests, HA, Ceph and the stored run. */
final class World {
  static final long TICK_MS = 2_000;
  private static final long HA_ROUND_MS = 10_000;
  private static final long RECOVERY_MS = 120_000;

  final Random random;
  final Run.Machine machine;
  final List<Host> hosts = new ArrayList<>();
  final List<Guest> guests = new ArrayList<>();
  final Set<String> maintenance = new TreeSet<>();
  final Queue<UpdateCommand.SetMaintenance> haCommands = new ArrayDeque<>();
  final Invariants invariants = new Invariants(this);
  final boolean hasCeph;
  final boolean hasWitness;

  /** Whether the administrator had set the flag before the run. */
  final boolean nooutBefore;

  boolean noout;
  long nowMs;

  /** The faults that last, each with its end. */
  private final Map<Fault, Long> faultEndsMs = new TreeMap<>();

  private final int size;
  private final Consumer<String> trace;
  private @Nullable UpdateRun stored;

  World(Random random, Run.Machine machine, Consumer<String> trace) {
    this.random = random;
    this.machine = machine;
    this.trace = trace;
    size = 2 + random.nextInt(4);
    hasWitness = size % 2 == 0;
    hasCeph = size > 2 && random.nextBoolean();
    nooutBefore = hasCeph && random.nextInt(5) == 0;
    noout = nooutBefore;
  }

  void populate(boolean unmovableGuests) {
    boolean ha = random.nextBoolean();
    for (int i = 1; i <= size; i++) {
      Host host = new Host("node" + i, this, random.nextInt(8) > 0, random.nextInt(3) > 0);
      hosts.add(host);
      for (int left = random.nextInt(5); left > 0; left--) {
        Guest guest =
            new Guest(
                100 + guests.size(),
                host,
                ha && random.nextBoolean(),
                !unmovableGuests || random.nextInt(3) > 0);
        guest.running = true;
        guests.add(guest);
      }
    }
  }

  UpdateRun run() {
    return Objects.requireNonNull(stored);
  }

  void store(UpdateRun next) {
    if (!next.equals(stored)) {
      String json = StoredJson.text(next);
      log(json);
      stored = StoredJson.read(json, UpdateRun.class);
      invariants.require("SurvivesJson", next.equals(stored), () -> json);
    }
  }

  void log(Object event) {
    trace.accept(nowMs / 1000 + " s: " + event);
  }

  long after(int minSeconds, int maxSeconds) {
    return nowMs + 1000L * random.nextInt(minSeconds, maxSeconds + 1);
  }

  <T> T any(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  Host host(String name) {
    return hosts.stream().filter(host -> host.name.equals(name)).findFirst().orElseThrow();
  }

  Guest guest(int vmid) {
    return guests.get(vmid - 100);
  }

  void begin(Fault fault) {
    faultEndsMs.put(fault, after(10, random.nextInt(4) == 0 ? 1500 : 120));
  }

  void end(Fault fault) {
    faultEndsMs.remove(fault);
  }

  boolean has(Fault fault) {
    return nowMs < faultEndsMs.getOrDefault(fault, 0L);
  }

  void heal() {
    faultEndsMs.clear();
    for (Host host : hosts) {
      host.failsBoot = false;
      host.failsDownload = false;
      host.failsInstall = false;
    }
  }

  boolean isQuorate() {
    long votes =
        hosts.stream().filter(host -> host.up).count()
            + (hasWitness && !has(Fault.WITNESS_LOSS) ? 1 : 0);
    return !has(Fault.QUORUM_LOSS) && 2 * votes > hosts.size() + (hasWitness ? 1 : 0);
  }

  /** Whether quorum or Ceph needs every node. */
  boolean lacksRedundancy() {
    return hosts.stream().anyMatch(host -> !host.up)
        || (hasWitness && has(Fault.WITNESS_LOSS))
        || (hasCeph && has(Fault.CEPH_DEGRADED));
  }

  Optional<Host> placeFor(Guest guest) {
    List<Host> others =
        hosts.stream()
            .filter(host -> host.up && !host.equals(guest.host) && !maintenance.contains(host.name))
            .toList();
    return !guest.movable || others.isEmpty()
        ? Optional.empty()
        : Optional.of(others.get(guest.vmid % others.size()));
  }

  Guest.Task begin(Guest guest, Guest.Action action, Host target, int delaySeconds) {
    long beginMs = after(0, delaySeconds);
    long endMs = beginMs + 1000L * random.nextInt(2, action == Guest.Action.START ? 8 : 60);
    Guest.Task task = new Guest.Task(action, target, beginMs, endMs);
    guest.task = task;
    return task;
  }

  void tick() {
    nowMs += TICK_MS;
    guests.forEach(this::finishTask);
    if (nowMs % HA_ROUND_MS == 0 && isQuorate() && !has(Fault.HA_STALLED)) {
      for (var command = haCommands.poll(); command != null; command = haCommands.poll()) {
        if (command.enabled()) {
          maintenance.add(command.node());
        } else {
          maintenance.remove(command.node());
        }
      }
      guests.stream().filter(guest -> guest.managed && guest.task == null).forEach(this::manage);
    }
    hosts.forEach(Host::tick);
    if (run().isSettled() || !isQuorate()) {
      return;
    }
    for (Host host : hosts) {
      if (host.reports()) {
        host.leader.tick();
      }
    }
  }

  private void finishTask(Guest guest) {
    Guest.Task task = guest.task;
    if (task == null) {
      return;
    }
    boolean interrupted = !guest.host.up || !task.target.up;
    if (!interrupted && nowMs < task.endMs) {
      return;
    }
    guest.task = null;
    boolean failed = interrupted || (has(Fault.FAILING_TASKS) && random.nextBoolean());
    task.error = failed ? "the task failed" : "";
    log("VM " + guest.vmid + " " + task.action + " " + task.target.name + " " + task.error);
    if (task.action == Guest.Action.START) {
      guest.lost = failed;
      guest.running = !failed;
    } else if (!failed) {
      guest.host = task.target;
      guest.running &= task.action == Guest.Action.MIGRATE;
    }
  }

  private void manage(Guest guest) {
    if (guest.lost && guest.host.up && !maintenance.contains(guest.host.name)) {
      begin(guest, Guest.Action.START, guest.host, 0);
    } else if (guest.lost && (guest.host.up || nowMs - guest.host.downSinceMs > RECOVERY_MS)) {
      placeFor(guest).ifPresent(host -> guest.host = host);
    } else if (guest.running && maintenance.contains(guest.host.name)) {
      guest.returnTo = guest.host;
      placeFor(guest).ifPresent(host -> begin(guest, Guest.Action.MIGRATE, host, 0));
    } else if (guest.running
        && guest.returnTo != null
        && !maintenance.contains(guest.returnTo.name)) {
      if (guest.returnTo.up && !guest.returnTo.equals(guest.host)) {
        begin(guest, Guest.Action.MIGRATE, guest.returnTo, 0);
      }
      guest.returnTo = null;
    }
  }
}
