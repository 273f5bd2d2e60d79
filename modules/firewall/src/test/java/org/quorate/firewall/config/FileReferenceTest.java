package org.quorate.firewall.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import org.junit.jupiter.api.Test;
import org.quorate.testing.Checkout;

/** The manual lists what the program knows. */
class FileReferenceTest {
  @Test
  void itHasEveryMacroAndEveryOptionWithItsDefault() throws IOException {
    String page = Files.readString(Checkout.ROOT.resolve("docs/reference/firewall-files.md"));
    NameTable.rows("macros.txt").forEach(row -> assertThat(page).contains("| " + row + " |"));
    for (FileKind kind : FileKind.values()) {
      for (FirewallOption option : FirewallOption.of(kind)) {
        assertThat(page.replace("`", "").lines())
            .as(option.name())
            .anyMatch(line ->
                line.contains(option.name())
                    && line.contains(
                        "| "
                            + (option.defaultValue().isEmpty() ? "none" : option.defaultValue())
                            + " |"));
      }
    }
  }
}
