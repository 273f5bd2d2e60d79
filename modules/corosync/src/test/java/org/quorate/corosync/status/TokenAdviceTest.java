package org.quorate.corosync.status;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Five nodes with token 1000 and token_coefficient 125, as 'pvecm create' makes them. */
class TokenAdviceTest {
  private static TokenAdvice at(double latencyMs) {
    return new TokenAdvice(latencyMs, 1375, 375);
  }

  @Test
  void nothingIsSaidOfNodesInOneRoom() {
    assertThat(at(0.3).text()).isEmpty();
  }

  @Test
  void twoSitesNeedNothingAndTwoCountriesALongerToken() {
    assertThat(at(2).text())
        .contains("Farthest node:    2.0 ms", "Token timeout:    1375 ms, sufficient");
    assertThat(at(10).text()).contains("1375 ms, sufficient");
    assertThat(at(50).text()).contains("1375 ms, too short", "'token: 1800'");
    assertThat(new TokenAdvice(50, 1800 + 375, 375).text()).contains("sufficient");
  }
}
