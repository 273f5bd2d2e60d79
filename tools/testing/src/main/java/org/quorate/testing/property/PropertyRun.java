package org.quorate.testing.property;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Parameter;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import org.quorate.testing.Seeds;

/** One run of a property: the sweep over its edge cases, then its random tries. */
final class PropertyRun {
  /** With more discarded inputs than this for each try, the generators do not fit the property. */
  private static final int MAX_DISCARDS_PER_TRY = 5;

  private final Object test;
  private final Method method;
  private final List<Generator<?>> generators = new ArrayList<>();

  /** Yields one seed for each try. */
  private final SplittableRandom seeds;

  PropertyRun(Object test, Method method, long runSeed) {
    this.test = test;
    this.method = method;
    for (Parameter parameter : method.getParameters()) {
      generators.add(ParameterGenerators.of(parameter, test));
    }
    String name = test.getClass().getName() + "#" + method.getName();
    seeds = new SplittableRandom(new SplittableRandom(runSeed).nextLong() ^ name.hashCode());
  }

  /** Throws an {@link AssertionError} at the first input for which the property does not hold. */
  void check(int tries) {
    if (tries < 1) {
      throw new IllegalArgumentException("a property needs at least one try");
    }
    sweepEdgeCases();
    int passed = 0;
    int discarded = 0;
    while (passed < tries) {
      long seed = seeds.nextLong();
      if (accepts(Choices.random(seed), Choices.random(seed))) {
        passed++;
      } else if (++discarded > (long) MAX_DISCARDS_PER_TRY * tries) {
        throw new AssertionError(
            "%s discarded %d inputs and accepted only %d: narrow its generators%n%s"
                .formatted(method.getName(), discarded, passed, replay()));
      }
    }
  }

  private void sweepEdgeCases() {
    int rounds = 1;
    for (int round = 0; round < rounds; round++) {
      long seed = seeds.nextLong();
      Choices choices = Choices.sweep(seed, round);
      accepts(choices, Choices.sweep(seed, round));
      rounds = Math.max(rounds, choices.sweepRounds());
    }
  }

  /**
   * Runs one try; false if it was discarded.
   *
   * @param same equal choices, to make the inputs again for the report: the test may change them
   */
  private boolean accepts(Choices choices, Choices same) {
    Object[] inputs = inputs(choices);
    try {
      method.setAccessible(true);
      method.invoke(test, inputs);
      return true;
    } catch (InvocationTargetException thrown) {
      if (thrown.getCause() instanceof Discard.Discarded) {
        return false;
      }
      throw new AssertionError(report(inputs(same), thrown.getCause()), thrown.getCause());
    } catch (IllegalAccessException inaccessible) {
      throw new IllegalStateException(inaccessible);
    }
  }

  private Object[] inputs(Choices choices) {
    try {
      return generators.stream().map(generator -> generator.next(choices)).toArray();
    } catch (RuntimeException failure) {
      throw new AssertionError(
          "a generator of " + method.getName() + " failed: " + failure + "\n" + replay(), failure);
    }
  }

  private String report(Object[] inputs, @Nullable Throwable failure) {
    StringBuilder report = new StringBuilder(method.getName() + " fails for\n");
    Parameter[] parameters = method.getParameters();
    for (int i = 0; i < inputs.length; i++) {
      report.append("  " + parameters[i].getName() + " = " + InputText.of(inputs[i]) + "\n");
    }
    return report + replay() + "\n" + failure;
  }

  private String replay() {
    return Seeds.replay(test.getClass(), method.getName());
  }
}
