package org.quorate.fencing.agent;

import static java.nio.charset.StandardCharsets.UTF_16LE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.quorate.fencing.ledger.FenceAction.OFF;
import static org.quorate.fencing.ledger.FenceAction.STATUS;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.fencing.ledger.AgentOutcome;
import org.quorate.fencing.ledger.FenceAction;
import org.quorate.testing.Checkout;

/** Small scripts act as agents, to test their input and the interpretation of their exit. */
class AgentRunnerTest {
  private static final Duration LIMIT = Duration.ofSeconds(20);

  /** A custom agent that supports only "off" and "status". */
  private static final String NO_METADATA = "grep -q 'action=[os]' || exit 1\n";

  static final Path LIBEXEC = Checkout.ROOT.resolve("modules/fencing/src/main/libexec");

  @TempDir Path directory;

  @Test
  void optionsTravelOnStandardInputOnly() throws Exception {
    agent("fence_test", "cat > \"$0.in\"; echo $# args >> \"$0.in\"; exit 2");
    assertThat(run(device(Map.of("ip", "10.70.3.9", "password", "secret")), STATUS).said())
        .isEqualTo(AgentOutcome.OFF);
    assertThat(Files.readString(directory.resolve("fence_test.in")).lines())
        .contains("ip=10.70.3.9", "password=secret", "action=status", "0 args");
  }

  @Test
  void exitCodesMeanWhatTheFenceAgentInterfaceSays() throws Exception {
    agent("fence_test", "exit 0");
    assertThat(run(device(Map.of()), OFF).said()).isEqualTo(AgentOutcome.OFF);
    assertThat(run(device(Map.of()), STATUS).said()).isEqualTo(AgentOutcome.ON);
    agent("fence_test", "exit 2");
    assertThat(run(device(Map.of()), OFF).said()).isEqualTo(AgentOutcome.UNKNOWN);
    agent("fence_test", "exit 1");
    assertThat(run(device(Map.of()), STATUS).said()).isEqualTo(AgentOutcome.UNKNOWN);
  }

  @Test
  void whoEndsWithTwoForAnotherReasonDoesNotSayOff() throws Exception {
    agent("fence_test", "echo 'Status: OFF'; exit 2");
    assertThat(run(device(Map.of()), STATUS).said()).isEqualTo(AgentOutcome.OFF);
    agent("fence_test", "echo 'usage: fence_test [-h]' >&2; exit 2");
    assertThat(run(device(Map.of()), STATUS).said()).isEqualTo(AgentOutcome.UNKNOWN);
  }

  @Test
  void anAgentWhoseOffProvesNothingIsNotRun() throws Exception {
    String metadata =
        """
        if grep -q action=metadata; then
          echo '<actions><action name="on" automatic="%s"/><action name="off"/>%s</actions>'
        else
          touch "$0.ran"
        fi
        """;
    agent("fence_test", metadata.formatted("1", "<action name=\"status\"/>"));
    assertThat(run(device(Map.of()), OFF).detail())
        .isEqualTo(
            "'fence_test' disconnects a node from a network or storage instead of powering it"
                + " off, so its 'off' status cannot be trusted: use a power fence agent, such as fence_ipmilan");
    agent("fence_other", metadata.formatted("0", ""));
    FenceSwitch other = new FenceSwitch("test", "fence_other", Map.of(), 1);
    assertThat(run(other, OFF).detail()).contains("cannot both power a node off and confirm");
    assertThat(directory.resolve("fence_test.ran")).doesNotExist();
    assertThat(directory.resolve("fence_other.ran")).doesNotExist();
    agent("fence_good", metadata.formatted("0", "<action name=\"status\"/>"));
    assertThat(run(new FenceSwitch("test", "fence_good", Map.of(), 1), OFF).said())
        .isEqualTo(AgentOutcome.OFF);
  }

