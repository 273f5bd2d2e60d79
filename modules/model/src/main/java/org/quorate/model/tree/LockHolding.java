package org.quorate.model.tree;

import java.util.Optional;

/**
 * Makes a thread's changes of {@code /etc/pve} depend on a lock. Every node checks in the order of
 * delivery that this node still holds it, so a change that was delayed anywhere cannot follow those
 * of the next holder: it fails with {@link org.quorate.model.batch.LockLost}.
 *
 * <p>This covers what {@link Tree} writes, moves and removes. Nothing is checked beside pmxcfs or
 * Quorate 0.3.0, nor when a batch is made change by change (docs/internals/design/0006).
 */
public final class LockHolding {
  private static final ScopedValue<String> LOCK = ScopedValue.newInstance();

  private LockHolding() {}

  /** Work that changes files. */
  @FunctionalInterface
  public interface Work<X extends Exception> {
    void run() throws X;
  }

  /**
   * Runs work whose changes depend on this lock, instead of any outer one.
   *
   * @param lock such as {@code priv/lock/ha_manager_lock}
   */
  public static <X extends Exception> void run(String lock, Work<X> work) throws X {
    ScopedValue.where(LOCK, lock)
        .<String, X>call(
            () -> {
              work.run();
              return lock;
            });
  }

  static Optional<String> current() {
    return LOCK.isBound() ? Optional.of(LOCK.get()) : Optional.empty();
  }
}
