package org.quorate.dist;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.quorate.dist.Documents.ROOT;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;
import org.quorate.testing.report.Counts;

/** A checkout with the real {@code ./check}, whose linters and Maven are stand-ins. */
final class SmallCheckout {
  private static final String WRITES_REPORT =
      """
      [ "${*: -1}" != test ] ||
        echo '<testsuite><testcase classname="a.OneTest" name="one"/></testsuite>' \
          >"$QUORATE_TEST_REPORTS/TEST-a.OneTest.xml"
      """;

  record Ran(int code, String output) {}

  final Path tree;

  SmallCheckout(Path directory) throws Exception {
    tree = directory.resolve("checkout");
    for (String part :
        List.of("check", "tools/testing/check", "bin/find-jdk", "bin/count-tests", ".gitignore")) {
      copy(part);
    }
    for (String name :
        List.of("install-packages", "check-scripts", "check-console", "check-manual")) {
      program(name, "");
    }
    program("build-product", "mkdir -p dist/target");
    program("mvn", WRITES_REPORT);
    program("id", "echo 0");
    program(
        "run-check-tool",
        "exec '%s/bin/java' -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -cp '%s' org.quorate.testing.\"$@\""
            .formatted(
                System.getProperty("java.home"),
                Path.of(Counts.class.getProtectionDomain().getCodeSource().getLocation().toURI())));
    write("modules/model/src/test/java/a/OneTest.java", "class OneTest {}");
  }

  /** Replaces the suites; each row is the first five or six columns, separated by blanks. */
  void suites(String rows, String functions) throws IOException {
    write("tools/testing/check/suites.tsv", rows.replace(' ', '\t'));
    write("tools/testing/check/suites.bash", functions);
  }

  void commit() throws Exception {
    git("init -b main", "add .", "commit --allow-empty -m next");
  }

  /** Copies a file or directory of the real checkout. */
  void copy(String part) throws IOException {
    try (Stream<Path> files = Files.walk(ROOT.resolve(part))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        Path copy = tree.resolve(ROOT.relativize(file));
        Files.createDirectories(copy.getParent());
        Files.copy(
            file, copy, StandardCopyOption.COPY_ATTRIBUTES, StandardCopyOption.REPLACE_EXISTING);
      }
    }
  }

  Path write(String name, String text, OpenOption... options) throws IOException {
    Files.createDirectories(tree.resolve(name).getParent());
    return Files.writeString(tree.resolve(name), text, options);
  }

  /** Writes a script into {@code bin}, which is first in the path. */
  void program(String name, String body) throws IOException {
    Files.setPosixFilePermissions(
        write("bin/" + name, "#!/bin/bash\n" + body), PosixFilePermissions.fromString("rwx------"));
  }

  void git(String... commands) throws Exception {
    for (String command : commands) {
      assertThat(run("git -c user.name=a -c user.email=a@b.example " + command).code()).isZero();
    }
  }

  /** Runs a command in a process group of its own. */
  Ran run(String line) throws Exception {
    ProcessBuilder builder =
        new ProcessBuilder(("env --default-signal=INT setsid --wait " + line).split(" "))
            .directory(tree.toFile())
            .redirectErrorStream(true);
    builder.environment().merge("PATH", tree + "/bin", (usual, ours) -> ours + ":" + usual);
    builder.environment().keySet().removeIf(name -> name.matches("(GIT|QUORATE|CHECK)_.*"));
    Process process = builder.start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    return new Ran(process.waitFor(), output);
  }
}
