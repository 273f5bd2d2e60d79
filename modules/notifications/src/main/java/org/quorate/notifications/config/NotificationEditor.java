package org.quorate.notifications.config;

import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;
import org.quorate.model.Refused;
import org.quorate.model.config.Flag;
import org.quorate.model.config.Section;
import org.quorate.model.config.SectionConfig;
import org.quorate.model.io.ErrorText;
import org.quorate.tree.FileLock;
import org.quorate.tree.FileReserve;
import org.quorate.tree.TextDigest;
import org.quorate.tree.Tree;

/** Lists and changes targets and matchers. Secrets are stored, but never returned. */
public final class NotificationEditor {
  private static final Pattern NAME = Pattern.compile("[A-Za-z][A-Za-z0-9_.-]{0,63}");

  /**
   * What a client sets.
   *
   * @param values by key; a key that occurs once has one value, and no value removes the key
   * @param removed keys to remove
   */
  public record Change(Map<String, List<String>> values, List<String> removed) {
    @Override
    public String toString() {
      return values.keySet().toString();
    }
  }

  private final Tree tree;
  private final FileLock lock;

  public NotificationEditor(Tree tree, FileLock lock) {
    this.tree = tree;
    this.lock = lock;
  }

  public List<NotificationEntry> list(NotificationEntryType type) throws IOException {
    NotificationConfig config = NotificationConfig.read(tree);
    SectionConfig secrets = parse(NotificationConfig.PRIVATE_FILE);
    return config.entries(type).stream()
        .map(entry ->
            NotificationEntry.of(config, entry, secretNames(secrets, entry.id()), Optional.empty()))
        .toList();
  }

  /** The targets of all types, without their settings. */
  public List<NotificationTarget> targets(Function<Section, Optional<Message>> whyUnusable)
      throws IOException {
    NotificationConfig config = NotificationConfig.read(tree);
    return EnumSet.complementOf(EnumSet.of(NotificationEntryType.MATCHER)).stream()
        .flatMap(type -> config.entries(type).stream())
        .map(entry ->
            new NotificationTarget(
                entry.id(),
                config.origin(entry),
                NotificationConfig.comment(entry),
                entry.get("disable").map(Flag::isOn),
                entry.type(),
                whyUnusable.apply(entry)))
        .toList();
  }

  public NotificationEntry get(NotificationEntryType type, String name) throws IOException {
    String text = tree.read(NotificationConfig.FILE).orElse("");
    NotificationConfig config = new NotificationConfig(SectionConfig.parse(text));
    return NotificationEntry.of(
        config,
        existing(config, type, name),
        secretNames(parse(NotificationConfig.PRIVATE_FILE), name),
        Optional.of(TextDigest.of(text)));
  }

  private static List<String> secretNames(SectionConfig secrets, String target) {
    return secrets.section(target).stream()
        .flatMap(own -> own.all("secret").stream())
        .map(secret ->
            Stream.of(secret.split(",", -1))
                .filter(part -> part.startsWith("name="))
                .findFirst()
                .orElse("name="))
        .toList();
  }

  public void create(NotificationEntryType type, String name, Change change) {
    if (!NAME.matcher(name).matches()) {
      throw Refused.parameter(
          "name",
          Message.of(
              "notification.invalid-name",
              "use a letter followed by up to 63 letters, digits, '.', '-' or '_'"));
    }
    edit(
        Optional.empty(),
        file -> {
          if (file.section(name).isPresent() || NotificationConfig.isBuiltIn(name)) {
            throw Refused.parameter(
                "name",
                Message.of(
                    "notification.name-taken",
                    "a target or matcher named '{name}' already exists",
                    name));
          }
          Section empty = Section.of(type.word(), name);
          return apply(type, file, empty, empty, change);
        });
  }

  /** With a digest, changes the entry only if the file still has that digest. */
  public void update(
      NotificationEntryType type, String name, Change change, Optional<String> digest) {
    edit(
        digest,
        file -> {
          Section entry = existing(new NotificationConfig(file), type, name);
          Section secrets =
              parse(NotificationConfig.PRIVATE_FILE)
                  .section(name)
                  .orElse(Section.of(type.word(), name));
          return apply(type, file, entry, secrets, change);
        });
  }

  /** A built-in entry returns to its defaults. */
  public void delete(NotificationEntryType type, String name) {
    lock.edit(
        NotificationConfig.FILE,
        () -> {
          SectionConfig file = parse(NotificationConfig.FILE);
          NotificationConfig config = new NotificationConfig(file);
          var entry = existing(config, type, name);
          List<String> users =
              config.entries(NotificationEntryType.MATCHER).stream()
                  .filter(matcher -> matcher.all("target").contains(name))
                  .map(Section::id)
                  .toList();
          if (!users.isEmpty() && !NotificationConfig.isBuiltIn(name)) {
            throw new Refused(
                Message.of(
                    "notification.target.in-use",
                    "cannot remove target '{name}': remove it from these matchers first: {matchers}",
                    name,
                    String.join(", ", users)));
          }
          store(NotificationConfig.FILE, file.without(name));
          store(
              NotificationConfig.PRIVATE_FILE,
              parse(NotificationConfig.PRIVATE_FILE).without(name));
        });
  }

