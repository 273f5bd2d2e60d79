package org.quorate.api.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirDeletionStrategy;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.quorate.cluster.rename.NodeChange;
import org.quorate.cluster.rename.NodeReaddress;
import org.quorate.cluster.rename.NodeRename;
import org.quorate.guest.moving.records.RemoteMigrationRecords;
import org.quorate.operations.journal.Journal;
import org.quorate.operations.journal.Operation;
import org.quorate.operations.journal.OperationKind;

/**
 * Every kind of operation is recovered from every phase. It is recovered a second time, as after a
 * crash between the recovery and the removal of the record.
 */
class RecoveryContractTest {
  private static final List<CrashScenario> SCENARIOS =
      Stream.<List<CrashScenario>>of(
              List.of(
                  new NetworkReloadScenario(),
                  new ClusterFormationScenario(),
                  new CaRenewalScenario(),
                  new RemoteMigrationScenario(RemoteMigrationRecords.OUTGOING),
                  new RemoteMigrationScenario(RemoteMigrationRecords.INCOMING),
                  new PackageInstallScenario()),
              GuestScenarios.all(),
              ContainerVolumeScenarios.all(),
              ContainerCopyScenarios.all(),
              ContainerMoveScenarios.all())
          .flatMap(List::stream)
          .toList();

  /** A recovery may need one attempt for each step. */
  private static final int MAX_ATTEMPTS = 3;

  private static final Pattern DECLARATION =
      Pattern.compile("OperationKind\\s*\\.(persistent|untilReboot)\\(|new OperationKind\\(");

  @TempDir(deletionStrategy = TempDirDeletionStrategy.IgnoreFailures.class)
  Path directory;

  static Stream<Arguments> phases() {
    return SCENARIOS.stream()
        .flatMap(scenario ->
            scenario.kind().phases().stream()
                .map(phase -> Arguments.of(Named.of(scenario.kind().name(), scenario), phase)));
  }

  @ParameterizedTest
  @MethodSource("phases")
  void anInterruptedOperationIsRecoveredAndRecoveringItAgainIsHarmless(
      CrashScenario scenario, String phase) throws Exception {
    OperationKind kind = scenario.kind();
    CrashedNode node = scenario.crashIn(phase, directory);

    Journal journal = node.restart();
    List<Operation> interrupted = journal.list(kind);
    assertThat(interrupted).extracting(Operation::phase).containsOnly(phase);
    recover(journal, kind);
    node.verifyRecovered();

    Journal next = node.restart();
    for (Operation operation : interrupted) {
      next.write(operation);
    }
    recover(next, kind);
    node.verifyRecovered();
  }

  private static void recover(Journal journal, OperationKind kind) throws Exception {
    for (int attempt = 0; attempt < MAX_ATTEMPTS && !journal.list(kind).isEmpty(); attempt++) {
      journal.recoverNow(kind);
    }
    assertThat(journal.pending()).noneMatch(pending -> pending.operation().kind().equals(kind));
  }

  @Test
  void everyKindHasAScenario() throws Exception {
    // NodeChangeTest, which has their fake host, kills these after each step and recovers them
    // twice.
    List<OperationKind> elsewhere = new ArrayList<>(kindsOf(NodeRename.class));
    elsewhere.addAll(kindsOf(NodeReaddress.class));
    elsewhere.addAll(kindsOf(NodeChange.class));
    // RunFaultsTest, which has two simulated clusters, applies this contract to each phase.
    elsewhere.addAll(kindsOf(Class.forName("org.quorate.remote.plan.run.RunDriver")));
    assertThat(Stream.concat(SCENARIOS.stream().map(CrashScenario::kind), elsewhere.stream()))
        .containsExactlyInAnyOrderElementsOf(declaredKinds());
  }

  @Test
  void everyKindHasItsOwnNameAndIsDocumented() throws Exception {
    String note =
        Files.readString(Path.of("../../docs/internals/design/0016-operation-journal.md"));
    assertThat(declaredKinds())
        .extracting(OperationKind::name)
        .doesNotHaveDuplicates()
        .allSatisfy(name -> assertThat(note).contains("| `" + name + "` |"));
  }

  /** The kinds in the product's sources; each must be a static field. */
  private static List<OperationKind> declaredKinds() throws Exception {
    List<OperationKind> kinds = new ArrayList<>();
    for (Path source : mainSources()) {
      long declarations = DECLARATION.matcher(Files.readString(source)).results().count();
      if (declarations > 0 && !source.endsWith("OperationKind.java")) {
        String name =
            source.toString().replaceAll(".*/src/main/java/|\\.java$", "").replace('/', '.');
        List<OperationKind> fields = kindsOf(Class.forName(name));
        assertThat(fields).as("static fields of " + name).hasSize((int) declarations);
        kinds.addAll(fields);
      }
    }
    return kinds;
  }

  private static List<Path> mainSources() throws IOException {
    List<Path> sources = new ArrayList<>();
    try (DirectoryStream<Path> modules = Files.newDirectoryStream(Path.of(".."))) {
      for (Path module : modules) {
        Path root = module.resolve("src/main/java");
        if (Files.isDirectory(root)) {
          try (Stream<Path> files = Files.walk(root)) {
            files.filter(file -> file.toString().endsWith(".java")).forEach(sources::add);
          }
        }
      }
    }
    return sources;
  }

  private static List<OperationKind> kindsOf(Class<?> type) throws IllegalAccessException {
    List<OperationKind> kinds = new ArrayList<>();
    for (Field field : type.getDeclaredFields()) {
      if (Modifier.isStatic(field.getModifiers()) && field.getType() == OperationKind.class) {
        field.setAccessible(true);
        kinds.add((OperationKind) field.get(null));
      }
    }
    return kinds;
  }
}
