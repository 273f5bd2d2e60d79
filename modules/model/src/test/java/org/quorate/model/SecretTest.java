package org.quorate.model;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SecretTest {
  private record Login(String user, Secret password) {}

  @Test
  void doesNotPrintInsideARecord() {
    Login login = new Login("anna", Secret.of("hunter2"));
    assertThat(login).hasToString("Login[user=anna, password=**********]");
    assertThat(login.password().reveal()).isEqualTo("hunter2");
  }

  @Test
  void comparesByValueAndCopiesItsBytes() {
    byte[] bytes = {'a', 'b'};
    Secret secret = Secret.of(bytes);
    bytes[0] = 'x';
    secret.revealBytes()[1] = 'x';
    assertThat(secret).isEqualTo(Secret.of("ab")).isNotEqualTo(Secret.of("abc"));
  }
}
