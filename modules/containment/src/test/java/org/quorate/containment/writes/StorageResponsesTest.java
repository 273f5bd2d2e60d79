package org.quorate.containment.writes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.linux.process.Program;

class StorageResponsesTest {
  private static final Duration LIMIT = Duration.ofMinutes(1);

  @TempDir Path dir;

  @Test
  void aLateSuccessIsRemembered() throws Exception {
    var reader = new CompletableFuture<Thread>();
    var read = new CompletableFuture<Boolean>();
    assertThat(
            StorageResponses.ask(
                this, Duration.ZERO, () -> reader.complete(Thread.currentThread()) && read.join()))
        .isFalse();
    read.complete(true);
    reader.join().join();
    assertThat(StorageResponses.isAnySlow()).isTrue();
  }

  @Test
  void aReadThatHangsIsInAnotherProcessWhoseDeathIsNoResponse() throws Exception {
    Path fifo = dir.resolve("hangs");
    Program.run(List.of("mkfifo", fifo.toString()), LIMIT);
    var response = new FutureTask<>(() -> responds(fifo));
    Thread.ofVirtual().start(response);

    await()
        .until(() ->
            ProcessHandle.current()
                .children()
                .filter(child -> child.info().commandLine().orElse("").contains("if=" + fifo))
                .anyMatch(ProcessHandle::destroyForcibly));

    assertThat(response.get()).isFalse();
  }

  @Test
  void onlyAnErrorThatPreventsTheProofIsNoResponse() throws Exception {
    Path image = Files.writeString(dir.resolve("image"), "data");
    assertThat(responds(image)).isTrue();
    assertThat(responds(dir)).isTrue();
    assertThat(responds(dir.resolve("unmounted"))).isTrue();
    assertThat(responds(image.resolve(": No such file or directory"))).isFalse();
  }

  private static boolean responds(Path file) throws InterruptedException {
    return StorageResponses.responds(
        new FileTarget(file.toString(), "/image", "ext4", "0:0", Target.UNMARKED, false), LIMIT);
  }
}
