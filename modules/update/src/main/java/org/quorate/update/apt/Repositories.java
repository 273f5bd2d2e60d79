package org.quorate.update.apt;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.quorate.model.Quoted;
import org.quorate.model.Refused;
import org.quorate.model.Secret;
import org.quorate.model.config.FileText;
import org.quorate.model.config.Flag;
import org.quorate.model.io.DurableFile;
import org.quorate.model.io.ReadLimit;
import org.quorate.model.tree.TextDigest;

/**
 * The repositories of sources.list(5), in both of its formats.
 *
 * @param directory normally {@code /etc/apt}
 */
public record Repositories(Path directory) {
  private static final Pattern ONE_LINE =
      Pattern.compile(
          "\\s*(#\\s*)?(deb|deb-src)\\s+(?:\\[([^]]*)]\\s+)?([a-z][a-z0-9+.-]*:\\S+)\\s+(\\S+)([^#]*)(?:#\\s*(.*))?");
  private static final Set<String> MAIN_FIELDS =
      Set.of("types", "uris", "suites", "components", "enabled");

  private SortedMap<Path, String> files() throws IOException {
    List<Path> paths = new ArrayList<>(List.of(directory.resolve("sources.list")));
    if (Files.isDirectory(directory.resolve("sources.list.d"))) {
      try (DirectoryStream<Path> more =
          Files.newDirectoryStream(directory.resolve("sources.list.d"), "*.{list,sources}")) {
        more.forEach(paths::add);
      }
    }
    SortedMap<Path, String> files = new TreeMap<>();
    for (Path path : paths) {
      if (Files.isRegularFile(path)) {
        files.put(path, FileText.of(ReadLimit.DEFAULT.readBytes(path)).text());
      }
    }
    return files;
  }

  private static boolean isDeb822(Path path) {
    return path.toString().endsWith(".sources");
  }

  /** The answer of {@code GET /nodes/{node}/apt/repositories}. Credentials in URLs are masked. */
  public Map<String, Object> data() throws IOException {
    SortedMap<Path, String> files = files();
    List<Map<String, Object>> rows = new ArrayList<>();
    files.forEach(
        (path, text) ->
            rows.add(
                Map.of(
                    "path",
                    path.toString(),
                    "file-type",
                    isDeb822(path) ? "sources" : "list",
                    "repositories",
                    isDeb822(path)
                        ? Stanzas.parse(text).stream().map(Repositories::stanza).toList()
                        : text.lines()
                            .map(ONE_LINE::matcher)
                            .filter(Matcher::matches)
                            .map(Repositories::line)
                            .toList())));
    return Map.of(
        "digest",
        TextDigest.of(files.toString()),
        "files",
        rows,
        "errors",
        List.of(),
        "infos",
        List.of(),
        "standard-repos",
        List.of());
  }

  private static List<String> words(@Nullable String text) {
    return text == null || text.isBlank()
        ? List.of()
        : List.of(text.strip().replaceAll("://[^/\\s]*@", "://" + Secret.MASK + "@").split("\\s+"));
  }

  private static Map<String, Object> line(Matcher line) {
    return Map.of(
        "FileType",
        "list",
        "Enabled",
        line.group(1) == null ? 1 : 0,
        "Types",
        words(line.group(2)),
        "URIs",
        words(line.group(4)),
        "Suites",
        words(line.group(5)),
        "Components",
        words(line.group(6)),
        "Options",
        words(line.group(3)).stream()
            .map(option -> option.split("=", 2))
            .map(
                pair -> Map.of("Key", pair[0], "Values", List.of(pair[pair.length - 1].split(","))))
            .toList());
  }

  private static Map<String, Object> stanza(Map<String, String> fields) {
    return Map.of(
        "FileType",
        "sources",
        "Enabled",
        Flag.isOff(fields.getOrDefault("Enabled", "yes")) ? 0 : 1,
        "Types",
        words(fields.get("Types")),
        "URIs",
        words(fields.get("URIs")),
        "Suites",
        words(fields.get("Suites")),
        "Components",
        words(fields.get("Components")),
        "Options",
        fields.entrySet().stream()
            .filter(field -> !MAIN_FIELDS.contains(field.getKey().toLowerCase(Locale.ROOT)))
            .map(field -> Map.of("Key", field.getKey(), "Values", words(field.getValue())))
            .toList());
  }

  /** Enables or disables the repository at an index of a file, and keeps the rest of the file. */
  public void enable(String file, int index, boolean enabled, Optional<String> digest)
      throws IOException {
    SortedMap<Path, String> files = files();
    TextDigest.require(digest, files.toString());
    Path path =
        files.keySet().stream()
            .filter(known -> known.toString().equals(file))
            .findFirst()
            .orElseThrow(
                () ->
                    Refused.parameter(
                        "path", "'" + Quoted.of(file) + "' is not a repository file of this node"));
    List<String> parts =
        new ArrayList<>(
            List.of(
                files
                    .getOrDefault(path, "")
                    .split(isDeb822(path) ? "(?<=\\n[ \\t\\r]{0,80}\\n)" : "(?<=\\n)")));
    int at =
        IntStream.range(0, parts.size())
            .filter(
                i ->
                    isDeb822(path)
                        ? !Stanzas.parse(parts.get(i)).isEmpty()
                        : ONE_LINE.matcher(parts.get(i).stripTrailing()).matches())
            .skip(index)
            .findFirst()
            .orElseThrow(
                () -> Refused.parameter("index", "the file has no repository with this index"));
    String part = parts.get(at);
    parts.set(
        at,
        isDeb822(path)
            ? part.replaceAll("(?im)^Enabled:.*\\R?", "")
                .replaceFirst("(?m)^(?=[A-Za-z])", enabled ? "" : "Enabled: no\n")
            : part.replaceFirst("^\\s*(#\\s*)?", enabled ? "" : "# "));
    Path real = path.toRealPath();
    DurableFile.write(
        real,
        FileText.of(ReadLimit.DEFAULT.readBytes(real)).bytes(String.join("", parts)),
        Files.getPosixFilePermissions(real));
  }
}
