package org.quorate.blocks.qmp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.BufferedReader;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.linux.qmp.QmpEvent;
import org.quorate.linux.qmp.QmpMessage;
import org.quorate.testing.property.ForAll;
import org.quorate.testing.property.Generator;
import org.quorate.testing.property.Generators;
import org.quorate.testing.property.Property;
import tools.jackson.databind.JsonNode;

/** A QMP conversation with a scripted QEMU. */
class QmpTest {
  private static final Duration LIMIT = Duration.ofSeconds(5);
  private static final Duration SHORT = Duration.ofMillis(300);
  private static final String GREETING = "{\"QMP\": {\"version\": {}, \"capabilities\": []}}\n";

  @TempDir Path dir;
  private ServerSocketChannel server;

  @AfterEach
  void end() throws IOException {
    if (server != null) {
      server.close();
    }
  }

  /**
   * Serves one client: sends the greeting, then answers each command with the function's result.
   */
  private Path qemu(String greeting, Function<JsonNode, String> answers) throws IOException {
    Path socket = dir.resolve("qmp");
    server = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
    server.bind(UnixDomainSocketAddress.of(socket));
    Thread.ofVirtual()
        .start(() -> {
          try (SocketChannel client = server.accept();
              BufferedReader in =
                  new BufferedReader(Channels.newReader(client, StandardCharsets.UTF_8))) {
            send(client, greeting);
            for (String line = in.readLine(); line != null; line = in.readLine()) {
              JsonNode command = QmpMessage.JSON.readTree(line);
              String answer = answers.apply(command);
              send(client, answer.replace("ID", command.path("id").toString()));
            }
          } catch (IOException gone) {
            // The test ended the conversation.
          }
        });
    return socket;
  }

  private static void send(SocketChannel client, String text) throws IOException {
    ByteBuffer bytes = ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
    while (bytes.hasRemaining()) {
      client.write(bytes);
    }
  }

  @Test
  void commandsAreAnsweredAndEventsAreKept() throws Exception {
    Path socket =
        qemu(
            GREETING,
            command ->
                command.path("execute").asString().equals("query-status")
                    ? "{\"event\":\"STOP\",\"timestamp\":{}}\n"
                        + "{\"event\":\"SHUTDOWN\",\"data\":{\"guest\":true}}\n"
                        + "{\"return\":{\"status\":\"running\"},\"id\":ID}\n"
                    : "{\"return\":{},\"id\":ID}\n");
    try (QmpClient qmp = QmpClient.connect(socket, LIMIT)) {
      assertThat(qmp.execute("query-status", LIMIT).path("status").asString()).isEqualTo("running");
      QmpEvent event = qmp.await(e -> e.name().equals("SHUTDOWN"), LIMIT).orElseThrow();
      assertThat(event.data().path("guest").asBoolean()).isTrue();
      assertThat(qmp.await(e -> true, Duration.ofMillis(20))).isEmpty();
    }
  }

  @Test
  void aRefusedCommandSaysWhy() throws Exception {
    Path socket =
        qemu(
            GREETING,
            command ->
                command.path("arguments").has("x")
                    ? "{\"error\":{\"class\":\"GenericError\",\"desc\":\"no such x\"},\"id\":ID}\n"
                    : "{\"return\":{},\"id\":ID}\n");
    try (QmpClient qmp = QmpClient.connect(socket, LIMIT)) {
      assertThatThrownBy(() -> qmp.execute("do", Map.of("x", 1), LIMIT))
          .isInstanceOf(QmpException.class)
          .hasMessage("no such x");
    }
  }

  @Test
  void anInterruptIsKnownByOneExceptionWheneverItComes() throws Exception {
    Path socket = qemu(GREETING, command -> "{\"return\":{},\"id\":ID}\n");
    try (QmpClient qmp = QmpClient.connect(socket, LIMIT)) {
      Thread.currentThread().interrupt();
      assertThatThrownBy(() -> qmp.execute("stop", LIMIT)).isInstanceOf(InterruptedException.class);
      assertThat(Thread.interrupted()).isFalse();
    }
    Thread.currentThread().interrupt();
    assertThatThrownBy(() -> QmpClient.connect(socket, LIMIT))
        .isInstanceOf(InterruptedException.class);
    assertThat(Thread.interrupted()).isFalse();
  }

  @Test
  void silenceHasALimit() throws Exception {
    assertThatThrownBy(() -> QmpClient.connect(qemu("", command -> ""), SHORT))
        .isInstanceOf(IOException.class)
        .hasMessage("QEMU did not answer 'greeting' within 300 ms");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void anOperationWaitsLongerOnlyForAQemuThatIsActive(boolean active) throws Exception {
    Process qemu =
        new ProcessBuilder("bash", "-c", active ? "while ((SECONDS < 60)); do :; done" : "read")
            .start();
    Files.writeString(dir.resolve("qmp.pid"), qemu.pid() + "\n");
    Path socket =
        qemu(
            GREETING,
            command -> {
              if (command.path("execute").asString().equals("slow")) {
                LockSupport.parkNanos(SHORT.multipliedBy(active ? 4 : 200).toNanos());
              }
              return "{\"return\": {}, \"id\": ID}\n";
            });
    try (QmpClient client = QmpClient.connect(socket, LIMIT, () -> false)) {
      if (active) {
        assertThat(client.execute("slow", SHORT).isObject()).isTrue();
      } else {
        assertThatThrownBy(() -> client.execute("slow", SHORT)).hasMessageContaining("not answer");
      }
    } finally {
      qemu.destroyForcibly();
    }
  }

  @Test
  void nonsenseEndsTheConversation() throws Exception {
    assertThatThrownBy(() -> QmpClient.connect(qemu("hello\n", command -> ""), LIMIT))
        .isInstanceOf(IOException.class)
        .hasMessage("QEMU closed the connection during 'greeting'");
    assertThatThrownBy(() -> QmpClient.connect(dir.resolve("nobody"), LIMIT))
        .isInstanceOf(IOException.class);
  }

  @Property
  void anyLineIsAMessageOrARefusal(@ForAll("texts") String line) {
    try {
      assertThat(QmpMessage.parse(line)).isNotNull();
    } catch (IOException refused) {
      assertThat(refused).hasMessageContaining("which is not QMP");
    }
  }

  Generator<String> texts() {
    Generator<String> parts =
        Generators.of(
                "{",
                "}",
                "[",
                "]",
                "\"QMP\"",
                "\"return\"",
                "\"error\"",
                "\"desc\"",
                "\"event\"",
                "\"id\"",
                ":",
                ",",
                "1",
                "\"x\"",
                "null",
                "99999999999999999999",
                "1e999999")
            .list(0, 12)
            .map(list -> String.join("", list));
    return Generators.oneOf(parts, Generators.strings());
  }
}
