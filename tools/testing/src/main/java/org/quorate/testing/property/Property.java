package org.quorate.testing.property;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * A test that must hold for all inputs. It runs first with the edge cases of its {@link ForAll}
 * parameters, then with {@link #tries} random inputs, and counts as one test.
 *
 * <p>The inputs depend only on {@code Seeds.ofRun()} and the test's name. A failure prints the
 * inputs, which are not shrunk, and the command that replays it.
 *
 * <p>All tries share one test instance: {@code @BeforeEach}, {@code @AfterEach} and
 * {@code @TempDir} apply once, around all of them.
 */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@Test
@ExtendWith(PropertyExtension.class)
public @interface Property {
  /** The number of random inputs. Discarded inputs do not count. */
  int tries() default 1000;

  /** The number under {@code ./check --soak}, if it is higher. */
  int soakTries() default 0;
}
