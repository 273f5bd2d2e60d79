package org.quorate.container.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.InetAddress;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.storage.download.AddressGuard;
import org.quorate.testing.property.ForAll;
import org.quorate.testing.property.Generator;
import org.quorate.testing.property.Generators;
import org.quorate.testing.property.Property;

/** What a mirror's URL, key and index may contain. */
class ApplianceIndexTest {
  private static final Mirror MIRROR = unsigned("http://mirror.example/images");
  private static final String SUM = "sha512sum: " + "aB".repeat(64) + "\n";

  private static Mirror unsigned(String url) {
    return Mirror.of("site", url, Optional.empty(), false);
  }

  @Test
  void anUnusableParagraphDisablesOnlyItself() {
    ApplianceIndex index =
        ApplianceIndex.parse(
            MIRROR,
            String.join(
                "\n",
                "Package: relative\r\nLocation: system/a.tar.zst\r\n" + SUM,
                "Package: weak\nLocation: b.tar.gz\nmd5sum: " + "0".repeat(32) + "\n",
                "Package: local\nLocation: file:///c.tar.gz\n" + SUM,
                "Package: program\nLocation: d.sh\n" + SUM,
                "Package: old\nType: openvz\nLocation: e.tar.gz\n" + SUM,
                "Package: absolute\nLocation: https://other.example/f.tar.xz\n" + SUM.strip()));
    assertThat(index.appliances())
        .extracting(one -> one.location().toString())
        .containsExactly(
            "http://mirror.example/images/system/a.tar.zst", "https://other.example/f.tar.xz");
    assertThat(index.problems())
        .extracting(text -> text.split("'", -1)[1])
        .containsExactly("weak", "local", "program");
  }

  @Test
  void aHostNameGetsNoExceptionFromTheGuard() throws Exception {
    AddressGuard refusing = _ -> Optional.of(Message.verbatim("no"));
    InetAddress loopback = InetAddress.ofLiteral("::1");
    assertThat(unsigned("http://[::1]:8080").guard(refusing).refusal(loopback)).isEmpty();
    assertThat(MIRROR.guard(refusing).refusal(loopback)).isPresent();
  }

  @Test
  void privateKeysAndCredentialsAreNotStored() {
    assertThatThrownBy(() -> Keyring.parse("lFgEXgvhAA==")).isInstanceOf(InvalidInput.class);
    assertThatThrownBy(() -> unsigned("http://u:p@mirror.example/"))
        .isInstanceOf(InvalidInput.class);
    assertThatThrownBy(() -> unsigned("http://mirror.example/?key=1"))
        .isInstanceOf(InvalidInput.class);
  }

  @Property
  void anyIndexYieldsOnlyPlainNamesWithChecksums(@ForAll("indexes") String text) {
    assertThat(ApplianceIndex.parse(MIRROR, text).appliances())
        .allSatisfy(one -> {
          assertThat(one.template()).matches("\\w[\\w.+-]*");
          assertThat(one.location().getScheme()).isEqualTo("http");
          assertThat(one.sha512()).matches("[0-9a-f]{128}");
          assertThat(one.fields().values()).noneMatch(value -> value.contains("\u001b"));
        });
  }

  Generator<String> indexes() {
    return Generators.oneOf(
            Generators.of(
                "\nLocation: a.tar\n",
                "\n" + SUM,
                "\nLocation: ",
                "\nDescription: ",
                "\n ",
                "\n",
                "a.tar.gz",
                "../",
                "%2f",
                "%",
                "//",
                "http:",
                "mailto:",
                "?",
                "\u001b",
                ":"),
            Generators.strings(0, 4))
        .list(0, 30)
        .map(parts -> String.join("", parts));
  }

  @Property
  void anyTextIsAKeyringOrARefusal(@ForAll("keyrings") String text) {
    try {
      Keyring keys = Keyring.parse(text);
      assertThat(Keyring.parse(keys.base64())).isEqualTo(keys);
    } catch (InvalidInput refused) {
      assertThat(refused).hasMessageContaining("OpenPGP");
    }
  }

  Generator<String> keyrings() {
    return Generators.oneOf(
            Generators.of(
                "-----BEGIN PGP PUBLIC KEY BLOCK-----\n",
                "-----END\n",
                "mDMEXgvh\n",
                "=abcd\n",
                "Comment: x\n",
                "\n",
                "=="),
            Generators.strings(0, 4))
        .list(0, 6)
        .map(parts -> String.join("", parts));
  }
}