  @Test
  void theReasonOfAFailureIsShownWithoutThePassword() throws Exception {
    agent("fence_test", "echo first; echo 'login with pass word failed' >&2; exit 1");
    AgentResult result = run(device(Map.of("password", "pass word")), OFF);
    assertThat(result.detail()).isEqualTo("exit code 1: login with *** failed");
  }

  @Test
  void theFirstErrorIsShownRatherThanTheHintAtTheUsage() throws Exception {
    agent(
        "fence_test",
        """
        echo '2026-01-01 10:00:00,123 ERROR: Failed: You have to enter fence address'
        echo "2026-01-01 10:00:00,124 ERROR: Please use '-h' for usage"
        exit 1\
        """);
    assertThat(run(device(Map.of()), OFF).detail())
        .isEqualTo("exit code 1: Failed: You have to enter fence address");
  }

  @Test
  void aMissingIpmitoolIsNamedWithItsPackage() throws Exception {
    agent("fence_idrac", "exit 1");
    Map<String, String> options = Map.of("ipmitool_path", "/nowhere/ipmitool");
    assertThat(run(new FenceSwitch("bmc", "fence_idrac", options, 1), OFF).detail())
        .endsWith("/nowhere/ipmitool is missing: install the package ipmitool");
  }

  @Test
  void theTimeLimitIncludesTheWaitsThatADeviceAsksFor() {
    FenceSwitch slow = device(Map.of("delay", "30", "power_wait", "4", "power_timeout", "50"));
    assertThat(AgentTimeout.of(device(Map.of("delay", "soon")), OFF)).hasSeconds(60);
    assertThat(AgentTimeout.of(slow, OFF)).hasSeconds(60 + 30 + 4 + 30);
    assertThat(AgentTimeout.of(slow, FenceAction.ON)).hasSeconds(60 + 4 + 30);
    assertThat(AgentTimeout.of(slow, STATUS)).hasSeconds(30);
  }

  @Test
  void anAgentThatHangsIsKilledWithItsChildren() throws Exception {
    agent("fence_test", NO_METADATA + "sleep 600 & echo $! > \"$0.child\"; wait");
    AgentResult result = run(device(Map.of()), OFF, Duration.ofSeconds(2));
    assertThat(result.said()).isEqualTo(AgentOutcome.UNKNOWN);
    long child = Long.parseLong(Files.readString(directory.resolve("fence_test.child")).strip());
    assertThat(
            ProcessHandle.of(child).filter(ProcessHandle::isAlive).isEmpty()
                || ProcessHandle.of(child).orElseThrow().onExit().get(5, TimeUnit.SECONDS) != null)
        .isTrue();
  }

  @Test
  void aFloodOfOutputNeitherBlocksNorFillsTheMemory() throws Exception {
    agent("fence_test", "head -c 5000000 /dev/zero | tr '\\0' x; exit 0");
    AgentResult result = run(device(Map.of()), OFF);
    assertThat(result.said()).isEqualTo(AgentOutcome.OFF);
    assertThat(result.detail().length()).isLessThan(200);
  }

  @Test
  void aCancelledAgentSaysNothing() throws Exception {
    agent("fence_test", NO_METADATA + "sleep 600");
    BlockingQueue<AgentResult> ends = new LinkedBlockingQueue<>();
    AgentRunner.Running running = runner().start(device(Map.of()), OFF, LIMIT, ends::add);
    running.cancel();
    AgentResult end = ends.poll(5, TimeUnit.SECONDS);
    assertThat(end).isNotNull();
    assertThat(end.said()).isEqualTo(AgentOutcome.UNKNOWN);
  }

