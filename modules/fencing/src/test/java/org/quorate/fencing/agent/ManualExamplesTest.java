package org.quorate.fencing.agent;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.quorate.testing.Checkout;

/** The lines of fence.cfg in the manual. */
class ManualExamplesTest {
  @Test
  void theyAreAcceptedTogether() throws IOException {
    FenceConfig config =
        FenceConfig.parse(
            Files.readAllLines(Checkout.ROOT.resolve("docs/guide/fencing.md")).stream()
                .filter(line -> line.matches(" {4}(device|connect|options) .*"))
                .collect(Collectors.joining("\n")));
    assertThat(config.problems()).isEmpty();
    assertThat(config.switches()).hasSize(4);
    assertThat(config.options().powerOn()).isTrue();
  }
}
