package org.quorate.lab;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.util.Comparator;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.MethodOrdererContext;

/** The scenario changes the cluster permanently, so the next one gets a fresh cluster. */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
public @interface DiscardsLab {
  /** What it changes. */
  String value();

  /** Runs such scenarios last, so that all the others of a class share one cluster. */
  final class Last implements MethodOrderer {
    @Override
    public void orderMethods(MethodOrdererContext context) {
      context
          .getMethodDescriptors()
          .sort(Comparator.comparing(method -> method.isAnnotated(DiscardsLab.class)));
    }
  }
}
