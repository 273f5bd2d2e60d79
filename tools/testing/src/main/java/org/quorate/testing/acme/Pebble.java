package org.quorate.testing.acme;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import org.quorate.testing.ShellScript;

/** The test CA. It requires an external account binding, and reuses few authorizations. */
public final class Pebble implements AutoCloseable {
  public static final String KEY_ID = "kid-1";
  public static final String HMAC_KEY =
      "dGhlIGtleSBvZiBhIHRlc3QgYWNjb3VudCwgd2hpY2ggaXMgbm8gc2VjcmV0ISEh";

  private final int port = LoopbackServer.freePort();
  private final int management = LoopbackServer.freePort();
  private final int httpPort = LoopbackServer.freePort();
  private final Path directory;
  private final LoopbackServer server;

  /**
   * @param dnsPort of the only name server that it asks
   * @param validity of the certificates that it issues
   */
  public Pebble(Path directory, int dnsPort, Duration validity)
      throws IOException, InterruptedException {
    this.directory = directory;
    ShellScript.sh(
        directory,
        "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -days 2 -subj"
            + " /CN=pebble -addext subjectAltName=IP:127.0.0.1 -keyout pebble.key -out pebble.pem");
    // From version 2.7, the validity belongs to a profile.
    Files.writeString(
        directory.resolve("pebble.json"),
        """
        {"pebble": {
          "listenAddress": "127.0.0.1:%d", "managementListenAddress": "127.0.0.1:%d", "httpPort": %d,
          "certificate": "pebble.pem", "privateKey": "pebble.key",
          "externalAccountBindingRequired": true, "externalAccountMACKeys": {"%s": "%s"},
          "certificateValidityPeriod": %d, "profiles": {"default": {"validityPeriod": %d}}}}
        """
            .formatted(
                port,
                management,
                httpPort,
                KEY_ID,
                HMAC_KEY,
                validity.toSeconds(),
                validity.toSeconds()));
    server =
        new LoopbackServer(
            directory,
            List.of(
                "env",
                "PEBBLE_VA_NOSLEEP=1",
                "PEBBLE_AUTHZREUSE=0",
                "pebble",
                "-config=pebble.json",
                "-dnsserver=127.0.0.1:" + dnsPort),
            port,
            management);
  }

  public String url() {
    return "https://127.0.0.1:" + port + "/dir";
  }

  /** Where it looks for the responses to http-01. */
  public int httpPort() {
    return httpPort;
  }

  /** The certificate of its own HTTPS port. */
  public Path serverCertificate() {
    return directory.resolve("pebble.pem");
  }

  /** The root of the certificates that it issues, as PEM. */
  public String root() throws IOException, InterruptedException {
    return get("roots/0");
  }

  public boolean hasRevoked(X509Certificate certificate) throws IOException, InterruptedException {
    return get("cert-status-by-serial/" + certificate.getSerialNumber().toString(16))
        .contains("\"Revoked\"");
  }

  private String get(String path) throws IOException, InterruptedException {
    return ShellScript.sh(
        directory,
        "curl -fsS --noproxy '*' --cacert pebble.pem https://127.0.0.1:" + management + "/" + path);
  }

  @Override
  public void close() {
    server.close();
  }
}
