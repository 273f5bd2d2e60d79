package org.quorate.lab;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.lab.command.Commands;
import org.quorate.lab.process.Waiting;
import org.quorate.testing.Checkout;
import picocli.CommandLine.Model.CommandSpec;

/**
 * When ./lab, ./bench and bin/build-product build, in a checkout of their own. Stand-ins for Maven,
 * Java and the installing scripts record their calls.
 */
class ScriptsTest {
  private static final Path HOME = Checkout.ROOT;
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final String BUILD = "bin/build-product";
  private static final String SOURCE = "modules/model/src/main/Source.java";

  /** Like the real build, it writes the file classpath before it has finished. */
  private static final String MAVEN =
      """
      mkdir -p dist/target/quorate/lib tools/benchmarks/target/lib
      ln -sfn "$PWD/jdk" dist/target/quorate/jdk
      touch dist/target/quorate/lib/lab.jar dist/target/quorate/classpath
      echo mvn >>calls
      while [ -e hold ]; do sleep 0.05; done
      [ ! -e fail ]
      """;

  private final List<Process> started = new ArrayList<>();
  private Path root;

  private record Run(Process process, Path log) {
    String output() {
      return read(log);
    }

    int code() throws InterruptedException {
      assertThat(process.waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS)).as(output()).isTrue();
      return process.exitValue();
    }

