package org.quorate.api;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Quoted;
import org.quorate.model.StorageId;
import org.quorate.model.config.Flag;

/** The type of a parameter. Refusals use Proxmox VE's messages, which clients display. */
public sealed interface Type {
  Type STRING = new Text(0, 1 << 16, null, false);
  Type BOOLEAN = new Bool();
  Type NUMBER = new Real();
  Type NODE = new Name(Message.of("parameter.format.node", "node name"), NodeName::new);
  Type STORAGE = new Name(Message.of("parameter.format.storage", "storage ID"), StorageId::new);
  Type VMID = new Whole(100, 999_999_999);

  /** Several values: repeated keys, a JSON array, or text separated by {@code , ; } or space. */
  Type LIST = new Items();

  static Type integer(long min, long max) {
    return new Whole(min, max);
  }

  static Type oneOf(String... values) {
    return new OneOf(List.of(values));
  }

  /** Text with a maximum length in characters. */
  static Type text(int maxLength) {
    return new Text(0, maxLength, null, false);
  }

  static Type text(int minLength, int maxLength) {
    return new Text(minLength, maxLength, null, false);
  }

  /** As {@link #text(int)}, but the parameter can be repeated; NUL separates its values. */
  static Type repeatableText(int maxLength) {
    return new Text(0, maxLength, null, true);
  }

  /** Text that matches the whole expression. */
  static Type matching(String regex) {
    return new Text(0, 1 << 16, Pattern.compile(regex), false);
  }

  /** The JSON schema's name of the type. */
  String schema();

  /** Why the value is refused; empty when it is right. */
  Optional<Message> refusal(String value);

  /** The value as handlers see it. */
  String normal(String value);

  private static Optional<Message> notA(String schema, String value) {
    return Optional.of(
        Message.of(
            "parameter.wrong-type",
            "type check ('{type}') failed - got '{value}'",
            schema,
            Quoted.of(value)));
  }

  /** A string. */
  record Text(int min, int max, @Nullable Pattern pattern, boolean repeatable) implements Type {
    @Override
    public String schema() {
      return "string";
    }

    @Override
    public Optional<Message> refusal(String value) {
      if (value.indexOf(0) >= 0 && repeatable) {
        return Arrays.stream(value.split("\0")).flatMap(one -> refusal(one).stream()).findFirst();
      }
      if (value.indexOf(0) >= 0) {
        // The value is not repeated: it may be a password, and refusals are logged.
        return Optional.of(
            Message.of("parameter.repeated", "type check ('string') failed - got several values"));
      }
      if (value.length() > max) {
        return Optional.of(
            Message.of("parameter.too-long", "value may only be {max} characters long", max));
      }
      if (value.length() < min) {
        return Optional.of(
            Message.of("parameter.too-short", "value must be at least {min} characters long", min));
      }
      return pattern == null || pattern.matcher(value).matches()
          ? Optional.empty()
          : Optional.of(
              Message.of("parameter.pattern", "value does not match the regex pattern")
                  .with("pattern", pattern.pattern()));
    }

    @Override
    public String normal(String value) {
      return value;
    }
  }

  /** An integer. */
  record Whole(long min, long max) implements Type {
    @Override
    public String schema() {
      return "integer";
    }

    @Override
    public Optional<Message> refusal(String value) {
      if (!value.matches("[+-]?[0-9]{1,18}")) {
        return notA("integer", value);
      }
      long number = Long.parseLong(value);
      if (number < min) {
        return Optional.of(
            Message.of("parameter.minimum", "value must have a minimum value of {min}", min));
      }
      return number > max
          ? Optional.of(
              Message.of("parameter.maximum", "value must have a maximum value of {max}", max))
          : Optional.empty();
    }

    @Override
    public String normal(String value) {
      return Long.toString(Long.parseLong(value));
    }
  }

  /** A decimal number. */
  record Real() implements Type {
    @Override
    public String schema() {
      return "number";
    }

    @Override
    public Optional<Message> refusal(String value) {
      return value.matches("[+-]?[0-9]{1,18}(\\.[0-9]{1,9})?")
          ? Optional.empty()
          : notA("number", value);
    }

    @Override
    public String normal(String value) {
      return value;
    }
  }

  /** 1 or 0; also on, off, yes, no, true, false. */
  record Bool() implements Type {
    @Override
    public String schema() {
      return "boolean";
    }

    @Override
    public Optional<Message> refusal(String value) {
      return Flag.parse(value).isPresent() ? Optional.empty() : notA("boolean", value);
    }

    @Override
    public String normal(String value) {
      return Flag.text(Flag.isOn(value));
    }
  }

  /** One of an enumerated set of values. */
  record OneOf(List<String> values) implements Type {
    @Override
    public String schema() {
      return "string";
    }

    @Override
    public Optional<Message> refusal(String value) {
      return values.contains(value)
          ? Optional.empty()
          : Optional.of(
              Message.of(
                  "parameter.not-listed",
                  "value '{value}' does not have a value in the enumeration '{values}'",
                  Quoted.of(value),
                  values));
    }

    @Override
    public String normal(String value) {
      return value;
    }
  }

  /** An identifier that validates itself on construction. */
  record Name(Message what, Check check) implements Type {
    /** Builds the identity or throws {@link InvalidInput}. */
    @FunctionalInterface
    public interface Check {
      Object of(String value);
    }

    @Override
    public String schema() {
      return "string";
    }

    @Override
    public Optional<Message> refusal(String value) {
      try {
        check.of(value);
        return Optional.empty();
      } catch (InvalidInput refused) {
        return Optional.of(
            Message.of(
                "parameter.format",
                "invalid format - value does not look like a valid {format}",
                what));
      }
    }

    @Override
    public String normal(String value) {
      return value;
    }
  }

  /**
   * A parameter that Quorate does not support and cannot safely ignore. It may be empty or off, and
   * is not passed to the method.
   */
  record NotHere(Message reason) implements Type {
    @Override
    public String schema() {
      return "string";
    }

    @Override
    public Optional<Message> refusal(String value) {
      return value.isBlank() || Flag.isOff(value) ? Optional.empty() : Optional.of(reason);
    }

    @Override
    public String normal(String value) {
      return value;
    }
  }

  /** A list, read with {@link Call#list}. */
  record Items() implements Type {
    static List<String> split(String text) {
      return Arrays.stream(text.split(text.indexOf(0) >= 0 ? "\0" : "[,; ]+", -1))
          .filter(item -> !item.isEmpty())
          .toList();
    }

    @Override
    public String schema() {
      return "array";
    }

    @Override
    public Optional<Message> refusal(String value) {
      return Optional.empty();
    }

    @Override
    public String normal(String value) {
      return value;
    }
  }
}
