package org.quorate.linux.ceph;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AdminSocketTest {
  @TempDir Path root;

  /** A monitor that answers once, announcing that length; the result is the command. */
  private FutureTask<String> monitor(int length, String answer) throws IOException {
    Files.createDirectories(root.resolve("run/ceph"));
    ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
    server.bind(UnixDomainSocketAddress.of(AdminSocket.ofMonitor(root, "a").path()));
    FutureTask<String> command =
        new FutureTask<>(() -> {
          try (server;
              SocketChannel client = server.accept()) {
            ByteBuffer question = ByteBuffer.allocate(256);
            client.read(question);
            client.write(ByteBuffer.allocate(Integer.BYTES).putInt(length).flip());
            client.write(StandardCharsets.UTF_8.encode(answer));
            return StandardCharsets.UTF_8.decode(question.flip()).toString();
          }
        });
    Thread.startVirtualThread(command);
    return command;
  }

  @Test
  void aMonitorIsFoundByItsSocketAndAnswers() throws Exception {
    assertThat(AdminSocket.ofMonitors(root)).isEmpty();
    FutureTask<String> command = monitor(2, "{}");
    Files.createFile(root.resolve("run/ceph/ceph-osd.1.asok"));
    assertThat(AdminSocket.ofMonitors(root)).containsExactly(AdminSocket.ofMonitor(root, "a"));
    assertThat(AdminSocket.ofMonitor(root, "a").ask("mon_status")).isEqualTo("{}");
    assertThat(command.get()).isEqualTo("{\"prefix\":\"mon_status\",\"format\":\"json\"}\0");
  }

  @Test
  void anAnswerThatEndsEarlyIsAFailureAndSoIsTheSocketThatRemains() throws IOException {
    var unused = monitor(100, "{");
    AdminSocket socket = AdminSocket.ofMonitor(root, "a");
    assertThatThrownBy(() -> socket.ask("mon_status")).hasMessageContaining("closed its socket");
    assertThatThrownBy(() -> socket.ask("mon_status")).isInstanceOf(IOException.class);
  }
}
