package org.quorate.access.ldap;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collections;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.quorate.linux.tls.UnverifiedTls;

/**
 * Active Directory answers a search from a domain's root with references to other partitions,
 * although the client sends ManageDsaIT. OpenLDAP heeds that control, so a small server on loopback
 * sends these messages (RFC 4511, 4.5.2 and 4.5.3).
 */
class DirectoryReferencesTest {
  private static final String ANNA = "cn=anna,dc=example,dc=org";

  private static byte[] element(int tag, byte[]... parts) {
    ByteArrayOutputStream content = new ByteArrayOutputStream();
    Stream.of(parts).forEach(content::writeBytes);
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.write(tag);
    out.write(content.size());
    out.writeBytes(content.toByteArray());
    return out.toByteArray();
  }

  private static byte[] text(String text) {
    return element(0x04, text.getBytes(StandardCharsets.UTF_8));
  }

  /** Answers one search with an entry (E) or a reference (R) for each letter. */
  private static void serve(ServerSocket server, String letters) {
    try (Socket client = server.accept()) {
      InputStream in = client.getInputStream();
      int length = in.readNBytes(2)[1] & 0xff;
      byte[] id = Arrays.copyOf(in.readNBytes(length < 0x80 ? length : in.read()), 3);
      for (char letter : (letters + ".").toCharArray()) {
        byte[] message =
            switch (letter) {
              case 'E' -> element(0x64, text(ANNA), element(0x30));
              case 'R' -> element(0x73, text("ldap://127.0.0.1:1/dc=other,dc=example,dc=org"));
              default -> element(0x65, element(0x0a, new byte[1]), text(""), text(""));
            };
        client.getOutputStream().write(element(0x30, id, message));
      }
      in.transferTo(OutputStream.nullOutputStream());
    } catch (IOException closed) {
      // The client's assertions report the failure.
    }
  }

  @ParameterizedTest
  @CsvSource({"ERR,1", "RER,1", "RR,0", "ERE,2"})
  void referencesNeitherFailASearchNorHideAnEntry(String letters, int entries) throws Exception {
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
      Thread.ofVirtual().start(() -> serve(server, letters));
      String address = "ldap://127.0.0.1:" + server.getLocalPort();

      try (DirectoryConnection connection =
          new DirectoryConnection(address, false, UnverifiedTls.context(), false)) {
        assertThat(connection.find("dc=example,dc=org", "cn", "anna"))
            .isEqualTo(Collections.nCopies(entries, ANNA));
      }
    }
  }
}