    String succeeds() throws InterruptedException {
      assertThat(code()).as(output()).isZero();
      return output();
    }
  }

  @BeforeEach
  void createCheckout(@TempDir Path directory) throws IOException {
    root = directory.toRealPath();
    for (String source :
        List.of(
            SOURCE,
            "modules/model/pom.xml",
            "pom.xml",
            "modules/web/src",
            "modules/web/public",
            "modules/web/package-lock.json")) {
      Files.createDirectories(root.resolve(source).getParent());
      Files.writeString(root.resolve(source), "");
    }
    standIn("bin/find-jdk", "echo find-jdk >>%1$s/calls; echo %1$s/jdk".formatted(root));
    standIn("bin/install-packages", "echo install-packages >>%s/calls".formatted(root));
    standIn("jdk/bin/java", "echo \"java $*\"");
    standIn("path/mvn", MAVEN);
    for (String script : List.of("lab", "bench", BUILD)) {
      Files.copy(HOME.resolve(script), root.resolve(script), StandardCopyOption.COPY_ATTRIBUTES);
    }
  }

  @AfterEach
  void endProcesses() {
    started.forEach(ScriptsTest::kill);
  }

  @ParameterizedTest
  @ValueSource(strings = {"lab --help", "lab up --help", "lab demo -h", "bench", "bench ha --help"})
  void helpNeitherBuildsNorInstalls(String line) throws Exception {
    assertThat(start(line).succeeds()).contains("Usage: ./" + line.split(" ", -1)[0], "Example");
    assertThat(calls()).isEmpty();
  }

  @Test
  void labWithoutArgumentsListsEveryCommandAndBuildsNothing() throws Exception {
    Run run = start("lab");
    assertThat(run.code()).isEqualTo(2);
    assertThat(CommandSpec.forAnnotatedObject(Commands.class).subcommands().keySet())
        .isNotEmpty()
        .allSatisfy(command -> assertThat(run.output()).contains("\n  " + command + " "));
    assertThat(calls()).isEmpty();
  }

  @Test
  void anOutdatedProductGivesItsOwnHelpWithoutABuild() throws Exception {
    start(BUILD).succeeds();
    outdateProduct();
    Files.delete(root.resolve("calls"));
    assertThat(start("lab up --help").succeeds()).contains("org.quorate.lab.Lab up --help");
    assertThat(calls()).isEmpty();
  }

  @Test
  void theHelpOptionOfANodesCommandIsNotTheLabs() throws Exception {
    assertThat(start("lab exec node1 -- qm --help").succeeds())
        .contains("org.quorate.lab.Lab exec node1 -- qm --help");
  }

  @Test
  void twoCommandsAtOnceBuildOnceAndTheSecondWaits() throws Exception {
    Run first = heldBuild("lab status");
    Run second = start("bench micro");
    await(
        "the second command to wait", () -> second.output().contains("waiting for another build"));
    Run third = start("lab status");
    await("the third command to wait", () -> third.output().contains("waiting for another build"));
    Files.delete(root.resolve("hold"));
    assertThat(first.succeeds()).contains("Lab status");
    assertThat(second.succeeds()).contains("Bench micro");
    assertThat(third.succeeds()).contains("Lab status");
    assertThat(builds()).isEqualTo(1);
  }

  @Test
  void onlyAnOutdatedProductIsRebuilt() throws Exception {
    start(BUILD).succeeds();
    start(BUILD).succeeds();
    assertThat(builds()).isEqualTo(1);
    outdateProduct();
    start(BUILD).succeeds();
    assertThat(builds()).isEqualTo(2);
  }

  @Test
  void aSourceThatChangesDuringTheBuildOutdatesIt() throws Exception {
    Run build = heldBuild(BUILD);
    Instant began =
        Files.getLastModifiedTime(root.resolve("dist/target/build-unfinished")).toInstant();
    Files.setLastModifiedTime(root.resolve(SOURCE), FileTime.from(began.plusSeconds(1)));
    Files.setLastModifiedTime(classpath(), FileTime.from(began.plusSeconds(2)));
    Files.delete(root.resolve("hold"));
    build.succeeds();
    start(BUILD).succeeds();
    assertThat(builds()).isEqualTo(2);
  }

  @Test
  void aFailedBuildDoesNotCountAsBuilt() throws Exception {
    Files.createFile(root.resolve("fail"));
    Run failed = start("lab status");
    assertThat(failed.code()).isEqualTo(1);
    assertThat(failed.output()).contains("the build failed").doesNotContain("Lab status");
    assertThat(classpath()).doesNotExist();
    Files.delete(root.resolve("fail"));
    start("lab status").succeeds();
    assertThat(builds()).isEqualTo(2);
  }

  @Test
  void aKilledBuildDoesNotCountAsBuilt() throws Exception {
    Run killed = heldBuild(BUILD);
    kill(killed.process());
    assertThat(killed.code()).isNotZero();
    assertThat(classpath()).as("what the killed build left").exists();
    Files.delete(root.resolve("hold"));
    start("lab status").succeeds();
    assertThat(builds()).isEqualTo(2);
  }

  @Test
  void aProductInUseIsNotReplaced() throws Exception {
    start(BUILD).succeeds();
    outdateProduct();
    try (InputStream unused = Files.newInputStream(classpath().resolveSibling("lib/lab.jar"))) {
      Run refused = start(BUILD);
      assertThat(refused.code()).isEqualTo(1);
      assertThat(refused.output())
          .contains("process " + ProcessHandle.current().pid() + " uses it");
      assertThat(start(BUILD + " --unless-in-use").succeeds()).contains("the sources are newer");
    }
    assertThat(builds()).isEqualTo(1);
  }

  @Test
  void pruningRebuildsALibraryWithAnEmptyPackage() throws Exception {
    start(BUILD).succeeds();
    Path moved = Files.createDirectories(root.resolve("modules/model/target/classes/moved"));
    Path library = Files.createFile(root.resolve("modules/model/target/model.jar"));
    start(BUILD + " --prune").succeeds();
    assertThat(builds()).isEqualTo(2);
    assertThat(moved).doesNotExist();
    assertThat(library).doesNotExist();
  }

  /** Returns while Maven runs; it ends when the file hold is deleted. */
  private Run heldBuild(String line) throws IOException {
    Files.createFile(root.resolve("hold"));
    Run run = start(line);
    await("the build", () -> builds() == 1);
    return run;
  }

  private Run start(String line) throws IOException {
    Path log = root.resolve("log-" + started.size());
    ProcessBuilder builder = new ProcessBuilder(("./" + line).split(" ", -1));
    builder.directory(root.toFile()).redirectErrorStream(true).redirectOutput(log.toFile());
    builder.environment().put("PATH", root.resolve("path") + ":" + System.getenv("PATH"));
    started.add(builder.start());
    return new Run(started.getLast(), log);
  }

  private void standIn(String name, String body) throws IOException {
    Path file = root.resolve(name);
    Files.createDirectories(file.getParent());
    Files.writeString(file, "#!/bin/sh\n" + body + "\n");
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
  }

  private void outdateProduct() throws IOException {
    Files.setLastModifiedTime(classpath(), FileTime.from(Instant.EPOCH));
  }

  private Path classpath() {
    return root.resolve("dist/target/quorate/classpath");
  }

  private List<String> calls() {
    return read(root.resolve("calls")).lines().toList();
  }

  private long builds() {
    return calls().stream().filter("mvn"::equals).count();
  }

  private void await(String what, BooleanSupplier seen) {
    new Waiting(what, root.toString(), LIMIT).until(seen);
  }

  /** The script first, so that it cannot react to the end of its children. */
  private static void kill(Process process) {
    List<ProcessHandle> children = process.isAlive() ? process.descendants().toList() : List.of();
    process.destroyForcibly();
    children.forEach(ProcessHandle::destroyForcibly);
  }

  private static String read(Path file) {
    try {
      return Files.exists(file) ? Files.readString(file) : "";
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }
}
