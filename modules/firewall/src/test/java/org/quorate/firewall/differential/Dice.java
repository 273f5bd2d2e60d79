package org.quorate.firewall.differential;

import java.math.BigInteger;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.quorate.firewall.rules.Address;
import org.quorate.firewall.rules.AddressRange;
import org.quorate.firewall.rules.Family;
import org.quorate.firewall.rules.PortRange;

/** Seeded choices. */
final class Dice {
  private final Random random;

  Dice(long seed) {
    random = new Random(seed);
  }

  int below(int bound) {
    return random.nextInt(bound);
  }

  boolean percent(int chance) {
    return below(100) < chance;
  }

  <T> T of(List<T> choices) {
    return choices.get(below(choices.size()));
  }

  int number(int... choices) {
    return choices[below(choices.length)];
  }

  String word(String words) {
    return of(List.of(words.split(" ")));
  }

  /** One to {@code most} of them. */
  <T> List<T> some(int most, Supplier<T> one) {
    return Stream.generate(one).limit(1 + below(most)).distinct().toList();
  }

  /** Mostly an end of the range, sometimes its neighbor outside. */
  int near(PortRange range) {
    int beyond = percent(25) ? 1 : 0;
    return Math.clamp(percent(50) ? range.first() - beyond : range.last() + beyond, 0, 65535);
  }

  Address near(AddressRange range) {
    BigInteger beyond = percent(25) ? BigInteger.ONE : BigInteger.ZERO;
    BigInteger value =
        percent(50) ? range.first().value().subtract(beyond) : range.last().value().add(beyond);
    return new Address(range.family(), value.mod(BigInteger.TWO.pow(range.family().bits())));
  }

  /** From a few small networks, so that ranges often overlap. */
  Address address(Family family) {
    return Network.address(
        family, number(0, 0, 0, 1, Network.REMOTE), below(percent(70) ? 16 : 256));
  }
}
