package org.quorate.access.ldap;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.FutureTask;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class DirectoryConnectionTest {
  @Test
  @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void aServerThatFallsSilentAfterAcceptingStartTlsIsGivenUp() throws Exception {
    try (ServerSocket listening = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      FutureTask<Long> server = new FutureTask<>(() -> acceptAndStaySilent(listening));
      Thread.startVirtualThread(server);
      String address = "ldap://127.0.0.1:" + listening.getLocalPort();

      assertThatThrownBy(
              () -> new DirectoryConnection(address, true, SSLContext.getDefault(), true))
          .hasMessageContaining("TLS handshake timed out");

      var untilTheClientHasClosed = server.get();
    }
  }

  private static long acceptAndStaySilent(ServerSocket listening) throws Exception {
    try (Socket client = listening.accept()) {
      InputStream in = client.getInputStream();
      byte messageId = in.readNBytes(in.readNBytes(2)[1])[2];
      // An ExtendedResponse with the result "success", by RFC 4511.
      client
          .getOutputStream()
          .write(new byte[] {0x30, 12, 2, 1, messageId, 0x78, 7, 10, 1, 0, 4, 0, 4, 0});
      return in.transferTo(OutputStream.nullOutputStream());
    }
  }
}
