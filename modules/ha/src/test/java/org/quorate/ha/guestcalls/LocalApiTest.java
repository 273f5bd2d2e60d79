package org.quorate.ha.guestcalls;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LocalApiTest {
  @Test
  void aDaemonThatHangsIsNamedAndTheCallMayHaveBeenExecuted(@TempDir Path directory)
      throws IOException {
    Path socket = directory.resolve("api.sock");
    try (ServerSocketChannel silent = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      silent.bind(UnixDomainSocketAddress.of(socket));

      assertThatThrownBy(
              () -> new LocalApi(socket).call("GET", "/version", Map.of(), Duration.ofMillis(50)))
          .isExactlyInstanceOf(IOException.class)
          .hasMessage("quorate-api did not respond within 50 ms");
    }
  }
}
