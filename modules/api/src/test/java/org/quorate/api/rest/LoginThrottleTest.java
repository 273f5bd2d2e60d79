package org.quorate.api.rest;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.quorate.api.ApiException;

/** Password guessing does not lock out other users. */
class LoginThrottleTest {
  @Test
  void oneAddressHasSoManyPlacesAndGetsThemBack() throws InterruptedException {
    LoginThrottle logins = new LoginThrottle(2, Duration.ZERO);
    logins.enter("192.0.2.1");
    logins.enter("192.0.2.1");
    assertThatThrownBy(() -> logins.enter("192.0.2.1"))
        .isInstanceOf(ApiException.class)
        .hasMessage("Too many concurrent logins from 192.0.2.1: try again later");
    logins.enter("192.0.2.2");
    logins.leave("192.0.2.1");
    logins.enter("192.0.2.1");
  }
}
