package org.quorate.vm.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirDeletionStrategy;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.guest.StartOptions;
import org.quorate.linux.process.Program;
import org.quorate.model.Message;
import org.quorate.model.Progress;
import org.quorate.model.VmId;
import org.quorate.tree.remote.StartGate;
import org.quorate.vm.BootSector;
import org.quorate.vm.ScriptedAgent;
import org.quorate.vm.StoppedGuests;
import org.quorate.vm.process.QemuProcess;

/** How a real QEMU is asked to shut down. The real qemu-ga would power the test machine off. */
class ShutdownRequestTest {
  private static final VmId VM = new VmId(100);
  private static final Duration LIMIT = Duration.ofMinutes(1);

  /** Polls the ACPI status for the power button, then powers off. */
  private static final String OBEYS_BUTTON = "ba0006edf6c40174faba0406b80020efebfe";

  @TempDir(deletionStrategy = TempDirDeletionStrategy.IgnoreFailures.class)
  Path dir;

  private StoppedGuests node;

  private void start(String code, String agent) throws Exception {
    node = new StoppedGuests(dir);
    node.create(VM, Map.of("memory", "16", "virtio0", "store:0.001", "agent", agent));
    // First it enables the power button and sets a byte of its memory, to show that it has booted.
    BootSector.write(
        dir.resolve("store/images/100/vm-100-disk-0.raw"), "ba0206b80001efc60600605a" + code);
    node.guests.driver().start(VM, StartOptions.DEFAULT, Progress.SILENT);
    await()
        .atMost(LIMIT)
        .until(() -> node.guests.machines().monitor(VM, "xp /1xb 0x6000").contains("0x5a"));
  }

  @AfterEach
  void nothingRuns() throws Exception {
    node.guests.driver().stop(VM, true, Progress.SILENT);
  }

  private ScriptedAgent agent() throws IOException {
    return new ScriptedAgent(Path.of(node.wiring().runtime.runFiles.agent(VM)));
  }

  private boolean shutdown() throws Exception {
    return node.guests.driver().shutdown(VM, LIMIT, false, false, Progress.SILENT);
  }

  private QemuProcess qemu() throws IOException {
    return node.wiring().runtime.processes.find(VM).orElseThrow();
  }

  @Test
  void aGuestThatIgnoresTheButtonIsShutDownAndRebootedByItsAgent() throws Exception {
    start("ebfe", "1");
    long pid = qemu().pid();
    try (ScriptedAgent agent = agent()) {
      agent.onShutdown = qemu()::terminate;
      node.guests.driver().reboot(VM, LIMIT, Progress.SILENT);
    }
    assertThat(qemu().pid()).isNotEqualTo(pid);
    try (ScriptedAgent agent = agent()) {
      agent.onShutdown = qemu()::terminate;
      assertThat(shutdown()).isTrue();
    }
  }

  @Test
  void aRebootSucceedsIfAnotherTaskStartsTheGuestFirst() throws Exception {
    start("ebfe", "0");
    long pid = qemu().pid();
    node.guests.driver().startAfterShutdown(VM, Progress.SILENT);
    assertThat(qemu().pid()).isEqualTo(pid);
  }

  @Test
  void anAgentThatRefusesIsFollowedByTheButton() throws Exception {
    start(OBEYS_BUTTON, "1");
    try (ScriptedAgent agent = agent()) {
      agent.frozen = true;
      assertThat(shutdown()).isTrue();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"0", "1"})
  void aPausedGuestWithoutARunningAgentGetsTheButton(String agent) throws Exception {
    start(OBEYS_BUTTON, agent);
    node.guests.machines().pause(VM, true, false);
    assertThat(shutdown()).isTrue();
  }

  @Test
  void aPausedGuestThatAnotherClusterOwnsIsNotResumed() throws Exception {
    start(OBEYS_BUTTON, "0");
    node.guests.machines().pause(VM, true, false);
    node.guests.guards.claims =
        _ -> Optional.of(new StartGate.Closed(true, Message.verbatim("away")));

    assertThatThrownBy(this::shutdown)
        .hasMessage("VM 100 cannot shut down: cannot resume guest 100: away");
    assertThat(node.guests.machines().monitor(VM, "info status")).contains("paused");

    assertThat(node.guests.driver().shutdown(VM, LIMIT, true, false, Progress.SILENT)).isFalse();
    assertThat(node.guests.driver().running(VM)).isFalse();
  }

  @Test
  void aGuestThatIsKilledMeanwhileHasNotShutDown() throws Exception {
    start("ebfe", "1");
    try (ScriptedAgent agent = agent()) {
      agent.onShutdown = qemu()::kill;
      assertThatThrownBy(this::shutdown).hasMessageContaining("its QEMU process was killed");
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void theCleanupAfterAnExitDoesNotHideAKill(boolean kill) throws Exception {
    start("ebfe", "0");
    var runtime = node.runtime();
    QemuProcess qemu = qemu();
    // The lock keeps the node's own cleanup away.
    try (var held = runtime.locker.lock(VM)) {
      Runnable signal = kill ? qemu::kill : qemu::terminate;
      signal.run();
      assertThat(qemu.awaitEnd(LIMIT)).isTrue();
      assertThat(runtime.processes.wasKilled(VM, qemu)).isEqualTo(kill);
      runtime.cleanup.afterExit(VM);
    }
    assertThat(Path.of(runtime.runFiles.pid(VM))).doesNotExist();
    assertThat(runtime.processes.wasKilled(VM, qemu)).isEqualTo(kill);
  }

  @Test
  void neitherAGuestNorAProgramInheritsTheDaemonsOomScore() throws Exception {
    Path own = Path.of("/proc/self/oom_score_adj");
    String before = Files.readString(own);
    Files.writeString(own, "123"); // a negative value requires CAP_SYS_RESOURCE
    try {
      start("ebfe", "0");
      assertThat(Path.of("/proc/" + qemu().pid() + "/oom_score_adj")).content().isEqualTo("0\n");
      // Its input comes after the change.
      assertThat(Program.run(List.of("cat", "-", "/proc/self/oom_score_adj"), LIMIT).output())
          .isEqualTo("0\n");
    } finally {
      Files.writeString(own, before);
    }
  }
}