  @Test
  void whoIsExpectedToBeAskedHasStartedBefore() throws Exception {
    Path program = directory.resolve("fence_slow");
    Files.writeString(
        program,
        """
        #!/usr/bin/python3
        import os, sys
        open(sys.argv[0] + ".%d.started" % os.getpid(), "w")
        told = sys.stdin.read().split()
        if told[-1] == "action=metadata":
          sys.exit(1)
        open(sys.argv[0] + ".%d.told" % os.getpid(), "w").write(" ".join(told))
        sys.exit(0)
        """);
    Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwx------"));
    FenceSwitch slow = new FenceSwitch("slow", "fence_slow", Map.of("ip", "10.70.3.9"), 1);
    AgentRunner runner = runner();
    runner.expect(Set.of(slow, device(Map.of())));
    await().until(() -> files("*.started"), found -> found.size() == 3);
    BlockingQueue<AgentResult> ends = new LinkedBlockingQueue<>();
    runner.start(slow, OFF, LIMIT, ends::add);
    AgentResult end = ends.poll(20, TimeUnit.SECONDS);
    assertThat(end).isNotNull();
    assertThat(end.said()).isEqualTo(AgentOutcome.OFF);
    List<Path> told = files("*.told");
    assertThat(told).hasSize(1);
    assertThat(told.getFirst()).hasContent("action=status ip=10.70.3.9 action=off");
    String process = told.getFirst().toString().replace(".told", ".started");
    assertThat(Path.of(process)).exists();
    runner.expect(Set.of());
    await().until(() -> ProcessHandle.current().children().noneMatch(AgentRunnerTest::isSlow));
  }

  private static boolean isSlow(ProcessHandle child) {
    return child.info().commandLine().orElse("").contains("fence_slow");
  }

  private List<Path> files(String pattern) throws IOException {
    try (DirectoryStream<Path> found = Files.newDirectoryStream(directory, pattern)) {
      return StreamSupport.stream(found.spliterator(), false).toList();
    }
  }

  @Test
  void aMissingAgentIsNamedWithTheRemedy() throws Exception {
    assertThat(run(device(Map.of()), OFF).detail()).contains("install the package fence-agents");
  }

  @Test
  void thePasswordMayStandInAFileOfItsOwn() throws Exception {
    agent("fence_test", "cat > \"$0.in\"");
    Files.createDirectories(directory.resolve("priv/fence"));
    Files.writeString(directory.resolve("priv/fence/bmc"), "from file\n");
    run(device(Map.of("password_file", "fence/bmc")), OFF);
    assertThat(directory.resolve("fence_test.in")).content().contains("password=from file\n");
    Files.write(
        directory.resolve("priv/fence/bmc"), "\ufeffsaved elsewhere\r\n".getBytes(UTF_16LE));
    run(device(Map.of("password_file", "fence/bmc")), OFF);
    assertThat(directory.resolve("fence_test.in")).content().contains("password=saved elsewhere\n");
    assertThat(run(device(Map.of("password_file", "../x")), OFF).detail())
        .contains("must be a path relative to");
    assertThat(run(device(Map.of("password_file", "none")), OFF).detail())
        .contains("does not exist");
  }

  @Test
  void ipmiAgentsGetThePasswordByTheEnvironment() throws Exception {
    agent("fence_ipmilan", "cat > \"$0.in\"; env > \"$0.env\"");
    run(new FenceSwitch("bmc", "fence_ipmilan", Map.of("password", "secret"), 1), OFF);
    assertThat(directory.resolve("fence_ipmilan.in"))
        .content()
        .doesNotContain("secret")
        .contains("ipmitool_path=" + LIBEXEC.resolve("ipmitool"));
    assertThat(directory.resolve("fence_ipmilan.env")).content().contains("IPMI_PASSWORD=secret");
    assertThat(directory.resolve("run")).doesNotExist();
  }

