package org.quorate.notifications.config;

import java.io.IOException;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;
import org.quorate.model.config.FileNotice;
import org.quorate.model.config.Flag;
import org.quorate.model.config.KnownOptions;
import org.quorate.model.config.LineNotice;
import org.quorate.model.config.Section;
import org.quorate.model.config.SectionConfig;
import org.quorate.model.io.ErrorText;
import org.quorate.notifications.EventType;
import org.quorate.notifications.Notification;
import org.quorate.notifications.Severity;
import org.quorate.notifications.match.NotificationMatcher;
import org.quorate.tree.Tree;
import org.quorate.tree.reference.NamedObject;

/**
 * The content of {@code notifications.cfg}, completed by the built-in target and matcher. An
 * invalid section disables only itself.
 */
public final class NotificationConfig {
  public static final String FILE = "notifications.cfg";
  public static final String PRIVATE_FILE = "priv/" + FILE;

  private static final Message TARGET_COMMENT =
      Message.of("notification.built-in.target", "Send mail to the email address of root@pam");
  private static final Message MATCHER_COMMENT =
      Message.of("notification.built-in.matcher", "Send all notifications to mail-to-root");

  private static final SectionConfig BUILT_IN =
      SectionConfig.parse(
          """
          sendmail: mail-to-root
          \tcomment %s
          \tmailto-user root@pam

          matcher: default-matcher
          \tcomment %s
          \tmode all
          \ttarget mail-to-root
          """
              .formatted(TARGET_COMMENT, MATCHER_COMMENT));

  private final SectionConfig file;

  public NotificationConfig(SectionConfig file) {
    this.file = file;
  }

  public static NotificationConfig read(Tree tree) throws IOException {
    return new NotificationConfig(SectionConfig.parse(tree.read(FILE).orElse("")));
  }

  /** The sections of known types, including invalid ones. */
  public List<Section> entries() {
    return Stream.concat(
            BUILT_IN.sections().stream().filter(entry -> file.section(entry.id()).isEmpty()),
            file.sections().stream().filter(entry -> NotificationEntryType.of(entry).isPresent()))
        .toList();
  }

  public List<Section> entries(NotificationEntryType type) {
    return entries().stream().filter(entry -> entry.type().equals(type.word())).toList();
  }

  public List<Section> targets() {
    return entries().stream()
        .filter(entry -> !entry.type().equals(NotificationEntryType.MATCHER.word()))
        .toList();
  }

  public Optional<Section> target(String name) {
    return targets().stream().filter(entry -> entry.id().equals(name)).findFirst();
  }

  /** {@code builtin}, {@code modified-builtin} or {@code user-created}. */
  public String origin(Section entry) {
    return BUILT_IN
        .section(entry.id())
        .map(builtIn ->
            builtIn.equals(entry) && sameLists(builtIn, entry) ? "builtin" : "modified-builtin")
        .orElse("user-created");
  }

  /** The comments of the built-in entries have codes. */
  static Optional<Message> comment(Section entry) {
    return entry
        .get("comment")
        .map(text ->
            Stream.of(TARGET_COMMENT, MATCHER_COMMENT)
                .filter(known -> known.text().equals(text))
                .findFirst()
                .orElse(Message.verbatim(text)));
  }

  private static boolean sameLists(Section first, Section second) {
    return first.properties().keySet().stream()
        .allMatch(key -> first.all(key).equals(second.all(key)));
  }

  static boolean isBuiltIn(String name) {
    return BUILT_IN.section(name).isPresent();
  }

  /**
   * The enabled targets that the valid, enabled matchers select, each once. An invalid target is
   * included, so that its notifications wait until it is corrected.
   */
  public List<Section> route(Notification notification, ZoneId zone) {
    return route(matcher -> matcher.matches(notification, zone));
  }

  /** The targets that a notification of this type and severity may be routed to. */
  public List<Section> possibleRoutes(EventType type, Severity severity) {
    return route(matcher -> matcher.canMatch(type, severity));
  }

  private List<Section> route(Predicate<NotificationMatcher> matches) {
    Set<String> names = new HashSet<>();
    for (Section entry : entries(NotificationEntryType.MATCHER)) {
      if (error(entry).isEmpty() && isEnabled(entry)) {
        NotificationMatcher matcher = NotificationMatcher.of(entry);
        if (matches.test(matcher)) {
          names.addAll(matcher.targets());
        }
      }
    }
    return targets().stream()
        .filter(target -> names.contains(target.id()) && isEnabled(target))
        .toList();
  }

