package org.quorate.model.io;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import org.junit.jupiter.api.Test;

class ReadFailureTest {
  @Test
  void aMessageGetsAReasonOnlyIfItLacksOne() {
    assertThat(ReadFailure.message(new AccessDeniedException("/a")))
        .isEqualTo("/a: permission denied");
    assertThat(ReadFailure.message(new NoSuchFileException("/a", null, "gone")))
        .isEqualTo("/a: gone");
    assertThat(ReadFailure.message(new FileAlreadyExistsException("/a"))).isEqualTo("/a");
    assertThat(ReadFailure.message(new IOException("timed out"))).isEqualTo("timed out");
  }
}
