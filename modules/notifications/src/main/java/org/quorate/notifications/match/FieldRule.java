package org.quorate.notifications.match;

import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;

/** A value of {@code match-field}: {@code exact:FIELD=a,b} or {@code regex:FIELD=EXPRESSION}. */
public final class FieldRule {
  private static final Pattern RULE = Pattern.compile("(exact|regex):([A-Za-z0-9_-]+)=(.+)");

  private final String field;
  private final Predicate<String> test;

  /** The values of an exact rule; none for a regular expression. */
  private final List<String> values;

  private FieldRule(String field, Predicate<String> test, List<String> values) {
    this.values = values;
    this.field = field;
    this.test = test;
  }

  /**
   * @throws InvalidInput if the text is no such rule
   */
  public static FieldRule parse(String text) {
    Matcher rule = RULE.matcher(text.strip());
    if (!rule.matches()) {
      throw new InvalidInput(
          Message.of(
              "notification.invalid-field-rule",
              "'{value}' is not a field rule: use exact:FIELD=VALUE,VALUE or regex:FIELD=EXPRESSION",
              Quoted.of(text)));
    }
    if (rule.group(1).equals("exact")) {
      List<String> values = Stream.of(rule.group(3).split(",", -1)).map(String::strip).toList();
      return new FieldRule(rule.group(2), values::contains, values);
    }
    try {
      Pattern pattern = Pattern.compile(rule.group(3));
      return new FieldRule(rule.group(2), value -> finds(pattern, value), List.of());
    } catch (java.util.regex.PatternSyntaxException invalid) {
      throw new InvalidInput(
          Message.of(
              "notification.invalid-regex",
              "'{value}' is not a valid regular expression: {description}",
              Quoted.of(rule.group(3)),
              invalid.getDescription()));
    }
  }

  String field() {
    return field;
  }

  /** Whether no value that this rule lists meets all rules for its field. */
  boolean contradicts(List<FieldRule> rules) {
    return !values.isEmpty()
        && values.stream()
            .noneMatch(value ->
                rules.stream()
                    .allMatch(rule -> !rule.field.equals(field) || rule.test.test(value)));
  }

  /** A field that the notification lacks never matches. */
  public boolean matches(Map<String, String> fields) {
    String value = fields.get(field);
    return value != null && test.test(value);
  }

  private static boolean finds(Pattern pattern, String value) {
    try {
      return pattern.matcher(new LimitedText(value)).find();
    } catch (IllegalStateException | StackOverflowError tooExpensive) {
      return false;
    }
  }

  /** Ends a search that backtracks exponentially, which would stop all notifications. */
  private static final class LimitedText implements CharSequence {
    private final String text;
    private int readsLeft = 1_000_000;

    LimitedText(String text) {
      this.text = text;
    }

    @Override
    public char charAt(int index) {
      if (--readsLeft < 0) {
        throw new IllegalStateException("too much backtracking");
      }
      return text.charAt(index);
    }

    @Override
    public int length() {
      return text.length();
    }

    @Override
    public CharSequence subSequence(int start, int end) {
      return text.subSequence(start, end);
    }

    @Override
    public String toString() {
      return text;
    }
  }
}
