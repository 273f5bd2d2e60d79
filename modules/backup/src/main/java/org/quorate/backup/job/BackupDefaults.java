package org.quorate.backup.job;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.config.FileNotice;
import org.quorate.model.config.FileText;
import org.quorate.model.io.ErrorText;
import org.quorate.model.io.ReadLimit;

/**
 * A node's defaults for backups, from lines {@code OPTION: value} in /etc/vzdump.conf (vzdump(1)).
 * A line that cannot be used is skipped with a warning, so that it stops no backup.
 *
 * @param warnings one for each such line
 * @param notices one for each line without effect, with the file's absolute path
 */
public record BackupDefaults(
    Map<String, String> options, List<String> warnings, List<FileNotice> notices) {
  public static final BackupDefaults NONE = new BackupDefaults(Map.of(), List.of(), List.of());

  /** The guest selection and the settings of a job are never taken from the defaults. */
  static final Set<String> NOT_DEFAULTS =
      Set.of(
          "all",
          "cluster-config",
          "comment",
          "dow",
          "enabled",
          "exclude",
          "node",
          "pool",
          "schedule",
          "starttime",
          "stdout",
          "stop",
          "vmid");

  private static final Set<String> TARGET = Set.of("dumpdir", "storage");

  private static final Pattern WORD = Pattern.compile("\"[^\"]*+\"|'[^']*+'|\\S++");

  /** Reads the defaults again for each backup. */
  @FunctionalInterface
  public interface Source {
    BackupDefaults read() throws IOException;
  }

  /** The file need not exist. */
  public static Source in(Path file) {
    return () -> {
      try {
        return parse(file.toString(), FileText.of(ReadLimit.DEFAULT.readBytes(file)).text());
      } catch (NoSuchFileException absent) {
        return NONE;
      }
    };
  }

  /**
   * Reads any text.
   *
   * @param file its name in warnings and notices
   */
  public static BackupDefaults parse(String file, String text) {
    Map<String, String> options = new HashMap<>();
    Map<String, Integer> origins = new HashMap<>();
    List<FileNotice> skipped = new ArrayList<>();
    List<String> lines = text.lines().map(String::strip).toList();
    for (int number = 1; number <= lines.size(); number++) {
      String line = lines.get(number - 1);
      if (line.isEmpty() || line.startsWith("#")) {
        continue;
      }
      String[] parts = line.split("\\s*:\\s*", 2);
      try {
        requireUsable(parts);
        if (parts[0].equals(BackupRequest.EXCLUDE_PATH)) {
          options.merge(parts[0], patterns(parts[1]), (earlier, more) -> earlier + "\0" + more);
          continue;
        }
        options.put(parts[0], parts[1]);
        Integer earlier = origins.put(parts[0], number);
        if (earlier != null) {
          skipped.add(
              new FileNotice(
                  file,
                  earlier,
                  Message.of(
                      "backup.defaults.repeated", "line {line} sets the option again", number)));
        }
      } catch (InvalidInput unusable) {
        skipped.add(new FileNotice(file, number, ErrorText.message(unusable)));
        if (BackupRequest.RETENTION.contains(parts[0])) {
          // The storage's rules could remove backups that this line was meant to keep.
          options.put("prune-backups", "keep-all=1");
        }
      }
    }
    Map.of("dumpdir", "storage", "maxfiles", "prune-backups")
        .forEach((weaker, stronger) -> {
          if (options.containsKey(stronger) && options.remove(weaker) != null) {
            int line = origins.getOrDefault(weaker, 0);
            skipped.add(
                new FileNotice(
                    file,
                    line,
                    Message.of(
                        "backup.defaults.overridden", "'{option}' takes precedence", stronger)));
          }
        });
    skipped.sort(Comparator.comparingInt(FileNotice::line));

    List<String> warnings = new ArrayList<>();
    List<FileNotice> notices = new ArrayList<>();
    for (FileNotice one : skipped) {
      warnings.add(file + " line " + one.line() + " has no effect: " + one.reason());
      notices.add(
          new FileNotice(
              file,
              one.line(),
              Message.of(
                  "backup.defaults.ignored", "this line has no effect: {reason}", one.message())));
    }
    for (IgnoredOption option : IgnoredOption.noticed(options)) {
      notices.add(new FileNotice(file, origins.getOrDefault(option.name(), 0), option.message()));
    }
    return new BackupDefaults(Map.copyOf(options), List.copyOf(warnings), List.copyOf(notices));
  }

  /** One line can have several patterns, separated by blanks and optionally quoted. */
  private static String patterns(String line) {
    return WORD.matcher(line)
        .results()
        .map(word -> word.group().replaceFirst("^([\"'])(.*)\\1$", "$2"))
        .collect(Collectors.joining("\0"));
  }

  private static void requireUsable(String[] parts) {
    if (parts.length < 2) {
      throw new InvalidInput(Message.of("backup.defaults.syntax", "expected 'OPTION: value'"));
    }
    if (NOT_DEFAULTS.contains(parts[0])) {
      throw new InvalidInput(
          Message.of(
              "backup.defaults.unsupported", "'{option}' is not supported as a default", parts[0]));
    }
    var valid = BackupRequest.of(Map.of("all", "1", parts[0], parts[1]));
  }

  /** The options of a call or a job, completed by the defaults. */
  Map<String, String> under(Map<String, String> given) {
    Map<String, String> all = new HashMap<>(options);
    if (BackupRequest.RETENTION.stream().anyMatch(given::containsKey)) {
      all.keySet().removeAll(BackupRequest.RETENTION);
    }
    if (TARGET.stream().anyMatch(key -> !given.getOrDefault(key, "").isBlank())) {
      all.keySet().removeAll(TARGET);
    }
    all.putAll(given);
    return all;
  }
}
