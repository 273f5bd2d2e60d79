package org.quorate.host.network;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.quorate.host.command.HostCommands;

/**
 * Finds the lines that ifupdown2 cannot read. It reports and skips them, and exits with 0. Its
 * option {@code --syntax-check} is no alternative: that also fails for {@code bridge-ports none}.
 */
record SyntaxCheck(HostCommands host) {
  private static final Pattern ERROR = Pattern.compile("(?m)^error: (.*: line[0-9]+: )(.*)");

  /** The kernel configures such an interface by itself. */
  private static final String SLAAC = "unsupported address method 'auto'";

  /** A quoted line of the file, which may hold a credential. */
  private static final Pattern QUOTED_LINE =
      Pattern.compile("(?<=processing line|invalid syntax) '.*");

  private static final int MAX_SHOWN = 5;

  /** Refuses new errors only: a line that the host has ignored so far must not block a change. */
  void require(Path pending, Path active) throws IOException, InterruptedException {
    List<MatchResult> errors = new ArrayList<>(errors(pending));
    if (!errors.isEmpty()) {
      List<String> known = reasons(active);
      errors.removeIf(error -> known.remove(error.group(2)));
    }
    if (!errors.isEmpty()) {
      throw new IOException(
          "ifupdown2 cannot read the network configuration: "
              + errors.stream()
                  .limit(MAX_SHOWN)
                  .map(error -> withoutLines(error.group(1) + error.group(2)))
                  .collect(Collectors.joining("; "))
              + ". Nothing was applied: correct the file, or revert the pending changes");
    }
  }

  /** Whether {@link #require} has already judged this message of ifupdown2. */
  static boolean covers(String message) {
    return ERROR.matcher(message).lookingAt();
  }

  /** A message of ifupdown2 without the line that it quotes. */
  static String withoutLines(String message) {
    return QUOTED_LINE.matcher(message).replaceAll("");
  }

  private List<String> reasons(Path file) throws InterruptedException {
    List<String> reasons = new ArrayList<>();
    try {
      errors(file).forEach(error -> reasons.add(error.group(2)));
    } catch (IOException unreadable) {
      // Then every error is new.
    }
    return reasons;
  }

  private List<MatchResult> errors(Path file) throws IOException, InterruptedException {
    return ERROR
        .matcher(host.runWithErrors(List.of("ifquery", "--all", "--interfaces", file.toString())))
        .results()
        .filter(error -> !error.group(2).endsWith(SLAAC))
        .toList();
  }
}
