package org.quorate.vm.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.testing.Suite;

/** Against QEMU's own agent, which serves a local socket here instead of a guest's port. */
@Tag(Suite.GUESTS)
class RealAgentTest {
  private static final Duration LIMIT = Duration.ofSeconds(20);

  @TempDir private Path directory;
  private Path socket;
  private Process agent;

  @BeforeEach
  void start() throws Exception {
    socket = directory.resolve("qga");
    agent =
        new ProcessBuilder(
                "qemu-ga", "--method=unix-listen", "--path=" + socket, "--statedir=" + directory)
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("log").toFile())
            .start();
    await().atMost(LIMIT).until(() -> Files.exists(socket));
  }

  @AfterEach
  void end() {
    agent.destroy();
  }

  @Test
  void itTellsRunsAndRefuses() throws Exception {
    GuestAgent.ping(socket, LIMIT);
    assertThat(GuestAgent.ask(socket, "guest-get-osinfo", Map.of(), LIMIT))
        .asInstanceOf(org.assertj.core.api.InstanceOfAssertFactories.MAP)
        .containsEntry("id", "debian");
    Object begun =
        GuestAgent.ask(
            socket,
            "guest-exec",
            Map.of("path", "/bin/echo", "arg", List.of("a b", "ü"), "capture-output", true),
            LIMIT);
    Object pid = ((Map<?, ?>) begun).get("pid");
    await()
        .atMost(LIMIT)
        .untilAsserted(() -> {
          Map<?, ?> status =
              (Map<?, ?>) GuestAgent.ask(socket, "guest-exec-status", Map.of("pid", pid), LIMIT);
          assertThat(status.get("exited")).isEqualTo(true);
          assertThat(Base64.getDecoder().decode(String.valueOf(status.get("out-data"))))
              .asString(StandardCharsets.UTF_8)
              .isEqualTo("a b ü\n");
        });
    assertThatThrownBy(
            () -> GuestAgent.ask(socket, "guest-file-open", Map.of("path", "/none"), LIMIT))
        .isInstanceOf(GuestAgent.CommandRejected.class)
        .hasMessageContaining("No such file");
  }
}
