package org.quorate.api.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.quorate.api.rest.Accounts.API;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A stolen session does not allow faster or quieter password guessing than the login does. */
class PasswordConfirmationTest {
  private static final Duration DELAY = Duration.ofMillis(500);

  @TempDir private Path directory;

  @ParameterizedTest
  @CsvSource({
    "PUT, /access/password?userid=anna@pve&password=12345678&confirmation-password=guess",
    "POST, /access/tfa/anna@pve?type=recovery&password=guess",
    "PUT, /access/tfa/anna@pve/recovery?password=guess",
    "DELETE, /access/tfa/anna@pve/recovery?password=guess"
  })
  void aWrongPasswordIsLoggedAndRefusedLate(String verb, String path) throws IOException {
    try (TestNode node = new TestNode("one", directory.resolve("pve"), directory, DELAY)) {
      Accounts accounts = new Accounts(node, directory.resolve("pve"));
      accounts.create("anna@pve");
      RawHttps anna = accounts.session("anna@pve");

      long started = System.nanoTime();
      assertThat(anna.send(verb, API + path, "").status()).isEqualTo(400);

      assertThat(node.failures)
          .singleElement()
          .asString()
          .startsWith("authentication failure; rhost=127.0.0.1 user=anna@pve msg=");
      // A lower bound, which a slow machine cannot miss.
      assertThat(Duration.ofNanos(System.nanoTime() - started)).isGreaterThanOrEqualTo(DELAY);
    }
  }
}
