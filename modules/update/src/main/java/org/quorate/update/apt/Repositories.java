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
import org.quorate.model.Message;
import org.quorate.model.Quoted;
import org.quorate.model.Refused;
import org.quorate.model.Secret;
import org.quorate.model.config.FileText;
import org.quorate.model.config.Flag;
import org.quorate.model.io.DurableFile;
import org.quorate.model.io.ReadLimit;
import org.quorate.tree.TextDigest;
import org.quorate.update.apt.AptRepositories.AptFile;
import org.quorate.update.apt.AptRepositories.AptOption;
import org.quorate.update.apt.AptRepositories.AptRepository;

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

  /**
   * The answer of {@code GET /nodes/{node}/apt/repositories}. Credentials in URLs are masked.
   *
   * @param withPaths whether the URLs' paths are shown, in which some vendors put a customer's
   *     token
   */
  public AptRepositories data(boolean withPaths) throws IOException {
    SortedMap<Path, String> files = files();
    List<AptFile> rows = new ArrayList<>();
    files.forEach((path, text) ->
        rows.add(
            new AptFile(
                path.toString(),
                isDeb822(path) ? "sources" : "list",
                isDeb822(path)
                    ? Stanzas.parse(text).stream().map(one -> stanza(one, withPaths)).toList()
                    : text.lines()
                        .map(ONE_LINE::matcher)
                        .filter(Matcher::matches)
                        .map(one -> line(one, withPaths))
                        .toList())));
    return new AptRepositories(
        TextDigest.of(files.toString()), rows, List.of(), List.of(), List.of());
  }

  private static List<String> words(@Nullable String text) {
    return text == null || text.isBlank()
        ? List.of()
        : List.of(text.strip().replaceAll("://[^/\\s]*@", "://" + Secret.MASK + "@").split("\\s+"));
  }

  private static List<String> uris(@Nullable String text, boolean withPaths) {
    return words(text).stream()
        .map(uri -> withPaths ? uri : uri.replaceFirst("(://[^/?]+[/?]).+", "$1" + Secret.MASK))
        .toList();
  }

  private static AptRepository line(Matcher line, boolean withPaths) {
    return new AptRepository(
        "list",
        line.group(1) == null,
        words(line.group(2)),
        uris(line.group(4), withPaths),
        words(line.group(5)),
        words(line.group(6)),
        words(line.group(3)).stream()
            .map(option -> option.split("=", 2))
            .map(pair -> new AptOption(pair[0], List.of(pair[pair.length - 1].split(","))))
            .toList());
  }

  private static AptRepository stanza(Map<String, String> fields, boolean withPaths) {
    return new AptRepository(
        "sources",
        !Flag.isOff(fields.getOrDefault("Enabled", "yes")),
        words(fields.get("Types")),
        uris(fields.get("URIs"), withPaths),
        words(fields.get("Suites")),
        words(fields.get("Components")),
        fields.entrySet().stream()
            .filter(field -> !MAIN_FIELDS.contains(field.getKey().toLowerCase(Locale.ROOT)))
            .map(field -> new AptOption(field.getKey(), words(field.getValue())))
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
            .orElseThrow(() ->
                Refused.parameter(
                    "path",
                    Message.of(
                        "apt.unknown-file",
                        "'{file}' is not a repository file of this node",
                        Quoted.of(file))));
    List<String> parts =
        new ArrayList<>(
            List.of(
                files
                    .getOrDefault(path, "")
                    .split(isDeb822(path) ? "(?<=\\n[ \\t\\r]{0,80}\\n)" : "(?<=\\n)")));
    int at =
        IntStream.range(0, parts.size())
            .filter(i ->
                isDeb822(path)
                    ? !Stanzas.parse(parts.get(i)).isEmpty()
                    : ONE_LINE.matcher(parts.get(i).stripTrailing()).matches())
            .skip(index)
            .findFirst()
            .orElseThrow(() ->
                Refused.parameter(
                    "index",
                    Message.of(
                        "apt.unknown-repository", "the file has no repository with this index")));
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
