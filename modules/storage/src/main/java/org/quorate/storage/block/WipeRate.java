package org.quorate.storage.block;

import java.time.Duration;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;
import org.quorate.storage.StorageDefinition;

/**
 * How fast {@code saferemove} writes zeros.
 *
 * @param stepBytes per request to the device
 * @param bytesPerSecond 0 for no limit
 */
record WipeRate(long stepBytes, long bytesPerSecond) {
  private static final long MIB = 1 << 20;
  private static final long DEFAULT_STEP_MIB = 32;

  /** Per run of blkdiscard(8) without a rate limit: a stopped task is noticed between runs. */
  private static final long MAX_BATCH_BYTES = 1L << 30;

  static final WipeRate DEFAULT = new WipeRate(DEFAULT_STEP_MIB * MIB, 0);

  /** As cstream(1) takes it, which writes an upper limit with a minus sign. */
  private static final Pattern THROUGHPUT = Pattern.compile("-?([0-9]{1,12})([kmg]?)");

  /**
   * @throws InvalidInput when an option cannot be read
   */
  static WipeRate of(StorageDefinition storage) {
    String step = storage.option("saferemove-stepsize").orElse(Long.toString(DEFAULT_STEP_MIB));
    if (!step.matches("[1-9][0-9]{0,2}")) {
      throw invalid(
          storage,
          "saferemove-stepsize",
          step,
          Message.of("storage.expected.step", "MiB, for example 32"));
    }
    String text = storage.option("saferemove_throughput").orElse("0");
    Matcher rate = THROUGHPUT.matcher(text.toLowerCase(Locale.ROOT));
    if (!rate.matches()) {
      throw invalid(
          storage,
          "saferemove_throughput",
          text,
          Message.of("storage.expected.throughput", "bytes per second, for example 100M"));
    }
    int power = rate.group(2).isEmpty() ? 0 : "kmg".indexOf(rate.group(2)) + 1;
    double perSecond = Long.parseLong(rate.group(1)) * Math.pow(1024, power);
    return new WipeRate(Long.parseLong(step) * MIB, (long) perSecond);
  }

  private static InvalidInput invalid(
      StorageDefinition storage, String key, String value, Message expected) {
    return new InvalidInput(
        Message.of(
            "storage.invalid-quantity",
            "storage '{storage}': '{value}' is not a valid {key}. Specify the value in {expected}",
            storage.id(),
            Quoted.of(value),
            key,
            expected));
  }

  /** How much to zero between two pauses: about one second's worth, in whole MiB. */
  long batchBytes() {
    return bytesPerSecond == 0
        ? MAX_BATCH_BYTES
        : Math.clamp(bytesPerSecond / MIB * MIB, MIB, MAX_BATCH_BYTES);
  }

  /** The minimum duration for zeroing this many bytes. */
  Duration timeFor(long bytes) {
    return bytesPerSecond == 0 ? Duration.ZERO : Duration.ofMillis(bytes * 1000 / bytesPerSecond);
  }
}
