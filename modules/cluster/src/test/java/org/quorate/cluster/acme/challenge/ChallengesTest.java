package org.quorate.cluster.acme.challenge;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.cluster.acme.config.PluginData;
import org.quorate.cluster.acme.config.PluginFile;
import org.quorate.model.InvalidInput;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.Secret;
import org.quorate.testing.Patience;
import org.quorate.testing.acme.LoopbackServer;
import org.quorate.testing.property.ForAll;
import org.quorate.testing.property.Property;
import org.quorate.tree.Tree;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Section;
import org.xbill.DNS.TSIG;
import org.xbill.DNS.Update;

class ChallengesTest implements Progress {
  @TempDir private Path directory;
  private final List<String> log = new ArrayList<>();

  @Override
  public void line(String text) {
    log.add(text);
  }

  @Override
  public void warn(String text) {
    log.add(text);
  }

  private Path hook(String script, String mode) throws IOException {
    return Files.setPosixFilePermissions(
        Files.writeString(directory.resolve("own"), "#!/bin/sh\n" + script + "\n"),
        PosixFilePermissions.fromString(mode));
  }

  private void run(String script, String data, Duration limit) throws Exception {
    new DnsHook(
            hook(script, "rwx------"),
            new PluginData(Secret.of(data)),
            Optional.of(Secret.of("http://u:pw@127.0.0.1:1")),
            limit)
        .apply(DnsProvider.Change.ADD, "name", "value", this);
  }

  @Test
  void theDataReachesAHookOnlyWithItsPrefixAndIsNotLogged() throws Exception {
    run(
        "env >\"$0.env\"; echo \"$* $ACME_DATA_Token $https_proxy\"",
        "PATH=/none\nLD_PRELOAD=/none\nToken=hunter2 $HOME",
        Patience.LIMIT);
    assertThat(
            Files.readAllLines(directory.resolve("own.env")).stream()
                .filter(line -> line.matches(".*=(/none|hunter2.*)")))
        .containsOnly(
            "ACME_DATA_PATH=/none", "ACME_DATA_LD_PRELOAD=/none", "ACME_DATA_Token=hunter2 $HOME");
    assertThat(log).containsExactly("hook: add name value " + Secret.MASK + " " + Secret.MASK);
  }

  @Test
  void aRecordWhoseRemovalFailsIsRemovedLater() throws Exception {
    Files.createDirectories(directory.resolve("priv/acme"));
    Files.writeString(directory.resolve(PluginFile.PATH), "dns: own\n\tapi own\n");
    Path noted =
        Files.writeString(
            directory.resolve("records.json"),
            """
            {"records":[{"plugin":"own","name":"a.test","value":"1"},
                        {"plugin":"own","name":"a.test","value":"2"},
                        {"plugin":"gone","name":"b.test","value":"3","failures":166}]}
            """);
    try (Tree tree = new Tree(directory, Tree.LIMIT)) {
      DnsRecords records = new DnsRecords(tree, new DnsHooks(directory, Patience.LIMIT), noted);
      hook("echo refused; exit 1", "rwx------");
      records.removeAll(this);
      assertThat(log).containsOnlyOnce("hook: refused");
      hook("echo \"$*\"", "rwx------");
      records.removeAll(this);
      assertThat(log).contains("hook: remove a.test 1", "hook: remove a.test 2");
      assertThat(records.exist()).isFalse();
    }
  }

  @Test
  void aStalledHookIsKilled() {
    assertThatThrownBy(() -> run("sleep 600", "", Duration.ofMillis(100)))
        .hasMessageContaining("timed out");
  }

  @Test
  void onlyAHookThatOthersCannotChangeIsRun() throws IOException {
    DnsHooks hooks = new DnsHooks(directory, Patience.LIMIT);
    assertThatThrownBy(() -> hooks.program("own"))
        .hasMessageContaining("no effect without its hook");
    assertThatThrownBy(() -> hooks.program("../own")).isInstanceOf(InvalidInput.class);
    hook("", "rwxrwxr-x");
    assertThatThrownBy(() -> hooks.program("own")).hasMessageContaining("chmod go-w");
    hook("", "rwxr-xr-x");
    assertThat(hooks.names()).containsExactly("own");
    Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxrwxrwx"));
    assertThat(hooks.names()).isEmpty();
  }

  @Test
  void aStalledDnsServerIsGivenUp() throws IOException {
    Path key =
        Files.writeString(
            directory.resolve("key"), "key k { algorithm hmac-md5; secret \"AAAA\"; };");
    try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      DnsProvider provider =
          new DynamicUpdate(
              new UpdateSettings("127.0.0.1", silent.getLocalPort(), key, Optional.empty()),
              Duration.ofMillis(100));
      assertThatThrownBy(() -> provider.apply(DnsProvider.Change.ADD, "a.test", "value", this))
          .hasMessageContaining("timed out");
    }
  }

  @Property(tries = 300)
  void aDamagedKeyFileIsReadOrRefusedWithoutItsText(@ForAll String damage, @ForAll int position) {
    StringBuilder text =
        new StringBuilder("key \"k\" { algorithm hmac-sha256; secret \"hunter22\"; };");
    try {
      TsigKeyFile.parse(text.insert(Math.floorMod(position, text.length()), damage).toString());
    } catch (Refused refused) {
      assertThat(refused).hasNoCause().hasMessageNotContaining("hunter");
    }
  }

  @Test
  void aKeyFileMayHaveCommentsBetweenItsStatements() throws IOException {
    for (String secret : List.of("\"//8A//8A\"", "//8A//8A")) {
      String text =
          """
          key "acme" { # the "old one; secret "AAAA";
            algorithm /* not
              md5; */ hmac-sha256; // see ns1; secret "BBBB";
            secret %s; # rotated
          };
          """
              .formatted(secret);
      var update = new Update(Name.root);
      var signature =
          TsigKeyFile.parse(text).generate(update, update.toWire(), Rcode.NOERROR, null);
      update.addRecord(signature, Section.ADDITIONAL);
      byte[] wire = update.toWire();
      assertThat(new TSIG("hmac-sha256", "acme", "//8A//8A").verify(new Message(wire), wire, null))
          .isEqualTo(Rcode.NOERROR);
    }
  }

  @Test
  void theResponderServesOnlyItsTokenAlsoBesideASilentClient() throws IOException {
    int port = LoopbackServer.freePort();
    try (HttpResponder responder =
            new HttpResponder(new InetSocketAddress("127.0.0.1", port), "token", "token.print");
        var _ = new Socket("127.0.0.1", port)) {
      assertThat(get(port, "/.well-known/acme-challenge/token"))
          .startsWith("HTTP/1.1 200")
          .endsWith("\r\n\r\ntoken.print");
      assertThat(get(port, "/.well-known/acme-challenge/token2")).startsWith("HTTP/1.1 404");
    }
  }

  private static String get(int port, String path) throws IOException {
    try (Socket client = new Socket("127.0.0.1", port)) {
      client
          .getOutputStream()
          .write(("GET " + path + " HTTP/1.1\r\nHost: a.test\r\n\r\n").getBytes(UTF_8));
      return new String(client.getInputStream().readAllBytes(), UTF_8);
    }
  }
}
