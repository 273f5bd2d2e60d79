package org.quorate.guest.config;

import java.util.ArrayList;
import java.util.List;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;

/**
 * Splits text into words with POSIX shell quoting: blanks separate words, '…' is literal, and a
 * backslash escapes inside "…" and in unquoted text. Nothing is expanded or executed.
 */
public final class ShellWords {
  /** Linux refuses programs with far longer arguments anyway. */
  private static final int MAX_WORDS = 1000;

  private final List<String> words = new ArrayList<>();
  private final StringBuilder word = new StringBuilder();
  private boolean started;

  private ShellWords() {}

  /**
   * The words of {@code text}.
   *
   * @throws InvalidInput for an unterminated quote or a trailing backslash
   */
  public static List<String> split(String text) {
    return new ShellWords().read(text);
  }

  private List<String> read(String text) {
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      switch (c) {
        case ' ', '\t' -> end();
        case '\'' -> i = literal(text, i + 1);
        case '"' -> i = quoted(text, i + 1);
        case '\\' -> append(at(text, ++i));
        default -> append(c);
      }
    }
    end();
    if (words.size() > MAX_WORDS) {
      throw new InvalidInput(
          Message.of(
              "option.args.too-many",
              "'{value}' exceeds the limit of {max} arguments",
              Quoted.of(text),
              MAX_WORDS));
    }
    return List.copyOf(words);
  }

  private int literal(String text, int from) {
    int i = from;
    started = true;
    while (at(text, i) != '\'') {
      word.append(text.charAt(i++));
    }
    return i;
  }

  private int quoted(String text, int from) {
    int i = from;
    started = true;
    while (at(text, i) != '"') {
      boolean escape = text.charAt(i) == '\\' && "\"\\$`".indexOf(at(text, i + 1)) >= 0;
      i += escape ? 1 : 0;
      word.append(text.charAt(i++));
    }
    return i;
  }

  private static char at(String text, int index) {
    if (index >= text.length()) {
      throw new InvalidInput(
          Message.of(
              "option.args.unterminated",
              "unterminated quote or backslash in '{value}'",
              Quoted.of(text)));
    }
    return text.charAt(index);
  }

  private void append(char c) {
    started = true;
    word.append(c);
  }

  private void end() {
    if (started) {
      words.add(word.toString());
    }
    word.setLength(0);
    started = false;
  }
}
