package org.quorate.remote.plan.run;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import org.quorate.model.Message;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.io.ErrorText;
import org.quorate.model.io.ExplainedIOException;
import org.quorate.remote.plan.PlanContext;
import org.quorate.remote.plan.PlanExchange;
import org.quorate.remote.plan.StoredPlan;
import org.quorate.tree.remote.GuestOwnership;

/**
 * A run while this process executes it.
 *
 * @param recovering whether the journal's recovery executes it, and not its task
 * @param saver writes the state to the journal, and the goals to the reservation
 */
record Run(
    PlanContext context,
    StoredPlan plan,
    RunState state,
    Progress log,
    boolean recovering,
    Saver saver,
    PlanRuns.Sleeper sleeper) {
  /** Copies, syncs and starts compete for the same disks and link. */
  static final int PARALLEL = 4;

  /** With the journal's interval, about a minute in which a restarted node becomes ready. */
  private static final int RETRIES_MAX = 12;

  @FunctionalInterface
  interface Saver {
    void save() throws IOException;
  }

  @FunctionalInterface
  interface Step {
    void run(RunGuest guest) throws IOException, InterruptedException;
  }

  void save() throws IOException {
    saver.save();
  }

  long nowMs() {
    return context.clock().millis();
  }

  Optional<GuestOwnership.Claim> claim(RunGuest guest) throws IOException {
    return context.ownership().of(guest.identity);
  }

  boolean has(RunGuest guest, GuestOwnership.Role role) throws IOException {
    return claim(guest).filter(claim -> claim.role() == role).isPresent();
  }

  /** Whether no other run has displaced this one. */
  boolean isCurrent() throws IOException {
    return context.running().contains(state.id);
  }

  /** The log, with the guest's ID before each line. */
  Progress log(RunGuest guest) {
    return new Progress() {
      @Override
      public void line(String text) {
        log.line(guest.vmid + ": " + text);
      }

      @Override
      public void warn(String text) {
        log.warn(guest.vmid + ": " + text);
      }
    };
  }

  /** Runs a step for the guests in parallel, and returns the errors when all have ended. */
  Map<RunGuest, Message> attempt(List<RunGuest> guests, int parallel, Step step)
      throws InterruptedException {
    Map<RunGuest, Message> errors = new LinkedHashMap<>();
    Semaphore turns = new Semaphore(parallel, true);
    List<Callable<Boolean>> steps = new ArrayList<>();
    for (RunGuest guest : guests) {
      steps.add(() -> {
        turns.acquire();
        try {
          step.run(guest);
          return true;
        } finally {
          turns.release();
        }
      });
    }
    // Platform threads, because a step may wait for a storage.
    try (ExecutorService threads =
        Executors.newThreadPerTaskExecutor(
            Thread.ofPlatform().daemon().name("recovery " + state.plan).factory())) {
      List<Future<Boolean>> ended = threads.invokeAll(steps);
      for (int i = 0; i < guests.size(); i++) {
        if (ended.get(i).state() == Future.State.FAILED) {
          Throwable failure = ended.get(i).exceptionNow();
          if (failure instanceof Error fatal) {
            throw fatal;
          }
          errors.put(guests.get(i), ErrorText.message(failure));
          log.warn(guests.get(i) + ": " + ErrorText.describe(failure));
        }
      }
    }
    return errors;
  }

  /** As {@link #attempt}, for a step that must succeed for all guests. */
  void requireAll(List<RunGuest> guests, int parallel, Step step)
      throws IOException, InterruptedException {
    Map<RunGuest, Message> errors = attempt(guests, parallel, step);
    errors.forEach((guest, why) -> guest.error = why.shortened(PlanExchange.ERROR_CHARS_MAX));
    throwFirst(errors);
  }

  /** Has the journal repeat the phase for guests that failed, a limited number of times. */
  void retry(Map<RunGuest, Message> errors) throws IOException {
    if (!errors.isEmpty() && state.retries < RETRIES_MAX) {
      synchronized (state) {
        state.retries++;
      }
      throwFirst(errors);
    }
  }

  static void throwFirst(Map<RunGuest, Message> errors) throws IOException {
    var first = errors.entrySet().stream().findFirst();
    if (first.isPresent()) {
      throw new ExplainedIOException(
          Message.of(
              "recovery.guest-error",
              "guest {vmid}: {reason}",
              first.get().getKey().vmid,
              first.get().getValue()));
    }
  }

  static Refused displaced() {
    return new Refused(
        Message.of("recovery.displaced", "another run has taken over the guests of this plan"));
  }
}