  /** A change of the public file. */
  @FunctionalInterface
  private interface Edit {
    SectionConfig apply(SectionConfig file) throws IOException;
  }

  /** One lock covers both files. */
  private void edit(Optional<String> digest, Edit edit) {
    lock.edit(
        NotificationConfig.FILE,
        () -> {
          String text = tree.read(NotificationConfig.FILE).orElse("");
          TextDigest.require(digest, text);
          store(NotificationConfig.FILE, edit.apply(SectionConfig.parse(text)));
        });
  }

  /** Stores the secrets first, so that a target never exists without them. */
  private SectionConfig apply(
      NotificationEntryType type,
      SectionConfig file,
      Section before,
      Section secretsBefore,
      Change change)
      throws IOException {
    Section entry = before;
    Section secrets = secretsBefore;
    try {
      for (String key : change.removed()) {
        if (!type.singleKeys().contains(key)
            && !type.listKeys().contains(key)
            && !key.equals(type.privateKey())) {
          throw Refused.parameter(
              "delete",
              Message.of("notification.unknown-option", "unknown option '{key}'", Quoted.of(key)));
        }
        entry = entry.without(key);
        secrets = secrets.without(key);
      }
      for (Map.Entry<String, List<String>> option : change.values().entrySet()) {
        if (option.getKey().equals(type.privateKey())) {
          secrets =
              secrets.withAll(
                  option.getKey(), secretValues(type, secretsBefore, option.getValue()));
        } else {
          entry = entry.withAll(option.getKey(), option.getValue());
        }
      }
      EntryCheck.require(type, entry);
    } catch (InvalidInput invalid) {
      throw Refused.parameter(type.word(), ErrorText.message(invalid));
    }
    requireTargets(new NotificationConfig(file), entry);
    if (type == NotificationEntryType.GOTIFY && secrets.get("token").isEmpty()) {
      throw Refused.parameter(
          "token", Message.of("notification.token-required", "a Gotify target requires a token"));
    }
    SectionConfig all = parse(NotificationConfig.PRIVATE_FILE);
    store(
        NotificationConfig.PRIVATE_FILE,
        secrets.properties().isEmpty() ? all.without(entry.id()) : all.with(secrets));
    return file.with(entry);
  }

  /** A webhook's secret that is given by name only keeps its stored value. */
  private static List<String> secretValues(
      NotificationEntryType type, Section stored, List<String> given) {
    if (given.stream().anyMatch(value -> value.chars().anyMatch(Character::isISOControl))) {
      throw Refused.parameter(
          type.privateKey(),
          Message.of("notification.control-characters", "must not contain control characters"));
    }
    if (type != NotificationEntryType.WEBHOOK) {
      return given;
    }
    List<String> values = new ArrayList<>();
    for (String text : given) {
      NamedValue secret = NamedValue.parse(text);
      values.add(
          secret.value().isPresent()
              ? text
              : stored.all("secret").stream()
                  .filter(old -> NamedValue.parse(old).name().equals(secret.name()))
                  .findFirst()
                  .orElseThrow(() ->
                      Refused.parameter(
                          "secret",
                          Message.of(
                              "notification.secret-required",
                              "the new secret '{name}' needs a value",
                              secret.name()))));
    }
    return values;
  }

  private static void requireTargets(NotificationConfig config, Section entry) {
    for (String name : entry.all("target")) {
      if (config.target(name).isEmpty()) {
        throw Refused.parameter(
            "target",
            Message.of(
                "notification.target.missing", "target '{name}' does not exist", Quoted.of(name)));
      }
    }
  }

  private static Section existing(
      NotificationConfig config, NotificationEntryType type, String name) {
    return config.entries(type).stream()
        .filter(entry -> entry.id().equals(name))
        .findFirst()
        .orElseThrow(() ->
            new Refused(
                Refused.Reason.NOT_FOUND,
                type == NotificationEntryType.MATCHER
                    ? Message.of(
                        "notification.matcher.missing",
                        "matcher '{name}' does not exist",
                        Quoted.of(name))
                    : Message.of(
                        "notification.target.missing-of-type",
                        "{type} target '{name}' does not exist",
                        type.word(),
                        Quoted.of(name))));
  }

  private SectionConfig parse(String path) throws IOException {
    return SectionConfig.parse(tree.read(path).orElse(""));
  }

  private void store(String path, SectionConfig content) throws IOException {
    String before = tree.read(path).orElse("");
    if (!content.text().equals(before)) {
      if (path.equals(NotificationConfig.PRIVATE_FILE)) {
        tree.directories("priv");
      }
      FileReserve.write(tree, path, before, content.text());
    }
  }
}
