package org.quorate.cluster.pki;

import static org.assertj.core.api.Assertions.assertThat;

import java.security.KeyPair;
import java.security.interfaces.RSAPrivateCrtKey;
import org.junit.jupiter.api.Test;

class KeyPairsTest {
  @Test
  void openSslMakesKeysAsTheJvmDoes() throws Exception {
    KeyPair made = KeyPairs.openSsl(1024);
    assertThat(made.getPrivate()).isInstanceOf(RSAPrivateCrtKey.class);
    assertThat(((RSAPrivateCrtKey) made.getPrivate()).getModulus().bitLength()).isEqualTo(1024);
    KeyPair other = KeyPairs.jvm(1024);
    assertThat(KeyPairs.fit(made.getPrivate(), made.getPublic())).isTrue();
    assertThat(KeyPairs.fit(made.getPrivate(), other.getPublic())).isFalse();
    assertThat(Pem.write(made.getPrivate())).startsWith("-----BEGIN RSA PRIVATE KEY-----");
  }
}
