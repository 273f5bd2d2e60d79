package org.quorate.testing.property;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** The bounds of the size of a generated string, array or collection, both inclusive. */
@Target({ElementType.PARAMETER, ElementType.TYPE_USE})
@Retention(RetentionPolicy.RUNTIME)
public @interface Size {
  int min() default 0;

  int max() default Generators.DEFAULT_MAX_SIZE;
}
