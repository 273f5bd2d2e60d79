package org.quorate.ha.storage;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.quorate.ha.placement.StoragePolicy;
import org.quorate.model.ServiceId;

/**
 * Decides about the guests of one node from which a storage of theirs is away: by each guest's
 * {@link StoragePolicy}, and only after two minutes without a break, by this node's own clock. A
 * relocation is an order to the LRM, which stops the guest first: one that cannot be stopped stays.
 *
 * <p>Every legal change of a guest ({@code StorageWatchTest} reads this table). A guest that is
 * <em>served</em> is not kept in mind. <em>Impaired</em>: it runs here in peace, and a storage of
 * its disks is away.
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
  /** Switches and filers that restart are back sooner. */
  public static final long PATIENCE_MS = 120_000;

  /** An LRM that works has a round sooner. */
  static final long ORDER_MAX_MS = 60_000;

  /** A guest that could not be stopped is not tried again at once. */
  static final long AGAIN_MS = 600_000;

  /** How an impaired guest stands. */
  public enum State {
    WAITING,
    TOLD,
    ORDERED
  }

  /** A guest that is kept in mind, and since when it is in its state. */
  public record Watched(State state, long sinceMs) {}

  /**
   * What is left of a step for the next one.
   *
   * @param orderedMs when each guest was last to be relocated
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
   * @param lack what its node lacks, as {@code cannot reach storage 'filer' (for 75 s)}
   * @param elsewhere a node that has its storages may take it
   */
  public record Impaired(StoragePolicy policy, String lack, boolean elsewhere) {}

  /** What is to be done. */
  public sealed interface Command {
    /** The LRM is to stop the guest here and to report it as one that cannot be started here. */
    record Relocate(ServiceId sid, String reason) implements Command {}

    /** The order, if nobody has taken it yet, is void. */
    record Withdraw(ServiceId sid) implements Command {}

    /** For people. */
    record Tell(ServiceId sid, String sentence) implements Command {}
  }

  /** What came out of a step. */
  public record Stepped(Memory memory, List<Command> commands) {
    public Stepped {
      commands = List.copyOf(commands);
    }
  }

  private final long nowMs;

  /** The guests under change; a copy for this step. */
  private final Map<ServiceId, Watched> guests;

  /** With the orders of this step, without those that do not matter any more. */
  private final Map<ServiceId, Long> orderedMs;

  /** What this step wants done. */
  private final List<Command> commands = new ArrayList<>();

  private StorageWatch(Memory memory, long nowMs) {
    this.nowMs = nowMs;
    this.guests = new TreeMap<>(memory.guests());
    this.orderedMs = new TreeMap<>(memory.orderedMs());
    this.orderedMs.values().removeIf(at -> nowMs - at >= AGAIN_MS);
  }

  /**
   * One step; make one every few seconds.
   *
   * @param impaired guests of this node
   * @param taken orders that the LRM carries out since the last step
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
          tell(sid, how, "it waits for the storage, because its policy is 'tell'");
        }
      }
      case RELOCATE -> {
        if (how.elsewhere() && !orderedMs.containsKey(sid)) {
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
