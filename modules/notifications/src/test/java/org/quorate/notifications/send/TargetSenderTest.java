package org.quorate.notifications.send;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.quorate.notifications.Fixture.base64;
import static org.quorate.notifications.Fixture.event;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import jakarta.mail.Multipart;
import jakarta.mail.Session;
import jakarta.mail.internet.MimeMessage;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.KeyStore;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.linux.process.Program;
import org.quorate.notifications.Fixture;
import org.quorate.notifications.Notification;
import org.quorate.notifications.WebReceiver;
import org.quorate.notifications.config.NotificationConfig;
import tools.jackson.databind.json.JsonMapper;

/** Every type of target delivers to a real server or program, and no failure shows a secret. */
class TargetSenderTest {
  private static final Notification AWKWARD =
      event("Knoten \"ä\"\r\nBcc: x@example.org", "a \"b\" \\ <c>\n.\nü\n");
  private static final Map<String, String> USERS =
      Map.of("ann@pve", "ann@example.org", "bob@pve", "-oQ/tmp@example.org");
  @TempDir static Path keys;
  private static SSLContext tls;
  @TempDir Path dir;
  private Fixture site;
  private WebReceiver web;
  private Duration timeout = Duration.ofSeconds(60);
  private boolean trusted = true;
  private Notification notification = AWKWARD;

  @BeforeAll
  static void certificate() throws Exception {
    Path file = keys.resolve("server.p12");
    List<String> argv =
        new ArrayList<>(
            List.of(
                System.getProperty("java.home") + "/bin/keytool", "-keystore", file.toString()));
    argv.addAll(
        List.of(
            "-genkeypair -alias a -keyalg EC -dname CN=test -ext san=ip:127.0.0.1 -storepass changeit"
                .split(" ")));
    assertThat(Program.run(argv, Duration.ofMinutes(2)).exitCode()).isZero();
    KeyStore store = KeyStore.getInstance(file.toFile(), "changeit".toCharArray());
    Files.write(keys.resolve("ca.crt"), store.getCertificate("a").getEncoded());
    KeyManagerFactory managers = KeyManagerFactory.getInstance("PKIX");
    managers.init(store, "changeit".toCharArray());
    tls = SSLContext.getInstance("TLS");
    tls.init(managers.getKeyManagers(), null, null);
  }

  @BeforeEach
  void start() throws IOException {
    site = new Fixture(dir);
    web = new WebReceiver();
  }

  @AfterEach
  void stop() {
    web.close();
    site.close();
  }

  private void send(String section, String secret) throws Exception {
    site.write(NotificationConfig.FILE, section.replace("\n", "\n\t"));
    site.write(
        NotificationConfig.PRIVATE_FILE,
        section.lines().findFirst().orElseThrow() + "\n\t" + secret);
    new TargetSender(
            Fixture.NODE,
            site.tree,
            user -> Optional.ofNullable(USERS.get(user)),
            dir.resolve("sendmail"),
            timeout,
            trusted ? keys : dir)
        .send(NotificationConfig.read(site.tree).target("t").orElseThrow(), notification);
  }

  @ParameterizedTest
  @CsvSource({"body,400,2000", "body,413,4096", "url,414,2048", "gotify,413,1024", "body,422,160"})
  void aMessageThatIsTooLongIsShortened(String where, int refusal, int limit) throws Exception {
    notification = event("failed", "VM 100: \"no space\" 😀\n".repeat(900));
    web.status =
        request -> request.uri().length() + request.body().length() > limit ? refusal : 200;
    String url = "http://" + web.address();
    send(
        switch (where) {
          case "gotify" -> "gotify: t\nserver " + url;
          case "url" -> "webhook: t\nmethod get\nurl " + url + "/?text={{ url-encode message }}";
          default ->
              "webhook: t\nmethod post\nurl "
                  + url
                  + "\nbody "
                  + Base64.getEncoder()
                      .encodeToString(
                          "{{ title }} {{ json message }}".getBytes(StandardCharsets.UTF_8));
        },
        "token x");
    var last = web.requests.getLast();
    assertThat(web.requests)
        .filteredOn(one -> web.status.applyAsInt(one) == 200)
        .containsExactly(last);
    assertThat(last.uri() + last.body()).contains("shortened", limit > 160 ? "space" : "failed");
  }

  @Test
  void aTestMessageFailsIfOneRecipientIsRefused() throws Exception {
    try (SmtpReceiver server = new SmtpReceiver("insecure", tls)) {
      site.write(
          NotificationConfig.FILE,
          "smtp: t\n\tserver 127.0.0.1\n\tport %d\n\tmode insecure\n\tfrom-address q@example.org\n\tmailto gone@example.org\n\tmailto ann@example.org\n"
              .formatted(server.port()));
      TargetSender sender = new TargetSender(Fixture.NODE, site.tree, _ -> Optional.empty(), dir);
      assertThatThrownBy(() -> sender.test("t", Instant.EPOCH))
          .hasMessageContaining("cannot send to target 't'");
      assertThat(server.mails).hasSize(1);
    }
  }

