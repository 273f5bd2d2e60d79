package org.quorate.firewall.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.OptionalInt;
import org.quorate.model.Message;
import org.quorate.model.Quoted;
import org.quorate.model.Refused;

/** The words of a line, and the checks that keep an edit's text from becoming syntax. */
final class Words {
  /** Far above any real name or comment; they bound what one request adds to a shared file. */
  private static final int NAME_MAX = 128;

  private static final int TEXT_MAX = 4096;

  private Words() {}

  /** Includes the non-breaking spaces of text that was copied from a web page. */
  static boolean isSpace(char c) {
    return (c <= ' ' || c > '~') && (Character.isWhitespace(c) || Character.isSpaceChar(c));
  }

  static String strip(String text) {
    int from = 0;
    int to = text.length();
    while (from < to && isSpace(text.charAt(from))) {
      from++;
    }
    while (to > from && isSpace(text.charAt(to - 1))) {
      to--;
    }
    return text.substring(from, to);
  }

  static List<String> split(String text) {
    List<String> words = new ArrayList<>();
    int from = 0;
    for (int i = 0; i <= text.length(); i++) {
      if (i == text.length() || isSpace(text.charAt(i))) {
        if (i > from) {
          words.add(text.substring(from, i));
        }
        from = i + 1;
      }
    }
    return words;
  }

  static String lower(String text) {
    return text.toLowerCase(Locale.ROOT);
  }

  static String upper(String text) {
    return text.toUpperCase(Locale.ROOT);
  }

  /** Empty unless the text is ASCII digits for a number up to that maximum. */
  static OptionalInt number(String text, int max) {
    long value = 0;
    for (int i = 0; i < text.length(); i++) {
      int digit = text.charAt(i) - '0';
      value = value * 10 + digit;
      if (digit < 0 || digit > 9 || value > max) {
        return OptionalInt.empty();
      }
    }
    return text.isEmpty() ? OptionalInt.empty() : OptionalInt.of((int) value);
  }

  /**
   * A letter or {@code _} tells a name from an IPv4 address or range. A leading {@code -} would
   * read as an option, and a leading dot as a relative path in a URL.
   */
  static boolean isName(String text) {
    boolean hasLetter = false;
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if ((c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '_') {
        hasLetter = true;
      } else if (!(c >= '0' && c <= '9') && !(i > 0 && (c == '-' || c == '.'))) {
        return false;
      }
    }
    return hasLetter && text.length() <= NAME_MAX;
  }

  static Message notAName(String text) {
    return Message.of(
        "firewall-file.name",
        "'{value}' is not a name: use up to {max} letters, digits, '_', '.' and '-', with at least"
            + " one letter or '_', and no '.' or '-' first",
        Quoted.of(text),
        NAME_MAX);
  }

  static Message notOneOf(String text, List<String> choices) {
    return Message.of(
        "firewall-file.choice", "'{value}' is not one of {choices}", Quoted.of(text), choices);
  }

  static String requireName(String parameter, String text) {
    if (!isName(text)) {
      throw Refused.parameter(parameter, notAName(text));
    }
    return text;
  }

  static String requireWord(String parameter, String text) {
    if (!split(requireLine(parameter, text)).equals(List.of(text)) || text.contains("#")) {
      throw Refused.parameter(
          parameter, Message.of("firewall-file.word", "must be one word, without spaces or '#'"));
    }
    return text;
  }

  static String requireLine(String parameter, String text) {
    if (text.length() > TEXT_MAX || text.codePoints().anyMatch(Words::isControl)) {
      throw Refused.parameter(
          parameter,
          Message.of(
              "firewall-file.one-line",
              "must be one line of at most {max} characters, without control characters",
              TEXT_MAX));
    }
    return text;
  }

  private static boolean isControl(int c) {
    return switch (Character.getType(c)) {
      case Character.CONTROL -> c != '\t';
      case Character.LINE_SEPARATOR, Character.PARAGRAPH_SEPARATOR, Character.SURROGATE -> true;
      default -> c == 0xfeff;
    };
  }

  /** A line of that content and comment. */
  static String commented(String content, String comment) {
    String stripped = strip(requireLine("comment", comment));
    return stripped.isEmpty() ? content : content + " # " + stripped;
  }
}
