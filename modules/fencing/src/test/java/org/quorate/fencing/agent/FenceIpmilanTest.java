package org.quorate.fencing.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.fencing.ledger.AgentOutcome;
import org.quorate.fencing.ledger.FenceAction;
import org.quorate.testing.Suite;

/** The real fence_ipmilan switches off a real (simulated) BMC, without showing secrets. */
@Tag(Suite.HA)
class FenceIpmilanTest {

  @TempDir Path directory;
  private final List<String> arguments = new ArrayList<>();
  private Process bmc;
  private int port;
  private AgentRunner runner;

  /** With any other than "0" the agent itself does everything. */
  private String powerWait = "0";

  @BeforeEach
  void startBmc() throws Exception {
    Assumptions.assumeTrue(
        Files.isExecutable(Path.of("/usr/bin/ipmi_sim"))
            && Files.isExecutable(Path.of("/usr/sbin/fence_ipmilan")),
        "needs the packages openipmi, ipmitool and fence-agents");
    try (DatagramSocket free = new DatagramSocket()) {
      port = free.getLocalPort();
    }
    runner =
        new AgentRunner(
            AgentRunner.PROGRAMS, directory, directory.resolve("run"), AgentRunnerTest.LIBEXEC);
    Path chassis = directory.resolve("chassis");
    Files.writeString(
        chassis,
        """
        #!/bin/sh
        if [ "$1" = get ]; then echo "power:$(cat %1$s/power)"; else echo "$3" > %1$s/power; fi
        """
            .formatted(directory));
    Files.setPosixFilePermissions(chassis, PosixFilePermissions.fromString("rwx------"));
    Files.writeString(directory.resolve("power"), "1\n");
    Files.writeString(
        directory.resolve("lan.conf"),
        """
        name "bmc"
        set_working_mc 0x20
        startlan 1
          addr 127.0.0.1 %d
          priv_limit admin
          allowed_auths_admin none md2 md5 straight
          guid a123456789abcdefa123456789abcdef
        endlan
        user 1 true "" "test" user 10 none md2 md5 straight
        user 2 true "admin" "top-secret" admin 10 none md2 md5 straight
        chassis_control "%s"
        """
            .formatted(port, chassis));
    Files.writeString(
        directory.resolve("sim.emu"),
        """
        mc_setbmc 0x20
        mc_add 0x20 0 no-device-sdrs 0x23 9 8 0x9f 0x1291 0xf02 persist_sdr
        mc_enable 0x20
        """);
    bmc =
        new ProcessBuilder("ipmi_sim", "-c", "lan.conf", "-f", "sim.emu", "-s", "state", "-n")
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("sim.log").toFile())
            .start();
    await().until(() -> run(FenceAction.STATUS).said() == AgentOutcome.ON);
  }

  @AfterEach
  void stopBmc() {
    bmc.destroyForcibly();
  }

  @Test
  void theBmcAnswersAProbeUntilItLosesPower() throws Exception {
    BmcProbe probe = new BmcProbe("127.0.0.1", port, true);
    assertThat(probe.answers(Duration.ofSeconds(20))).isTrue();
    bmc.destroyForcibly().waitFor();
    try (DatagramSocket silent = new DatagramSocket(port, InetAddress.getLoopbackAddress())) {
      AtomicBoolean told = new AtomicBoolean();
      Map<String, String> options = Map.of("ip", "127.0.0.1", "ipport", "" + silent.getLocalPort());
      runner.whenSilent(new FenceSwitch("bmc", "fence_ipmilan", options, 1), () -> told.set(true));
      await().untilTrue(told);
    }
  }

  @Test
  void offIsReadBackTwice() throws Exception {
    powerWait = "1";
    assertThat(run(FenceAction.OFF).said()).isEqualTo(AgentOutcome.OFF);
    assertThat(run(FenceAction.STATUS).said()).isEqualTo(AgentOutcome.OFF);
    assertThat(run(FenceAction.STATUS).said()).isEqualTo(AgentOutcome.OFF);
    assertThat(directory.resolve("power")).hasContent("0\n");
  }

  @Test
  void aSessionAsksTheBmcEachTimeAndTheAgentTakesOverWhenItEnds() throws Exception {
    AgentResult off =
        await()
            .atMost(Duration.ofMinutes(1))
            .until(() -> run(FenceAction.OFF), end -> end.detail().startsWith("IPMI session"));
    assertThat(off.said()).isEqualTo(AgentOutcome.OFF);
    assertThat(directory.resolve("power")).hasContent("0\n");
    List<ProcessHandle> sessions =
        ProcessHandle.current()
            .children()
            .filter(child -> child.info().commandLine().orElse("").contains("-p " + port))
            .toList();
    assertThat(sessions)
        .isNotEmpty()
        .noneMatch(one -> one.info().toString().contains("top-secret"));

    Files.writeString(directory.resolve("power"), "1\n");
    assertThat(run(FenceAction.STATUS).said()).isEqualTo(AgentOutcome.ON);

    sessions.forEach(ProcessHandle::destroyForcibly);
    AgentResult byAgent = run(FenceAction.OFF);
    assertThat(byAgent.said()).isEqualTo(AgentOutcome.OFF);
    assertThat(directory.resolve("power")).hasContent("0\n");
  }

  @Test
  void noProcessShowsThePassword() throws Exception {
    Thread watcher = Thread.ofPlatform().daemon().start(this::collectArguments);
    for (int i = 0; i < 5; i++) {
      assertThat(run(FenceAction.STATUS).said()).isEqualTo(AgentOutcome.ON);
    }
    watcher.interrupt();
    watcher.join();
    assertThat(arguments).anyMatch(line -> line.contains("lanplus"));
    assertThat(arguments).noneMatch(line -> line.contains("top-secret"));
  }

  @Test
  void aWrongPasswordIsUnknownNotOff() throws Exception {
    AgentResult result = run(FenceAction.OFF, "wrong");
    assertThat(result.said()).isEqualTo(AgentOutcome.UNKNOWN);
    assertThat(directory.resolve("power")).hasContent("1\n");
  }

  private void collectArguments() {
    while (!Thread.currentThread().isInterrupted()) {
      ProcessHandle.current()
          .descendants()
          .forEach(p -> p.info().commandLine().ifPresent(arguments::add));
    }
  }

  private AgentResult run(FenceAction action) throws Exception {
    return run(action, "top-secret");
  }

  private AgentResult run(FenceAction action, String password) throws Exception {
    FenceSwitch device =
        new FenceSwitch(
            "bmc",
            "fence_ipmilan",
            Map.of(
                "ip", "127.0.0.1",
                "ipport", Integer.toString(port),
                "username", "admin",
                "password", password,
                "lanplus", "1",
                "cipher", "3",
                "power_wait", powerWait),
            1);
    BlockingQueue<AgentResult> ends = new LinkedBlockingQueue<>();
    runner.start(device, action, Duration.ofSeconds(30), ends::add);
    AgentResult end = ends.poll(40, TimeUnit.SECONDS);
    if (end == null) {
      throw new IOException("the agent's end was not reported");
    }
    return end;
  }
}
