package org.quorate.access.tfa;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.apache.commons.codec.binary.Base32;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.model.InvalidInput;
import org.quorate.model.Secret;

/** Tests TOTP codes according to RFC 6238. */
class TotpTest {
  /** Appendix B of the RFC. */
  @ParameterizedTest
  @CsvSource({
    "59,SHA1,94287082",
    "59,SHA256,46119246",
    "59,SHA512,90693936",
    "1111111109,SHA1,07081804",
    "20000000000,SHA1,65353130",
    "20000000000,SHA512,47863826"
  })
  void codesAreThoseOfTheStandard(long time, String algorithm, String code) {
    String digits = "1234567890".repeat(7);
    int length = algorithm.equals("SHA1") ? 20 : algorithm.equals("SHA256") ? 32 : 64;
    String secret = new Base32().encodeAsString(digits.substring(0, length).getBytes());
    Totp totp = new Totp(Secret.of(secret), algorithm, 8, 30);
    assertThat(totp.code(time / 30)).isEqualTo(code);
    assertThat(totp.step(code, time, -9)).hasValue(time / 30);
    assertThat(totp.step(code, time + 30, -9)).hasValue(time / 30);
    assertThat(totp.step(code, time + 90, -9)).isEmpty();
    assertThat(totp.step(code, time, time / 30)).as("used").isEmpty();
  }

  @Test
  void anAppsAddressIsRead() {
    assertThat(Totp.parse("otpauth://totp/Quorate%3Aanna@pve?secret=gezdgnbvgy3tqojq&issuer=a%20b"))
        .isEqualTo(new Totp(Secret.of("GEZDGNBVGY3TQOJQ"), "SHA1", 6, 30));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "GEZDGNBVGY3TQOJQ",
        "otpauth://hotp/a?secret=GEZDGNBVGY3TQOJQ",
        "otpauth://totp/a",
        "otpauth://totp/a?secret=short",
        "otpauth://totp/a?secret=GEZDGNBVGY3TQOJQ&digits=3",
        "otpauth://totp/a?secret=GEZDGNBVGY3TQOJQ&period=0",
        "otpauth://totp/a b"
      })
  void otherTextIsRefused(String text) {
    assertThatThrownBy(() -> Totp.parse(text)).isInstanceOf(InvalidInput.class);
  }
}
