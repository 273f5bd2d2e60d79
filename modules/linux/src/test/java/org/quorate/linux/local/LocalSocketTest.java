package org.quorate.linux.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LocalSocketTest {
  private static final Duration SHORT = Duration.ofMillis(200);
  private static final Duration LONG = Duration.ofSeconds(20);

  @TempDir Path directory;

  @Test
  void aListenerThatHangsIsGivenUpAndOneThatIsBusyIsWaitedFor() throws Exception {
    Path socket = directory.resolve("s");
    assertThatThrownBy(() -> LocalSocket.connect(socket, LONG)).isInstanceOf(IOException.class);
    List<SocketChannel> clients = new ArrayList<>();
    try (ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      server.bind(UnixDomainSocketAddress.of(socket), 1);
      assertThatThrownBy(
              () -> {
                while (clients.size() < 10) {
                  clients.add(LocalSocket.connect(socket, SHORT));
                }
              })
          .isInstanceOf(IOException.class)
          .hasMessageContaining("timed out after 200 ms");
      assertThat(clients).as("the queue holds some").isNotEmpty();

      CompletableFuture<SocketChannel> late = new CompletableFuture<>();
      Thread.ofVirtual()
          .start(() -> {
            try {
              late.complete(LocalSocket.connect(socket, LONG));
            } catch (IOException failed) {
              late.completeExceptionally(failed);
            }
          });
      for (int i = 0; i < clients.size(); i++) {
        server.accept().close();
      }
      assertThat(late).succeedsWithin(LONG);
      late.get().close();
    } finally {
      for (SocketChannel client : clients) {
        client.close();
      }
    }
  }
}
