package org.quorate.fencing.barrier;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NfsLockRecoveryTest {
  @ParameterizedTest
  @ValueSource(strings = {"N", "Y"})
  void aLaterDaemonRestoresTheSetting(String setting, @TempDir Path run) throws IOException {
    Path parameter = Files.writeString(run.resolve("parameter"), setting);
    new NfsLockRecovery(parameter, run.resolve("changed"), 0).follow(true, 0);
    NfsLockRecovery later = new NfsLockRecovery(parameter, run.resolve("changed"), 1);
    later.follow(false, NfsLockRecovery.LINGER_MS);
    assertThat(parameter).hasContent("Y");
    later.follow(false, NfsLockRecovery.LINGER_MS + 1);
    assertThat(parameter).hasContent(setting);
  }
}
