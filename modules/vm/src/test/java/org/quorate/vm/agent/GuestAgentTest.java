package org.quorate.vm.agent;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests an agent that answers, stays silent, or sends garbage. */
class GuestAgentTest {
  private static final Duration LIMIT = Duration.ofMillis(400);
  private static final Duration PATIENCE = Duration.ofSeconds(20);

  @TempDir Path temp;

  /** An agent with a scripted answer for each call; null = no answer. */
  private Path agent(UnaryOperator<String> answer) throws IOException {
    Path path = temp.resolve("100.qga");
    ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
    server.bind(UnixDomainSocketAddress.of(path));
    Thread.ofVirtual()
        .start(() -> {
          try (server;
              SocketChannel client = server.accept()) {
            ByteBuffer call = ByteBuffer.allocate(200);
            client.read(call);
            byte[] said =
                answer
                    .apply(new String(call.array(), 0, call.position(), StandardCharsets.US_ASCII))
                    .getBytes(StandardCharsets.ISO_8859_1);
            client.write(ByteBuffer.wrap(said));
            client.read(ByteBuffer.allocate(1));
          } catch (IOException gone) {
            // the client left
          }
        });
    return path;
  }

  private static String id(String call) {
    return call.replaceAll("(?s).*\"id\":([0-9]+).*", "$1");
  }

  @Test
  void anAnswerBehindTheRestOfAnEarlierOneIsASignOfLife() throws IOException {
    Path socket = agent(call -> "{\"return\": 17}\n\u00ff{\"return\": " + id(call) + "}\n");
    assertThatCode(() -> GuestAgent.ping(socket, PATIENCE)).doesNotThrowAnyException();
  }

  @Test
  void anAnswerOfMillionsOfValuesIsNotParsed() throws Exception {
    Path socket = temp.resolve("100.qga");
    try (ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      server.bind(UnixDomainSocketAddress.of(socket));
      Thread.ofVirtual()
          .start(() -> {
            try (SocketChannel client = server.accept()) {
              ByteBuffer call = ByteBuffer.allocate(200);
              client.read(call);
              String id = id(new String(call.array(), StandardCharsets.US_ASCII));
              String answers =
                  "\u00ff{\"return\": "
                      + id
                      + "}\n{\"return\": ["
                      + "[],".repeat(1_000_000)
                      + "[]]}\n";
              Channels.newOutputStream(client).write(answers.getBytes(StandardCharsets.ISO_8859_1));
              client.read(call.clear());
            } catch (IOException gone) {
              // the client left
            }
          });
      assertThatThrownBy(() -> GuestAgent.ask(socket, "guest-get-users", Map.of(), PATIENCE))
          .hasMessageContaining("limit of 500000 JSON tokens");
    }
  }

  @Test
  void silenceEndsWithinTheLimit() throws IOException {
    Path socket = agent(call -> "");
    assertThatThrownBy(() -> GuestAgent.ping(socket, LIMIT))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("does not respond");
  }

  @Test
  void noAgentAndEndlessNonsenseAreNoSignOfLife() throws IOException {
    assertThatThrownBy(() -> GuestAgent.ping(temp.resolve("none"), LIMIT))
        .isInstanceOf(IOException.class);
    Path socket = agent(call -> "x".repeat(70_000));
    assertThatThrownBy(() -> GuestAgent.ping(socket, LIMIT)).isInstanceOf(IOException.class);
  }
}
