package org.quorate.cluster.join;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.quorate.model.InvalidInput;
import org.quorate.model.Secret;

/** Tests the join information text and the tokens in it. */
class JoinInformationTest {
  private static final String FINGERPRINT = "AB" + ":AB".repeat(31);
  private static final Instant NOON = Instant.parse("2026-01-01T12:00:00Z");

  private static String block(String json) {
    return Base64.getEncoder().encodeToString(json.getBytes(StandardCharsets.UTF_8));
  }

  @Test
  void theBlockOfProxmoxVesPageIsRead() {
    String text =
        block(
            """
            {"ipAddress":"10.0.1.1","fingerprint":"%s","peerLinks":{"0":"10.0.1.1"},\
            "ring_addr":["10.0.1.1"],"totem":{"version":"2","cluster_name":"demo"}}\
            """
                .formatted(FINGERPRINT));
    String copied = text.substring(0, 70) + "\r\n  " + text.substring(70) + "\n";
    assertThat(JoinInformation.matches(copied)).isTrue();
    JoinInformation read = JoinInformation.parse(copied);
    assertThat(read.host()).isEqualTo("10.0.1.1");
    assertThat(read.fingerprint().value()).isEqualTo(FINGERPRINT);
    assertThat(read.token()).isEmpty();
  }

  @Test
  void aTokenIsInTheBlockAndNotInWhatIsLogged() {
    Map<String, Object> answer =
        Map.of(
            "preferred_node",
            "node2",
            "nodelist",
            List.of(
                Map.of("name", "node1", "pve_addr", "10.0.1.1", "pve_fp", FINGERPRINT),
                Map.of("name", "node2", "pve_addr", "10.0.1.2", "pve_fp", FINGERPRINT)));
    JoinInformation read =
        JoinInformation.parse(JoinInformation.text(answer, Optional.of("a secret")));
    assertThat(read.host()).isEqualTo("10.0.1.2");
    assertThat(read.token()).contains(Secret.of("a secret"));
    assertThat(read.toString()).doesNotContain("secret");
  }

  @Test
  void namesOfHostsAreNoBlocksAndCutBlocksAreRefused() {
    assertThat(JoinInformation.matches("eyrie.example.org")).isFalse();
    assertThat(JoinInformation.matches("10.0.1.1")).isFalse();
    String cut = block("{\"ipAddress\":\"10.0.1.1\",\"fingerprint\":\"AB\"}").substring(0, 30);
    assertThatThrownBy(() -> JoinInformation.parse(cut))
        .isInstanceOf(InvalidInput.class)
        .hasMessageContaining("copy");
    assertThatThrownBy(() -> JoinInformation.parse(block("{\"ipAddress\":\"10.0.1.1\"}")))
        .hasMessageContaining("lacks");
  }

  @Test
  void aTokenEndsAfterThreeHoursAndALineThatIsNoneIsPassedOver() {
    JoinTokens tokens = JoinTokens.parse("# old\nnonsense\n").with("one", NOON);
    JoinTokens read = JoinTokens.parse(tokens.text().replace("\n", "\r\n"));
    assertThat(read.find("one", NOON.plus(Duration.ofMinutes(179)))).isPresent();
    assertThat(read.find("one", NOON.plus(Duration.ofHours(3)))).isEmpty();
    assertThat(read.find("two", NOON)).isEmpty();
    assertThat(read.text()).doesNotContain("one");
  }

  @Test
  void aTokenFromAClockThatWasAheadDoesNotOutliveItsThreeHours() {
    JoinTokens tokens = JoinTokens.parse("").with("one", NOON.plus(Duration.ofDays(365)));
    assertThat(tokens.find("one", NOON.plus(Duration.ofDays(1)))).isEmpty();
  }
}
