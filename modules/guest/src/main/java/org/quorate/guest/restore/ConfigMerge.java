package org.quorate.guest.restore;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Combines a guest's saved options with its present disks. A restore does not take the disks back
 * in time, so the lines that describe them must not go back either.
 */
final class ConfigMerge {
  /** These belong to an operation, or to memory that no longer matches the disks. */
  private static final List<String> RUN_TIME =
      List.of(
          "lock",
          "vmstate",
          "runningmachine",
          "runningcpu",
          "running-without-vhost",
          "running-nets-host-mtu");

  /** These describe the content of the disks. */
  private static final List<String> OF_DISKS =
      List.of("parent", "template", "unprivileged", "vmgenid");

  private static final Pattern SIZE = Pattern.compile(",size=[^,]*");

  private ConfigMerge() {}

  static ConfigLines withoutRunTime(ConfigLines saved, List<String> notes) {
    saved
        .get("vmstate")
        .ifPresent(volume ->
            notes.add("it was hibernated; the saved memory '" + volume + "' is not used"));
    ConfigLines result = saved;
    for (String key : RUN_TIME) {
      result = result.with(key, Optional.empty());
    }
    return result.withSections(
        result.sections().stream()
            .filter(line -> !line.matches("lock:.*|snapstate: *rollback *"))
            .toList());
  }

  /**
   * @param attachable whether a saved disk exists and belongs to no other guest
   */
  static ConfigLines keepingDisks(
      ConfigLines saved, ConfigLines present, Predicate<String> attachable, List<String> notes) {
    SortedSet<String> keys = new TreeSet<>(saved.options().keySet());
    keys.addAll(present.options().keySet());
    ConfigLines result = saved;
    List<String> kept = new ArrayList<>();
    for (String key : keys) {
      Optional<String> value = value(key, saved, present, attachable);
      if (!value.equals(saved.get(key))) {
        result = result.with(key, value);
        kept.add(key);
      }
    }
    if (!result.attached().keySet().containsAll(saved.attached().keySet())
        && !saved.get("boot").equals(present.get("boot"))) {
      result = result.with("boot", present.get("boot"));
      kept.add("boot");
    }
    if (!saved.sections().equals(present.sections())) {
      kept.add("snapshots and pending changes");
    }
    if (!kept.isEmpty()) {
      notes.add(
          "its disks or snapshots have changed, so these stay as they are: "
              + String.join(", ", kept)
              + ". --force takes them from the copy");
    }
    return result.withSections(present.sections());
  }

  private static Optional<String> value(
      String key, ConfigLines saved, ConfigLines present, Predicate<String> attachable) {
    Optional<String> then = saved.disk(key);
    Optional<String> now = present.disk(key);
    if (now.isPresent() && now.equals(then)) {
      Matcher size = SIZE.matcher(present.get(key).orElse(""));
      String replacement = size.find() ? Matcher.quoteReplacement(size.group()) : "$0";
      return saved.get(key).map(value -> SIZE.matcher(value).replaceFirst(replacement));
    }
    boolean stays =
        now.isPresent()
            || OF_DISKS.contains(key)
            || then.filter(disk -> present.named().contains(disk) || !attachable.test(disk))
                .isPresent();
    return stays ? present.get(key) : saved.get(key);
  }
}
