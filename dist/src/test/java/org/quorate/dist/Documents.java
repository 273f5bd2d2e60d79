package org.quorate.dist;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.quorate.testing.Checkout;

/** The repository's documents and sources, by their paths from its root. */
final class Documents {
  static final Path ROOT = Checkout.ROOT;

  private static final Pattern COMMENT = Pattern.compile("/\\*.*?\\*/|//[^\\n]*", Pattern.DOTALL);
  private static final Pattern CONCATENATION = Pattern.compile("\"\\s*\\+\\s*\"");
  private static final Pattern WRAPPED_COMMENT = Pattern.compile("\\n *(?:\\*|//) +");
  private static final Pattern DECLARED =
      Pattern.compile("\\b(?:class|record|interface|enum|@interface)\\s+([A-Z]\\w*)");

  /** Files and protocols have earlier versions too, so "version" counts only in some phrases. */
  private static final Pattern UNNAMED_RELEASE =
      Pattern.compile(
          "(?i)\\b(?:(?:earlier|older|old|former|prior|previous) (?:Quorate )?(?:release|build)s?"
              + "|first releases|released versions?|(?:earlier|older) versions? of Quorate"
              + "|(?:node|master|daemon)s? of (?:an )?(?:earlier|older) versions?)\\b");

  /** Java sources by path, and the paths in which a type of a name is declared. */
  record Sources(Map<Path, String> files, Map<String, List<Path>> types) {
    boolean has(String type, String member) {
      return types.getOrDefault(type, List.of()).stream()
          .anyMatch(file -> Pattern.compile("\\b" + member + "\\b").matcher(text(file)).find());
    }

    private String text(Path file) {
      return files.getOrDefault(file, "");
    }
  }

  static final Sources SOURCES = sources();
  private static final Map<Path, String> DOCUMENTS = read(".md");
  private static final Map<Path, String> TEXTS = withComments();

  private Documents() {}

  /** Joins concatenated strings and wrapped comments, so that a phrase is found across lines. */
  static String unwrapped(String source) {
    return WRAPPED_COMMENT.matcher(CONCATENATION.matcher(source).replaceAll("")).replaceAll(" ");
  }

  /** The phrases that refer to a past release of Quorate without its number. */
  static List<String> unnamedReleases(String text) {
    return UNNAMED_RELEASE.matcher(unwrapped(text)).results().map(MatchResult::group).toList();
  }

  /** The documents, and the comments of the sources. */
  static Map<Path, String> texts() {
    return TEXTS;
  }

  private static Map<Path, String> withComments() {
    Map<Path, String> texts = new TreeMap<>(DOCUMENTS);
    SOURCES
        .files()
        .forEach((file, source) -> {
          StringBuilder comments = new StringBuilder();
          Matcher comment = COMMENT.matcher(source);
          while (comment.find()) {
            comments.append(comment.group()).append('\n');
          }
          texts.put(file, comments.toString());
        });
    return texts;
  }

  static Map<Path, String> documents() {
    return DOCUMENTS;
  }

  private static Sources sources() {
    Map<Path, String> files = read(".java");
    Map<String, List<Path>> types = new TreeMap<>();
    files.forEach((file, source) ->
        DECLARED
            .matcher(source)
            .results()
            .forEach(
                type -> types.computeIfAbsent(type.group(1), any -> new ArrayList<>()).add(file)));
    return new Sources(files, types);
  }

  private static Map<Path, String> read(String ending) {
    Map<Path, String> texts = new TreeMap<>();
    try {
      Files.walkFileTree(
          ROOT,
          new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes any) {
              return directory.equals(ROOT) || isOurs(directory.getFileName().toString())
                  ? FileVisitResult.CONTINUE
                  : FileVisitResult.SKIP_SUBTREE;
            }

            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes any)
                throws IOException {
              if (file.toString().endsWith(ending)) {
                texts.put(ROOT.relativize(file), Files.readString(file));
              }
              return FileVisitResult.CONTINUE;
            }
          });
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
    return texts;
  }

  /** Excludes build output and the files of the lab and of other tools. */
  private static boolean isOurs(String directory) {
    return !directory.matches("\\..+|target|node_modules");
  }
}
