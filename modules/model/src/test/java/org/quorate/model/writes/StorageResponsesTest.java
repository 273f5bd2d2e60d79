package org.quorate.model.writes;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class StorageResponsesTest {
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
}
