package org.quorate.corosync.conf;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class InvalidConfTest {
  private static byte[] file(int version, String lines) {
    return "config_version: %d;node {;name: a;%s"
        .formatted(version, lines)
        .replace(';', '\n')
        .getBytes(UTF_8);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          token: 1 | token: 1000 | true
          ring0_addr: 10.0.0.300 | ring0_addr: 10.0.0.3 | true
          ring0_addr: a.example | ring0_addr: a.example | true
          ring0_addr: a.example | ring0_addr: 10.0.0.3 | false
          ring1_addr: a.example | # | false
          quorum_votes: 1 | # | true
          quorum_votes: 2 | # | false
          node {;name: b | # | false
          two_node: 0 | # | true
          two_node: 1 | # | false
          two_node: 1 | two_node: 1;wait_for_all: 1 | true
          two_node: 1 | two_node: 1;wait_for_all: 0 | false
          expected_votes_tracking: 1 | # | false
          port: 5404 | # | false
          tie_breaker: highest | # | false
          """)
  void anOlderFileMustHaveTheSameQuorumAndProveThatTheNamesResolve(
      String rejected, String valid, boolean mayReturn) {
    InvalidConf invalid = new InvalidConf(file(4, rejected));
    assertThat(invalid.mayBeReplacedBy(file(3, valid))).isEqualTo(mayReturn);
    assertThat(invalid.mayBeReplacedBy(file(4, valid))).isTrue();
  }
}
