package org.quorate.dist;

import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;
import static org.quorate.dist.Documents.ROOT;
import static org.quorate.dist.Documents.SOURCES;
import static org.quorate.dist.Documents.documents;
import static org.quorate.dist.Documents.texts;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Everything that the documents and comments refer to exists: tests, classes, packages, files,
 * scripts, commands.
 */
class DocumentsTest {
  private static final int LINE_MAX = 700;

  /** The most words of a file, or of a directory without its generated pages. */
  private static final Map<String, Long> WORDS_MAX =
      Map.of(
          "README.md", 700L,
          "ARCHITECTURE.md", 2_000L,
          "docs/concepts.md", 2_500L,
          "docs/guide", 45_000L,
          "docs/reference", 35_000L,
          "docs/internals", 45_000L);

  private static final int RELEASE_WORDS_MAX = 800;

  /** Tests write these pages, or the table in them, from the code. */
  private static final Pattern GENERATED =
      Pattern.compile("docs/reference/(api|findings|guest-operations|vm-options)\\.md");

  /** Table borders and list markers are not words. */
  private static final Pattern WORD = Pattern.compile("\\w\\S*");

  /** A test class, and one of its methods after a dot; neither an annotation nor a pattern. */
  private static final Pattern TEST =
      Pattern.compile("(?<![@*\\w])([A-Z]\\w*Test)\\b(?:[.#]([a-z]\\w+))?");

  private static final Pattern OWN_PAGE = Pattern.compile("\\bdocs(?:/[\\w-]+)+(?:\\.\\w+)?");
  private static final Pattern LINK = Pattern.compile("\\]\\(([^)#\\s]*)(?:#([^)\\s]*))?\\)");
  private static final Pattern SCRIPT =
      Pattern.compile("(?<![\\w./])(\\./|bin/)([a-z][a-z-]*+)\\b");

  /** In backticks, so that a word of a sentence is not taken for a class. */
  private static final Pattern TYPE =
      Pattern.compile("`(?:[a-z]+\\.)*([A-Z][a-z]+(?:[A-Z][a-z]*)+)(?:[.#](\\w+))?(?:\\(\\))?`");

  /** What a reader could type: a text in backticks or an indented or fenced line. */
  private static final Pattern TYPED = Pattern.compile("`([^`\\n]+)`|(?m)^(?: {4}|\\t)(.+)$");

  private static final Pattern FENCED = Pattern.compile("(?ms)^```\\w*\\n(.*?)^```");

  /** Relative to the repository's root; anything after a placeholder or an asterisk is ignored. */
  private static final Pattern FILE =
      Pattern.compile(
          "(?<![\\w./~-])(?:(?:modules/|tools/)?[a-z]+/src|bin)/[\\w./-]*\\w(?![*\\w])");

  /** A class with its package, or the end of it: {@code crm.Manager}. */
  private static final Pattern PLACED_TYPE =
      Pattern.compile("`((?:[a-z]+\\.)+)([A-Z][a-z]\\w*)(?:[.#]\\w+)?`");

  private static final Pattern PACKAGE = Pattern.compile("`([a-z]+(?:\\.[a-z]+)+)`");

  /** File extensions, which look like the last part of a package. */
  private static final Set<String> FILE_ENDINGS =
      Set.of("fw", "cfg", "conf", "db", "json", "log", "md", "service", "sh", "sock", "txt", "xml");

  /** A Git hash, or its beginning; not a number, and not part of a UUID, a WWN or an address. */
  private static final Pattern COMMIT =
      Pattern.compile(
          "(?<![\\w:-])(?:(?=\\d*[a-f])(?=[a-f]*\\d)[0-9a-f]{7,12}|[0-9a-f]{40})(?![\\w-])");

  private static final Path UPGRADING = Path.of("docs/upgrading.md");
  private static final Pattern RELEASE_ROW =
      Pattern.compile("(?m)^\\| \\d+\\.\\d+\\.\\d+ \\| `([0-9a-f]{7})[0-9a-f]*` \\|.*$");

