package org.quorate.api.ha;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.quorate.api.ApiException;
import org.quorate.api.Verb;
import org.quorate.ha.files.HaFileNotices;
import org.quorate.ha.rules.NonStrictRules;
import org.quorate.ha.rules.RulesFile;
import org.quorate.ha.status.LrmMode;
import org.quorate.ha.status.LrmState;
import org.quorate.ha.status.LrmStatus;

/** Resource affinity rules with {@code strict=0}. */
class NonStrictRuleMethodsTest extends HaStory {
  private static final String TYPE = "resource-affinity";
  private static final String DNS = RULES + "/dns";
  private static final String TEXT =
      "resource-affinity: dns\n\tresources vm:100,vm:101\n\taffinity negative\n";

  @BeforeEach
  void threeGuests() throws IOException {
    manage("100", "101", "102");
  }

  @Test
  void aPreferenceMayHaveMoreGuestsThanNodesAndStaysOutOfProxmoxVesFile() {
    call(Verb.POST, RULES, preference("dns", "negative", "vm:100,vm:101,vm:102"));
    assertThat(directory.resolve(RulesFile.PATH)).doesNotExist();
    assertThat(dns()).containsEntry("strict", 0L).doesNotContainKey("problem");
    invalid(
        Verb.PUT,
        DNS,
        Map.of("type", TYPE, "strict", "1"),
        "more resources than the cluster has nodes");
    invalid(Verb.POST, RULES, preference("dns", "positive", "vm:100,vm:101"), "already exists");
    call(Verb.DELETE, RESOURCES + "/vm:102", Map.of());
    assertThat(directory.resolve(NonStrictRules.PATH)).hasContent(TEXT);
  }

  @Test
  void aChangeOfStrictnessMovesTheRuleAndChangesTheDigest() throws IOException {
    write(RulesFile.PATH, TEXT);
    Object digest = dns().get("digest");
    call(Verb.PUT, DNS, Map.of("type", TYPE, "strict", "0", "digest", String.valueOf(digest)));
    call(Verb.PUT, DNS, Map.of("type", TYPE, "affinity", "negative"));
    assertThat(directory.resolve(RulesFile.PATH)).isEmptyFile();
    assertThat(dns()).containsEntry("strict", 0L).doesNotContainEntry("digest", digest);
    call(Verb.PUT, DNS, Map.of("type", TYPE, "delete", "strict"));
    assertThat(directory.resolve(RulesFile.PATH)).hasContent(TEXT);
    assertThat(directory.resolve(NonStrictRules.PATH)).isEmptyFile();
  }

  @Test
  void afterAnInterruptedChangeTheStrictRuleAppliesAndARemovalTakesBoth() throws IOException {
    write(RulesFile.PATH, TEXT);
    write(NonStrictRules.PATH, TEXT);
    assertThat((List<?>) call(Verb.GET, RULES, Map.of())).hasSize(1);
    assertThat(dns()).doesNotContainKeys("strict", "problem");
    assertThat(new HaFileNotices(resources.files()).read().toString())
        .contains("has a rule of this name");
    call(Verb.DELETE, DNS, Map.of());
    assertThat((List<?>) call(Verb.GET, RULES, Map.of())).isEmpty();
  }

  @Test
  void aPreferenceWithoutEffectIsRefused() throws IOException {
    write(RulesFile.PATH, TEXT);
    invalid(Verb.POST, RULES, preference("app", "positive", "vm:100"), "fewer than two");
    invalid(
        Verb.POST, RULES, preference("app", "positive", "vm:100,vm:101"), "another rule separates");
  }

  @Test
  void whyNamesTheViolationAndWhatKeepsTheGuest() throws IOException {
    write(NonStrictRules.PATH, TEXT);
    call(Verb.PUT, RESOURCES + "/vm:100", Map.of("failback", "0"));
    write(
        "ha/manager_status",
        """
        {"master_node":"node1","timestamp":1,"node_status":{"node1":"online","node2":"online"},"service_status":{
        "vm:100":{"node":"node1","state":"started","running":1,"uid":"a"},
        "vm:101":{"node":"node1","state":"started","running":1,"uid":"b"}}}
        """);
    resources
        .files()
        .write(
            NODE1,
            new LrmStatus(
                LrmState.ACTIVE,
                LrmMode.ACTIVE,
                Instant.now().getEpochSecond(),
                Map.of(),
                Map.of()));
    assertThat(why("vm:100"))
        .contains(
            "rule 'dns': preferably separate from vm:101",
            "it violates non-strict rule 'dns': failback is disabled for vm:100",
            "less suitable for non-strict rule 'dns'");
    assertThat(why("vm:101")).contains("'dns': it is moved to node2");
  }

  private String why(String sid) {
    return String.valueOf(call(Verb.GET, "/cluster/ha/quorate/why/" + sid, Map.of()));
  }

  private Map<String, Object> dns() {
    return row(call(Verb.GET, DNS, Map.of()));
  }

  private static Map<String, String> preference(String id, String affinity, String guests) {
    return Map.of(
        "rule", id, "type", TYPE, "affinity", affinity, "resources", guests, "strict", "0");
  }

  private void invalid(Verb verb, String path, Map<String, String> parameters, String why) {
    assertThatThrownBy(() -> call(verb, path, parameters))
        .isInstanceOfSatisfying(
            ApiException.class, error -> assertThat(error.errors().toString()).contains(why));
  }
}
