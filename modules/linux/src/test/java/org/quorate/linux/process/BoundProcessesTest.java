package org.quorate.linux.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** The guest module's OrphanedCopyTest shows that such a program ends with its daemon. */
class BoundProcessesTest {
  private static final Duration LIMIT = Duration.ofSeconds(30);

  @Test
  void aProgramOutlivesTheThreadThatStartedIt() throws Exception {
    FutureTask<Process> start =
        new FutureTask<>(() -> {
          Process cat = BoundProcesses.start(new ProcessBuilder("cat"));
          cat.getOutputStream().write('x');
          cat.getOutputStream().flush();
          assertThat(cat.getInputStream().read()).isEqualTo('x');
          return cat;
        });
    Thread.ofPlatform().start(start).join();
    Process process = start.get();
    try {
      assertThat(process.waitFor(500, TimeUnit.MILLISECONDS)).isFalse();
    } finally {
      process.destroyForcibly();
    }
  }

  @Test
  void argumentsAreNotInterpreted() throws Exception {
    List<String> argv = List.of("printf", "%s|", "a b", "", "$HOME", "*", "';\"");

    assertThat(Program.of(argv).endWithDaemon().run(LIMIT).output())
        .isEqualTo("a b||$HOME|*|';\"|");
  }

  @Test
  void aMissingProgramIsNamed() throws Exception {
    Program.Result result = Program.of(List.of("no-such-program")).endWithDaemon().run(LIMIT);

    assertThat(result.exitCode()).isEqualTo(127);
    assertThat(result.errors()).contains("no-such-program");
  }
}