  private void smtp(String host, int port, String mode, String password) throws Exception {
    send(
        "smtp: t\nserver %s\nport %d\nmode %s\nusername u\nfrom-address q@example.org\nmailto gone@example.org\nmailto-user ann@pve"
            .formatted(host, port, mode),
        "password " + password);
  }

  private void webhook(String url, String more) throws Exception {
    send(
        "webhook: t\nmethod post\nurl " + url + "\n" + more,
        "secret name=key,value=" + base64("s3cret"));
  }

  private void sendmail(String script) throws IOException {
    Files.writeString(dir.resolve("sendmail"), "#!/bin/sh\n" + script + "\n");
    Files.setPosixFilePermissions(
        dir.resolve("sendmail"), PosixFilePermissions.fromString("rwx------"));
  }

  private static void assertIntact(String text) throws Exception {
    MimeMessage mail =
        new MimeMessage(
            Session.getInstance(new Properties()), new ByteArrayInputStream(text.getBytes(UTF_8)));
    assertThat(mail.getSubject()).isEqualTo("Knoten \"ä\" Bcc: x@example.org");
    assertThat(mail.getHeader("Bcc")).isNull();
    assertThat(mail.getSentDate().toInstant()).isEqualTo(Fixture.NOW);
    Multipart parts = (Multipart) mail.getContent();
    assertThat(parts.getBodyPart(0).getContent())
        .asString()
        .isEqualToNormalizingNewlines(AWKWARD.text());
    assertThat(parts.getBodyPart(1).getContent()).asString().contains("&lt;c&gt;");
  }

  private static void assertFails(
      String reason, org.assertj.core.api.ThrowableAssert.ThrowingCallable sending) {
    assertThatThrownBy(sending)
        .isInstanceOf(IOException.class)
        .hasMessageContaining(reason)
        .satisfies(failure ->
            assertThat(org.assertj.core.util.Throwables.getStackTrace(failure))
                .doesNotContain("s3cret", base64("u\0u\0s3cret-old"), base64("\0u\0s3cret-old")));
  }

  @ParameterizedTest
  @ValueSource(strings = {"insecure", "starttls", "tls"})
  void smtpDeliversAlthoughOneRecipientIsRefused(String mode) throws Exception {
    try (SmtpReceiver server = new SmtpReceiver(mode, tls)) {
      smtp("127.0.0.1", server.port(), mode, "s3cret");
      assertThat(server.commands)
          .contains("MAIL FROM:<q@example.org>", "RCPT TO:<ann@example.org>")
          .anyMatch(line -> line.startsWith("AUTH"));
      assertThat(server.mails).hasSize(1);
      assertIntact(server.mails.getFirst());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"starttls", "tls"})
  void thePasswordGoesOnlyToAVerifiedServer(String mode) throws Exception {
    try (SmtpReceiver server = new SmtpReceiver(mode, tls);
        SmtpReceiver plain = new SmtpReceiver("insecure", tls)) {
      assertFails("SMTP server", () -> smtp("127.0.0.1", plain.port(), mode, "s3cret"));
      assertFails("not trusted", () -> smtp("localhost", server.port(), mode, "s3cret"));
      trusted = false;
      assertFails("not trusted", () -> smtp("127.0.0.1", server.port(), mode, "s3cret"));
      assertThat(server.commands).noneMatch(line -> line.startsWith("AUTH"));
      assertThat(plain.commands).noneMatch(line -> line.startsWith("AUTH"));
    }
  }

  @Test
  void aRefusedLoginDoesNotShowThePasswordThatTheServerRepeats() throws Exception {
    try (SmtpReceiver server = new SmtpReceiver("insecure", tls)) {
      assertFails("535", () -> smtp("127.0.0.1", server.port(), "insecure", "s3cret-old"));
    }
  }

  @Test
  void sendmailGetsTheMailAndAnUnusableUserAddressIsSkipped() throws Exception {
    sendmail("echo \"$@\" > \"$0.args\"; cat > \"$0.mail\"");
    site.write("datacenter.cfg", "email_from: q@$hostname\n");
    send(
        "sendmail: t\nmailto root\nmailto ann@example.org\nmailto-user ann@pve\nmailto-user bob@pve",
        "");
    assertThat(dir.resolve("sendmail.args")).hasContent("-i -f q@node1 -- root ann@example.org");
    assertIntact(Files.readString(dir.resolve("sendmail.mail")));
  }

