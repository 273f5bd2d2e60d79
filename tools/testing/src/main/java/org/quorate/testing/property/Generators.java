package org.quorate.testing.property;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** The basic generators. All bounds are inclusive. */
public final class Generators {
  /** The largest string, array or collection, unless a test says otherwise. */
  public static final int DEFAULT_MAX_SIZE = 255;

  /** A filter that rejects this many values in a row is assumed to accept none. */
  static final int MAX_ATTEMPTS = 10_000;

  /** The sweep tries every value of a range up to this size. */
  private static final int SMALL_RANGE = 64;

  /** Most sizes exceed their minimum by at most this, since short inputs get further in parsers. */
  private static final int SHORT = 32;

  /** NUL, separators, the bounds of each UTF-8 length, and characters with special handling. */
  private static final List<Integer> EDGE_CODE_POINTS =
      List.of(
          0, 0x20, 0x09, 0x0a, 0x0d, 0x7f, 0x80, 0x85, 0xa0, 0xff, 0x7ff, 0x800, 0x2028, 0xd7ff,
          0xe000, 0xfeff, 0xfffd, 0xffff, 0x10000, 0x10ffff);

  /** The last code point of ASCII, Latin-1, the Basic Multilingual Plane, and Unicode. */
  private static final List<Integer> ALPHABET_ENDS = List.of(0x7f, 0xff, 0xffff, 0x10ffff);

  private Generators() {}

  /** One of the values. */
  @SafeVarargs
  public static <T> Generator<T> of(T... values) {
    List<T> all = List.of(values);
    return choices -> choices.edgeCase(all);
  }

  /** A value of one of the generators. */
  @SafeVarargs
  public static <T> Generator<T> oneOf(Generator<T>... generators) {
    return of(generators).flatMap(generator -> generator);
  }

  /** False and true. */
  public static Generator<Boolean> booleans() {
    return of(false, true);
  }

  /** All bytes. */
  public static Generator<Byte> bytes() {
    return longs(Byte.MIN_VALUE, Byte.MAX_VALUE).map(Long::byteValue);
  }

  /** Integers, distributed as {@link #longs} are. */
  public static Generator<Integer> integers(int min, int max) {
    return longs(min, max).map(Long::intValue);
  }

  /**
   * Half are uniform over the range and half are spread over all orders of magnitude. The edge
   * cases are 0, ±1, ±2, the bounds and their neighbours.
   */
  public static Generator<Long> longs(long min, long max) {
    requireOrdered(min, max);
    List<Long> edges =
        LongStream.of(0, 1, -1, 2, -2, min, min + 1, max - 1, max)
            .filter(value -> min <= value && value <= max)
            .distinct()
            .boxed()
            .toList();
    boolean small = Long.compareUnsigned(max - min, SMALL_RANGE) <= 0;
    List<Long> swept = small ? LongStream.rangeClosed(min, max).boxed().toList() : edges;
    long origin = Math.clamp(0, min, max);
    return choices -> {
      if (choices.wantsEdgeCase()) {
        return choices.edgeCase(choices.isSweep() ? swept : edges);
      }
      SplittableRandom random = choices.random();
      long value = uniform(random, min, max);
      if (small || random.nextBoolean()) {
        return value;
      }
      long offset = value - origin;
      int bits = Long.SIZE - Long.numberOfLeadingZeros(Math.abs(offset));
      return origin + (offset >> random.nextInt(Math.max(1, bits)));
    };
  }

  /** Finite numbers of all orders of magnitude, half of them with at most two decimal places. */
  public static Generator<Double> doubles(double min, double max) {
    List<Double> edges =
        Stream.of(0.0, 1.0, -1.0, 0.01, -0.01, min, max)
            .filter(value -> min <= value && value <= max)
            .toList();
    Generator<Long> hundredths = longs((long) (min * 100), (long) (max * 100));
    return choices -> {
      if (choices.wantsEdgeCase()) {
        return choices.edgeCase(edges);
      }
      SplittableRandom random = choices.random();
      if (random.nextBoolean()) {
        return Math.clamp(hundredths.next(choices) / 100.0, min, max);
      }
      double anyMagnitude = Double.longBitsToDouble(random.nextLong());
      if (min <= anyMagnitude && anyMagnitude <= max && random.nextBoolean()) {
        return anyMagnitude;
      }
      double share = random.nextDouble();
      return Math.clamp(min * (1 - share) + max * share, min, max);
    };
  }

