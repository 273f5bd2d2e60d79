package org.quorate.notifications.match;

import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;
import org.quorate.model.config.Section;
import org.quorate.notifications.EventType;
import org.quorate.notifications.Notification;
import org.quorate.notifications.Severity;

/** A {@code matcher} section: its rules, and the targets of the notifications that meet them. */
public record NotificationMatcher(
    List<String> targets,
    List<Set<Severity>> severities,
    List<FieldRule> fields,
    List<CalendarRule> calendars,
    boolean any,
    boolean inverted) {

  /**
   * @throws InvalidInput if a rule is invalid
   */
  public static NotificationMatcher of(Section section) {
    String mode = section.get("mode").orElse("all");
    if (!Set.of("all", "any").contains(mode)) {
      throw new InvalidInput(
          Message.of(
              "notification.invalid-mode",
              "'{mode}' is not a mode: use all or any",
              Quoted.of(mode)));
    }
    return new NotificationMatcher(
        section.all("target"),
        section.all("match-severity").stream().map(NotificationMatcher::severities).toList(),
        section.all("match-field").stream().map(FieldRule::parse).toList(),
        section.all("match-calendar").stream().map(CalendarRule::parse).toList(),
        mode.equals("any"),
        section.flag("invert-match", false));
  }

  private static Set<Severity> severities(String list) {
    return Stream.of(list.split(",", -1)).map(Severity::parse).collect(Collectors.toSet());
  }

  /** A matcher without rules matches everything. */
  public boolean matches(Notification notification, ZoneId zone) {
    LocalDateTime time = LocalDateTime.ofInstant(Instant.ofEpochSecond(notification.time()), zone);
    List<Boolean> results = new ArrayList<>();
    severities.forEach(rule -> results.add(rule.contains(notification.severity())));
    fields.forEach(rule -> results.add(rule.matches(notification.fields())));
    calendars.forEach(rule -> results.add(rule.matches(time)));
    return selects(results);
  }

  private boolean selects(List<Boolean> results) {
    boolean met = results.isEmpty() || (any ? results.contains(true) : !results.contains(false));
    return met != inverted;
  }

  /**
   * False only if no notification of this type and severity can match, whatever its time and other
   * fields.
   */
  public boolean canMatch(EventType type, Severity severity) {
    boolean favorable = !inverted;
    List<Boolean> results = new ArrayList<>();
    severities.forEach(rule -> results.add(rule.contains(severity)));
    calendars.forEach(_ -> results.add(favorable));
    for (FieldRule rule : fields) {
      results.add(
          rule.field().equals(Notification.TYPE)
              ? rule.matches(Map.of(Notification.TYPE, type.word()))
              : favorable
                  && Notification.FIELDS.contains(rule.field())
                  && (any || !rule.contradicts(fields)));
    }
    return selects(results);
  }

  /** False only if no notification can match. */
  public boolean canMatch() {
    return Stream.of(EventType.values())
        .anyMatch(
            type -> Stream.of(Severity.values()).anyMatch(severity -> canMatch(type, severity)));
  }
}
