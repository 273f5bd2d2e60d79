package org.quorate.lab.bmc;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.lab.plan.LabPaths;
import org.quorate.lab.process.ProcessId;
import org.quorate.lab.process.Processes;
import org.quorate.lab.process.Waiting;

/** Which processes a starting lab kills. A copy of sleep stands in for the BMC simulator. */
class BmcsTest {
  @TempDir Path home;
  private final List<Process> started = new ArrayList<>();

  @AfterEach
  void endProcesses() {
    started.forEach(Process::destroyForcibly);
  }

  @Test
  void aLabKillsItsOwnOrphanedBmcsAndNothingElse() throws IOException {
    Path sleep = Path.of("/bin/sleep");
    Path simulator =
        Files.copy(sleep, home.resolve("ipmi_sim"), StandardCopyOption.COPY_ATTRIBUTES);
    LabPaths own = new LabPaths(home, home.resolve("lab"));
    ProcessId ownBmc = start(simulator, own);
    ProcessId ownNode = start(sleep, own);
    ProcessId otherBmc = start(simulator, new LabPaths(home, home.resolve("lab2")));

    Bmcs.killOrphans(own);

    assertThat(ownBmc.alive()).as("its own BMC runs").isFalse();
    assertThat(ownNode.alive()).as("its own node runs").isTrue();
    assertThat(otherBmc.alive()).as("the other lab's BMC runs").isTrue();
  }

  private ProcessId start(Path program, LabPaths lab) throws IOException {
    ProcessBuilder builder = new ProcessBuilder(program.toString(), "300");
    builder.environment().put(Processes.MARKER, lab.state().toString());
    started.add(builder.start());
    ProcessId process = ProcessId.running(started.getLast().pid()).orElseThrow();
    new Waiting("the process of " + program, "ps -ef", Duration.ofSeconds(60))
        .until(() -> Processes.of(lab.state()).contains(process));
    return process;
  }
}
