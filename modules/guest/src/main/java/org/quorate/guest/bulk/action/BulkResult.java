package org.quorate.guest.bulk.action;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.quorate.guest.GuestDriver;
import org.quorate.model.VmId;

/**
 * What a bulk action has done with a guest. Other nodes learn it from the task log, also those of
 * 0.3.0, so the wording is an interface.
 */
enum BulkResult {
  STARTED(": started"),
  ALREADY_RUNNING(GuestDriver.ALREADY_RUNNING),
  SHUT_DOWN(": shut down"),
  FORCED_OFF(" did not shut down", " within [0-9]+ s: stopped by force"),
  PAUSED(": paused"),
  HIBERNATED(": suspended to disk"),
  MIGRATED(": migrated to node"),
  LEFT_TO_HA(": requested HA");

  private static final Pattern ANY =
      Pattern.compile(
          Stream.of(values())
              .map(result -> Pattern.quote(result.text) + result.details)
              .collect(Collectors.joining("|", "(?:VM|CT) ([1-9][0-9]{2,8})(?:", ")")));

  private final String text;

  /** A pattern for what must follow the text, if a failure begins with the same words. */
  private final String details;

  BulkResult(String text) {
    this(text, "");
  }

  BulkResult(String text, String details) {
    this.text = text;
    this.details = details;
  }

  /** The log line, to which details may be appended. */
  String line(String guestLabel) {
    return guestLabel + text;
  }

  /** The guest whose result the line states. */
  static Optional<VmId> guestOf(String line) {
    Matcher result = ANY.matcher(line);
    return result.find() ? Optional.of(VmId.parse(result.group(1))) : Optional.empty();
  }
}
