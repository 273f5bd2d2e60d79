package org.quorate.cli.schema;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.UnmatchedArgumentException;

/**
 * Suggests the commands or options that are close to a mistyped one. Picocli's own suggestions
 * compare letter pairs, which misses transpositions and offers unrelated names.
 */
public final class Suggestions {
  private static final int MAX_SHOWN = 3;

  /** Two edits turn a shorter word into an unrelated one, so it is allowed only one. */
  private static final int MIN_LENGTH_FOR_TWO_EDITS = 6;

  /** A shorter prefix matches too many names. */
  private static final int MIN_PREFIX_LENGTH = 3;

  private Suggestions() {}

  /** The line to print; empty if no name is close to the first unmatched argument. */
  public static Optional<String> of(UnmatchedArgumentException wrong) {
    if (wrong.getUnmatched().isEmpty()) {
      return Optional.empty();
    }
    String typed = wrong.getUnmatched().getFirst();
    CommandSpec spec = wrong.getCommandLine().getCommandSpec();
    boolean option = typed.startsWith("-");
    Stream<String> names =
        option
            ? spec.options().stream().filter(one -> !one.hidden()).map(OptionSpec::longestName)
            : spec.subcommands().entrySet().stream()
                .filter(one -> !one.getValue().getCommandSpec().usageMessage().hidden())
                .map(one -> one.getKey());
    String prefix = option ? "" : spec.qualifiedName() + " ";
    String close =
        closest(bare(typed), names.sorted().toList()).stream()
            .limit(MAX_SHOWN)
            .map(name -> prefix + name)
            .collect(Collectors.joining(" or "));
    return close.isEmpty() ? Optional.empty() : Optional.of("Did you mean: " + close + "?");
  }

  /** The names with the fewest edits, or else those that begin with the typed word. */
  private static List<String> closest(String typed, List<String> names) {
    int maxEdits = typed.length() < MIN_LENGTH_FOR_TWO_EDITS ? 1 : 2;
    for (int edits = 0; edits <= maxEdits; edits++) {
      int allowed = edits;
      List<String> found =
          names.stream().filter(name -> isWithin(allowed, typed, bare(name))).toList();
      if (!found.isEmpty()) {
        return found;
      }
    }
    return typed.length() < MIN_PREFIX_LENGTH
        ? List.of()
        : names.stream().filter(name -> bare(name).startsWith(typed)).toList();
  }

  /** Without leading dashes and without a value. */
  private static String bare(String word) {
    return word.replaceAll("(?s)^-+|=.*", "").toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** An edit inserts, deletes or replaces a character, or transposes two adjacent ones. */
  private static boolean isWithin(int edits, String a, String b) {
    if (Math.abs(a.length() - b.length()) > edits) {
      return false;
    }
    int[][] distance = new int[a.length() + 1][b.length() + 1];
    for (int i = 0; i <= a.length(); i++) {
      for (int j = 0; j <= b.length(); j++) {
        if (i == 0 || j == 0) {
          distance[i][j] = i + j;
          continue;
        }
        int replaced = distance[i - 1][j - 1] + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
        int best = Math.min(replaced, Math.min(distance[i - 1][j], distance[i][j - 1]) + 1);
        if (i > 1
            && j > 1
            && a.charAt(i - 1) == b.charAt(j - 2)
            && a.charAt(i - 2) == b.charAt(j - 1)) {
          best = Math.min(best, distance[i - 2][j - 2] + 1);
        }
        distance[i][j] = best;
      }
    }
    return distance[a.length()][b.length()] <= edits;
  }
}
