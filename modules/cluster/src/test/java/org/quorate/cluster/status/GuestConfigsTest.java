package org.quorate.cluster.status;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GuestConfigsTest {
  private static final String LIST =
      "{\"ids\":{\"100\":{\"node\":\"%s\",\"type\":\"qemu\",\"version\":1}}}";

  @Test
  void aGuestThatMigratesDuringTheReadIsListed(@TempDir Path etcPve) throws Exception {
    Files.writeString(etcPve.resolve(".version"), "{\"starttime\":1,\"vmlist\":1}");
    Files.createFile(
        Files.createDirectories(etcPve.resolve("nodes/target/qemu-server")).resolve("100.conf"));
    // Only the first reader gets the outdated list, from a pipe.
    Path list = etcPve.resolve(".vmlist");
    assertThat(new ProcessBuilder("mkfifo", list.toString()).start().waitFor()).isZero();
    FutureTask<Path> migration =
        new FutureTask<>(() -> {
          try (var pipe = Files.newBufferedWriter(list)) {
            pipe.write(LIST.formatted("source"));
            Files.delete(list);
            return Files.writeString(list, LIST.formatted("target"));
          }
        });
    Thread.ofPlatform().daemon().start(migration);

    assertThat(new GuestConfigs(etcPve).all())
        .map(guest -> guest.node().value())
        .containsExactly("target");
  }
}
