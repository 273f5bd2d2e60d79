package org.quorate.dist;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Every program that the product runs is classified in {@code docs/internals/verdicts.md}. */
class OutsideProgramsTest {
  private static final Pattern RUNNER =
      Pattern.compile(
          "\\b(?:Program(?:\\.|::)(?:of|run)|new (?:ProcessBuilder|StreamProcess|StreamProgram)"
              + "|HostCommands|CommandRunner|ProgramRunner|StoragePrograms|QDeviceTools|CephCommands"
              + "|Tools\\.run\\w*|NetworkTools|QemuTool|TreeCommand|(?:programs|commands|host)\\(\\)\\s*\\.run)\\b");

  /**
   * The first word of a list of arguments, a constant for it, or a path in a directory of programs.
   */
  private static final Pattern PROGRAM =
      Pattern.compile(
          "(?:(?:List\\.of|Stream\\.of|ProcessBuilder|\\brun|\\bprogram)\\(\\s*\"|(?:TOOL|PROGRAM)"
              + " = \"|\"/?(?:usr/)?(?:s?bin|libexec)/)([a-z][\\w.-]*)\"");

  /** Words that {@link #PROGRAM} finds too: subcommands, options and package names. */
  private static final List<String> OTHER_WORDS =
      List.of(
          """
          access address auth batch ceph-common claim-tpm clone commit connectiontimeout content
          convert create discard dst ended exec fsid ha- ha-agent- info init launch launched
          libiscsi-bin ls lv_name lvm2 manufactured mask mds mgr mon mtu nfs-common node osd
          quorate-clusterfs rename resize restart ro rsa scsihw show snap socket-id sshd start
          started stop type unmask zero zfsutils-linux
          """
              .split("\\s+"));

  private static final Pattern SHELL_COMMAND =
      Pattern.compile("(?m)(?:^|\\$\\(|[|&;{!] |\\bif ) *(?!if )([a-z][a-z0-9-]*+)(?= [^|])");

  /** Keywords, built-in commands and the scripts' own functions. */
  private static final List<String> SHELL_WORDS =
      List.of(
          "case command do echo elif exit for kill masked read return say set then trap wait while"
              .split(" "));

  private static final List<String> ROWS =
      Documents.documents()
          .get(Path.of("docs/internals/verdicts.md"))
          .lines()
          .filter(line -> line.startsWith("|"))
          .toList();

  private static final Set<String> LISTED =
      found(Pattern.compile("`([^`]+)`"), String.join("", ROWS)).collect(Collectors.toSet());

  private static Stream<String> found(Pattern pattern, String text) {
    return pattern.matcher(text).results().map(hit -> hit.group(1));
  }

  private static List<String> unlistedInClass(String name, String source) {
    // The regular expression is too slow for all sources.
    boolean runs =
        Stream.of("Program", "Process", "Command", "Tool", ".run").anyMatch(source::contains)
            && RUNNER.matcher(source).find();
    if (!runs && !source.contains("argv")) {
      return List.of();
    }
    return Stream.concat(Stream.of(name).filter(_ -> runs), found(PROGRAM, source))
        .filter(word -> !LISTED.contains(word) && !OTHER_WORDS.contains(word))
        .toList();
  }

  private static List<String> unlistedInScript(String script) {
    String code =
        script
            .replaceAll("(?m)(^| )#.*", "")
            .replaceAll("(?m)(echo|say|^) +\"[^\"]*\"", "")
            .replaceAll("'[^'\n]*'", "''");
    return found(SHELL_COMMAND, code)
        .filter(word -> !LISTED.contains(word) && !SHELL_WORDS.contains(word))
        .toList();
  }

  @Test
  void everyClassAndItsProgramsAreListed() {
    List<String> missing = new ArrayList<>();
    Documents.SOURCES
        .files()
        .forEach((file, source) -> {
          if (file.startsWith("modules") && file.toString().contains("/src/main/java/")) {
            String name = file.getFileName().toString().replace(".java", "");
            unlistedInClass(name, source).forEach(word -> missing.add(name + ": " + word));
          }
        });
    assertThat(missing)
        .as("add each to docs/internals/verdicts.md; a word that is no program to OTHER_WORDS")
        .isEmpty();
  }

  @Test
  void everyProgramOfThePackagesScriptsIsListed() throws IOException {
    Path main = Documents.ROOT.resolve("dist/src/main");
    List<String> scripts =
        new ArrayList<>(List.of(Files.readString(main.resolve("announce-restart"))));
    scripts.add(Files.readString(main.resolve("load-firewall")));
    try (Stream<Path> files = Files.walk(main.resolve("package"))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        scripts.add(Files.readString(file));
      }
    }
    assertThat(scripts)
        .filteredOn(text -> text.startsWith("#!"))
        .hasSizeGreaterThan(10)
        .flatMap(OutsideProgramsTest::unlistedInScript)
        .isEmpty();
  }

  @Test
  void aNewProgramAndANewCallerAreFound() {
    assertThat(unlistedInClass("Clocks", "Program.run(List.of(\"ntpq\"), LIMIT)"))
        .containsExactly("Clocks", "ntpq");
    assertThat(unlistedInScript("if ntpq -p | grep -q x; then")).containsExactly("ntpq");
  }

  @Test
  void theTestsListedForBothReleasesAreThoseThatTheScriptRuns() throws IOException {
    Pattern test = Pattern.compile("(?<![*\\w])([A-Z]\\w+Test)\\b");
    Set<String> run =
        found(test, Files.readString(Documents.ROOT.resolve("bin/test-verdicts")))
            .collect(Collectors.toCollection(TreeSet::new));
    Documents.SOURCES
        .files()
        .forEach((file, source) -> {
          if (source.contains("\n@Tag(Suite." + "VERDICTS)")) {
            assertThat(file.toString())
                .as("the script selects by name")
                .endsWith("VerdictTest.java");
            run.add(file.getFileName().toString().replace(".java", ""));
          }
        });
    assertThat(
            ROWS.stream()
                .filter(row -> row.endsWith("| 12, 13 |"))
                .flatMap(row -> found(test, row)))
        .hasSameElementsAs(run);
  }
}