  /** Phrases that are never the standard term, each with what to write instead. */
  private static final Map<String, String> NON_STANDARD =
      Map.ofEntries(
          entry("st(?:ands?|anding|ood) still", "is paused, hangs, downtime"),
          entry("bears? the loss", "tolerates the failure"),
          entry("look(?:s|ed|ing)? after", "manages"),
          entry("sees? to it", "ensures, handles"),
          entry("anew", "again, re-"),
          entry("in vain", "failed, without success"),
          entry("for good", "permanently"),
          entry("under way", "in progress, in flight"),
          entry("pass(?:es|ed) over", "skips, ignores"),
          entry("comes? to rest", "converges"),
          entry("codes on paper", "recovery keys"),
          entry("whole moments?", "point-in-time copy"),
          entry("lies? on", "is stored on"),
          entry("(?:nodes?|guests?)(?:'s?)? figures", "metrics"),
          entry("practis(?:es?|ed|ing)", "training run"));

  private static final Pattern ANY_NON_STANDARD =
      Pattern.compile("(?i)\\b(?:" + String.join("|", NON_STANDARD.keySet()) + ")\\b");

  @Test
  void pagesMessagesAndCommentsUseStandardTerms() {
    Map<Path, String> texts = new TreeMap<>(documents());
    SOURCES
        .files()
        .forEach((file, source) -> {
          if (file.toString().contains("/src/main/")) {
            texts.put(file, source);
          }
        });
    List<String> found = new ArrayList<>();
    texts.forEach((file, text) -> nonStandard(text).forEach(one -> found.add(file + ": " + one)));
    assertThat(found).isEmpty();
  }

  @Test
  void nonStandardPhrasesAreFoundAcrossWrappedLines() {
    assertThat(nonStandard("\"It bears the\"\n    + \" loss of a node\" /* Looks\n * after it. */"))
        .containsExactly(
            "'bears the loss', write: tolerates the failure", "'Looks after', write: manages");
    assertThat(nonStandard("The guest relies on a new lease.")).isEmpty();
  }

  private static List<String> nonStandard(String text) {
    return matches(ANY_NON_STANDARD, Documents.unwrapped(text))
        .map(MatchResult::group)
        .map(phrase -> "'%s', write: %s".formatted(phrase, standardTerm(phrase)))
        .toList();
  }

  private static String standardTerm(String phrase) {
    return NON_STANDARD.entrySet().stream()
        .filter(term -> phrase.matches("(?i)" + term.getKey()))
        .findFirst()
        .orElseThrow()
        .getValue();
  }

  @Test
  void onlyTheTableOfReleasesNamesCommits() {
    Map<Path, String> pages = new TreeMap<>(documents());
    pages.put(UPGRADING, RELEASE_ROW.matcher(pages.get(UPGRADING)).replaceAll(""));
    List<String> found = new ArrayList<>();
    pages.forEach((file, text) -> commits(text).forEach(one -> found.add(file + ": " + one)));
    assertThat(found).as("write the release's number").isEmpty();
  }

  @Test
  void commitsAreToldApartFromOtherHexadecimalText() {
    assertThat(commits("Builds up to 786c4a61, `7419737`, 0.1.0~git20261225.221740.0484172b96."))
        .containsExactlyInAnyOrder("786c4a61", "7419737", "0484172b96");
    assertThat(commits("1048576 defaced scsi-36001405e6f 105.6f1c2a9e-3b7d-4c58-9a10-2d4e6f8a0b1c"))
        .isEmpty();
  }

  /** A hash of digits alone looks like a number, so those of releases are looked up. */
  private static List<String> commits(String text) {
    Stream<String> numeric =
        matches(RELEASE_ROW, documents().get(UPGRADING))
            .map(row -> row.group(1))
            .filter(hash -> hash.matches("\\d+"))
            .flatMap(hash -> matches(Pattern.compile("\\b" + hash + "\\b"), text))
            .map(MatchResult::group);
    return Stream.concat(matches(COMMIT, text).map(MatchResult::group), numeric).toList();
  }

  /** "The previous release" is the term for the support window, and for what a suite upgrades. */
  @Test
  void pagesNameTheReleaseThatTheyMean() {
    List<String> found = new ArrayList<>();
    documents()
        .forEach((file, text) ->
            Documents.unnamedReleases(text).stream()
                .filter(phrase -> !phrase.equals("previous release"))
                .forEach(phrase -> found.add(file + ": " + phrase)));
    assertThat(found).as("write the release's number").isEmpty();
  }

