package org.quorate.backup.job;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.quorate.model.Message;
import org.quorate.model.Quoted;
import org.quorate.model.config.Flag;

/**
 * An option of vzdump(1) that is accepted but has no effect.
 *
 * @param important whether somebody may rely on it, so that it deserves a warning
 */
public record IgnoredOption(String name, Message reason, boolean important) {
  /** The options that have an effect, or only describe a job. */
  private static final Set<String> EFFECTIVE =
      Set.of(
          "all",
          "archive-format",
          "boot-test",
          "bwlimit",
          "cluster-config",
          "comment",
          "compress",
          "dow",
          "dumpdir",
          "enabled",
          "exclude",
          "full-read",
          "job-id",
          "lockwait",
          "mailnotification",
          "mailto",
          "maxfiles",
          "mode",
          "node",
          "notes-template",
          "notification-mode",
          "pool",
          "protected",
          "prune-backups",
          "remove",
          "repeat-missed",
          "schedule",
          "script",
          "starttime",
          "stdout",
          "stop",
          "stopwait",
          "storage",
          "vmid");

  /** Another value of these options must not prevent a backup; the default applies. */
  private static final Map<String, List<String>> CHOICES =
      Map.of(
          "mailnotification", List.of("always", "failure"),
          "mode", List.of("snapshot", "suspend", "stop"),
          "notification-mode", List.of("auto", "legacy-sendmail", "notification-system"));

  /** Those among the given options, sorted by name. */
  static List<IgnoredOption> among(Map<String, String> options) {
    List<IgnoredOption> ignored = new ArrayList<>();
    new TreeMap<>(options)
        .forEach((name, value) -> {
          List<String> choices = CHOICES.getOrDefault(name, List.of(value));
          if (!EFFECTIVE.contains(name)) {
            ignored.add(of(name));
          } else if (name.equals("lockwait") && !BackupRequest.isNumber(value)) {
            ignored.add(
                new IgnoredOption(
                    name,
                    Message.of("backup.option.minutes", "it must be a number of minutes"),
                    true));
          } else if (isOverruled(name, options)) {
            ignored.add(
                new IgnoredOption(
                    name,
                    Message.of(
                        "backup.option.selection",
                        "only one of 'vmid', 'pool' and 'all' selects the guests, in this order"),
                    true));
          } else if (!choices.contains(value)) {
            ignored.add(
                new IgnoredOption(
                    name,
                    Message.of("backup.option.choices", "it must be one of {choices}", choices),
                    true));
          }
        });
    return ignored;
  }

  /** Whether it selects guests, and a narrower selection is given too. */
  static boolean isOverruled(String name, Map<String, String> options) {
    boolean named = !options.getOrDefault("vmid", "").isBlank();
    boolean pool = !options.getOrDefault("pool", "").isBlank();
    return (name.equals("pool") && pool && named)
        || (name.equals("all") && Flag.isOn(options.getOrDefault(name, "")) && (named || pool));
  }

  /**
   * Those among the options of a file that have no effect on any guest. An option that is switched
   * off asks for nothing, and a job is always quiet.
   */
  static List<IgnoredOption> noticed(Map<String, String> options) {
    return among(options).stream()
        .filter(option ->
            option.important()
                || (option.forFiles().isPresent()
                    && !option.name().equals("quiet")
                    && !isOff(options.getOrDefault(option.name(), ""))))
        .map(option -> option.name().startsWith("pbs-") ? option.forFiles().orElse(option) : option)
        .toList();
  }

  /** Also a property string such as {@code enabled=0,storage=local}. */
  private static boolean isOff(String value) {
    return Stream.of(value.split(","))
        .anyMatch(part -> Flag.isOff(part.replaceFirst("^enabled=", "")));
  }

  public static IgnoredOption of(String name) {
    return switch (name) {
      case "notification-policy", "notification-target" ->
          new IgnoredOption(
              name,
              Message.of("backup.option.matchers", "use the matchers in notifications.cfg instead"),
              true);
      case "fleecing" ->
          new IgnoredOption(
              name,
              Message.of(
                  "backup.option.fleecing",
                  "fleecing is always used, and needs no storage of its own"),
              false);
      case "tmpdir" ->
          new IgnoredOption(
              name,
              Message.of(
                  "backup.option.temporary-data",
                  "temporary data is always kept on the backup's storage"),
              false);
      case "exclude-path", "stdexcludes", "pbs-change-detection-mode" ->
          new IgnoredOption(
              name,
              Message.of("backup.option.containers-only", "it applies only to containers"),
              false);
      case "ionice", "performance", "pigz", "zstd" ->
          new IgnoredOption(
              name,
              Message.of(
                  "backup.option.qemu-copies", "QEMU copies and compresses the disks; use bwlimit"),
              false);
      case "quiet" ->
          new IgnoredOption(
              name, Message.of("backup.option.full-log", "the task log is always complete"), false);
      default ->
          new IgnoredOption(
              name, Message.of("backup.option.unsupported", "Quorate does not support it"), true);
    };
  }

  /** This option in a backup of a container's files; empty if it has an effect there. */
  Optional<IgnoredOption> forFiles() {
    return switch (name) {
      case "exclude-path", "stdexcludes", "tmpdir" -> Optional.empty();
      case "pbs-change-detection-mode" ->
          Optional.of(
              new IgnoredOption(
                  name,
                  Message.of(
                      "backup.option.backup-server", "Proxmox Backup Server is not supported"),
                  false));
      case "fleecing" ->
          Optional.of(
              new IgnoredOption(
                  name, Message.of("backup.option.vms-only", "it applies only to VMs"), false));
      case "ionice", "performance", "pigz", "zstd" ->
          Optional.of(
              new IgnoredOption(
                  name,
                  Message.of("backup.option.bwlimit", "use bwlimit to limit the load"),
                  false));
      default -> Optional.of(this);
    };
  }

  String text() {
    return message().text();
  }

  Message message() {
    return Message.of(
        "backup.option.ignored",
        "option '{name}' has no effect: {reason}",
        Quoted.of(name),
        reason);
  }
}
