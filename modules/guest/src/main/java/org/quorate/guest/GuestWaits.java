package org.quorate.guest;

import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Refused;
import org.quorate.model.VmId;

/** Tells a run over many guests whether it can handle one now, must wait for it, or has lost it. */
public final class GuestWaits {
  /** The default of {@code lockwait} (vzdump(1)). */
  public static final Duration DEFAULT_LIMIT = Duration.ofMinutes(180);

  /** The pause of a run in which all remaining guests are locked. */
  public static final Duration POLL = Duration.ofMillis(500);

  /** What the run finds. */
  public sealed interface State {}

  /** The guest is here, and no live operation has it. */
  public record Ready() implements State {}

  /** A live operation has the guest: handle the others first. */
  public record Locked() implements State {}

  /** The guest is still locked at the limit. */
  public record TimedOut(Message message) implements State {}

  /** Another node has the guest now. */
  public record Moved(NodeName node) implements State {}

  /** The guest was destroyed. */
  public record Gone() implements State {}

  private final Duration limit;
  private final Consumer<String> log;

  /** When each guest was first found locked; never reset, so that the whole wait is bounded. */
  private final Map<VmId, Long> sinceNanos = new ConcurrentHashMap<>();

  /** The operation that the log has last named for each guest. */
  private final Map<VmId, Message> logged = new ConcurrentHashMap<>();

  public GuestWaits(Duration limit, Consumer<String> log) {
    this.limit = limit;
    this.log = log;
  }

  /** Does not wait. A guest whose state is unreadable is ready: its operation reports the error. */
  public State check(GuestDriver driver, VmId vmid) {
    try {
      Optional<Message> operation = driver.lockedBy(vmid);
      if (operation.isPresent()) {
        return locked(driver.type().label(vmid), vmid, operation.get());
      }
      if (driver.local().contains(vmid) || driver.running(vmid)) {
        return new Ready();
      }
      Optional<NodeName> owner = driver.owner(vmid);
      if (owner.isEmpty()) { // a listing can miss a file that is being moved
        owner = driver.owner(vmid);
      }
      return owner.<State>map(Moved::new).orElseGet(Gone::new);
    } catch (IOException | Refused | InvalidInput unreadable) {
      return new Ready();
    }
  }

  /** Whether an attempt failed only because the guest was locked or moved after its check. */
  public boolean explains(Exception failure, GuestDriver driver, VmId vmid) {
    return switch (check(driver, vmid)) {
      case Locked _ -> failure instanceof Refused;
      case Moved _ -> true;
      case Ready _, TimedOut _, Gone _ -> false;
    };
  }

  /** The state of a guest that this operation has, given as a noun phrase. */
  public State locked(String guest, VmId vmid, Message operation) {
    long since = sinceNanos.computeIfAbsent(vmid, _ -> System.nanoTime());
    if (System.nanoTime() - since >= limit.toNanos()) {
      return new TimedOut(
          Message.of(
              "guest.lockwait-expired",
              "{guest} is locked by {operation}, which did not finish within {minutes} min (lockwait)",
              guest,
              operation,
              limit.toMinutes()));
    }
    if (!operation.equals(logged.put(vmid, operation))) {
      log.accept(
          "%s is locked: waiting up to %d min for %s"
              .formatted(guest, limit.toMinutes(), operation));
    }
    return new Locked();
  }
}