  /** The enabled targets that an enabled matcher names. */
  public List<Section> targetsInUse() {
    Set<String> names =
        entries(NotificationEntryType.MATCHER).stream()
            .filter(NotificationConfig::isEnabled)
            .flatMap(matcher -> matcher.all("target").stream())
            .collect(Collectors.toSet());
    return targets().stream()
        .filter(target -> names.contains(target.id()) && isEnabled(target))
        .toList();
  }

  /**
   * Why a valid, enabled entry that an administrator has made or changed delivers nothing, unless
   * it names a missing target.
   */
  public Optional<Message> whyIdle(Section entry) {
    if (!isEnabled(entry) || error(entry).isPresent() || origin(entry).equals("builtin")) {
      return Optional.empty();
    }
    if (!entry.type().equals(NotificationEntryType.MATCHER.word())) {
      return targetsInUse().contains(entry)
          ? Optional.empty()
          : Optional.of(Message.of("notification.idle.unused", "is used by no enabled matcher"));
    }
    NotificationMatcher matcher = NotificationMatcher.of(entry);
    if (matcher.targets().stream()
        .allMatch(name -> target(name).filter(target -> !isEnabled(target)).isPresent())) {
      return Optional.of(Message.of("notification.idle.no-target", "has no enabled target"));
    }
    return matcher.canMatch()
        ? Optional.empty()
        : Optional.of(
            Message.of("notification.idle.never", "has rules that no notification can meet"));
  }

  private static boolean isEnabled(Section entry) {
    return !Flag.isOn(entry.get("disable").orElse("0"));
  }

  /** Why a section cannot be used; empty if it is valid. */
  public static Optional<Message> error(Section entry) {
    try {
      EntryCheck.require(
          NotificationEntryType.of(entry)
              .orElseThrow(() ->
                  new InvalidInput(
                      Message.of("notification.unsupported-type", "its type is not supported"))),
          entry);
      return Optional.empty();
    } catch (InvalidInput invalid) {
      return Optional.of(ErrorText.message(invalid));
    }
  }

  /** The lines and sections that have no effect. */
  public List<FileNotice> notices() {
    List<FileNotice> notices = new ArrayList<>();
    // The reader of section files reports every repeated key, but here that is how lists are
    // written.
    file.problems().stream()
        .filter(problem -> !isRepeatedListKey(problem))
        .forEach(problem -> notices.add(problem.in(FILE)));
    for (Section entry : file.sections()) {
      Message subject = NamedObject.label(Message.verbatim(entry.type()), entry.id());
      error(entry)
          .ifPresent(why ->
              notices.add(
                  entry.notice(
                      FILE,
                      Message.of(
                          "notification.notice.unused",
                          "{entry} is not used: {reason}",
                          subject,
                          why))));
      unknownKeys(entry)
          .forEach(key -> notices.add(entry.notice(FILE, unknownOption(subject, key))));
    }
    return notices;
  }

  /** What has no effect in this text of {@link #PRIVATE_FILE}, without quoting it. */
  public List<FileNotice> privateNotices(String text) {
    SectionConfig secrets = SectionConfig.parse(text);
    List<FileNotice> notices = new ArrayList<>();

    secrets.problems().stream()
        .filter(problem -> !problem.repeats(NotificationEntryType.WEBHOOK.privateKey()))
        .forEach(problem -> notices.add(problem.unquoted().in(PRIVATE_FILE)));
    for (Section entry : secrets.sections()) {
      Optional<NotificationEntryType> type = target(entry.id()).flatMap(NotificationEntryType::of);
      if (type.isPresent()) {
        notices.addAll(
            KnownOptions.of(type.get().privateKey()).discreetNotices(PRIVATE_FILE, entry));
      } else {
        notices.add(
            entry.notice(
                PRIVATE_FILE,
                Message.of(
                    "notification.notice.no-target",
                    "this section has no effect: {file} has no such target",
                    FILE)));
      }
    }
    return notices;
  }

  private static boolean isRepeatedListKey(LineNotice problem) {
    return Stream.of(NotificationEntryType.values())
        .flatMap(type -> type.listKeys().stream())
        .anyMatch(problem::repeats);
  }

  private static List<String> unknownKeys(Section entry) {
    return NotificationEntryType.of(entry).stream()
        .flatMap(type ->
            entry.properties().keySet().stream()
                .filter(key ->
                    !type.singleKeys().contains(key)
                        && !type.listKeys().contains(key)
                        && !key.equals("origin")))
        .toList();
  }

  private static Message unknownOption(Message entry, String key) {
    Message ignored =
        Message.of(
            "notification.notice.option",
            "{entry}: option '{key}' has no effect",
            entry,
            Quoted.of(key));
    return key.startsWith("match")
        ? Message.of(
            "notification.notice.rule", "{ignored}, so the matcher may select all events", ignored)
        : ignored;
  }
}
