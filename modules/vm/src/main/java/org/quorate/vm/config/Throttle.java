package org.quorate.vm.config;

import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;
import org.quorate.model.config.PropertyString;

/**
 * The I/O limits of a drive, as arguments of QEMU's {@code block_set_io_throttle}. In the
 * configuration {@code mbps}, {@code mbps_rd} and {@code mbps_wr} are MiB/s and may be fractional,
 * {@code bps…} is bytes and {@code iops…} operations per second. With {@code _max} they are burst
 * limits, whose length in seconds is {@code bps_max_length} and so on.
 *
 * @param values arguments of the command; 0 is unlimited
 */
public record Throttle(SortedMap<String, Long> values) {
  /** The command's mandatory arguments. */
  private static final List<String> REQUIRED =
      List.of("bps", "bps_rd", "bps_wr", "iops", "iops_rd", "iops_wr");

  private static final String KEYS = "(?:mbps|bps|iops)(?:_rd|_wr)?(?:_max(?:_length)?)?";
  private static final BigDecimal MEBI = BigDecimal.valueOf(1L << 20);

  /** QEMU's own limit. */
  private static final BigDecimal MOST = BigDecimal.valueOf(1_000_000_000_000_000L);

  public Throttle {
    SortedMap<String, Long> all = new TreeMap<>();
    REQUIRED.forEach(key -> all.put(key, 0L));
    all.putAll(values);
    values = java.util.Collections.unmodifiableSortedMap(all);
  }

  /** Whether a drive's property is one of the limits. */
  public static boolean isLimit(String property) {
    return property.matches(KEYS);
  }

  /**
   * Reads the limits among a drive's properties.
   *
   * @throws InvalidInput naming the one that is not a number
   */
  public static Throttle of(PropertyString drive) {
    SortedMap<String, Long> values = new TreeMap<>();
    for (Map.Entry<String, String> property : drive.asMap().entrySet()) {
      String key = property.getKey();
      if (!isLimit(key)) {
        continue;
      }
      if (!property.getValue().matches("[0-9]{1,15}(\\.[0-9]{1,9})?")) {
        throw new InvalidInput(
            Message.of(
                "drive.throttle",
                "{key} '{value}' is not a number: use 100 or 0.5",
                key,
                Quoted.of(property.getValue())));
      }
      BigDecimal number = new BigDecimal(property.getValue());
      boolean mebibytes = key.startsWith("m") && !key.endsWith("_length");
      values.merge(
          key.replaceFirst("^m", ""),
          (mebibytes ? number.multiply(MEBI) : number).min(MOST).longValue(),
          Math::min);
    }
    return new Throttle(values);
  }

  /**
   * Refuses the combinations that QEMU rejects, which it would do only after a disk is plugged in.
   *
   * @param key the drive's option
   */
  public void requireValid(String key) {
    for (String limit : REQUIRED) {
      long average = values.getOrDefault(limit, 0L);
      long burst = values.getOrDefault(limit + "_max", 0L);
      long seconds = values.getOrDefault(limit + "_max_length", 1L);
      String total = limit.replaceFirst("_.*", "");
      if (average > 0 && !limit.equals(total) && values.getOrDefault(total, 0L) > 0) {
        throw new InvalidInput(
            Message.of(
                "drive.throttle-total",
                "{key}: invalid I/O limits: set either a total limit, or limits for reading and writing",
                key));
      }
      long longest = burst == 0 ? 1 : MOST.longValue() / burst;
      if ((burst > 0 && (average == 0 || burst < average)) || seconds < 1 || seconds > longest) {
        throw new InvalidInput(
            Message.of(
                "drive.throttle-burst",
                "{key}: invalid I/O limits: a burst limit (_max) needs a base limit that is not higher, and its length (_max_length) needs a burst limit and must be at least 1, with a product of at most 10^15",
                key));
      }
    }
  }

  /** Whether anything is limited. */
  public boolean limits() {
    return values.values().stream().anyMatch(value -> value > 0);
  }
}
