package org.quorate.ha.storage;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.quorate.ha.impairment.StoragePolicy;
import org.quorate.model.ServiceId;

/**
 * Handles the guests of one node that cannot reach one of their storages. It applies each guest's
 * {@link StoragePolicy} once the fault is confirmed, which is after its grace period. A relocation
 * is an order to the LRM, which stops the guest first: one that cannot be stopped stays.
 *
 * <p>Every legal change of a guest ({@code StorageWatchTest} reads this table). A guest that is
 * <em>served</em> is not tracked. <em>Impaired</em>: it runs here in steady state or is overdue in
 * a hold, and a storage of its disks is unreachable.
 *
 * <pre>
 * | from    | to      | trigger                                                  |
 * | served  | ordered | it is impaired, is to be relocated, and can be           |
 * | served  | told    | it is impaired and stays; each new reason is reported    |
 * | told    | ordered | it is to be relocated, and can be now                    |
 * | ordered | waiting | the LRM has taken the order, or nobody has for a minute  |
 * | ordered | told    | it can no longer be relocated; the order is withdrawn    |
 * | waiting | told    | it still runs here after a minute                        |
 * | waiting | served  | it is not impaired any more                              |
 * | told    | served  | it is not impaired any more                              |
 * | ordered | served  | it is not impaired any more; the order is withdrawn      |
 * </pre>
 */
public final class StorageWatch {
  /** A healthy LRM runs a round within this time. */
  static final long ORDER_MAX_MS = 60_000;

  /** The retry delay for a guest that could not be stopped. */
  static final long AGAIN_MS = 600_000;

  /** A reason that keeps changing must not flood the cluster log. */
  private static final long TOLD_AGAIN_MS = 60_000;

  /** The state of an impaired guest. */
  public enum State {
    WAITING,
    TOLD,
    ORDERED
  }

  /** A tracked guest, when it entered its state, and the reported reason for which it stays. */
  public record Watched(State state, long sinceMs, String told) {}

  /**
   * The state between steps.
   *
   * @param orderedMs when each guest's relocation was last ordered
   */
  public record Memory(Map<ServiceId, Watched> guests, Map<ServiceId, Long> orderedMs) {
    public static final Memory NOTHING = new Memory(Map.of(), Map.of());

    public Memory {
      guests = Map.copyOf(guests);
      orderedMs = Map.copyOf(orderedMs);
    }
  }

  /**
   * An impaired guest.
   *
   * @param fault {@code lack} without its duration and evidence
   * @param lack describes the unreachable storage, as {@code cannot reach storage 'filer' (for 75
   *     s)}
   * @param obstacle why it cannot be relocated, as a clause; empty if it can
   * @param held it has not resumed from a hold
   */
  public record Impaired(
      StoragePolicy policy, String fault, String lack, Optional<String> obstacle, boolean held) {
    /** Of a guest that runs. */
    public Impaired(StoragePolicy policy, String fault, String lack, Optional<String> obstacle) {
      this(policy, fault, lack, obstacle, false);
    }

    public Impaired asHeld() {
      return new Impaired(policy, fault, lack, obstacle, true);
    }

    /** Whether it is to be relocated, and can be. */
    public boolean leaves() {
      return policy == StoragePolicy.RELOCATE && obstacle.isEmpty();
    }

    /** The same guest with this obstacle. */
    public Impaired stays(String because) {
      return new Impaired(policy, fault, lack, Optional.of(because), held);
    }
  }

  /** A command of this state machine. */
  public sealed interface Command {
    /** Orders the LRM to stop the guest and report that it cannot start on this node. */
    record Relocate(ServiceId sid, String reason) implements Command {}

    /** Cancels the order, unless the LRM has already consumed it. */
    record Withdraw(ServiceId sid) implements Command {}

    /** A message for users. */
    record Tell(ServiceId sid, String sentence) implements Command {}
  }