  @Test
  void testsThatAreNamedExist() {
    List<String> missing = new ArrayList<>();
    texts()
        .forEach((file, text) ->
            matches(TEST, text)
                .filter(named ->
                    named.group(2) == null
                        ? !SOURCES.types().containsKey(named.group(1))
                        : !SOURCES.has(named.group(1), named.group(2)))
                .forEach(named -> missing.add(file + ": " + named.group())));
    assertThat(missing).isEmpty();
  }

  @Test
  void classesThatDocumentsNameExist() {
    List<String> missing = new ArrayList<>();
    documents()
        .forEach((file, text) ->
            matches(TYPE, text)
                .filter(named ->
                    !SOURCES.types().containsKey(named.group(1))
                        || named.group(2) != null && !SOURCES.has(named.group(1), named.group(2)))
                .forEach(named -> missing.add(file + ": " + named.group())));
    assertThat(missing).isEmpty();
  }

  @Test
  void pagesThatAreNamedExist() {
    Set<String> pages = new HashSet<>();
    for (Path page : documents().keySet()) {
      String name = page.toString();
      pages.add(name);
      pages.add(name.replaceFirst("\\.md$", ""));
      pages.add(name.replaceFirst("(docs/internals/design/\\d{4})-.*", "$1"));
    }

    List<String> missing = new ArrayList<>();
    texts()
        .forEach((file, text) ->
            matches(OWN_PAGE, text)
                .map(MatchResult::group)
                .filter(page -> !page.startsWith("docs/interop")) // QEMU's
                .filter(page -> !pages.contains(page) && !Files.exists(ROOT.resolve(page)))
                .forEach(page -> missing.add(file + ": " + page)));
    assertThat(missing).isEmpty();
  }

  @Test
  void linksLeadSomewhere() {
    List<String> missing = new ArrayList<>();
    documents()
        .forEach((file, text) ->
            matches(LINK, text)
                .filter(link -> !link.group(1).contains("://"))
                .filter(link -> !leadsSomewhere(file, link.group(1), link.group(2)))
                .forEach(link -> missing.add(file + ": " + link.group())));
    assertThat(missing).isEmpty();
  }

  @Test
  void scriptsThatAreNamedExist() {
    List<String> missing = new ArrayList<>();
    texts()
        .forEach((file, text) ->
            matches(SCRIPT, text)
                .map(MatchResult::group)
                .filter(script -> !Files.exists(ROOT.resolve(script)))
                .forEach(script -> missing.add(file + ": " + script)));
    assertThat(missing).isEmpty();
  }

  @Test
  void commandsThatAreNamedExist() {
    CommandTables tables = new CommandTables();
    Pattern command =
        Pattern.compile("(?:^|(?<=[\\s(;|]))(" + tables.names() + ")((?: +[a-z][\\w|-]*)+)");
    List<String> missing = new ArrayList<>();
    List<String> found = new ArrayList<>();
    documents()
        .forEach((file, text) ->
            typed(text)
                .flatMap(line -> matches(command, line))
                .forEach(named -> {
                  found.add(named.group());
                  tables
                      .unknown(named.group(1), named.group(2))
                      .ifPresent(wrong -> missing.add(file + ": " + named.group() + ": " + wrong));
                }));
    assertThat(missing).isEmpty();
    assertThat(found).contains("pvecm status", "./lab demo").hasSizeGreaterThan(100);
  }

  @Test
  void filesThatDocumentsNameExist() {
    List<String> missing = new ArrayList<>();
    List<String> found = new ArrayList<>();
    documents()
        .forEach((file, text) ->
            matches(FILE, text)
                .map(MatchResult::group)
                .peek(found::add)
                .filter(named -> !named.contains("..."))
                .filter(named -> !existsBeside(file, named))
                .forEach(named -> missing.add(file + ": " + named)));
    assertThat(missing).isEmpty();
    assertThat(found).contains("tools/simulator/src/test/resources/scenarios");
  }

