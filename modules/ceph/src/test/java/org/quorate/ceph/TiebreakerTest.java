package org.quorate.ceph;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Answers shortened from Ceph 16. */
class TiebreakerTest {
  private static JsonNode monitors(String quorum, String address) {
    return JsonMapper.shared()
        .readTree(
            """
            {"epoch":8,"tiebreaker_mon":"tiebreaker","mons":[
             {"rank":0,"name":"node1","public_addr":"10.0.3.1:6789/0"},
             {"rank":1,"name":"tiebreaker","public_addr":"%s:6789/0"}],"quorum":%s}\
            """
                .formatted(address, quorum));
  }

  @Test
  void aNewWitnessTakesTheAddressOfTheLostOne() {
    Tiebreaker witness = new Tiebreaker("10.0.3.100");
    assertThatCode(() -> witness.requireMissing(monitors("[0]", "10.0.3.100")))
        .doesNotThrowAnyException();
    assertThatThrownBy(() -> witness.requireMissing(monitors("[0]", "10.0.3.99")))
        .hasMessageContaining(
            "had the address 10.0.3.99: assign that address to the new tiebreaker host");
    assertThatThrownBy(() -> witness.requireMissing(monitors("[0,1]", "10.0.3.100")))
        .hasMessageContaining("monitor 'tiebreaker' already exists");
    assertThatCode(
            () -> new Tiebreaker("fd00:3::64").requireMissing(monitors("[0]", "[fd00:3:0::64]")))
        .doesNotThrowAnyException();
  }
}
