package org.quorate.api.ha;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.quorate.api.Caller;
import org.quorate.api.MethodTable;
import org.quorate.api.TasksAtOnce;
import org.quorate.api.Verb;
import org.quorate.model.UserId;

/** Fence agents have hundreds of options; only the common ones are shown to auditors. */
class FenceDisclosureTest extends HaStory {
  private static final String DEVICES = "/cluster/ha/quorate/fence";

  @Test
  void unlistedOptionsAreMaskedAndSurviveAChange() throws IOException {
    write(
        "ha/fence.cfg",
        """
        device bmc fence_x ip=10.0.0.9 lanplus=1 pin=CANARY psk=CANARY url=https://a:CANARY@b
        connect bmc node=node1
        """);
    MethodTable methods =
        new MethodTable(
            List.of(new HaFenceMethods(resources, devices)),
            user -> Optional.of((path, privilege) -> true));
    Caller auditor = new Caller(UserId.parse("anna@pve"), "127.0.0.1", null, null, false);
    assertThat(
            methods.answer(
                methods.find(Verb.GET, DEVICES),
                auditor,
                Map.of(),
                new TasksAtOnce(NODE1, new ArrayList<>())))
        .asString()
        .contains("10.0.0.9", "lanplus")
        .doesNotContain("CANARY");
    call(Verb.PUT, DEVICES + "/bmc", Map.of("options", "lanplus=0 url=https://a:**********@b"));
    assertThat(directory.resolve("ha/fence.cfg"))
        .content()
        .contains("https://a:CANARY@b")
        .containsPattern("psk=\"?CANARY");
  }
}
