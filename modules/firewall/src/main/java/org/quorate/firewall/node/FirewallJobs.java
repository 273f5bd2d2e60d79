package org.quorate.firewall.node;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.quorate.firewall.node.FirewallStatus.State;
import org.quorate.firewall.rules.NodeRules;
import org.quorate.linux.kernel.ChangeWatch;
import org.quorate.model.Refused;
import org.quorate.model.io.ErrorText;
import org.quorate.operations.schedule.Job;
import org.quorate.operations.schedule.Scheduler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * When the firewall works: the job {@code firewall} runs the rounds, {@code firewall-tables}
 * restores removed tables, and {@code firewall-save} runs the {@link Saver}. The last two exist
 * only where the firewall has been on.
 */
final class FirewallJobs {
  private static final Logger LOG = LoggerFactory.getLogger(FirewallJobs.class);

  /** For a job that events wake. */
  static final Duration ASLEEP = Duration.ofMinutes(10);

  /**
   * The cluster's own traffic also depends on names and addresses, which change without an event.
   */
  private static final Duration ACTIVE = Duration.ofSeconds(10);

  private static final Duration SOON = Duration.ofSeconds(1);

  /** Publishes a round's result. */
  @FunctionalInterface
  interface Publisher {
    void publish(Round round) throws IOException;
  }

  private final Reconciler reconciler;
  private final Enforcer enforcer;
  private final FirewallKernel kernel;
  private final Saver saver;
  private final Publisher publisher;
  private final List<Consumer<NodeRules>> listeners = new CopyOnWriteArrayList<>();

  /** Set by an event or a caller, and cleared before a round reads. */
  private final AtomicBoolean changed = new AtomicBoolean(true);

  /** Replaced when a round begins, so all who wait for it share that round. */
  private final AtomicReference<CompletableFuture<Round>> next =
      new AtomicReference<>(new CompletableFuture<>());

  /** What the files asked for in the last round. */
  private volatile State state = State.UNKNOWN;

  /** Each is set once. */
  private volatile @Nullable Job rounds;

  private volatile @Nullable Job saving;
  private volatile @Nullable Job guarding;

  /** What the listeners were last told; null before that. */
  private @Nullable NodeRules announced;

  /** {@link Enforcer#loads} at that time. */
  private long announcedLoads;

  /** Whether the last round was provisional, so that the next one reads the files again. */
  private boolean unsettled;

  FirewallJobs(
      Reconciler reconciler,
      Enforcer enforcer,
      FirewallKernel kernel,
      Saver saver,
      Publisher publisher) {
    this.reconciler = reconciler;
    this.enforcer = enforcer;
    this.kernel = kernel;
    this.saver = saver;
    this.publisher = publisher;
  }

  void schedule(Scheduler scheduler) {
    rounds = scheduler.paced("firewall", ASLEEP, ACTIVE, () -> round(scheduler));
    wake();
  }

  void listen(Consumer<NodeRules> listener) {
    listeners.add(listener);
  }

  boolean isDisabled() {
    return state == State.DISABLED;
  }

  void wake() {
    changed.set(true);
    Optional.ofNullable(rounds).ifPresent(Job::wake);
  }

  /** Waits for a round that begins after this call; empty if none ends in time. */
  Optional<Round> await(Duration limit) throws InterruptedException {
    changed.set(true);
    CompletableFuture<Round> round = next.get();
    wake();
    try {
      return Optional.of(round.get(limit.toNanos(), TimeUnit.NANOSECONDS));
    } catch (ExecutionException failed) {
      throw new Refused(Round.notLoaded(ErrorText.message(failed)), failed);
    } catch (TimeoutException late) {
      return Optional.empty();
    }
  }

  private Duration round(Scheduler scheduler) throws InterruptedException {
    startHelpers(scheduler);
    CompletableFuture<Round> result = next.getAndSet(new CompletableFuture<>());
    boolean woken = changed.getAndSet(false);
    Round round;
    try {
      round = reconciler.run(woken);
    } catch (InterruptedException | RuntimeException | Error failed) {
      changed.set(true);
      result.completeExceptionally(failed);
      throw failed;
    }
    boolean wasDisabled = isDisabled();
    state = round.intent().state();
    if (wasDisabled && !isDisabled()) {
      wake(); // the guests' changes during this round were not followed
    }
    result.complete(round);
    startHelpers(scheduler);
    if (round.loaded().verified()) {
      Optional.ofNullable(guarding).ifPresent(Job::wake); // a load may have replaced its socket
    }
    boolean announcedNow = announce(round.loaded()); // first, because publishing may stall
    boolean published = publish(round);
    if (announcedNow || woken || unsettled) {
      saver.changed();
      Optional.ofNullable(saving).ifPresent(Job::wake);
    }
    unsettled = round.intent().provisional();
    if (unsettled || !published || !round.loaded().complete()) {
      return SOON;
    }
    return state == State.RUNNING || round.loaded().failure().isPresent() ? ACTIVE : ASLEEP;
  }

  private void startHelpers(Scheduler scheduler) {
    if (saving == null && (enforcer.wasUsed() || state == State.RUNNING || saver.hasWork())) {
      saving =
          scheduler.paced("firewall-save", ASLEEP, ASLEEP, () -> saver.run(state != State.UNKNOWN));
      guarding = scheduler.watching("firewall-tables", Duration.ZERO, SOON, this::guard);
    }
  }

  private Duration guard(ChangeWatch watch) throws InterruptedException {
    if (enforcer.loaded().stopped() || enforcer.loaded().plan().filtersNothing()) {
      return ASLEEP;
    }
    kernel.follow(watch);
    if (enforcer.repair()) {
      wake();
    }
    Duration delay =
        enforcer.loaded().verified() ? watch.idleDelay(Duration.ofMillis(100)) : ACTIVE;
    // No event reports a full connection table, and the rounds may hang.
    return delay.compareTo(ACTIVE) < 0 ? delay : ACTIVE;
  }

  private boolean publish(Round round) {
    try {
      publisher.publish(round);
      return true;
    } catch (IOException | Refused notNow) {
      LOG.debug("cannot publish the firewall's state: {}", ErrorText.describe(notNow));
      return false;
    }
  }

  private boolean announce(Enforcer.Loaded loaded) {
    long loads = enforcer.loads();
    if (!loaded.verified() || (loads == announcedLoads && loaded.rules().equals(announced))) {
      return false;
    }
    announcedLoads = loads;
    announced = loaded.rules();

    listeners.forEach(listener -> listener.accept(loaded.rules()));
    return true;
  }
}
