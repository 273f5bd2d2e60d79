package org.quorate.clusterfs.client.pmxcfs;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;
import org.quorate.clusterfs.client.ClusterNode;
import org.quorate.model.InvalidInput;
import org.quorate.model.io.ErrorText;
import org.quorate.model.io.ReadLimit;

/**
 * Detects changed files by polling. {@code .version} counts the changes of most files, so only that
 * small file is read for them; the contents of the others are compared. Not thread-safe.
 */
final class FilePoller {
  /** Changed paths; the empty one means that any file may have. */
  record Seen(Members members, List<String> changed, LastActiveNodes lastActed) {}

  private static final String COROSYNC = "corosync.conf";

  /** A file's line in {@code .version}; a key with a dot or a slash is a path. */
  private static final Pattern COUNT = Pattern.compile("\"([^\"]+)\"\\s*:\\s*(\\d+)");

  private static final String STARTED = "starttime";
  private static final String GUESTS = "vmlist";

  private final Path etcPve;
  private final List<String> watched;

  /** Each file's fingerprint at the last poll. */
  private Map<String, Long> before = Map.of();

  /** As last read, so that the text is parsed only when it has changed. */
  private String membersText = "";

  private @Nullable Members members;
  private String versionText = "";
  private Map<String, Long> counted = Map.of();
  private String corosyncConf = "";

  FilePoller(Path etcPve, List<String> watched) {
    this.etcPve = etcPve;
    this.watched = watched;
  }

  /**
   * Polls once.
   *
   * @throws IOException if the file system does not respond
   */
  Seen look() throws IOException {
    Members here = members();
    String version = text(".version");
    if (!version.equals(versionText)) {
      counted = counts(version);
      versionText = version;
    }
    Map<String, Long> now = new HashMap<>(counted);
    for (String pattern : watched) {
      for (String path : paths(pattern, here)) {
        now.put(path, state(etcPve.resolve(path)));
      }
    }
    if (before.isEmpty() || !Objects.equals(before.get(COROSYNC), now.get(COROSYNC))) {
      corosyncConf = textIfAny(COROSYNC);
    }
    boolean device = corosyncConf.contains("device");
    LastActiveNodes lastActed =
        device
            ? LastActiveNodes.of(corosyncConf, textIfAny(LastActiveNodes.PATH))
            : LastActiveNodes.NO_DEVICE;
    List<String> changed = changed(before, now);
    before = now;
    return new Seen(here, changed, lastActed);
  }

  private Members members() throws IOException {
    String text = text(".members");
    Members known = members;
    if (known != null && text.equals(membersText)) {
      return known;
    }
    try {
      Members fresh = Members.parse(text);
      membersText = text;
      members = fresh;
      return fresh;
    } catch (InvalidInput broken) {
      throw new IOException(ErrorText.describe(broken), broken);
    }
  }

  private String textIfAny(String name) throws IOException {
    return Files.exists(etcPve.resolve(name)) ? text(name) : "";
  }

  private String text(String name) throws IOException {
    return new String(ReadLimit.DEFAULT.readBytes(etcPve.resolve(name)), StandardCharsets.UTF_8);
  }

  static Map<String, Long> counts(String version) {
    Map<String, Long> counts = new HashMap<>();
    int values = version.indexOf("\"kvstore\"");
    Matcher line = COUNT.matcher(values < 0 ? version : version.substring(0, values));
    while (line.find()) {
      counts.put(line.group(1), Long.parseLong(line.group(2)));
    }
    return counts;
  }

  private static List<String> paths(String pattern, Members members) {
    return pattern.contains("*")
        ? members.nodes().stream()
            .map(ClusterNode::name)
            .map(node -> pattern.replace("*", node.value()))
            .toList()
        : List.of(pattern);
  }

  /**
   * A file's fingerprint. For a directory only its existence counts, since a lock is refreshed
   * constantly. Existence is checked first, because most of these files never exist and an
   * exception costs more.
   */
  private static long state(Path file) throws IOException {
    if (!Files.exists(file)) {
      return 0;
    }
    if (Files.isDirectory(file)) {
      return 1;
    }
    try {
      CRC32 sum = new CRC32();
      byte[] bytes = ReadLimit.DEFAULT.readBytes(file);
      sum.update(bytes);
      return ((long) bytes.length + 2) << 32 | sum.getValue();
    } catch (NoSuchFileException none) {
      return 0;
    }
  }

  static List<String> changed(Map<String, Long> before, Map<String, Long> now) {
    if (before.isEmpty()) {
      return List.of();
    }
    List<String> changed = new ArrayList<>();
    now.forEach((path, state) -> {
      if (!state.equals(before.get(path)) && !path.equals("clinfo")) {
        changed.add(path.equals(STARTED) || path.equals(GUESTS) ? "" : path);
      }
    });
    return changed.contains("") ? List.of("") : changed;
  }
}
