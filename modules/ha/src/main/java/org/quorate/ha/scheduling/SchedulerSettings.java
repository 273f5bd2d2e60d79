package org.quorate.ha.scheduling;

import java.util.Map;
import java.util.function.Function;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;
import org.quorate.model.config.Flag;

/**
 * The line {@code crs} of {@code datacenter.cfg}.
 *
 * @param mode {@code ha}, as text because an unknown value is reported each round
 * @param rebalanceOnStart {@code ha-rebalance-on-start}: choose the best node before a start
 * @param autoRebalance {@code ha-auto-rebalance}: migrate running services to balance the nodes
 * @param threshold {@code ha-auto-rebalance-threshold}: the imbalance up to which nothing migrates
 * @param method {@code ha-auto-rebalance-method}
 * @param holdRounds {@code ha-auto-rebalance-hold-duration}: rounds of imbalance before a migration
 * @param margin {@code ha-auto-rebalance-margin}: the fraction of the imbalance that a migration
 *     must remove
 */
public record SchedulerSettings(
    String mode,
    boolean rebalanceOnStart,
    boolean autoRebalance,
    double threshold,
    BalancingMethod method,
    int holdRounds,
    double margin) {
  /** Proxmox VE's defaults. */
  public static final SchedulerSettings DEFAULTS =
      new SchedulerSettings(
          SchedulerMode.BASIC.text(), false, false, 0.3, BalancingMethod.BRUTEFORCE, 3, 0.1);

  private static final String HOLD = "ha-auto-rebalance-hold-duration";

  /** The effective mode: basic for an unknown value. */
  public SchedulerMode effectiveMode() {
    return SchedulerMode.parse(mode).orElse(SchedulerMode.BASIC);
  }

  public boolean isModeKnown() {
    return SchedulerMode.parse(mode).isPresent();
  }

  /**
   * Parses the line's properties; absent ones get their default.
   *
   * @throws InvalidInput naming the invalid property
   */
  public static SchedulerSettings of(Map<String, String> crs) {
    return new SchedulerSettings(
        crs.getOrDefault("ha", DEFAULTS.mode),
        part(crs, "ha-rebalance-on-start", DEFAULTS.rebalanceOnStart, SchedulerSettings::flag),
        part(crs, "ha-auto-rebalance", DEFAULTS.autoRebalance, SchedulerSettings::flag),
        part(crs, "ha-auto-rebalance-threshold", DEFAULTS.threshold, Double::valueOf),
        part(crs, "ha-auto-rebalance-method", DEFAULTS.method, BalancingMethod::parse),
        part(crs, HOLD, DEFAULTS.holdRounds, Integer::valueOf),
        part(crs, "ha-auto-rebalance-margin", DEFAULTS.margin, Double::valueOf));
  }

  private static <T> T part(
      Map<String, String> crs, String key, T fallback, Function<String, T> read) {
    String text = crs.get(key);
    if (text == null) {
      return fallback;
    }
    try {
      return read.apply(text);
    } catch (NumberFormatException | InvalidInput bad) {
      throw new InvalidInput(
          Message.of(
              "ha.invalid-scheduler-option",
              "option '{key}' of 'crs' in datacenter.cfg has the invalid value '{value}'; correct it",
              key,
              Quoted.of(text)));
    }
  }

  private static boolean flag(String text) {
    return Flag.parse(text)
        .orElseThrow(() -> new InvalidInput(Message.of("ha.not-a-boolean", "not a boolean")));
  }
}
