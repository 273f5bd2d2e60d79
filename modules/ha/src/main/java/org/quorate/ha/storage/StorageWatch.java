package org.quorate.ha.storage;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.quorate.ha.impairment.StoragePolicy;
import org.quorate.model.ServiceId;

/**
 * Handles the guests of one node that cannot reach one of their storages. It applies each guest's
 * {@link StoragePolicy} after a continuous outage of two minutes, by this node's own clock. A
 * relocation is an order to the LRM, which stops the guest first: one that cannot be stopped stays.
 *
 * <p>Every legal change of a guest ({@code StorageWatchTest} reads this table). A guest that is
 * <em>served</em> is not tracked. <em>Impaired</em>: it runs here in steady state, and a storage of
 * its disks is unreachable.
 *
 * <pre>
 * | from    | to      | trigger                                                                 |
 * | served  | waiting | it is impaired                                                          |
 * | waiting | ordered | for two minutes; to be relocated, and a node may take it                |
 * | waiting | told    | for two minutes; to be told, or to be relocated and that is not possible |
 * | told    | ordered | it is to be relocated, and a node may take it now                       |
 * | ordered | waiting | the LRM has taken the order, or nobody has for a minute                 |
 * | waiting | served  | it is not impaired any more                                             |
 * | told    | served  | it is not impaired any more                                             |
 * | ordered | served  | it is not impaired any more; the order is withdrawn                     |
 * </pre>
 */
public final class StorageWatch {
  /** Network switches and filers reboot within this time. */
  public static final long PATIENCE_MS = 120_000;

  /** A healthy LRM runs a round within this time. */
  static final long ORDER_MAX_MS = 60_000;

  /** The retry delay for a guest that could not be stopped. */
  static final long AGAIN_MS = 600_000;

  /** The state of an impaired guest. */
  public enum State {
    WAITING,
    TOLD,
    ORDERED
  }

  /** A tracked guest, and when it entered its state. */
  public record Watched(State state, long sinceMs) {}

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
   * @param lack describes the unreachable storage, as {@code cannot reach storage 'filer' (for 75
   *     s)}
   * @param elsewhere a node that reaches its storages may take it over
   * @param canEnd its end could be proven; otherwise a stop would only cost its memory
   */
  public record Impaired(StoragePolicy policy, String lack, boolean elsewhere, boolean canEnd) {
    public Impaired(StoragePolicy policy, String lack, boolean elsewhere) {
      this(policy, lack, elsewhere, true);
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
        watch.forget(sid);
      }
    }
    new TreeMap<>(impaired).forEach((sid, how) -> watch.change(sid, how, taken.contains(sid)));
    return new Stepped(new Memory(watch.guests, watch.orderedMs), watch.commands);
  }

  private void forget(ServiceId sid) {
    Watched left = guests.remove(sid);
    if (left != null && left.state() == State.ORDERED) {
      commands.add(new Command.Withdraw(sid));
    }
  }

  private void change(ServiceId sid, Impaired how, boolean taken) {
    Watched guest = guests.get(sid);
    if (guest == null) {
      enter(sid, State.WAITING);
      return;
    }
    long forMs = nowMs - guest.sinceMs();
    switch (guest.state()) {
      case WAITING -> {
        if (forMs >= PATIENCE_MS) {
          act(sid, how, true);
        }
      }
      case TOLD -> act(sid, how, false);
      case ORDERED -> {
        if (taken || forMs >= ORDER_MAX_MS) {
          commands.add(new Command.Withdraw(sid));
          enter(sid, State.WAITING);
        }
      }
    }
  }

  private void act(ServiceId sid, Impaired how, boolean tells) {
    switch (how.policy()) {
      case WAIT -> {}
      case TELL -> {
        if (tells) {
          tell(
              sid,
              how,
              "it waits for the storage, because impaired-storage is set to 'tell' (report only)");
        }
      }
      case RELOCATE -> {
        if (how.elsewhere() && !how.canEnd()) {
          if (tells) {
            tell(
                sid,
                how,
                "it is not relocated, because the node may hold writes for that file server. Restore"
                    + " the connection, or reset the node so that the guest fails over");
          }
        } else if (how.elsewhere() && !orderedMs.containsKey(sid)) {
          enter(sid, State.ORDERED);
          orderedMs.put(sid, nowMs);
          commands.add(new Command.Relocate(sid, "its node " + how.lack()));
        } else if (tells) {
          tell(
              sid,
              how,
              how.elsewhere()
                  ? "its relocation failed and will be retried in a few minutes"
                  : "no other node is eligible, so it waits for the storage");
        }
      }
    }
  }

  private void tell(ServiceId sid, Impaired how, String consequence) {
    enter(sid, State.TOLD);
    commands.add(
        new Command.Tell(sid, "is running, but its node " + how.lack() + ": " + consequence));
  }

  private void enter(ServiceId sid, State state) {
    guests.put(sid, new Watched(state, nowMs));
  }
}
