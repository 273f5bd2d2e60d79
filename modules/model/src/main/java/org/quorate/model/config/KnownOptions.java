package org.quorate.model.config;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;

/**
 * The options of a file or of a section type, and which of them have an effect. Its messages never
 * quote a value, which may be a secret. Immutable.
 */
public final class KnownOptions {
  private static final KnownOptions NONE = new KnownOptions(Map.of());

  /** For each key, the function from a value to what is wrong with it. */
  private final Map<String, Function<String, Optional<Message>>> checks;

  private KnownOptions(Map<String, Function<String, Optional<Message>>> checks) {
    this.checks = checks;
  }

  /** Options that have an effect, and whose values their reader checks; separated by blanks. */
  public static KnownOptions of(String keys) {
    return NONE.checked(keys, _ -> Optional.empty());
  }

  public static KnownOptions of(Collection<String> keys) {
    return of(String.join(" ", keys));
  }

  /**
   * Adds options with a check of their own.
   *
   * @param check from a value to what is wrong with it, as the predicate of "option 'KEY' …"
   */
  public KnownOptions checked(String keys, Function<String, Optional<Message>> check) {
    Map<String, Function<String, Optional<Message>>> more = new HashMap<>(checks);
    for (String key : keys.strip().split("\\s+", -1)) {
      more.put(key, check);
    }
    return new KnownOptions(Map.copyOf(more));
  }

  /** Adds boolean options. */
  public KnownOptions flags(String keys) {
    return checked(
        keys,
        value ->
            unless(
                Flag.parse(value).isPresent(),
                Message.of("option-notice.flag", "has an invalid value: use 1 or 0")));
  }

  /** Adds options whose value is a whole number. */
  public KnownOptions numbers(String keys) {
    return checked(
        keys,
        value ->
            unless(
                value.matches("[0-9]{1,9}"),
                Message.of("option-notice.number", "has an invalid value: use a whole number")));
  }

  /** Adds an option whose value is one of these words. */
  public KnownOptions choice(String key, String... words) {
    Message problem =
        Message.of(
            "option-notice.choice", "has an invalid value: use one of {values}", List.of(words));
    return checked(key, value -> unless(List.of(words).contains(value), problem));
  }

  /**
   * Adds an option whose value is a {@link PropertyString}.
   *
   * @param properties those with an effect; the first may be given without its key
   */
  public KnownOptions properties(String key, String... properties) {
    List<String> used = List.of(properties);
    return checked(
        key,
        value -> {
          try {
            return unless(
                List.of(properties)
                    .containsAll(PropertyString.parse(value, properties[0]).asMap().keySet()),
                Message.of(
                    "option-notice.property-ignored",
                    "has a property without effect: Quorate reads only {keys}",
                    used));
          } catch (InvalidInput invalid) {
            return Optional.of(
                Message.of(
                    "option-notice.properties",
                    "has an invalid value: use KEY=VALUE,... with the keys {keys}",
                    used));
          }
        });
  }

  /**
   * Adds options of Proxmox VE that have no effect here.
   *
   * @param reason what Quorate does instead
   * @param harmless the values that ask for what Quorate does anyway; "0" stands for any false one
   */
  public KnownOptions withoutEffect(String keys, Message reason, String... harmless) {
    List<String> values = List.of(harmless);
    return checked(
        keys,
        value ->
            unless(
                values.contains(Flag.isOff(value) ? "0" : value),
                Message.of("option-notice.no-effect", "has no effect: {reason}", reason)));
  }

  private static Optional<Message> unless(boolean fine, Message problem) {
    return fine ? Optional.empty() : Optional.of(problem);
  }

  public boolean has(String key) {
    return checks.containsKey(key);
  }

  /** Why this setting does not have its effect; empty if it does. */
  public Optional<Message> problem(String key, String value) {
    Function<String, Optional<Message>> check = checks.get(key);
    return (check == null
            ? Optional.of(
                Message.of(
                    "option-notice.unknown", "is unknown and has no effect: correct or remove it"))
            : check.apply(value))
        .map(problem ->
            Message.of(
                "option-notice.option", "option '{key}' {problem}", Quoted.of(key), problem));
  }

  /** The notices about a section's options. */
  public List<FileNotice> notices(String file, Section section) {
    return notices(file, section, true);
  }

  /**
   * As {@link #notices(String, Section)}, for a file with secrets. An unknown key is not named,
   * because it may be the rest of a secret that was wrapped.
   */
  public List<FileNotice> discreetNotices(String file, Section section) {
    return notices(file, section, false);
  }

  private List<FileNotice> notices(String file, Section section, boolean named) {
    List<FileNotice> notices = new ArrayList<>();
    Message subject =
        Message.of(
            "option-notice.section", "{type} '{id}'", section.type(), Quoted.of(section.id()));
    for (Map.Entry<String, String> option : section.properties().entrySet()) {
      String key = option.getKey();
      problem(key, option.getValue())
          .map(why ->
              named || has(key)
                  ? why
                  : Message.of(
                      "option-notice.unknown-unnamed", "this option is unknown and has no effect"))
          .ifPresent(
              why -> notices.add(new FileNotice(file, section.line(key), subject.then(": ", why))));
    }
    return notices;
  }

  /** The notices about the options of all sections of one type. */
  public List<FileNotice> notices(String file, SectionConfig config, String type) {
    return config.sections().stream()
        .filter(section -> section.type().equals(type))
        .flatMap(section -> notices(file, section).stream())
        .toList();
  }
}
