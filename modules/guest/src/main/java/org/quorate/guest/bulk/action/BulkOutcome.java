package org.quorate.guest.bulk.action;

import java.util.List;
import java.util.SortedSet;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.quorate.model.Message;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.VmId;

/**
 * The result of one bulk action. The action continues after a guest has failed, and fails at its
 * end, so that no script reboots a node which {@code migrateall} has not emptied.
 */
final class BulkOutcome {
  private static final Pattern FAILURE =
      Pattern.compile("the action failed for guest ([0-9, ]+): see the warnings$");

  private final Progress log;
  private final SortedSet<VmId> failed = new ConcurrentSkipListSet<>();

  BulkOutcome(Progress log) {
    this.log = log;
  }

  void fail(VmId guest, String reason) {
    failed.add(guest);
    log.warn(reason);
  }

  /** For a guest that the caller has named. */
  void notHere(VmId guest) {
    fail(guest, "VM " + guest + " is not on this node");
  }

  /** The guests that a log line names, if it is the error of {@link #requireSuccess}. */
  static List<VmId> failedIn(String line) {
    Matcher failure = FAILURE.matcher(line);
    return failure.find()
        ? Stream.of(failure.group(1).split(", ", -1))
            .filter(VmId::isValid)
            .map(VmId::parse)
            .toList()
        : List.of();
  }

  void requireSuccess() {
    if (!failed.isEmpty()) {
      throw new Refused(
          Message.of(
              "bulk.failed",
              "the action failed for guest {guests}: see the warnings",
              failed.stream().map(VmId::toString).collect(Collectors.joining(", "))));
    }
  }
}
