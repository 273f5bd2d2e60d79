package org.quorate.dist;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.quorate.dist.Documents.ROOT;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code ./check} in a small checkout whose linters and Maven are stand-ins. */
class CheckScriptTest {
  private static final String WRITES_REPORT =
      """
      [ "${*: -1}" != test ] ||
        echo '<testsuite><testcase classname="a.OneTest" name="one"/></testsuite>' \
          >"$QUORATE_TEST_REPORTS/TEST-a.OneTest.xml"
      """;

  @TempDir Path tree;

  private record Ran(int code, String output) {}

  @BeforeEach
  void checkout() throws Exception {
    for (String part :
        List.of(
            "check",
            "tools/testing/check",
            "tools/testing/src/main/java",
            "bin/count-tests",
            "bin/find-jdk")) {
      try (Stream<Path> files = Files.walk(ROOT.resolve(part))) {
        for (Path file : files.filter(Files::isRegularFile).toList()) {
          Path copy = tree.resolve(ROOT.relativize(file));
          Files.createDirectories(copy.getParent());
          Files.copy(file, copy, StandardCopyOption.COPY_ATTRIBUTES);
        }
      }
    }
    for (String name :
        List.of("install-packages", "check-scripts", "check-console", "build-product")) {
      program(name, "");
    }
    program("mvn", WRITES_REPORT);
    write("modules/model/src/test/java/a/OneTest.java", "class OneTest {}");
  }

  private Path write(String name, String text) throws Exception {
    Files.createDirectories(tree.resolve(name).getParent());
    return Files.writeString(tree.resolve(name), text);
  }

  private void program(String name, String body) throws Exception {
    Files.setPosixFilePermissions(
        write("bin/" + name, "#!/bin/bash\n" + body), PosixFilePermissions.fromString("rwx------"));
  }

  private Ran run(String line) throws Exception {
    ProcessBuilder builder =
        new ProcessBuilder(line.split(" ")).directory(tree.toFile()).redirectErrorStream(true);
    builder.environment().merge("PATH", tree + "/bin", (usual, ours) -> ours + ":" + usual);
    builder.environment().keySet().removeIf(name -> name.startsWith("GIT_"));
    Process process = builder.start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    return new Ran(process.waitFor(), output);
  }

  @Test
  void aGateWhoseStagesPassIsGreen() throws Exception {
    Ran ran = run("./check --fast");
    assertThat(ran.output()).endsWith("6 passed, 0 failed, 0 skipped\n");
    assertThat(ran.code()).isZero();
  }

  @Test
  void aFailedStageHidesNoLaterOne() throws Exception {
    program("check-scripts", "exit 3");
    Ran ran = run("./check --fast");
    assertThat(ran.output())
        .contains("FAILED stage: shellcheck: exit code 3")
        .endsWith("5 passed, 1 failed, 0 skipped\n");
    assertThat(ran.code()).isOne();
  }

  @Test
  void aSecondRunInTheSameCheckoutIsRefused() throws Exception {
    program("check-scripts", "[ -n \"$NESTED\" ] || NESTED=1 ./check --fast");
    Ran ran = run("./check --fast");
    assertThat(ran.output())
        .contains("another ./check is running in this checkout")
        .contains("FAILED stage: shellcheck: exit code 2");
  }

  @Test
  void aClassThatDidNotRunFailsTheGate() throws Exception {
    write("modules/model/src/test/java/a/TwoTest.java", "class TwoTest {}");
    Ran ran = run("./check --fast");
    assertThat(ran.output()).contains("did not run: modules/model/src/test/java/a/TwoTest.java");
    assertThat(ran.code()).isOne();
  }

  @Test
  void changesSelectTheSuitesThatCoverThem() throws Exception {
    write("modules/ha/src/test/java/a/Moves.java", "@" + "Tag(Suite.DISK_MOVES)");
    for (String git :
        List.of(
            "init -b main", "add .", "-c user.name=a -c user.email=a@b.example commit -m first")) {
      assertThat(run("git " + git).code()).isZero();
    }
    write("README.md", "");
    assertThat(run("./check --changed").output()).startsWith("No suite covers the changes");
    write("modules/web/src/new.ts", "");
    assertThat(selected()).containsExactly("console");
    for (String git :
        List.of(
            "switch -c topic",
            "add .",
            "-c user.name=a -c user.email=a@b.example commit -m next")) {
      assertThat(run("git " + git).code()).isZero();
    }
    assertThat(selected()).as("what the branch has committed").containsExactly("console");
    write("modules/ha/src/test/java/a/Fixture.java", "");
    assertThat(selected()).containsExactly("ha", "disk-moves", "console");
    write("pom.xml", "");
    assertThat(selected()).contains("clusterfs", "seeds");
  }

  private List<String> selected() throws Exception {
    return run("./check --changed --list")
        .output()
        .lines()
        .filter(line -> line.matches("[a-z-]+ +[\\d?]+ .*"))
        .map(line -> line.split(" ")[0])
        .toList();
  }

  @ParameterizedTest
  @CsvSource({
    "--suite, --suite needs a name",
    "--suite ha nope, unknown suite 'nope'",
    "--changed nope, is not a git revision",
    "--seed x, --seed needs one number",
    "--fast ha, unexpected 'ha'",
    "ha, unknown option 'ha'"
  })
  void wrongUsageRunsNothing(String options, String message) throws Exception {
    Ran ran = run("./check " + options);
    assertThat(ran.output()).contains(message).hasLineCount(1);
    assertThat(ran.code()).isEqualTo(2);
  }
}
