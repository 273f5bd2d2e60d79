package org.quorate.corosync.validation;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.quorate.model.Message;

/** The recent verdicts of a validator. */
final class CachedVerdicts implements ConfValidator {
  /** Each test adds a line to Corosync's log file, if it has one. */
  private static final Duration VALID = Duration.ofMinutes(10);

  /** A missing key or name may be provided at any time. */
  private static final Duration INVALID = Duration.ofSeconds(30);

  private record Cached(Optional<Message> error, long untilNs) {}

  private final ConfValidator validator;
  private final LongSupplier nanos;

  /** By the file's content; each call removes those that have expired. */
  private final Map<String, Cached> verdicts = new HashMap<>();

  CachedVerdicts(ConfValidator validator, LongSupplier nanos) {
    this.validator = validator;
    this.nanos = nanos;
  }

  @Override
  public synchronized Optional<Message> error(byte[] conf) throws IOException {
    long now = nanos.getAsLong();
    verdicts.values().removeIf(verdict -> now - verdict.untilNs() >= 0);
    String content = new String(conf, StandardCharsets.ISO_8859_1);
    Cached known = verdicts.get(content);
    if (known != null) {
      return known.error();
    }
    Optional<Message> error = validator.error(conf);
    verdicts.put(content, new Cached(error, now + (error.isEmpty() ? VALID : INVALID).toNanos()));
    return error;
  }
}
