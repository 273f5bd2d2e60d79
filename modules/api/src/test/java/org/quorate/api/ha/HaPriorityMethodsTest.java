package org.quorate.api.ha;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.quorate.api.Verb;
import org.quorate.ha.files.PriorityFile;
import org.quorate.ha.status.RequestedState;
import org.quorate.model.ServiceId;

/** Priorities are properties of a resource, in a file of their own. */
class HaPriorityMethodsTest extends HaStory {
  private static final String ONE = RESOURCES + "/vm:100";

  @BeforeEach
  void anExpendableGuest() {
    call(Verb.POST, RESOURCES, Map.of("sid", "100", "priority", "7", "expendable", "1"));
  }

  @Test
  void theyAreSetResetAndRemovedWithTheResource() {
    var first = row(call(Verb.GET, ONE, Map.of()));
    assertThat(first).containsEntry("priority", 7L).containsEntry("expendable", 1L);
    assertThat(directory.resolve("ha/resources.cfg"))
        .content()
        .doesNotContain("priority", "expendable");

    String digest = String.valueOf(first.get("digest"));
    call(Verb.PUT, ONE, Map.of("delete", "priority", "digest", digest));
    assertThat(row(call(Verb.GET, ONE, Map.of())))
        .doesNotContainKey("priority")
        .containsEntry("expendable", 1L);
    refused(Verb.PUT, ONE, Map.of("priority", "1", "digest", digest), "modified configuration");
    refused(Verb.PUT, ONE, Map.of("priority", "1001"), "Parameter verification");

    call(Verb.DELETE, ONE, Map.of());
    assertThat(directory.resolve(PriorityFile.PATH)).content().isBlank();
  }

  @Test
  void theyGoWithTheGuest() throws IOException {
    assertThat(commands.forget(ServiceId.parse("vm:100"))).isNotEmpty();
    assertThat(directory.resolve(PriorityFile.PATH)).content().isBlank();
  }

  @Test
  void theStatusExplainsAWaitAndAStartOverridesIt() throws IOException {
    write(
        "ha/manager_status",
"""
{"master_node":"node1","node_status":{"node1":"online"},
 "service_status":{"vm:100":{"state":"stopped","node":"node1","uid":"a"}},
 "quorate_displaced":{"vm:100":{"down":1,"node":"node1","bytes":1,"since":1,"for":"vm:101"}}}
""");
    assertThat(String.valueOf(call(Verb.GET, "/cluster/ha/status/current", Map.of())))
        .contains(
            "vm:100 (node1, waiting)", "vm:100 (node1, was shut down to make room for vm:101)");

    commands.request(ServiceId.parse("vm:100"), RequestedState.STARTED);
    assertThat(directory.resolve("ha/crm_commands")).hasContent("start vm:100");
  }
}
