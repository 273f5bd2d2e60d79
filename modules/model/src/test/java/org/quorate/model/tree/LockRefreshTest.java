package org.quorate.model.tree;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LockRefreshTest {
  @Test
  void aClockThatWasSetBackDoesNotLowerTheMtime(@TempDir Path lock) throws IOException {
    FileTime ahead = FileTime.from(Instant.now().plusSeconds(86_400));
    Files.setLastModifiedTime(lock, ahead);
    LockRefresh.apply(lock);
    assertThat(Files.getLastModifiedTime(lock)).isGreaterThan(ahead);
  }

  @ParameterizedTest
  @CsvSource({
    "100, 103, 103",
    "100, 100, 100",
    "100, 40, 101",
    "0, 0, 1",
    "100, 9999999999, 4294967295",
    "4294967295, 100, 4294967295"
  })
  void everyClockGivesAnMtimeThatTheFileSystemAccepts(long last, long now, long expected) {
    assertThat(LockRefresh.mtime(last, now)).isEqualTo(expected);
  }
}
