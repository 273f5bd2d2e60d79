package org.quorate.firewall.node;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Refused;
import org.quorate.model.io.ErrorText;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes what must outlast the daemon. It has its own job, so that no start waits for a disk. */
final class Saver {
  private static final Logger LOG = LoggerFactory.getLogger(Saver.class);

  /** Gives a file's own node time to save it, and combines a burst of changes. */
  static final Duration DELAY = Duration.ofSeconds(2);

  private static final Duration RETRY = Duration.ofSeconds(10);

  private final Enforcer enforcer;
  private final SavedPlans plans;
  private final LastValidCopies copies;
  private final CopySweep sweep;
  private final LongSupplier nanos;

  /** Set by a change, and cleared when the delayed work begins. */
  private final AtomicReference<OptionalLong> changedNs =
      new AtomicReference<>(OptionalLong.empty());

  /** Of the last run. */
  private volatile Optional<Message> failure = Optional.empty();

  Saver(
      Enforcer enforcer,
      SavedPlans plans,
      LastValidCopies copies,
      CopySweep sweep,
      LongSupplier nanos) {
    this.enforcer = enforcer;
    this.plans = plans;
    this.copies = copies;
    this.sweep = sweep;
    this.nanos = nanos;
  }

  Optional<Message> failure() {
    return failure;
  }

  boolean hasWork() {
    return copies.hasUnwritten();
  }

  void changed() {
    changedNs.updateAndGet(since -> OptionalLong.of(since.orElseGet(nanos)));
  }

  /**
   * @param current whether this node's {@code /etc/pve} is known to be current
   * @return the delay before the next run
   */
  synchronized Duration run(boolean current) throws InterruptedException {
    boolean due =
        changedNs.get().stream().anyMatch(since -> nanos.getAsLong() - since >= DELAY.toNanos());
    if (due) {
      changedNs.set(OptionalLong.empty());
    }
    Optional<Message> local = saveLocally(due);
    Optional<Message> failed =
        (current ? saveCopies(due) : Optional.<Message>empty()).or(() -> local);
    if (failed.isPresent() && !failed.equals(failure)) {
      LOG.warn("cannot save the firewall's rules: {}", failed.get());
    }
    failure = failed;
    if (failed.isPresent()) {
      changed();
      return RETRY;
    }
    return changedNs.get().isPresent() ? DELAY : FirewallJobs.ASLEEP;
  }

  private Optional<Message> saveLocally(boolean due) throws InterruptedException {
    Optional<Message> reload =
        due || enforcer.loaded().rules().filtersNothing() ? saveForReload() : Optional.empty();
    Enforcer.Loaded loaded = enforcer.loaded();
    try {
      if (loaded.verified()) {
        plans.saveForBoot(loaded.plan());
      }
      return reload;
    } catch (IOException failed) {
      return Optional.of(ErrorText.message(failed));
    }
  }

  /** Saves what {@link #DELAY} has postponed. It does not wait for a run, whose disk may hang. */
  void finish() {
    try {
      saveForReload().ifPresent(why -> LOG.warn("cannot save the firewall's rules: {}", why));
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    }
  }

  private Optional<Message> saveForReload() throws InterruptedException {
    synchronized (plans) {
      Enforcer.Loaded loaded = enforcer.loaded();
      try {
        if (loaded.verified() && enforcer.wasUsed()) {
          plans.saveForReload(loaded.rules());
        }
        return Optional.empty();
      } catch (IOException failed) {
        return Optional.of(ErrorText.message(failed));
      }
    }
  }

  private Optional<Message> saveCopies(boolean due) {
    try {
      copies.flush();
      if (due && sweep.run()) {
        changed();
      }
      return Optional.empty();
    } catch (IOException | Refused | InvalidInput failed) {
      return Optional.of(ErrorText.message(failed));
    }
  }
}
