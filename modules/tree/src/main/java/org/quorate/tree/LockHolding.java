package org.quorate.tree;

import java.io.IOException;
import java.util.Optional;

/**
 * Makes a thread's changes of {@code /etc/pve} depend on a lock. Every node checks in the order of
 * delivery that this node still holds it, so a change that was delayed anywhere cannot follow those
 * of the next holder: it fails with {@link org.quorate.tree.batch.LockLost}.
 *
 * <p>This covers what {@link Tree} writes, moves and removes. Nothing is checked beside pmxcfs or
 * Quorate 0.3.0, nor when a batch is made change by change (docs/internals/design/0006); the {@link
 * Holder} learns of that first.
 *
 * @param lock such as {@code priv/lock/ha_manager_lock}
 */
public record LockHolding(String lock, Holder holder) {
  private static final ScopedValue<LockHolding> CURRENT = ScopedValue.newInstance();

  /** Is told on the changing thread whether the lock is checked. */
  public interface Holder {
    /** For changes that are made in any case. */
    Holder INDIFFERENT = new Holder() {};

    /** Changes were made, and the lock was checked for them. */
    default void checked() {}

    /** Changes are about to be made without the check; throws if they must not be. */
    default void beforeUnchecked() throws IOException {}
  }

  /** Work that changes files. */
  @FunctionalInterface
  public interface Work<X extends Exception> {
    void run() throws X;
  }

  /** Runs work whose changes depend on this lock, instead of any outer one. */
  public <X extends Exception> void run(Work<X> work) throws X {
    ScopedValue.where(CURRENT, this)
        .<String, X>call(() -> {
          work.run();
          return lock;
        });
  }

  static Optional<LockHolding> current() {
    return CURRENT.isBound() ? Optional.of(CURRENT.get()) : Optional.empty();
  }
}
