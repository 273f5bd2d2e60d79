package org.quorate.api.daemon;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.api.AnyCalls;
import org.quorate.api.Caller;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.MethodTable;
import org.quorate.api.Request;
import org.quorate.api.Verb;
import org.quorate.cluster.pki.ClusterKeys;
import org.quorate.linux.local.LocalFrame;
import org.quorate.model.InvalidInput;
import org.quorate.model.NodeName;
import org.quorate.model.UserId;
import org.quorate.testing.Seeds;

/** The daemon as a whole, before, without and after /etc/pve. */
class ApiDaemonTest {
  @TempDir private Path directory;
  private Path etcPve;

  @BeforeEach
  void directories() throws IOException {
    etcPve = Files.createDirectories(directory.resolve("pve"));
  }

  private ApiSettings settings(int port) {
    return new ApiSettings(
        new NodeName("node1"),
        "127.0.0.1",
        port,
        etcPve,
        directory.resolve("clusterfs.sock"),
        directory.resolve("api.sock"),
        directory.resolve("run"),
        directory.resolve("tasks"),
        directory.resolve("state"),
        directory.resolve("pam.d"),
        "quorate");
  }

  @Test
  void commandsAreServedWhileTheConfigurationIsMissingAndHttpsFollowsIt() throws Exception {
    try (ApiDaemon daemon = new ApiDaemon(settings(0))) {
      Thread serving = Thread.ofPlatform().start(() -> serve(daemon));
      assertThat(call("/version")).contains("\"version\":\"9.2.3\"");
      assertThat(call("/cluster/status"))
          .contains("\"status\":500")
          .contains("systemctl status quorate-clusterfs");
      assertThat(daemon.port()).isEmpty();
      assertThat(etcPve).isEmptyDirectory();

      Files.createFile(etcPve.resolve(".version"));
      await().atMost(Duration.ofSeconds(60)).until(() -> daemon.port().isPresent());
      assertThat(etcPve.resolve("nodes/node1/pve-ssl.pem")).exists();
      serving.interrupt();
      serving.join();
    }
  }

  /** Jobs begin before HTTPS is opened, and need it to reach other nodes. */
  @Test
  void theCertificateIsLoadedForWhoeverNeedsItFirst() throws Exception {
    Files.createFile(etcPve.resolve(".version"));
    new ClusterKeys(etcPve).ensure(new NodeName("node1"), List.of("127.0.0.1"), Instant.now());
    try (ApiDaemon daemon = new ApiDaemon(settings(0))) {
      assertThatThrownBy(() ->
              daemon
                  .https()
                  .ask(
                      new NodeName("node2"),
                      new Request(Verb.GET, "/version", Map.of(), Caller.LOCAL_ROOT)))
          .hasMessageContaining("quorate-clusterfs") // which knows the address
          .hasMessageNotContaining("certificate");
      assertThat(daemon.port()).isEmpty();
    }
  }

  @Test
  void theNodesFiguresAreKeptFromTheStartAndWithoutACluster() throws Exception {
    try (ApiDaemon daemon = new ApiDaemon(settings(0))) {
      await()
          .atMost(Duration.ofSeconds(60))
          .until(
              () -> call("/nodes/node1/rrddata", "{\"timeframe\":\"hour\"}").contains("memtotal"));
      assertThat(daemon.port()).isEmpty();
    }
    assertThat(directory.resolve("state/rrd/node")).exists();
  }

  @Test
  void theDaemonKeepsTheReserveOfSharedFiles() throws IOException {
    String users = "user:anna@pve:1:0::::::\nacl:1:/:anna@pve:PVEAdmin:\n";
    Files.writeString(etcPve.resolve("user.cfg"), users + "#" + "x".repeat(970 << 10) + "\n");
    try (ApiDaemon daemon = new ApiDaemon(settings(0))) {
      MethodTable table = daemon.table();
      Caller anna = new Caller(UserId.parse("anna@pve"), "127.0.0.1", null, null, false);

      assertThatThrownBy(() ->
              table.answer(
                  table.find(Verb.POST, "/nodes/node1/qemu"),
                  anna,
                  Map.of("vmid", "100", "pool", "shop"),
                  (type, id, user, body) -> {
                    throw new AssertionError("a task was started");
                  }))
          .hasMessageContaining("user.cfg would exceed 960 KiB");
    }
  }

  /** Every handler receives only authorized callers, and only parameters that its schema allows. */
  @Test
  void noMethodHearsWhatItsTableRefuses() throws IOException {
    List<Method> methods;
    try (ApiDaemon daemon = new ApiDaemon(settings(0))) {
      methods = daemon.methods();
    }
    MethodSet deaf =
        () ->
            methods.stream()
                .map(one ->
                    new Method(
                        one.verb(),
                        one.path(),
                        one.description(),
                        one.parameters(),
                        one.permission(),
                        one.target(),
                        call -> null))
                .toList();
    MethodTable table =
        new MethodTable(List.of(deaf), user -> Optional.of((path, privilege) -> false));
    assertThat(AnyCalls.defects(table, etcPve, Seeds.ofRun(), 10))
        .as(Seeds.replay(getClass()))
        .isEmpty();
    assertThat(table.methods()).hasSameSizeAs(methods);
  }

  @Test
  void aPortInUseIsOneSentence() throws Exception {
    Files.createFile(etcPve.resolve(".version"));
    try (ServerSocket holder = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        ApiDaemon daemon = new ApiDaemon(settings(holder.getLocalPort()))) {
      assertThatThrownBy(daemon::serve)
          .isInstanceOf(IOException.class)
          .hasMessageContaining("cannot listen on port " + holder.getLocalPort())
          .hasMessageContaining("ss -ltnp");
    }
  }

  @Test
  void theDefaults() {
    ApiSettings settings = ApiSettings.of(new NodeName("n"), Map.of());
    assertThat(settings)
        .isEqualTo(
            new ApiSettings(
                new NodeName("n"),
                "0.0.0.0",
                8006,
                Path.of("/etc/pve"),
                Path.of("/run/quorate/clusterfs.sock"),
                Path.of("/run/quorate/api.sock"),
                Path.of("/run"),
                Path.of("/var/log/pve/tasks"),
                Path.of("/var/lib/quorate"),
                Path.of("/etc/pam.d"),
                "quorate"));
    assertThatThrownBy(() -> ApiSettings.of(new NodeName("n"), Map.of("QUORATE_API_PORT", "x")))
        .isInstanceOf(InvalidInput.class)
        .hasMessageContaining("use a port from 1 to 65535");
  }

  private static void serve(ApiDaemon daemon) {
    try {
      daemon.serve();
    } catch (IOException e) {
      throw new IllegalStateException(e);
    } catch (InterruptedException end) {
      Thread.currentThread().interrupt();
    }
  }

  private String call(String path) throws IOException {
    return call(path, "{}");
  }

  private String call(String path, String parameters) throws IOException {
    var address = UnixDomainSocketAddress.of(directory.resolve("api.sock"));
    try (SocketChannel channel = SocketChannel.open(address)) {
      String json = "{\"method\":\"GET\",\"path\":\"" + path + "\",\"params\":" + parameters + "}";
      new LocalFrame(LocalFrame.Kind.CALL, json.getBytes(StandardCharsets.UTF_8))
          .write(new DataOutputStream(Channels.newOutputStream(channel)));
      LocalFrame answer = LocalFrame.read(new DataInputStream(Channels.newInputStream(channel)));
      return new String(answer.payload(), StandardCharsets.UTF_8);
    }
  }
}
