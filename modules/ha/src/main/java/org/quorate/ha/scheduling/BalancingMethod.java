package org.quorate.ha.scheduling;

import java.util.Locale;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;

/** How the best migration is found. */
public enum BalancingMethod {
  /** The least imbalance afterwards. */
  BRUTEFORCE,
  /** The best cluster state afterwards. */
  TOPSIS;

  /**
   * Parses the value in {@code datacenter.cfg}.
   *
   * @throws InvalidInput for an unknown value
   */
  public static BalancingMethod parse(String text) {
    return switch (text) {
      case "bruteforce" -> BRUTEFORCE;
      case "topsis" -> TOPSIS;
      default ->
          throw new InvalidInput(
              Message.of(
                  "ha.invalid-balancing",
                  "'{value}' is not a balancing method: use bruteforce or topsis",
                  Quoted.of(text)));
    };
  }

  /** The value in {@code datacenter.cfg}. */
  public String text() {
    return name().toLowerCase(Locale.ROOT);
  }
}
