package org.quorate.testing.property;

import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.AnnotatedParameterizedType;
import java.lang.reflect.AnnotatedType;
import java.lang.reflect.Method;
import java.lang.reflect.Parameter;
import java.util.Objects;
import org.junit.platform.commons.support.ReflectionSupport;

/** Finds the generator of a {@link ForAll} parameter, by name or by type. */
final class ParameterGenerators {
  private ParameterGenerators() {}

  static Generator<?> of(Parameter parameter, Object test) {
    ForAll forAll = parameter.getAnnotation(ForAll.class);
    if (forAll == null) {
      throw new IllegalArgumentException("parameter '" + parameter + "' lacks @ForAll");
    }
    if (forAll.value().isEmpty()) {
      return ofType(parameter.getAnnotatedType(), parameter);
    }
    Method method =
        ReflectionSupport.findMethod(test.getClass(), forAll.value())
            .orElseThrow(
                () -> new IllegalArgumentException("no generator method " + forAll.value() + "()"));
    return (Generator<?>) Objects.requireNonNull(ReflectionSupport.invokeMethod(method, test));
  }

  private static Generator<?> ofType(AnnotatedType type, AnnotatedElement restrictions) {
    Size size = restrictions.getAnnotation(Size.class);
    int minSize = size == null ? 0 : size.min();
    int maxSize = size == null ? Generators.DEFAULT_MAX_SIZE : size.max();
    if (type.getType() instanceof Class<?> plain && plain.isEnum()) {
      return Generators.of(plain.getEnumConstants());
    }
    String name = type.getType().getTypeName();
    return switch (name.replaceFirst("<.*", "")) {
      case "boolean", "java.lang.Boolean" -> Generators.booleans();
      case "byte", "java.lang.Byte" -> Generators.bytes();
      case "char", "java.lang.Character" -> Generators.chars();
      case "int", "java.lang.Integer" ->
          restrictions.getAnnotation(IntRange.class) instanceof IntRange range
              ? Generators.integers(range.min(), range.max())
              : Generators.integers(Integer.MIN_VALUE, Integer.MAX_VALUE);
      case "long", "java.lang.Long" ->
          restrictions.getAnnotation(LongRange.class) instanceof LongRange range
              ? Generators.longs(range.min(), range.max())
              : Generators.longs(Long.MIN_VALUE, Long.MAX_VALUE);
      case "double", "java.lang.Double" -> Generators.doubles(-Double.MAX_VALUE, Double.MAX_VALUE);
      case "java.lang.String" -> Generators.strings(minSize, maxSize);
      case "byte[]" -> Generators.byteArrays(Generators.bytes(), minSize, maxSize);
      case "java.util.Random" -> Generators.randoms();
      case "java.util.List" -> ofArgument(type, 0).list(minSize, maxSize);
      case "java.util.Set" -> ofArgument(type, 0).set(minSize, maxSize);
      case "java.util.Map" ->
          Generators.maps(ofArgument(type, 0), ofArgument(type, 1), minSize, maxSize);
      default ->
          throw new IllegalArgumentException(
              "no generator for " + name + ": name a generator method in @ForAll");
    };
  }

  private static Generator<?> ofArgument(AnnotatedType type, int index) {
    AnnotatedType argument =
        ((AnnotatedParameterizedType) type).getAnnotatedActualTypeArguments()[index];
    return ofType(argument, argument);
  }
}
