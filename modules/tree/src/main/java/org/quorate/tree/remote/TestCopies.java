package org.quorate.tree.remote;

import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.quorate.model.VmId;
import org.quorate.model.config.GuestSummary;
import org.quorate.model.config.Tags;
import org.quorate.tree.StoredGuest;
import org.quorate.tree.Tree;

/**
 * Recognizes the temporary guests of a recovery plan's test by their tag. HA, backup jobs and
 * replication leave them out.
 */
public final class TestCopies {
  private static final String PREFIX = "recovery-test-";

  /** Lists the tests whose copies may exist, each with its ID as a JSON string. */
  public static final String FILE = "recovery/tests.json";

  private TestCopies() {}

  /** A tag alone, which a guest's user can set, makes no guest a copy. */
  public static Set<VmId> all(Tree tree) throws IOException {
    Optional<String> tests = tree.read(FILE);
    if (tests.isEmpty()) {
      return Set.of();
    }
    return tree.guests().all().stream()
        .filter(guest ->
            tags(guest.config())
                .anyMatch(tag ->
                    tag.matches(PREFIX + "[0-9a-f]{12}")
                        && tests.get().contains('"' + tag.substring(PREFIX.length()) + '"')))
        .map(StoredGuest::id)
        .collect(Collectors.toSet());
  }

  /**
   * @param test the ID of its run
   */
  public static String tag(String test) {
    return PREFIX + test;
  }

  public static boolean belongsTo(GuestSummary config, String test) {
    return tags(config).anyMatch(tag(test)::equals);
  }

  private static Stream<String> tags(GuestSummary config) {
    return Stream.of(Tags.joined(config.get(Tags.KEY, "")).split(";", -1));
  }
}
