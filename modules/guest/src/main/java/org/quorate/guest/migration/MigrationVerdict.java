package org.quorate.guest.migration;

import java.util.List;
import java.util.stream.Stream;

/**
 * What the checks of a migration found, one sentence each.
 *
 * @param refusals why the migration would be refused
 * @param unknown what could not be checked; the migration may be tried, but is not promised
 */
public record MigrationVerdict(List<String> refusals, List<String> unknown) {
  public MigrationVerdict {
    refusals = List.copyOf(refusals);
    unknown = List.copyOf(unknown);
  }

  public static MigrationVerdict refusing(List<String> refusals) {
    return new MigrationVerdict(refusals, List.of());
  }

  public static MigrationVerdict undecided(String why) {
    return new MigrationVerdict(List.of(), List.of(why));
  }

  /** The target did not answer, or failed: a later attempt may get either verdict. */
  public static MigrationVerdict unanswered(Exception failure) {
    return undecided(String.valueOf(failure.getMessage()));
  }

  /** The refusals, followed by what could not be checked. */
  public List<String> all() {
    return Stream.concat(refusals.stream(), unknown.stream()).toList();
  }
}
