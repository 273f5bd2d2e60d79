package org.quorate.guest.config;

import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;

/**
 * A line of a container's configuration that is passed on to LXC: {@code lxc.KEY: value} or {@code
 * lxc.KEY = value}. Such lines repeat, keep their order and may be empty.
 *
 * @throws InvalidInput if the key or the value would not stay on one line
 */
public record RawLine(String key, String value) {
  private static final Pattern KEY = Pattern.compile("lxc\\.[A-Za-z0-9_.-]++");
  private static final Pattern START =
      Pattern.compile("\\h*+(?i:lxc)(\\.[A-Za-z0-9_.-]++)\\h*+[:=]\\h*+");

  /** The keys whose values are fields separated by spaces. */
  private static final Pattern FIELDS =
      Pattern.compile("lxc\\.(id_?map|(apparmor|cap|cgroup2?|mount)\\..*)");

  public RawLine {
    value = trimmed(value);
    if (!KEY.matcher(key).matches() || !isOneLine(value)) {
      throw new InvalidInput(
          Message.of(
              "option.raw-line",
              "'{line}' is not a valid raw line: use one line 'lxc.KEY: value'",
              Quoted.of(key + ": " + value)));
    }
  }

  /** Empty for every other line. */
  static Optional<RawLine> read(String line) {
    Matcher start = START.matcher(line);
    if (!start.lookingAt() || !isOneLine(trimmed(line.substring(start.end())))) {
      return Optional.empty();
    }
    // Some keys have capitals, such as lxc.cgroup2.hugetlb.2MB.max; LXC's own parts have none.
    String name = start.group(1);
    boolean kernels = name.matches("\\.(cgroup2?|sysctl)\\..*");
    String key = "lxc" + (kernels ? name : name.toLowerCase(Locale.ROOT));
    String value = line.substring(start.end());
    // These lines are often copied from web pages, and LXC separates fields at plain spaces only.
    return Optional.of(
        new RawLine(key, FIELDS.matcher(key).matches() ? value.replace('\u00a0', ' ') : value));
  }

  /** Also removes the non-breaking spaces of text that was copied from a web page. */
  private static String trimmed(String text) {
    int end = text.length();
    while (end > 0
        && (Character.isWhitespace(text.charAt(end - 1))
            || Character.isSpaceChar(text.charAt(end - 1)))) {
      end--;
    }
    return text.substring(0, end).strip();
  }

  private static boolean isOneLine(String value) {
    return value.chars().noneMatch(c -> c != '\t' && Character.isISOControl(c));
  }

  /** The text for the container's file. */
  @Override
  public String toString() {
    return value.isEmpty() ? key + ":" : key + ": " + value;
  }
}
