package org.quorate.health.settings;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.quorate.health.Words;
import org.quorate.model.Message;
import org.quorate.tree.reference.NamedObject;

/**
 * What a {@link SettingsAudit} has found.
 *
 * @param unreadable the files that were not checked; nor were the references to what they define
 */
public record AuditResult(List<IneffectiveSetting> settings, List<String> unreadable) {
  /** More warnings about one change would not be read. */
  private static final int WARNINGS_MAX = 8;

  /** Those for the notices and the health check. */
  public List<IneffectiveSetting> lasting() {
    return settings.stream().filter(IneffectiveSetting::lasting).toList();
  }

  /**
   * Describes the settings that have lost their effect, or were made or enabled, since an earlier
   * audit.
   */
  public List<Message> warningsSince(AuditResult before, Predicate<IneffectiveSetting> shown) {
    Set<String> known = texts(before.settings);
    Set<String> knownLasting = texts(before.lasting());
    Map<NamedObject, Set<Message>> places = new LinkedHashMap<>();
    List<Message> warnings = new ArrayList<>();
    for (IneffectiveSetting setting : settings) {
      if (!(setting.lasting() ? knownLasting : known).contains(setting.text())
          && shown.test(setting)) {
        setting
            .missing()
            .ifPresentOrElse(
                object ->
                    places.computeIfAbsent(object, _ -> new LinkedHashSet<>()).add(setting.place()),
                () -> warnings.add(setting.message()));
      }
    }
    places.forEach((object, where) ->
        warnings.add(
            where.size() == 1
                ? Message.of(
                    "reference.missing",
                    "{object} does not exist, but is referenced by {places}. Create it, or remove the reference",
                    object.label(),
                    where)
                : Message.of(
                    "reference.missing-several",
                    "{object} does not exist, but is referenced by {places}. Create it, or remove the references: see 'quorate doctor'",
                    object.label(),
                    Words.listed(where))));
    if (warnings.size() > WARNINGS_MAX) {
      warnings.subList(WARNINGS_MAX - 1, warnings.size()).clear();
      warnings.add(
          Message.of(
              "reference.more",
              "more settings have no effect: see 'pvesh get /cluster/quorate/notices'"));
    }
    return warnings;
  }

  private static Set<String> texts(List<IneffectiveSetting> settings) {
    return settings.stream().map(IneffectiveSetting::text).collect(Collectors.toSet());
  }
}
