package org.quorate.dist;

import static org.assertj.core.api.Assertions.assertThat;
import static org.quorate.dist.Documents.ROOT;

import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.quorate.testing.Suite;

/** Every test is in the gate or in a suite, and the table of suites is true. */
class SuitesTest {
  private static final Pattern TEST_METHOD =
      Pattern.compile(
          "(?m)^\\s*@(Test|ParameterizedTest|RepeatedTest|TestFactory|TestTemplate|FuzzTest|Property)\\b");
  private static final Pattern TAG = Pattern.compile("(?m)^\\s*@(?:\\w+\\.)*Tags?\\((.*)\\)");
  private static final Pattern STEP =
      Pattern.compile("\\btagged(?:_as \"[^\"]*\"|_on_own_host|_sources)? ([a-z-]+)");

  /** Java test sources by path. */
  private static final Map<Path, String> TESTS = new TreeMap<>(Documents.SOURCES.files());

  static {
    TESTS.keySet().removeIf(file -> !file.toString().contains("/src/test/java/"));
  }

  private static String script(String name) throws IOException {
    return Files.readString(ROOT.resolve("tools/testing/check").resolve(name));
  }

  private static String stages() throws IOException {
    return script("gate.bash") + script("suites.bash") + Files.readString(ROOT.resolve(".ci/run"));
  }

  private static List<String[]> rows() throws IOException {
    return script("suites.tsv")
        .lines()
        .filter(line -> !line.startsWith("#"))
        .map(line -> line.split("\t"))
        .toList();
  }

  private static List<Path> testsThat(Predicate<String> source) {
    return TESTS.keySet().stream().filter(file -> source.test(TESTS.get(file))).toList();
  }

  private static Set<String> found(Pattern pattern, String text) {
    return pattern.matcher(text).results().map(hit -> hit.group(1)).collect(Collectors.toSet());
  }

  @Test
  void everyClassWithTestsHasANameThatSurefireRuns() {
    assertThat(testsThat(TEST_METHOD.asPredicate()))
        .hasSizeGreaterThan(300)
        .filteredOn(file -> !file.toString().endsWith("Test.java"))
        .allMatch(SuitesTest::isExtendedByATest, "is named ...Test, or a test extends it");
  }

  private static boolean isExtendedByATest(Path file) {
    String name = file.getFileName().toString().replace(".java", "");
    return testsThat(
                Pattern.compile("class \\w+Test (extends|implements) " + name + "\\b")
                    .asPredicate())
            .size()
        > 0;
  }

  @Test
  void everyTagIsAConstantOfSuiteThatAStageRuns() throws Exception {
    Set<String> used = found(TAG, String.join("\n", TESTS.values()));
    assertThat(used)
        .containsExactlyInAnyOrderElementsOf(
            Stream.of(Suite.class.getFields()).map(tag -> "Suite." + tag.getName()).toList());
    Set<String> run = found(STEP, stages());
    for (Field constant : Suite.class.getFields()) {
      String tag = constant.getName().toLowerCase(Locale.ROOT).replace('_', '-');
      assertThat(constant.get(null)).as("./check finds a tag by its constant").isEqualTo(tag);
      assertThat(run).as("tags that a stage runs").contains(tag);
    }
  }

  /** On a machine that has run other suites, nothing else shows a missing set of packages. */
  @ParameterizedTest
  @CsvSource({"pveceph, ceph", "pct, containers"})
  void aSuiteInstallsThePackagesOfTheCommandsThatItsLabsRun(String command, String packages)
      throws IOException {
    Set<String> tags =
        testsThat(Pattern.compile("\"" + command + "[ \"]").asPredicate()).stream()
            .filter(file -> file.startsWith("tools/laboratory"))
            .flatMap(file -> found(TAG, TESTS.get(file)).stream())
            .map(tag -> tag.replace("Suite.", "").toLowerCase(Locale.ROOT).replace('_', '-'))
            .collect(Collectors.toSet());
    assertThat(script("suites.bash").split("(?m)^}", -1))
        .filteredOn(function -> found(STEP, function).stream().anyMatch(tags::contains))
        .isNotEmpty()
        .allSatisfy(function -> assertThat(function).containsPattern("prepare.*" + packages));
  }

