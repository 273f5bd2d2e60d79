package org.quorate.api.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.URI;
import java.net.URLEncoder;
import java.net.UnixDomainSocketAddress;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.net.http.WebSocketHandshakeException;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.api.console.ConsoleTarget;
import org.quorate.api.console.ConsoleTicket;
import org.quorate.model.UserId;
import org.quorate.testing.Patience;
import org.quorate.testing.Suite;

/**
 * A browser opens the console of a guest, on the node that it is connected to and on another one.
 */
class ConsoleWebSocketTest {
  private static final String GUEST = "/nodes/beta/qemu/100";

  @TempDir private Path dir;
  private TestNode alpha;
  private TestNode beta;
  private ServerSocketChannel guest;
  private final BlockingQueue<String> shown = new LinkedBlockingQueue<>();

  @BeforeEach
  void aGuestThatRepeatsWhatItIsTold() throws IOException {
    alpha = new TestNode("alpha", dir.resolve("pve"), dir);
    beta = new TestNode("beta", dir.resolve("pve"), dir);
    alpha.peers.put(beta.name, beta.address());
    guest = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
    guest.bind(UnixDomainSocketAddress.of(dir.resolve("screen")));
    Thread.ofVirtual().start(this::repeat);
  }

  private void repeat() {
    while (guest.isOpen()) {
      try (SocketChannel client = guest.accept()) {
        ByteBuffer buffer = ByteBuffer.allocate(1 << 17);
        while (client.read(buffer.clear()) >= 0) {
          buffer.flip();
          while (buffer.hasRemaining()) {
            client.write(buffer);
          }
        }
      } catch (IOException gone) {
        // Accept the next connection.
      }
    }
  }

  @AfterEach
  void close() throws IOException {
    guest.close();
    alpha.close();
    beta.close();
  }

  private WebSocket open(TestNode node, ConsoleTicket console) throws Exception {
    WebSocket.Listener listener =
        new WebSocket.Listener() {
          @Override
          public CompletionStage<?> onBinary(WebSocket socket, ByteBuffer data, boolean last) {
            shown.add(StandardCharsets.UTF_8.decode(data).toString());
            socket.request(1);
            return null;
          }

          @Override
          public CompletionStage<?> onClose(WebSocket socket, int status, String reason) {
            shown.add("closed " + status);
            return null;
          }
        };
    String query =
        "?port="
            + console.port()
            + "&vncticket="
            + URLEncoder.encode(console.ticket().reveal(), StandardCharsets.UTF_8);
    HttpClient client = HttpClient.newBuilder().sslContext(node.tls.asking(node.name)).build();
    return client
        .newWebSocketBuilder()
        .header("Quorate-User", "root@pam")
        .subprotocols("binary")
        .buildAsync(
            URI.create(
                "wss://127.0.0.1:"
                    + node.port()
                    + "/api2/json"
                    + console.path()
                    + "/vncwebsocket"
                    + query),
            listener)
        .get();
  }

  private String next() throws InterruptedException {
    return String.valueOf(shown.poll(Patience.LIMIT.toSeconds(), TimeUnit.SECONDS));
  }

  private void awaitText(String end) throws InterruptedException {
    Pattern wanted = Pattern.compile(end, Pattern.DOTALL);
    StringBuilder seen = new StringBuilder();
    while (!wanted.matcher(seen).find()) {
      String more = shown.poll(Patience.LIMIT.toSeconds(), TimeUnit.SECONDS);
      assertThat(more).as("after '%s'", seen).isNotNull();
      seen.append(more);
    }
  }

  private static ByteBuffer bytes(String text) {
    return StandardCharsets.UTF_8.encode(text);
  }

