package org.quorate.simulator.ha.world;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.quorate.ha.LockName;
import org.quorate.model.NodeName;

/** Takes, refreshes and releases a daemon's locks, modelled on {@code ha.locks.ClusterLocks}. */
final class NodeLocks {
  /** A lock that was refreshed this recently is not refreshed again. */
  private static final long FRESH_MS = 2_000;

  /** A manager whose round takes longer is hung, and its lock is no longer refreshed for it. */
  private static final long HANGS_MS = 30_000;

  private final HaProcess process;

  /** When the last successful refresh began; removed when a round's fails, and by a release. */
  private final Map<LockName, Long> touchedMs = new HashMap<>();

  /** When a round last asked for the lock. */
  private final Map<LockName, Long> takenMs = new HashMap<>();

  /** For each lock, the operation in progress and those that wait for it. */
  private final Map<LockName, Deque<Runnable>> turns = new HashMap<>();

  NodeLocks(HaProcess process) {
    this.process = process;
  }

  /** The time since this node last definitely held the lock; very long when it does not hold it. */
  long ageMs(LockName lock) {
    Long touched = touchedMs.get(lock);
    return touched == null ? Integer.MAX_VALUE : nowMs() - touched;
  }

  void take(LockName lock, Set<NodeName> breakIfHeldBy, Consumer<Boolean> held) {
    inTurn(lock, held, answer -> takeInTurn(lock, breakIfHeldBy, answer));
  }

  private void takeInTurn(LockName lock, Set<NodeName> breakIfHeldBy, Consumer<Boolean> held) {
    long began = nowMs();
    takenMs.put(lock, began);
    if (ageMs(lock) < FRESH_MS) {
      held.accept(true);
      return;
    }
    Consumer<Boolean> answer =
        done -> {
          if (done) {
            touchedMs.put(lock, began);
          } else {
            touchedMs.remove(lock);
          }
          held.accept(done);
        };
    process.read(() -> takeOrBreak(lock, breakIfHeldBy, answer), () -> answer.accept(false));
  }

  private void takeOrBreak(LockName lock, Set<NodeName> breakIfHeldBy, Consumer<Boolean> answer) {
    SimNode self = process.node;
    Tree.Lock now = self.tree.locks().get(lock);
    Tree.Write take = new Tree.Write.TakeLock(lock, self.name);
    if (now == null || now.holder().equals(self.name)) {
      process.write(take, answer);
      return;
    }

    boolean proven =
        breakIfHeldBy.contains(now.holder())
            && process.provenOff().containsKey(now.holder())
            && process.fencing.covers(lock, now);
    boolean expired = !proven && process.world.cluster.hasExpired(self, lock);
    if (!process.world.brokenRules.mayBreak(proven, expired)) {
      answer.accept(false);
      return;
    }
    process.write(
        new Tree.Write.BreakLock(lock, now.digest()),
        broken -> {
          if (broken) {
            process.write(take, answer);
          } else {
            answer.accept(false);
          }
        });
  }

  /** Refreshes a lock between the rounds, which handle a failure. It never acquires the lock. */
  void refresh(LockName lock, Consumer<Boolean> refreshed) {
    inTurn(
        lock,
        refreshed,
        answer -> {
          long began = nowMs();
          Long touched = touchedMs.get(lock);
          if (touched == null || began - takenMs.getOrDefault(lock, began) >= HANGS_MS) {
            answer.accept(false);
          } else if (ageMs(lock) < FRESH_MS) {
            answer.accept(true);
          } else {
            process.write(
                new Tree.Write.RefreshLock(lock, process.node.name),
                done -> answer.accept(done && touchedMs.replace(lock, touched, began)));
          }
        });
  }

  /** Quorate's daemon does not look at a lock that it remembers to hold. */
  void release(LockName lock, Consumer<Boolean> answer) {
    SimNode self = process.node;
    boolean remembered = touchedMs.remove(lock) != null && process.profile == Profile.FAST;
    if (remembered || self.tree.holder(lock).equals(Optional.of(self.name))) {
      process.writeHolding(lock, new Tree.Write.ReleaseLock(lock), answer);
    } else {
      answer.accept(true);
    }
  }

  private void inTurn(LockName lock, Consumer<Boolean> answer, Consumer<Consumer<Boolean>> work) {
    Deque<Runnable> turn = turns.computeIfAbsent(lock, _ -> new ArrayDeque<>());
    turn.add(() ->
        work.accept(done -> {
          turn.remove();
          if (!turn.isEmpty()) {
            process.later(0, turn.element());
          }
          answer.accept(done);
        }));
    if (turn.size() == 1) {
      turn.element().run();
    }
  }

  private long nowMs() {
    return process.node.clock.monotonicMs();
  }
}
