package org.quorate.testing.runner;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** Finds the test classes, fixtures, scripts and pages that a unit names, directly or not. */
final class TestSources {
  private static final Pattern NAMED_ONLY =
      Pattern.compile(".*/src/test/java/.*|bin/(test|check)-.*|dist/src/test/.*\\.bash");
  private static final Pattern COMMENT = Pattern.compile("\\s*(#|//|/\\*|\\* |\\*/|\\*$).*");
  private static final String JAVA = "/src/test/java/";

  private static final String SERVICES = "/src/test/resources/META-INF/services/";

  private final WorkTree tree;
  private final List<String> services = new ArrayList<>();
  private final Map<String, List<String>> byName = new HashMap<>();
  private final Map<String, Set<String>> wordsOfFile = new HashMap<>();
  private final Map<String, List<String>> namedByFile = new HashMap<>();

  TestSources(WorkTree tree, List<String> files) {
    this.tree = tree;
    for (String file : files) {
      if (file.contains(SERVICES)) {
        services.add(file);
      }
      boolean program =
          file.startsWith("bin/") || file.contains("/src/test/") && tree.isProgram(file);
      if (isInputOnlyIfNamed(file) || isPage(file) || program) {
        String name = file.substring(file.lastIndexOf('/') + 1).replace(".java", "");
        byName.computeIfAbsent(name, _ -> new ArrayList<>()).add(file);
      }
    }
  }

  static boolean isInputOnlyIfNamed(String file) {
    return NAMED_ONLY.matcher(file).matches();
  }

  static boolean isPage(String file) {
    return file.endsWith(".md") && (file.startsWith("docs/") || !file.contains("/"));
  }

  SortedSet<String> reachedBy(Unit unit) {
    SortedSet<String> reached = new TreeSet<>();
    Deque<String> open = new ArrayDeque<>(namedBy("", words(unit.step().definition())));
    unit.source().ifPresent(open::add);
    services.stream().filter(file -> file.startsWith(unit.module() + SERVICES)).forEach(open::add);
    while (!open.isEmpty()) {
      String file = open.pop();
      if (reached.add(file) && !isPage(file)) {
        open.addAll(namedByFile.computeIfAbsent(file, _ -> namedBy(file, wordsOf(file))));
      }
    }
    return reached;
  }

  /** The names in a file's code, each also without its dots and what they separate. */
  Set<String> wordsOf(String file) {
    return wordsOfFile.computeIfAbsent(file, _ -> words(tree.text(file)));
  }

  private static Set<String> words(String text) {
    Set<String> words = new HashSet<>();
    for (String line : text.split("\n")) {
      int start = COMMENT.matcher(line).matches() ? line.length() : 0;
      for (int i = start; i <= line.length(); i++) {
        if (i == line.length() || !isPartOfName(line.charAt(i))) {
          if (i > start) {
            String word = line.substring(start, i);
            if (words.add(word) && word.contains(".")) {
              words.addAll(List.of(word.split("\\.")));
            }
          }
          start = i + 1;
        }
      }
    }
    return words;
  }

  private static boolean isPartOfName(char c) {
    return Character.isLetterOrDigit(c) || c == '_' || c == '.' || c == '-';
  }

  private List<String> namedBy(String file, Set<String> words) {
    List<String> named = new ArrayList<>();
    for (String word : words) {
      for (String candidate : byName.getOrDefault(word, List.of())) {
        if (canMean(file, words, candidate)) {
          named.add(candidate);
        }
      }
    }
    return named;
  }

  /** Many classes have the same simple name, and the programs of modules have common names. */
  private static boolean canMean(String file, Set<String> words, String candidate) {
    if (candidate.contains(JAVA) && file.contains(JAVA)) {
      String qualified = qualifiedName(candidate);
      return packageOf(qualifiedName(file)).equals(packageOf(qualified))
          || words.stream().anyMatch(word -> word.startsWith(qualified));
    }
    if (isInputOnlyIfNamed(candidate) || isPage(candidate)) {
      return true;
    }
    String[] directories = candidate.split("/");
    return words.contains(directories[directories.length - 2]) && !file.contains(JAVA);
  }

  private static String qualifiedName(String source) {
    return source
        .substring(source.indexOf(JAVA) + JAVA.length())
        .replace(".java", "")
        .replace('/', '.');
  }

  private static String packageOf(String qualified) {
    return qualified.substring(0, Math.max(0, qualified.lastIndexOf('.')));
  }
}