  @Test
  void theScreenOfAGuestOnAnotherNode() throws Exception {
    ConsoleTicket console =
        beta.consoles.issue(GUEST, UserId.ROOT, new ConsoleTarget.Screen(dir.resolve("screen")));
    WebSocket browser = open(alpha, console);
    assertThat(browser.getSubprotocol()).isEqualTo("binary");
    browser.sendBinary(bytes("key"), true).get();
    assertThat(next()).isEqualTo("key");
    browser.sendPing(bytes("there?")).get();
    browser.sendBinary(bytes("x".repeat(70_000)), true).get();
    StringBuilder all = new StringBuilder();
    while (all.length() < 70_000) {
      all.append(next());
    }
    assertThat(all).hasSize(70_000);
    browser.sendClose(WebSocket.NORMAL_CLOSURE, "").get();
    assertThat(console.ended().get(Patience.LIMIT.toSeconds(), TimeUnit.SECONDS)).isTrue();
    assertThatThrownBy(() -> open(alpha, console))
        .as("a ticket opens one console once")
        .hasCauseInstanceOf(WebSocketHandshakeException.class);
  }

  @Test
  void disablingTheUserClosesAnOpenConsole() throws Exception {
    ConsoleTicket console =
        beta.consoles.issue(GUEST, UserId.ROOT, new ConsoleTarget.Screen(dir.resolve("screen")));
    WebSocket browser = open(alpha, console);
    Files.writeString(dir.resolve("pve/user.cfg"), "user:root@pam:0:0::::::\n");
    browser.sendBinary(bytes("key"), true).get();
    assertThat(next()).isEqualTo("closed 1008");
  }

  @Test
  void aDisabledUserLosesASilentConsoleToo() throws Exception {
    ConsoleTicket console =
        beta.consoles.issue(GUEST, UserId.ROOT, new ConsoleTarget.Screen(dir.resolve("screen")));
    var unused = open(alpha, console);
    Files.writeString(dir.resolve("pve/user.cfg"), "user:root@pam:0:0::::::\n");
    assertThat(next()).startsWith("closed");
    console.ended().get(Patience.LIMIT.toSeconds(), TimeUnit.SECONDS);
  }

  @Test
  void aConsoleThatCannotBeOpenedEnds() {
    ConsoleTicket console =
        beta.consoles.issue(GUEST, UserId.ROOT, new ConsoleTarget.Screen(dir.resolve("missing")));
    assertThatThrownBy(() -> open(beta, console))
        .hasCauseInstanceOf(WebSocketHandshakeException.class);
    assertThat(console.ended()).isDone();
  }

  @Test
  void aTerminalSaysFirstWhoseItIs() throws Exception {
    ConsoleTicket console =
        beta.consoles.issue(
            GUEST, UserId.ROOT, new ConsoleTarget.SerialPort(dir.resolve("screen")));
    WebSocket browser = open(beta, console);
    browser.sendText("root@pam:" + console.ticket().reveal() + "\n", true).get();
    assertThat(next()).isEqualTo("OK");
    browser.sendText("1:80:24:0:6:uname\n2", true).get();
    assertThat(next()).isEqualTo("uname\n");
    ConsoleTicket other =
        beta.consoles.issue(
            GUEST, UserId.ROOT, new ConsoleTarget.SerialPort(dir.resolve("screen")));
    open(beta, other).sendText("root@pam:guessed\n", true).get();
    assertThat(other.ended().get(Patience.LIMIT.toSeconds(), TimeUnit.SECONDS)).isTrue();
  }

  @Test
  @Tag(Suite.HOSTS) // agetty needs root
  void aShellHasATerminalOfTheBrowsersSizeAndEndsWithIt() throws Exception {
    List<String> shell = List.of("setsid", "agetty", "--skip-login", "--login-program", "/bin/sh");
    ConsoleTicket console =
        beta.consoles.issue("/nodes/beta", UserId.ROOT, new ConsoleTarget.Shell(shell));
    WebSocket browser = open(alpha, console);
    browser.sendText("root@pam:" + console.ticket().reveal() + "\n1:101:31:", true).get();
    assertThat(next()).startsWith("OK");
    awaitText("[#$] $"); // earlier input is lost: agetty flushes the line
    browser.sendText("0:15:stty size; tty\r", true).get();
    awaitText("31 101\\s+/dev/pts/.*[#$] $");
    browser.sendText("0:5:exit\r", true).get();
    awaitText("closed 1000$");
    assertThat(console.ended().get(Patience.LIMIT.toSeconds(), TimeUnit.SECONDS)).isTrue();
  }
}
