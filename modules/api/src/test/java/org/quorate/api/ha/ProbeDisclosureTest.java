package org.quorate.api.ha;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.api.Caller;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.MethodTable;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.api.disclosure.ClusterFileView;
import org.quorate.model.UserId;

/** The credentials and the query of a probe's URL are shown only to those who may set them. */
class ProbeDisclosureTest extends HaStory {
  private static final String OWN = "/cluster/ha/quorate";
  private static final String URL = "http://CANARY:CANARY@10.0.0.7/health?key=CANARY";

  @BeforeEach
  void probes() throws IOException {
    manage("100", "101");
    call(Verb.POST, OWN + "/probes", Map.of("sid", "vm:100", "check", URL));
    call(
        Verb.POST,
        OWN + "/order",
        Map.of("rule", "r1", "resources", "vm:100", "after", "vm:101", "ready", URL));
    // As a node of the released version publishes it.
    published.put(
        "node1 quorate-ha-health",
        """
        {"guests":[{"sid":"vm:100","state":"braked","strikes":3,"answered":1,
         "check":"%s","since":1790000000,"reason":"%s did not answer"}],"actions":[]}
        """
            .formatted(URL, URL));
  }

  private String read(String path, Map<String, String> parameters, String... privileges) {
    Method history =
        new Method(
            Verb.GET,
            "/file",
            "A file as its history shows it.",
            Parameters.builder().required("path", Type.text(64), "The file").build(),
            Permission.anyUser(),
            call ->
                ClusterFileView.content(call, call.string("path"))
                    .orElseThrow()
                    .apply(Files.readString(directory.resolve(call.string("path")))));
    MethodSet ha =
        () ->
            table.methods().stream().filter(one -> one.path().startsWith("/cluster/ha/")).toList();
    MethodTable limited =
        new MethodTable(
            List.of(ha, () -> List.of(history)),
            user -> Optional.of((on, privilege) -> Set.of(privileges).contains(privilege)));
    return String.valueOf(
        limited.answer(
            limited.find(Verb.GET, path),
            new Caller(UserId.parse("anna@pve"), "127.0.0.1", null, null, false),
            parameters,
            (type, id, user, body) -> {
              throw new AssertionError("no task");
            }));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        OWN + "/probes",
        OWN + "/probes/vm:100",
        OWN + "/order",
        OWN + "/why/vm:100",
        "/cluster/ha/status/current"
      })
  void anAuditorSeesHostAndPathOnly(String path) {
    assertThat(read(path, Map.of(), "Sys.Audit"))
        .contains("10.0.0.7/health")
        .doesNotContain("CANARY");
  }

  @ParameterizedTest
  @ValueSource(strings = {"ha/quorate-probes.cfg", "ha/quorate-order.cfg"})
  void theHistoryShowsNoMore(String file) {
    assertThat(read("/file", Map.of("path", file), "Sys.Audit"))
        .contains("10.0.0.7/health")
        .doesNotContain("CANARY");
    assertThat(read("/file", Map.of("path", file), "Sys.Audit", "Sys.Console")).contains(URL);
  }

  @ParameterizedTest
  @ValueSource(strings = {"/probes", "/probes/vm:100", "/order"})
  void whoMaySetThemSeesThem(String path) {
    assertThat(read(OWN + path, Map.of(), "Sys.Audit", "Sys.Console")).contains(URL);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "http://u:CANARY/x@host/",
        "http://u:CANARY?x@host/",
        "http://u:CANARY CANARY@host/",
        "htp://host/?CANARY",
        "http://host/?a=b@CANARY#CANARY"
      })
  void handWrittenUrlsAreMaskedToo(String url) throws IOException {
    write("ha/quorate-probes.cfg", "probe: vm:100\n\tcheck " + url + "\n");
    assertThat(read(OWN + "/probes", Map.of(), "Sys.Audit")).doesNotContain("CANARY");
    assertThat(read("/file", Map.of("path", "ha/quorate-probes.cfg"), "Sys.Audit"))
        .doesNotContain("CANARY");
  }
}
