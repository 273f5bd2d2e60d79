package org.quorate.firewall.kernel;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConntrackUsageTest {
  @ParameterizedTest
  @CsvSource({"196607, 262144, false", "196608, 262144, true", "5, 0, false"})
  void warnsFromThreeQuartersOfTheLimit(int count, int max, boolean warns, @TempDir Path sysctls)
      throws IOException {
    Files.writeString(sysctls.resolve("nf_conntrack_count"), count + "\n");
    Files.writeString(sysctls.resolve("nf_conntrack_max"), max + "\n");
    assertThat(ConntrackUsage.warning(sysctls).isPresent()).isEqualTo(warns);
    assertThat(ConntrackUsage.isNearlyFull(sysctls, true)).isEqualTo(warns);
    assertThat(ConntrackUsage.isNearlyFull(sysctls, false)).isFalse();
  }
}
