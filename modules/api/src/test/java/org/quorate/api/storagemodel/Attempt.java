package org.quorate.api.storagemodel;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A command that has been given.
 *
 * @param failure why it failed, if it did
 * @param faulty whether a fault struck that may have let it fail after it took effect
 */
record Attempt(Plan plan, Optional<String> failure, boolean faulty) {
  /** The states in which it may have left a cluster; none if it cannot have succeeded there. */
  List<Model> outcomes(Model model) {
    Model before = model.copy();
    plan.attempt.accept(before);
    List<Model> legal = new ArrayList<>(failure.isPresent() ? List.of(before) : List.of());
    if ((failure.isEmpty() || faulty) && plan.precondition.test(before)) {
      legal.add(before.copy());
      plan.effect.accept(legal.getLast());
    }
    if (faulty && failure.isPresent()) {
      for (Model complete : List.copyOf(legal)) {
        plan.interruption.ifPresent(change -> {
          legal.add(complete.copy());
          change.accept(legal.getLast());
        });
      }
    }
    return legal;
  }

  /** The outcomes of this command and a concurrent one, in either order. */
  List<Model> outcomes(Model model, Attempt other) {
    return Stream.concat(
            outcomes(model).stream().flatMap(next -> other.outcomes(next).stream()),
            other.outcomes(model).stream().flatMap(next -> outcomes(next).stream()))
        .toList();
  }
}