  @Test
  void failuresOfSendmailAreExplained() throws Exception {
    assertFails("is not installed", () -> send("sendmail: t\nmailto root", ""));
    sendmail("echo 'queue is full' >&2; exit 75");
    assertFails("code 75: queue is full", () -> send("sendmail: t\nmailto root", ""));
    assertFails("not a valid email address", () -> send("sendmail: t\nmailto -bi", ""));
    assertFails("has an email address", () -> send("sendmail: t\nmailto-user eve@pve", ""));
  }

  @Test
  void aWebhookGetsValidJsonAndOneLinePerHeader() throws Exception {
    webhook(
        "http://" + web.address() + "/{{ secrets.key }}?t={{ url-encode title }}",
        "header name=X-Text,value="
            + base64("{{ fields.type }}\r\nX-More: 1")
            + "\nbody "
            + base64("{\"text\":\"{{ escape message }}\",\"fields\":{{ json fields }} }"));
    WebReceiver.Received request = web.requests.getFirst();
    assertThat(request.uri()).startsWith("/s3cret?t=Knoten%20%22%C3%A4%22%20Bcc%3A");
    assertThat(request.headers().get("X-Text")).containsExactly("fencing X-More: 1");
    assertThat(JsonMapper.shared().readValue(request.body(), Object.class))
        .isEqualTo(Map.of("text", AWKWARD.text(), "fields", AWKWARD.fields()));
  }

  @Test
  void credentialsInTheUrlAreDecoded() throws Exception {
    webhook("http://u:p%40s+s@" + web.address(), "");
    assertThat(web.requests.getFirst().headers().get("Authorization"))
        .containsExactly("Basic " + base64("u:p@s+s"));
  }

  @Test
  void gotifyIsReachedThroughAProxyWithALogin() throws Exception {
    try (WebReceiver gotify = new WebReceiver()) {
      site.write("datacenter.cfg", "http_proxy: http://u:p@" + web.address() + "/\n");
      web.status =
          request ->
              ("Basic " + base64("u:p")).equals(request.headers().getFirst("Proxy-Authorization"))
                  ? 200
                  : 407;
      send("gotify: t\nserver http://" + gotify.address() + "/", "token s3cret");
      WebReceiver.Received request = web.requests.getLast();
      assertThat(request.uri()).isEqualTo("http://" + gotify.address() + "/message");
      assertThat(request.headers().get("X-Gotify-Key")).containsExactly("s3cret");
      assertThat(JsonMapper.shared().readValue(request.body(), Object.class))
          .isEqualTo(Map.of("title", AWKWARD.title(), "message", AWKWARD.text(), "priority", 9));
    }
  }

  @Test
  void httpsVerifiesTheServer() throws Exception {
    HttpsServer server = HttpsServer.create();
    server.setHttpsConfigurator(new HttpsConfigurator(tls));
    try (WebReceiver secure = new WebReceiver(server)) {
      String url = "https://" + secure.address() + "/s3cret";
      webhook(url, "");
      assertFails("localhost", () -> webhook(url.replace("127.0.0.1", "localhost"), ""));
      trusted = false;
      assertFails("not trusted", () -> webhook(url, ""));
      assertThat(secure.requests).hasSize(1);
    }
  }

  @Test
  void failuresOfAWebhookDoNotShowItsUrl() {
    String url = "http://" + web.address() + "/{{ secrets.key }}";
    web.status = _ -> 307;
    assertFails("HTTP status 307", () -> webhook(url, ""));
    assertThat(web.requests).hasSize(1);
    assertFails("url-encode", () -> webhook(url + "/{{ title }}", ""));
    assertFails("is invalid", () -> webhook(url + "/s3cret{{#if", ""));
    assertFails("URL", () -> webhook("http://127.0.0.1:99999/s3cret", ""));
    assertFails("URL", () -> webhook("http://127.0.0.1:s3cret/", ""));
  }

  @Test
  void silentTargetsTimeOut() throws Exception {
    timeout = Duration.ofMillis(200);
    try (ServerSocket silent = new ServerSocket(0, 10, InetAddress.getLoopbackAddress())) {
      for (String mode : List.of("insecure", "tls")) {
        assertFails("timed out", () -> smtp("127.0.0.1", silent.getLocalPort(), mode, "s3cret"));
      }
      for (String scheme : List.of("http", "https")) {
        assertFails(
            "timed out",
            () -> webhook(scheme + "://127.0.0.1:" + silent.getLocalPort() + "/s3cret", ""));
      }
    }
    sendmail("exec sleep 600");
    assertFails("sendmail", () -> send("sendmail: t\nmailto root", ""));
  }
}