  @Test
  void noTestIsDisabledOrDependsOnAnOrder() {
    assertThat(testsThat(Pattern.compile("(?m)^\\s*@(Disabled\\b|TestMethodOrder)").asPredicate()))
        .isEmpty();
  }

  /** Any other skip fails the suite, whose next run may be weeks away. */
  @Test
  void onlyZfsCasesDividesTestsBetweenTheKernels() {
    assertThat(testsThat(Pattern.compile("(?m)^\\s*@\\w+IfSystemProperty\\(.*zfs").asPredicate()))
        .isEmpty();
  }

  @Test
  void everyTestScriptIsAStage() throws IOException {
    try (Stream<Path> scripts = Files.list(ROOT.resolve("bin"))) {
      assertThat(found(Pattern.compile("\\bbin/((?:test|check)-[a-z-]+)"), stages()))
          .containsExactlyInAnyOrderElementsOf(
              scripts
                  .map(script -> script.getFileName().toString())
                  .filter(name -> name.matches("(test|check)-.*"))
                  .toList());
    }
  }

  @Test
  void everyDirectoryWithTestsOfTheConsoleIsRun() throws IOException {
    StringBuilder scripts =
        new StringBuilder(Files.readString(ROOT.resolve("dist/src/test/hosts/browser.bash")));
    for (String name : found(Pattern.compile(" (bin/[a-z-]+)"), stages())) {
      scripts.append(Files.readString(ROOT.resolve(name)));
    }
    Path web = ROOT.resolve("modules/web");
    try (Stream<Path> files = Files.walk(web.resolve("test"))) {
      assertThat(found(Pattern.compile("run_tests (\\S+)"), scripts.toString()))
          .isNotEmpty()
          .isEqualTo(
              files
                  .filter(file -> file.toString().endsWith(".test.ts"))
                  .map(file -> web.relativize(file.getParent()).toString())
                  .collect(Collectors.toSet()));
    }
  }

  @Test
  void theTableAndTheStagesNameTheSameSuites() throws IOException {
    List<String[]> suites = rows();
    assertThat(suites.stream().map(row -> row[0].replaceAll("[-.]", "_")))
        .containsExactlyInAnyOrderElementsOf(
            found(Pattern.compile("(?m)^suite_(\\w+)\\(\\)"), stages()));
    assertThat(suites)
        .filteredOn(row -> !row[0].startsWith("smoke"))
        .allMatch(
            row -> row[1].equals("all") || row[2].equals("soak"), "runs in --all or the soak");
  }

  @Test
  void everyModuleHasASmokeScenario() throws IOException {
    try (Stream<Path> modules = Files.list(ROOT.resolve("modules"))) {
      assertThat(
              rows().stream()
                  .filter(row -> row[0].startsWith("smoke"))
                  .flatMap(row -> Stream.of(row[5].split(" "))))
          .containsExactlyInAnyOrderElementsOf(
              modules.map(module -> ROOT.relativize(module).toString()).toList());
    }
  }

  @Test
  void thePathsOfTheTableExistAndCoverTheProduct() throws IOException {
    List<Path> covered =
        rows().stream()
            .filter(row -> row.length > 5 && !row[0].startsWith("smoke"))
            .flatMap(row -> Stream.of(row[5].split(" ")))
            .map(path -> path.replaceFirst("(\\w+):", "modules/$1/src/main/java/org/quorate/$1/"))
            .map(path ->
                Path.of(
                    path.replace("modules/laboratory", "tools/laboratory")
                        .replace("quorate/laboratory", "quorate/lab")))
            .toList();
    assertThat(covered).allSatisfy(path -> assertThat(ROOT.resolve(path)).exists());
    assertThat(Documents.SOURCES.files().keySet())
        .filteredOn(file -> file.toString().contains("/src/main/"))
        .filteredOn(file -> !file.startsWith("tools/benchmarks")) // ./bench runs them
        .filteredOn(file -> covered.stream().noneMatch(file::startsWith))
        .filteredOn(file -> !covered.contains(file.resolveSibling(".")))
        .as("sources that no suite covers")
        .isEmpty();
  }
}
