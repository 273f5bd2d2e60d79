package org.quorate.firewall.config;

import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.quorate.firewall.rules.RateLimit;
import org.quorate.model.Message;
import org.quorate.model.Quoted;
import org.quorate.model.config.Flag;

/** The properties of {@code log_ratelimit}. */
final class LogLimits {
  static final int RATE_MAX = 1_000_000;

  /** The kernel multiplies the burst by the nanoseconds of the unit, in 64 bits. */
  private static final int BURST_MAX = 100_000;

  private static final Pattern RATE =
      Pattern.compile("rate=([1-9][0-9]*)/(second|minute|hour|day)");

  private LogLimits() {}

  static boolean isValid(List<String> properties) {
    return properties.stream()
        .allMatch(
            one -> enable(one).isPresent() || burst(one).isPresent() || rate(one).isPresent());
  }

  /** Empty if the limit is disabled. Of two values for a property, the later counts. */
  static Optional<RateLimit> of(List<String> properties) {
    boolean enabled = true;
    int burst = 5;
    RateLimit rate = new RateLimit(1, RateLimit.Unit.SECOND, 0);
    for (String property : properties) {
      enabled = enable(property).orElse(enabled);
      burst = burst(property).orElse(burst);
      rate = rate(property).orElse(rate);
    }
    return enabled ? Optional.of(new RateLimit(rate.rate(), rate.unit(), burst)) : Optional.empty();
  }

  static Message rejection(String value) {
    return Message.of(
        "firewall-file.log-limit",
        "'{value}' is not a rate limit such as enable=1,burst=5,rate=1/second, with a burst up to"
            + " {burst} and a rate up to {rate} per second, minute, hour or day",
        Quoted.of(value),
        BURST_MAX,
        RATE_MAX);
  }

  private static Optional<Boolean> enable(String property) {
    return Flag.parse(
        property.startsWith("enable=") ? property.substring("enable=".length()) : property);
  }

  private static OptionalInt burst(String property) {
    return property.startsWith("burst=")
        ? Words.number(property.substring("burst=".length()), BURST_MAX)
        : OptionalInt.empty();
  }

  private static Optional<RateLimit> rate(String property) {
    Matcher match = RATE.matcher(property);
    return match.matches()
        ? Words.number(match.group(1), RATE_MAX).stream()
            .mapToObj(
                rate -> new RateLimit(rate, RateLimit.Unit.valueOf(Words.upper(match.group(2))), 0))
            .findFirst()
        : Optional.empty();
  }
}
