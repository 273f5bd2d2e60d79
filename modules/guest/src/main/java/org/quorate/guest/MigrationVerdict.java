package org.quorate.guest;

import java.util.List;
import java.util.stream.Stream;
import org.quorate.model.Message;
import org.quorate.model.io.ErrorText;

/**
 * What the checks of a migration found, one sentence each.
 *
 * @param refusals why the migration would be refused
 * @param unknown what could not be checked; without refusals the migration may be tried, but is not
 *     promised
 */
public record MigrationVerdict(List<Message> refusals, List<Message> unknown) {
  public MigrationVerdict {
    refusals = List.copyOf(refusals);
    unknown = List.copyOf(unknown);
  }

  public static MigrationVerdict refusing(List<Message> refusals) {
    return new MigrationVerdict(refusals, List.of());
  }

  public static MigrationVerdict undecided(Message why) {
    return new MigrationVerdict(List.of(), List.of(why));
  }

  /** The target did not answer, or failed: it gets no guest now, but a later check may differ. */
  public static MigrationVerdict unanswered(Exception failure) {
    List<Message> why = List.of(ErrorText.message(failure));
    return new MigrationVerdict(why, why);
  }

  /** Whether something could not be checked, and nothing else stands against the migration. */
  public boolean isUncertain() {
    return !unknown.isEmpty() && unknown.containsAll(refusals);
  }

  /** The refusals, followed by what could not be checked. */
  public List<Message> all() {
    return Stream.concat(refusals.stream(), unknown.stream()).distinct().toList();
  }
}
