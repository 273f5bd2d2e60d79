package org.quorate.ha.fencing.device;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.quorate.fencing.agent.AgentResult;
import org.quorate.fencing.agent.AgentRunner;
import org.quorate.fencing.agent.AgentTimeout;
import org.quorate.fencing.agent.FenceSwitch;
import org.quorate.fencing.ledger.AgentOutcome;
import org.quorate.fencing.ledger.FenceAction;
import org.quorate.ha.locks.LockStore;

/**
 * Runs fence agents, one at a time for each BMC or PDU in the whole cluster: many accept only one
 * login. Fencing, checks and operators' commands all pass through here. A run's time limit starts
 * when its turn has come.
 */
public final class DeviceQueue {
  /** Longer than an agent run; after this a device is used even if its lock is held. */
  private static final Duration LOCK_WAIT_MAX = Duration.ofSeconds(90);

  /** A killed agent exits almost immediately; a runner that takes longer has failed. */
  private static final Duration END_MAX = Duration.ofSeconds(5);

  private static final AgentResult CANCELLED =
      new AgentResult(AgentOutcome.UNKNOWN, "cancelled", Duration.ZERO);

  /** Starts an agent; see {@link AgentRunner#start} for the contract. */
  @FunctionalInterface
  public interface Runner {
    AgentRunner.Running start(
        FenceSwitch device, FenceAction action, Duration timeout, Consumer<AgentResult> end);
  }

  /** One device's queue of runs in this process. The permit guards the other fields. */
  private static final class Line {
    final Semaphore permit = new Semaphore(1, true);
    final DeviceLock lock;

    /** Whether the lock is kept from the last run. */
    boolean held;

    /** When it was acquired. */
    long acquiredNs;

    /** Counts the runs, so that a delayed release sees whether another run has followed. */
    long runs;

    Line(DeviceLock lock) {
      this.lock = lock;
    }

    void release() {
      held = false;
      lock.release();
    }
  }

  private final Runner runner;
  private final LockStore store;
  private final Membership membership;
  private final Path run;
  private final Duration linger;

  /** By the id of the controller; an entry is added at its first use and never removed. */
  private final Map<String, Line> lines = new ConcurrentHashMap<>();

  DeviceQueue(Runner runner, LockStore store, Membership membership, Path run, Duration linger) {
    this.runner = runner;
    this.store = store;
    this.membership = membership;
    this.run = run;
    this.linger = linger;
  }

  /**
   * Queues a run and returns at once.
   *
   * @param started called when its turn has come
   * @param end called exactly once
   */
  public AgentRunner.Running start(
      FenceSwitch device,
      FenceAction action,
      Duration timeout,
      Runnable started,
      Consumer<AgentResult> end) {
    if (device.isStorage()) {
      started.run();
      return runner.start(device, action, timeout, end);
    }
    AtomicBoolean cancelled = new AtomicBoolean();
    Thread.ofVirtual()
        .name("queued " + device.name() + " " + action)
        .start(() -> {
          AgentResult result = CANCELLED;
          try {
            result = run(device, action, timeout, started, cancelled::get);
          } catch (InterruptedException stop) {
            Thread.currentThread().interrupt();
          } finally {
            end.accept(result);
          }
        });
    return () -> cancelled.set(true);
  }

  /** Waits for the turn and for the answer; "unknown" when it was cancelled. */
  public AgentResult run(FenceSwitch device, FenceAction action, BooleanSupplier cancelled)
      throws InterruptedException {
    return run(device, action, AgentTimeout.of(device, action), () -> {}, cancelled);
  }

  private AgentResult run(
      FenceSwitch device,
      FenceAction action,
      Duration timeout,
      Runnable started,
      BooleanSupplier cancelled)
      throws InterruptedException {
    Line line =
        lines.computeIfAbsent(
            device.controllerId(),
            id -> new Line(new DeviceLock(store, membership, run, id, LOCK_WAIT_MAX)));
    line.permit.acquire();
    try {
      if (!line.held || System.nanoTime() - line.acquiredNs > DeviceLock.REFRESH.toNanos()) {
        line.release();
        line.lock.acquire(cancelled);
        line.held = !cancelled.getAsBoolean();
        line.acquiredNs = System.nanoTime();
      }
      if (!line.held || cancelled.getAsBoolean()) {
        return CANCELLED;
      }
      started.run();
      BlockingQueue<AgentResult> answer = new ArrayBlockingQueue<>(1);
      AgentRunner.Running agent = runner.start(device, action, timeout, answer::add);
      return await(line, agent, answer, timeout, cancelled);
    } finally {
      leave(line);
    }
  }

  private static AgentResult await(
      Line line,
      AgentRunner.Running agent,
      BlockingQueue<AgentResult> answer,
      Duration timeout,
      BooleanSupplier cancelled)
      throws InterruptedException {
    long refreshedNs = System.nanoTime();
    long deadlineNs = refreshedNs + timeout.plus(END_MAX).toNanos();
    AgentResult result = null;
    try {
      while (result == null && !cancelled.getAsBoolean() && System.nanoTime() - deadlineNs < 0) {
        if (System.nanoTime() - refreshedNs > DeviceLock.REFRESH.toNanos()) {
          line.lock.refresh();
          refreshedNs = System.nanoTime();
        }
        result = answer.poll(Membership.POLL.toMillis(), TimeUnit.MILLISECONDS);
      }
    } finally {
      if (result == null) {
        agent.cancel();
      }
    }
    if (result == null) {
      var unused =
          answer.poll(END_MAX.toMillis(), TimeUnit.MILLISECONDS); // until it has logged out
      return CANCELLED;
    }
    return result;
  }

  /** Keeps the lock for a moment: the read-backs of a proof need not take it again. */
  private void leave(Line line) {
    long runs = ++line.runs;
    if (linger.isZero() || !line.held) {
      line.release();
    } else {
      Thread.ofVirtual().name("fence device lock").start(() -> releaseLater(line, runs));
    }
    line.permit.release();
  }

  private void releaseLater(Line line, long runs) {
    try {
      Thread.sleep(linger);
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
    }
    line.permit.acquireUninterruptibly();
    try {
      if (line.runs == runs) {
        line.release();
      }
    } finally {
      line.permit.release();
    }
  }
}
