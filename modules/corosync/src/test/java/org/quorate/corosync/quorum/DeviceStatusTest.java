package org.quorate.corosync.quorum;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.BufferedReader;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DeviceStatusTest {
  @TempDir Path directory;

  private ServerSocketChannel listen() throws IOException {
    return ServerSocketChannel.open(StandardProtocolFamily.UNIX)
        .bind(UnixDomainSocketAddress.of(directory.resolve("sock")));
  }

  private Optional<String> sinceIn(String status) throws Exception {
    try (ServerSocketChannel server = listen()) {
      FutureTask<Optional<String>> asked =
          new FutureTask<>(() -> DeviceStatus.connectedSince(directory.resolve("sock")));
      Thread.ofPlatform().start(asked);
      try (SocketChannel client = server.accept()) {
        BufferedReader lines =
            new BufferedReader(Channels.newReader(client, StandardCharsets.US_ASCII));
        assertThat(lines.readLine()).isEqualTo("status verbose");
        client.write(StandardCharsets.US_ASCII.encode(status));
      }
      return asked.get();
    }
  }

  @Test
  void readsWhenTheConnectionBegan() throws Exception {
    assertThat(sinceIn("OK\nState:\t\t\tConnected\nConnected since:\t2026-03-01T08:14:19\n"))
        .contains("2026-03-01T08:14:19");
  }

  @Test
  void aDaemonThatIsConnectingHasNoConnection() throws Exception {
    assertThat(sinceIn("OK\nState:\t\t\tConnect failed\n")).isEmpty();
  }

  @Test
  void aTruncatedTimeIsNoConnection() throws Exception {
    assertThat(sinceIn("OK\nConnected since:\t2026-03-01T08:1")).isEmpty();
  }

  @Test
  void aDaemonThatDoesNotRespondIsAnError() throws IOException {
    try (var _ = listen()) {
      assertThatIOException()
          .isThrownBy(() -> DeviceStatus.connectedSince(directory.resolve("sock")))
          .withMessageContaining("does not respond");
    }
  }
}