  @Test
  void packagesThatDocumentsNameExist() {
    Set<String> packages = new HashSet<>();
    Set<String> modules = new HashSet<>();
    for (Path file : SOURCES.files().keySet()) {
      String folder = String.valueOf(file.getParent()).replace('/', '.');
      String name = folder.replaceFirst(".*\\.org\\.quorate\\.", "");
      modules.add(name.replaceFirst("\\..*", ""));
      packages.add(name);
    }
    List<String> missing = new ArrayList<>();
    documents()
        .forEach((file, text) ->
            matches(PACKAGE, text)
                .map(named -> named.group(1))
                .filter(named -> modules.contains(named.replaceFirst("\\..*", "")))
                .filter(named -> !FILE_ENDINGS.contains(named.replaceFirst(".*\\.", "")))
                .filter(named -> !packages.contains(named))
                .forEach(named -> missing.add(file + ": " + named)));
    documents()
        .forEach((file, text) ->
            matches(PLACED_TYPE, text)
                .filter(named -> !isIn(named.group(1), named.group(2)))
                .forEach(named -> missing.add(file + ": " + named.group())));
    assertThat(missing).isEmpty();
    assertThat(packages).contains("ha.crm");
  }

  /** One sentence or table row a line, so that a change shows what changed. */
  @Test
  void noLineIsAParagraph() {
    List<String> tooLong = new ArrayList<>();
    documents()
        .forEach((file, text) ->
            text.lines()
                .filter(line -> line.length() > LINE_MAX)
                .forEach(line -> tooLong.add(file + ": " + line.substring(0, 60) + "…")));
    assertThat(tooLong).isEmpty();
  }

  @Test
  void eachPartStaysWithinItsTotal() {
    WORDS_MAX.forEach((part, max) -> {
      long words =
          documents().entrySet().stream()
              .filter(page -> page.getKey().startsWith(part))
              .filter(page -> !GENERATED.matcher(page.getKey().toString()).matches())
              .mapToLong(page -> matches(WORD, page.getValue()).count())
              .sum();
      assertThat(words).as("words of " + part).isBetween(1L, max);
    });
  }

  @Test
  void theChangelogOfEachReleaseIsShort() {
    assertThat(documents().get(Path.of("CHANGELOG.md")).split("(?m)^## ", -1))
        .hasSizeGreaterThan(3)
        .allSatisfy(release ->
            assertThat(matches(WORD, release).count())
                .as(release.lines().findFirst().orElseThrow())
                .isLessThanOrEqualTo(RELEASE_WORDS_MAX));
  }

  @Test
  void thereWasSomethingToRead() {
    assertThat(documents()).containsKey(Path.of("README.md")).hasSizeGreaterThan(15);
    assertThat(SOURCES.files()).hasSizeGreaterThan(1000);
    assertThat(texts().values().stream().flatMap(text -> matches(TEST, text)).count())
        .isGreaterThan(50);
  }

  private static boolean isIn(String place, String type) {
    String folder = "/" + place.replace('.', '/');
    return SOURCES.types().getOrDefault(type, List.of()).stream()
        .anyMatch(file -> ("/" + file.getParent() + "/").endsWith(folder));
  }

  private static Stream<String> typed(String page) {
    Stream<String> fenced = matches(FENCED, page).flatMap(block -> block.group(1).lines());
    Stream<String> others =
        matches(TYPED, page).map(found -> found.group(1) != null ? found.group(1) : found.group(2));
    return Stream.concat(fenced, others).map(line -> line.replaceFirst("(?:^|\\s)#.*", ""));
  }

  private static boolean existsBeside(Path page, String named) {
    return Files.exists(ROOT.resolve(named))
        || Files.exists(ROOT.resolve(page).resolveSibling(named));
  }

  private static boolean leadsSomewhere(Path from, String target, String heading) {
    Path page = target.isEmpty() ? from : from.resolveSibling(target).normalize();
    if (!Files.exists(ROOT.resolve(page))) {
      return false;
    }
    return heading == null || anchors(documents().getOrDefault(page, "")).contains(heading);
  }

  /** The link anchors of headings: lower case, blanks as hyphens, no punctuation. */
  private static Set<String> anchors(String page) {
    Set<String> anchors = new TreeSet<>();
    page.lines()
        .filter(line -> line.startsWith("#"))
        .map(line -> line.replaceFirst("^#+\\s*", "").toLowerCase(java.util.Locale.ROOT))
        .map(line -> line.replaceAll("[^\\w\\s-]", "").strip().replaceAll("\\s", "-"))
        .forEach(anchors::add);
    return anchors;
  }

  private static Stream<MatchResult> matches(Pattern pattern, String text) {
    return pattern.matcher(text).results();
  }
}