  @Test
  void theKeyOfABmcIsNoArgumentEither() throws Exception {
    agent("fence_ipmilan", "cat > \"$0.in\"; env > \"$0.env\"");
    Map<String, String> options =
        Map.of("passwd", "secret", "hexadecimal_kg", "27ff6b0d0a0000000000");
    run(new FenceSwitch("bmc", "fence_ipmilan", options, 1), OFF);
    assertThat(directory.resolve("fence_ipmilan.in"))
        .content()
        .doesNotContain("secret")
        .doesNotContain("27ff");

    agent("ipmitool", "printf %s \"$IPMI_KGKEY\" > \"$0.key\"; echo \"$@\" > \"$0.arguments\"");
    ProcessBuilder wrapper = new ProcessBuilder(LIBEXEC.resolve("ipmitool").toString(), "-P", "");
    wrapper.environment().put("IPMITOOL", directory.resolve("ipmitool").toString());
    wrapper.environment().put("IPMI_PASSWORD", "secret");
    wrapper.environment().put("KG_OCTAL", "\\047\\377\\153\\015\\012");
    assertThat(directory.resolve("fence_ipmilan.env"))
        .content()
        .contains("KG_OCTAL=\\047\\377\\153\\015\\012");
    assertThat(wrapper.start().waitFor()).isZero();
    assertThat(Files.readAllBytes(directory.resolve("ipmitool.key")))
        .containsExactly(0x27, 0xff, 0x6b, 0x0d, 0x0a);
    assertThat(directory.resolve("ipmitool.arguments")).hasContent("-P  -E -K\n");
  }

  @ParameterizedTest
  @ValueSource(strings = {"password", "community", "snmp_priv_passwd", "hexadecimal_kg"})
  void everySecretCanBeReadFromAFileAndIsNotShown(String secret) throws Exception {
    Files.writeString(Files.createDirectories(directory.resolve("priv")).resolve("s"), "hu h\n");
    agent("fence_test", "cat > \"$0.in\"; echo 'bad: hu h'; exit 1");
    for (String key : List.of(secret + "_file", secret.replace('_', '-') + "-file")) {
      AgentResult result = run(device(Map.of(key, "s", secret.replace('_', '-'), "old")), STATUS);
      assertThat(directory.resolve("fence_test.in")).hasContent(secret + "=hu h\naction=status\n");
      assertThat(result.detail()).endsWith(": ***");
      assertThat(run(device(Map.of(key, "../s")), STATUS).detail())
          .startsWith(secret + "_file '../s' must be a path relative to");
    }
  }

  /** The agents check only whether these are present, and exit with 0 for the last two. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "missing_as_off=0",
        "missing-as-off=no",
        "ssl_insecure=0",
        "ssl-insecure=false",
        "inet6_only=0",
        "port_as_ip=0",
        "version=1",
        "help=1"
      })
  void anOptionThatTheAgentWouldMisreadIsLeftOut(String option) throws Exception {
    agent("fence_test", "cat > \"$0.in\"");
    run(device(FenceEntry.options(option)), STATUS);
    assertThat(directory.resolve("fence_test.in")).hasContent("action=status\n");
  }

  @Test
  void aDebugFileIsRefusedInEitherSpelling() throws Exception {
    agent("fence_test", "exit 0");
    assertThat(run(device(Map.of("debug-file", "log")), STATUS).detail())
        .isEqualTo("'debug-file' may not be set in ha/fence.cfg");
  }

  private void agent(String name, String script) throws IOException {
    Path file = directory.resolve(name);
    Files.writeString(file, "#!/bin/sh\n" + script + "\n");
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
  }

  private static FenceSwitch device(Map<String, String> options) {
    return new FenceSwitch("test", "fence_test", options, 1);
  }

  private AgentRunner runner() {
    return new AgentRunner(directory, directory.resolve("priv"), directory.resolve("run"), LIBEXEC);
  }

  private AgentResult run(FenceSwitch device, FenceAction action) throws InterruptedException {
    return run(device, action, LIMIT);
  }

  private AgentResult run(FenceSwitch device, FenceAction action, Duration limit)
      throws InterruptedException {
    BlockingQueue<AgentResult> ends = new LinkedBlockingQueue<>();
    runner().start(device, action, limit, ends::add);
    AgentResult end = ends.poll(30, TimeUnit.SECONDS);
    assertThat(end).isNotNull();
    return end;
  }
}
