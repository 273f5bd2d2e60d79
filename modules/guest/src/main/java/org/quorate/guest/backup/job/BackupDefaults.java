package org.quorate.guest.backup.job;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.quorate.model.InvalidInput;
import org.quorate.model.config.FileText;
import org.quorate.model.io.ReadLimit;

/**
 * A node's defaults for backups, from lines {@code OPTION: value} in /etc/vzdump.conf (vzdump(1)).
 * A line that cannot be used is skipped with a warning, so that it stops no backup.
 *
 * @param warnings one for each such line
 */
public record BackupDefaults(Map<String, String> options, List<String> warnings) {
  public static final BackupDefaults NONE = new BackupDefaults(Map.of(), List.of());

  /** The guest selection and the target directory are never taken from the defaults. */
  private static final Set<String> NOT_DEFAULTS =
      Set.of("all", "dumpdir", "exclude", "node", "pool", "stdout", "vmid");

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

  private static BackupDefaults parse(String file, String text) {
    Map<String, String> options = new HashMap<>();
    List<String> warnings = new ArrayList<>();
    List<String> lines = text.lines().map(String::strip).toList();
    for (int i = 0; i < lines.size(); i++) {
      if (lines.get(i).isEmpty() || lines.get(i).startsWith("#")) {
        continue;
      }
      String[] parts = lines.get(i).split("\\s*:\\s*", 2);
      try {
        requireUsable(parts);
        if (parts[0].equals(BackupRequest.EXCLUDE_PATH)) {
          options.merge(parts[0], patterns(parts[1]), (earlier, more) -> earlier + "\0" + more);
        } else {
          options.put(parts[0], parts[1]);
        }
      } catch (InvalidInput unusable) {
        warnings.add(file + " line " + (i + 1) + " has no effect: " + unusable.getMessage());
        if (BackupRequest.RETENTION.contains(parts[0])) {
          // The storage's rules could remove backups that this line was meant to keep.
          options.put("prune-backups", "keep-all=1");
        }
      }
    }
    return new BackupDefaults(Map.copyOf(options), List.copyOf(warnings));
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
      throw new InvalidInput("expected 'OPTION: value'");
    }
    if (NOT_DEFAULTS.contains(parts[0])) {
      throw new InvalidInput("'" + parts[0] + "' is not supported as a default");
    }
    var valid = BackupRequest.of(Map.of("all", "1", parts[0], parts[1]));
  }

  /** The options of a call or a job, completed by the defaults. */
  Map<String, String> under(Map<String, String> given) {
    Map<String, String> all = new HashMap<>(options);
    if (BackupRequest.RETENTION.stream().anyMatch(given::containsKey)) {
      all.keySet().removeAll(BackupRequest.RETENTION);
    }
    all.putAll(given);
    return all;
  }
}