  /** All characters except surrogates. */
  public static Generator<Character> chars() {
    Generator<Integer> codePoints =
        choices -> codePoint(choices, ALPHABET_ENDS.get(choices.random().nextInt(3)));
    return codePoints.filter(Character::isBmpCodePoint).map(point -> (char) point.intValue());
  }

  /** {@link #strings(int, int)} of up to {@link #DEFAULT_MAX_SIZE} code points. */
  public static Generator<String> strings() {
    return strings(0, DEFAULT_MAX_SIZE);
  }

  /**
   * Well-formed strings over all of Unicode, with control characters and NUL; lengths are in code
   * points. The edge cases are the shortest string, the longest, and each special character alone.
   */
  public static Generator<String> strings(int minLength, int maxLength) {
    Generator<Integer> lengths = sizes(minLength, maxLength);
    List<String> edges = new ArrayList<>(List.of("a".repeat(minLength), "a".repeat(maxLength)));
    for (int point : EDGE_CODE_POINTS) {
      edges.add(Character.toString(point).repeat(Math.clamp(1, minLength, maxLength)));
    }
    return choices -> {
      if (choices.wantsEdgeCase()) {
        return choices.edgeCase(edges);
      }
      int last = ALPHABET_ENDS.get(choices.random().nextInt(ALPHABET_ENDS.size()));
      StringBuilder text = new StringBuilder();
      for (int left = lengths.next(choices); left > 0; left--) {
        text.appendCodePoint(codePoint(choices, last));
      }
      return text.toString();
    };
  }

  /** Strings of the alphabet's characters. */
  public static Generator<String> strings(String alphabet, int minLength, int maxLength) {
    return of(alphabet.codePoints().mapToObj(Character::toString).toArray(String[]::new))
        .list(minLength, maxLength)
        .map(characters -> String.join("", characters));
  }

  /** Arrays of the generator's bytes. */
  public static Generator<byte[]> byteArrays(Generator<Byte> bytes, int minSize, int maxSize) {
    return bytes
        .list(minSize, maxSize)
        .map(list -> {
          byte[] array = new byte[list.size()];
          for (int i = 0; i < array.length; i++) {
            array[i] = list.get(i);
          }
          return array;
        });
  }

  /** Maps of the generators' keys and values. */
  public static <K, V> Generator<Map<K, V>> maps(
      Generator<K> keys, Generator<V> values, int minSize, int maxSize) {
    Generator<Set<K>> keySets = keys.set(minSize, maxSize);
    return choices -> {
      Map<K, V> map = new LinkedHashMap<>();
      keySets.next(choices).forEach(key -> map.put(key, values.next(choices)));
      return map;
    };
  }

  /** Seeded instances of {@link Random}, which print their seed. */
  public static Generator<Random> randoms() {
    return choices -> {
      long initial = choices.random().nextLong();
      return new Random(initial) {
        @Override
        public String toString() {
          return "new Random(" + initial + "L)";
        }
      };
    };
  }

  /** The edge cases are the minimum, one more, and the maximum. */
  static Generator<Integer> sizes(int min, int max) {
    requireOrdered(min, max);
    List<Integer> edges = List.of(min, Math.min(min + 1, max), max);
    return choices -> {
      if (choices.wantsEdgeCase()) {
        return choices.edgeCase(edges);
      }
      SplittableRandom random = choices.random();
      return random.nextInt(min, 1 + (random.nextInt(4) == 0 ? max : Math.min(max, min + SHORT)));
    };
  }

  /** Mostly up to {@code last}; a quarter are ASCII, in which the parsed formats are written. */
  private static int codePoint(Choices choices, int last) {
    if (choices.wantsEdgeCase()) {
      return choices.edgeCase(EDGE_CODE_POINTS);
    }
    SplittableRandom random = choices.random();
    int point = random.nextInt(1 + (random.nextInt(4) == 0 ? 0x7f : last));
    boolean surrogate = Character.MIN_SURROGATE <= point && point <= Character.MAX_SURROGATE;
    return surrogate ? point - Character.MIN_SURROGATE : point;
  }

  private static long uniform(SplittableRandom random, long min, long max) {
    if (max < Long.MAX_VALUE) {
      return random.nextLong(min, max + 1);
    }
    return min == Long.MIN_VALUE ? random.nextLong() : random.nextLong(min - 1, max) + 1;
  }

  private static void requireOrdered(long min, long max) {
    if (min > max) {
      throw new IllegalArgumentException("minimum " + min + " exceeds maximum " + max);
    }
  }
}