  /** The result of a step. */
  public record Stepped(Memory memory, List<Command> commands) {
    public Stepped {
      commands = List.copyOf(commands);
    }
  }

  private final long nowMs;

  /** A working copy of the tracked guests for this step. */
  private final Map<ServiceId, Watched> guests;

  /** Includes the orders of this step, and omits expired ones. */
  private final Map<ServiceId, Long> orderedMs;

  /** The commands of this step. */
  private final List<Command> commands = new ArrayList<>();

  private StorageWatch(Memory memory, long nowMs) {
    this.nowMs = nowMs;
    this.guests = new TreeMap<>(memory.guests());
    this.orderedMs = new TreeMap<>(memory.orderedMs());
    this.orderedMs.values().removeIf(at -> nowMs - at >= AGAIN_MS);
  }

  /**
   * Runs one step; call every few seconds.
   *
   * @param impaired guests of this node
   * @param taken orders that the LRM has consumed since the last step
   * @param nowMs monotonic clock of this node
   */
  public static Stepped step(
      Memory memory, Map<ServiceId, Impaired> impaired, Set<ServiceId> taken, long nowMs) {
    StorageWatch watch = new StorageWatch(memory, nowMs);
    for (ServiceId sid : memory.guests().keySet()) {
      if (!impaired.containsKey(sid)) {
        watch.forget(sid, taken.contains(sid));
      }
    }
    new TreeMap<>(impaired).forEach((sid, how) -> watch.change(sid, how, taken.contains(sid)));
    return new Stepped(new Memory(watch.guests, watch.orderedMs), watch.commands);
  }

  private void forget(ServiceId sid, boolean taken) {
    Watched left = guests.remove(sid);
    if (left != null && left.state() == State.ORDERED) {
      commands.add(new Command.Withdraw(sid));
      if (!taken) {
        orderedMs.remove(sid); // no relocation has failed
      }
    }
  }

  private void change(ServiceId sid, Impaired how, boolean taken) {
    Watched guest = guests.get(sid);
    if (guest == null) {
      act(sid, how);
      return;
    }
    boolean late = nowMs - guest.sinceMs() >= ORDER_MAX_MS;
    switch (guest.state()) {
      case WAITING -> {
        if (late) {
          act(sid, how);
        }
      }
      case TOLD -> act(sid, how);
      case ORDERED -> {
        if (taken || late) {
          commands.add(new Command.Withdraw(sid));
          enter(sid, State.WAITING);
        } else if (!how.leaves()) {
          commands.add(new Command.Withdraw(sid));
          orderedMs.remove(sid);
          act(sid, how);
        }
      }
    }
  }

  private void act(ServiceId sid, Impaired how) {
    if (how.leaves() && !orderedMs.containsKey(sid)) {
      enter(sid, State.ORDERED);
      orderedMs.put(sid, nowMs);
      commands.add(new Command.Relocate(sid, "its node " + how.lack()));
      return;
    }
    String consequence =
        switch (how.policy()) {
          case WAIT -> "";
          case TELL ->
              "it waits for the storage, because impaired-storage is set to 'tell' (report only)";
          case RELOCATE ->
              how.obstacle()
                  .map(why -> "it waits for the storage, because " + why)
                  .orElse("its relocation failed and will be retried in a few minutes");
        };
    Watched before = guests.get(sid);
    if (before == null
        || before.state() != State.TOLD
        || (!before.told().equals(consequence) && nowMs - before.sinceMs() >= TOLD_AGAIN_MS)) {
      guests.put(sid, new Watched(State.TOLD, nowMs, consequence));
      if (!consequence.isEmpty()) {
        String state = how.held() ? "is still held, because" : "is running, but";
        commands.add(new Command.Tell(sid, state + " its node " + how.lack() + ": " + consequence));
      }
    }
  }

  private void enter(ServiceId sid, State state) {
    guests.put(sid, new Watched(state, nowMs, ""));
  }
}
