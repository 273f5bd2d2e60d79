package org.quorate.ha.guestcalls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.linux.local.LocalFrame;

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

  @Test
  void aPollKeepsItsConnectionAndReplacesAClosedOne(@TempDir Path run) throws Exception {
    Path path = run.resolve("api.sock");
    try (var listener = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      listener.bind(UnixDomainSocketAddress.of(path));
      Thread.ofVirtual()
          .start(
              new FutureTask<>(() -> {
                answerTwice(listener, 1);
                answerTwice(listener, 2);
                return true;
              }));
      LocalApi polled = new LocalApi(path);
      for (int connection : new int[] {1, 1, 2, 2}) {
        assertThat(polled.poll("/version", Map.of()).asInt()).isEqualTo(connection);
      }
    }
  }

  private static void answerTwice(ServerSocketChannel listener, int data) throws IOException {
    byte[] answer = ("{\"status\":200,\"data\":" + data + "}").getBytes(StandardCharsets.UTF_8);
    try (var channel = listener.accept()) {
      var in = new DataInputStream(Channels.newInputStream(channel));
      for (int i = 0; i < 2 && LocalFrame.read(in) != null; i++) {
        new LocalFrame(LocalFrame.Kind.ANSWER, answer)
            .write(new DataOutputStream(Channels.newOutputStream(channel)));
      }
    }
  }
}
