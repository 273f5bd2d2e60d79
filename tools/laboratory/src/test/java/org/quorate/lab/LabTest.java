package org.quorate.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.quorate.lab.network.Namespaces;
import org.quorate.lab.plan.LabPaths;
import org.quorate.lab.plan.LabPlan;
import org.quorate.lab.process.Command;
import org.quorate.lab.process.ProcessId;
import org.quorate.lab.process.Processes;
import org.quorate.lab.process.Waiting;
import org.quorate.lab.report.Progress;
import org.quorate.lab.setup.BringUp;
import org.quorate.lab.setup.Removal;
import org.quorate.lab.supervisor.Reply.NodeStatus;
import org.quorate.lab.supervisor.SupervisorClient;
import org.quorate.testing.Suite;

/**
 * Tests the lab itself: it survives a crash of its supervisor, cleans up completely, and is
 * isolated from other labs.
 */
@Tag(Suite.CLUSTER)
@SuppressWarnings("SystemOut") // the lab's progress belongs into the test's output
class LabTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);

  @RegisterExtension
  static final TestLab LAB = new TestLab("lab-state", 3, LIMIT).freshAfterFailure();

  private static final LabPaths PATHS = LAB.paths;
  private static final LabFaults FAULTS = new LabFaults(LAB);
  private static final HaGuest GUEST = new HaGuest(LAB);

  @Test
  void upWhenUpSaysSo() throws IOException {
    List<String> said = new ArrayList<>();
    Progress listening = new Progress(System.out, said::add);
    var unused = new BringUp(PATHS, listening).up(Optional.empty(), false);
    assertThat(said).containsExactly("The lab is already up: 3 nodes.");
  }

  @Test
  void aCrashedSupervisorIsReplacedWhileTheNodesGoOn() throws IOException {
    GUEST.ensureRunning();
    List<Optional<ProcessId>> before = LAB.hosts();
    killSupervisor();
    var unused = new BringUp(PATHS, LAB.progress).up(Optional.empty(), false);
    assertThat(new SupervisorClient(PATHS).status().nodes()).allMatch(NodeStatus::on);
    assertThat(LAB.hosts()).isEqualTo(before);
    FAULTS.awaitAllMembers();
  }

  @Test
  @DiscardsLab("the lab is down")
  void downLeavesNothingAlsoAfterACrashOfTheSupervisor() throws IOException {
    GUEST.ensureRunning();
    killSupervisor();
    assertThat(new Removal(PATHS).down()).isTrue();
    assertThat(Processes.marked())
        .noneMatch(process -> process.stateDirectory().equals(PATHS.state()));
    assertThat(Namespaces.existing()).isEmpty();
    assertThat(Files.readString(Path.of("/proc/self/mounts"))).doesNotContain("lab-state");
    assertThat(new Removal(PATHS).down()).as("a second time").isFalse();
  }

  @Test
  void aSecondLabWithTheSameNamespaceNamesIsRefusedAndRemovesNothing() throws IOException {
    LabPaths second = new LabPaths(PATHS.home(), PATHS.state().resolveSibling("second-state"));
    List<ProcessId> before = lastingProcesses();
    List<String> namespaces = Namespaces.existing();
    assertThatThrownBy(() -> new BringUp(second, LAB.progress).up(Optional.of(1), true))
        .hasMessageContaining("Another lab is running")
        .hasMessageContaining(PATHS.state().toString());
    assertThat(new Removal(second).down()).as("the second lab was up").isFalse();
    assertThat(before).allMatch(ProcessId::alive);
    assertThat(Namespaces.existing()).isNotEmpty().isEqualTo(namespaces);
  }

  /** The second lab sees all processes of the first, as './lab up' sees those of a test's lab. */
  @Test
  void aSecondLabWithItsOwnNetworkAndRunDirectoryComesAndGoesBesideTheFirst() {
    List<ProcessId> before = lastingProcesses();
    List<String> namespaces = Namespaces.existing();
    String script =
        """
        set -e
        ip link set lo up
        mount -t tmpfs run /run
        trap '"$@" down' EXIT
        "$@" up --nodes 1 --fresh --no-cluster
        """;
    String printed =
        Command.of(
                "unshare",
                "--net",
                "--mount",
                "bash",
                "-c",
                script,
                "lab",
                Path.of(System.getProperty("java.home"), "bin/java").toString(),
                "--enable-native-access=ALL-UNNAMED",
                "-XX:TieredStopAtLevel=1",
                "-D" + LabPaths.HOME_PROPERTY + "=" + PATHS.home(),
                "-D" + LabPaths.STATE_PROPERTY + "=" + PATHS.state().resolveSibling("second-state"),
                "-cp",
                System.getProperty("java.class.path"),
                Lab.class.getName())
            .within(LIMIT.multipliedBy(3))
            .check();
    assertThat(printed).contains("The lab is up after", "The lab is down.");
    assertThat(before).allMatch(ProcessId::alive);
    assertThat(Namespaces.existing()).isEqualTo(namespaces);
    FAULTS.awaitAllMembers();
  }

  /** The supervisor, each node's first process, and each BMC. */
  private static List<ProcessId> lastingProcesses() {
    List<ProcessId> processes =
        new ArrayList<>(
            Processes.of(PATHS.state()).stream()
                .filter(process -> Namespaces.contains(LabPlan.BMC_NAMESPACE, process))
                .toList());
    assertThat(processes).as("the BMCs").hasSize(LAB.plan.size());
    processes.add(ProcessId.read(PATHS.supervisorPid()).orElseThrow());
    LAB.hosts().forEach(host -> processes.add(host.orElseThrow()));
    return processes;
  }

  private static void killSupervisor() {
    ProcessId supervisor = ProcessId.read(PATHS.supervisorPid()).orElseThrow();
    assertThat(supervisor.alive()).as("the supervisor runs").isTrue();
    supervisor.kill();
    new Waiting("the end of the supervisor", PATHS.supervisorLog().toString(), LIMIT)
        .until(() -> Files.notExists(Path.of("/proc/" + supervisor.pid())));
  }
}
