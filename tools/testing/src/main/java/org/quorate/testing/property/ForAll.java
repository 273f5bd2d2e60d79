package org.quorate.testing.property;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * A generated parameter of a {@link Property}. These types need no generator method: {@code
 * boolean}, {@code byte}, {@code char}, {@code int}, {@code long}, {@code double}, {@code String},
 * {@code byte[]}, {@code Random}, enums, and {@code List}, {@code Set} and {@code Map} of them.
 * {@link IntRange}, {@link LongRange} and {@link Size} restrict them.
 */
@Target(ElementType.PARAMETER)
@Retention(RetentionPolicy.RUNTIME)
public @interface ForAll {
  /** The name of a method of the test class that returns the {@link Generator}. */
  String value() default "";
}
