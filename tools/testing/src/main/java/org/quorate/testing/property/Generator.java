package org.quorate.testing.property;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;

/** Makes inputs for a {@link Property}. {@link Generators} has the basic ones. */
@FunctionalInterface
public interface Generator<T> {
  /** A new value that depends only on the choices. */
  T next(Choices choices);

  /** The function's results for these values. */
  default <R> Generator<R> map(Function<? super T, ? extends R> function) {
    return choices -> function.apply(next(choices));
  }

  /** The values of a generator that depends on a value of this one. */
  default <R> Generator<R> flatMap(Function<? super T, Generator<R>> function) {
    return choices -> function.apply(next(choices)).next(choices);
  }

  /** The values that satisfy the condition. Fails if almost none does. */
  default Generator<T> filter(Predicate<? super T> condition) {
    return choices -> {
      for (int attempt = 0; attempt < Generators.MAX_ATTEMPTS; attempt++) {
        T value = next(attempt == 0 ? choices : choices.retry());
        if (condition.test(value)) {
          return value;
        }
      }
      throw new IllegalStateException(
          "a filter rejected " + Generators.MAX_ATTEMPTS + " values in a row");
    };
  }

  /** Lists of these values; both bounds are inclusive. */
  default Generator<List<T>> list(int minSize, int maxSize) {
    Generator<Integer> sizes = Generators.sizes(minSize, maxSize);
    return choices -> {
      List<T> list = new ArrayList<>();
      for (int size = sizes.next(choices); list.size() < size; ) {
        list.add(next(choices));
      }
      return list;
    };
  }

  /** Sets of these values; both bounds are inclusive. Fails if there are too few values. */
  default Generator<Set<T>> set(int minSize, int maxSize) {
    Generator<Integer> sizes = Generators.sizes(minSize, maxSize);
    return choices -> {
      Set<T> set = new LinkedHashSet<>();
      for (int size = sizes.next(choices); set.size() < size; ) {
        if (set.size() < minSize) {
          set.add(filter(value -> !set.contains(value)).next(choices));
        } else if (!set.add(next(set.isEmpty() ? choices : choices.retry()))
            && choices.random().nextInt(3) == 0) {
          break; // Otherwise a small domain would nearly always yield the set of all its values.
        }
      }
      return set;
    };
  }
}
