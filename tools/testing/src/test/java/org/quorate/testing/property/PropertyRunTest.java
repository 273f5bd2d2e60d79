package org.quorate.testing.property;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Which inputs a property gets, and when it fails. */
class PropertyRunTest {
  private enum Colour {
    RED,
    GREEN,
    BLUE
  }

  /** Methods that are run as properties; most record their inputs. */
  private static final class Samples {
    final List<Object> seen = new ArrayList<>();

    void mixed(
        @ForAll String text,
        @ForAll byte[] bytes,
        @ForAll Map<String, Double> map,
        @ForAll Random random) {
      seen.add(InputText.of(List.of(text, bytes, map, random)));
    }

    void ints(@ForAll int value) {
      seen.add(value);
    }

    void otherInts(@ForAll int value) {
      seen.add(value);
    }

    void longs(@ForAll long value) {
      seen.add(value);
    }

    void doubles(@ForAll double value) {
      seen.add(value);
    }

    void strings(@ForAll String value) {
      seen.add(value);
    }

    void arrays(@ForAll byte[] value) {
      seen.add(value.length);
    }

    void colours(@ForAll Colour value) {
      seen.add(value);
    }

    void smallRange(@ForAll @IntRange(max = 40) int value) {
      seen.add(value);
    }

    void subsets(@ForAll Set<@IntRange(min = 1, max = 3) Integer> value) {
      seen.add(value);
    }

    void bounded(
        @ForAll @Size(min = 2, max = 5) List<@LongRange(min = -7, max = 900) Long> values) {
      assertThat(values).hasSizeBetween(2, 5).allMatch(value -> -7 <= value && value <= 900);
      seen.addAll(values);
    }

    void discardsHalf(@ForAll boolean flag) {
      Discard.unless(flag);
      seen.add(flag);
    }

    void discardsAlmostAll(@ForAll @IntRange(max = 50) int value) {
      Discard.unless(value == 17);
    }

    void falseBetweenEdgeCases(@ForAll int value) {
      assertThat(value % 10).isNotEqualTo(5);
    }

    void changesItsInput(@ForAll @Size(min = 1, max = 1) byte[] bytes) throws IOException {
      bytes[0] = 0x55;
      throw new IOException("broken");
    }

    void filtered(@ForAll("nothing") String value) {}

    Generator<String> nothing() {
      return Generators.of("a").filter(String::isEmpty);
    }

    void unknownType(@ForAll Thread value) {}
  }

  private static List<Object> inputs(String name, long seed, int tries) {
    Method method =
        Arrays.stream(Samples.class.getDeclaredMethods())
            .filter(candidate -> candidate.getName().equals(name))
            .findFirst()
            .orElseThrow();
    Samples samples = new Samples();
    new PropertyRun(samples, method, seed).check(tries);
    return samples.seen;
  }

  @Test
  void inputsDependOnlyOnTheSeedAndTheName() {
    assertThat(inputs("mixed", 7, 20))
        .isEqualTo(inputs("mixed", 7, 20))
        .isNotEqualTo(inputs("mixed", 8, 20));
    assertThat(inputs("ints", 7, 20)).isNotEqualTo(inputs("otherInts", 7, 20));
  }

  @Test
  void edgeCasesAppearEvenWithOneTry() {
    assertThat(inputs("ints", 1, 1)).contains(0, 1, -1, Integer.MIN_VALUE, Integer.MAX_VALUE);
    assertThat(inputs("longs", 1, 1)).contains(0L, 1L, -1L, Long.MIN_VALUE, Long.MAX_VALUE);
    assertThat(inputs("doubles", 1, 1))
        .contains(0.0, 1.0, -1.0, -Double.MAX_VALUE, Double.MAX_VALUE);
    assertThat(inputs("strings", 1, 1))
        .contains("", "\0", " ", "\n", Character.toString(0x10ffff), "a".repeat(255));
    assertThat(inputs("arrays", 1, 1)).contains(0, 1, 255);
    assertThat(inputs("colours", 1, 1)).contains((Object[]) Colour.values());
    assertThat(inputs("smallRange", 1, 1))
        .containsAll(IntStream.rangeClosed(0, 40).boxed().toList());
  }

  @Test
  void stringsAreWellFormedAndCoverAllPlanes() {
    String all =
        inputs("strings", 1, 1000).stream().map(String.class::cast).collect(Collectors.joining());
    assertThat(StandardCharsets.UTF_8.newEncoder().canEncode(all)).isTrue();
    assertThat(all.codePoints().map(point -> point >> 16).distinct().count()).isEqualTo(17);
    assertThat(all.codePoints().filter(point -> point < 128).distinct().count()).isEqualTo(128);
  }

  @Test
  void numbersCoverAllOrdersOfMagnitude() {
    assertThat(
            inputs("longs", 1, 2000).stream()
                .map(value -> Long.numberOfLeadingZeros((Long) value))
                .distinct())
        .hasSize(65);
  }

  @Test
  void everySubsetOfASmallDomainAppears() {
    assertThat(new HashSet<>(inputs("subsets", 1, 500))).hasSize(8);
  }

  @Test
  void boundsAreKeptAndReached() {
    assertThat(inputs("bounded", 1, 1000)).contains(-7L, 900L);
  }

  @Test
  void aPropertyThatIsFalseOnlyBetweenTheEdgeCasesFails() {
    assertThatThrownBy(() -> inputs("falseBetweenEdgeCases", 1, 1000))
        .isInstanceOf(AssertionError.class)
        .hasMessageFindingMatch("value = \\d*5\n");
  }

  @Test
  void aFailureShowsTheInputAsItWasGenerated() {
    assertThatThrownBy(() -> inputs("changesItsInput", 1, 1))
        .hasMessageContaining("bytes = hex[00]")
        .hasRootCauseMessage("broken");
  }

  @Test
  void discardedInputsAreReplaced() {
    assertThat(inputs("discardsHalf", 1, 100)).hasSize(1 + 100);
  }

  @Test
  void aPropertyThatDiscardsAlmostAllInputsFails() {
    assertThatThrownBy(() -> inputs("discardsAlmostAll", 1, 100))
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining("discarded 501 inputs")
        .hasMessageContaining("-Dquorate.seed=");
  }

  @Test
  void aPropertyThatCannotGetInputsFails() {
    assertThatThrownBy(() -> inputs("filtered", 1, 1)).hasMessageContaining("a filter rejected");
    assertThatThrownBy(() -> inputs("unknownType", 1, 1))
        .hasMessageContaining("no generator for java.lang.Thread");
    assertThatThrownBy(() -> inputs("ints", 1, 0)).hasMessageContaining("at least one try");
  }
}
