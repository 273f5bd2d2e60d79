package org.quorate.cluster.status;

import java.util.Optional;
import java.util.function.Supplier;

/** Lets the publisher skip every second round while only statistics change. Not thread-safe. */
final class QuietRounds {
  /** The state at the previous round; empty if the next one must publish. */
  private Optional<?> published = Optional.empty();

  /** Begins a round. The supplier's value is empty if the state is unknown. */
  boolean skips(boolean required, Supplier<Optional<?>> state) {
    Optional<?> before = published;
    published = Optional.empty();
    return !required && before.isPresent() && before.equals(state.get());
  }

  /** Ends a round that has succeeded. A change may have consequences that wake nobody. */
  void published(boolean required, Optional<?> state) {
    published = required ? Optional.empty() : state;
  }
}
