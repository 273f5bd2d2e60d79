package org.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.api.ApiException;
import org.quorate.api.Method;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Target;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.api.local.LocalCalls;
import org.quorate.model.Message;

/** {@code pvesh} as scripts and people at a terminal use it. */
class PveshTest {
  private static final List<Method> TABLE =
      List.of(
          method(Verb.GET, "/nodes", Parameters.none()),
          method(Verb.GET, "/nodes/{node}/qemu", Parameters.none()),
          method(
              Verb.POST,
              "/nodes/{node}/qemu",
              Parameters.builder()
                  .required("vmid", Type.VMID, "The guest ID.")
                  .optional("ostype", Type.oneOf("l26", "win11"), "What runs in it.")
                  .pattern("net[0-9]+", Type.STRING, "A network card.")
                  .build()),
          method(Verb.POST, "/nodes/{node}/qemu/{vmid}/status/start", Parameters.none()),
          method(Verb.GET, "/version", Parameters.none()));

  private static final Map<String, Object> ANSWERS =
      Map.of(
          "/nodes",
          List.of(
              Map.of("node", "node2", "maxmem", 3L << 30), Map.of("node", "node1", "cpu", 0.25)),
          "/nodes/node1/qemu",
          List.of(Map.of("vmid", 1000), Map.of("vmid", 101)),
          "/version",
          Map.of("release", "9.2", "list", List.of(1, "a: b"), "empty", List.of()));

  private static Method method(Verb verb, String path, Parameters parameters) {
    return new Method(
        verb, path, "Does it.", parameters, Permission.anyUser(), Target.NAMED_NODE, call -> null);
  }

  private static String shown(LocalCalls answers, String... words) {
    Terminal terminal = new Terminal(TABLE, answers);
    int code = terminal.run(words);
    assertThat(terminal.complained()).isEmpty();
    assertThat(code).isZero();
    return terminal.shown();
  }

  private static String shown(String... words) {
    return shown((verb, path, parameters) -> ANSWERS.get(path), words);
  }

  private static String refused(String... words) {
    Terminal terminal = new Terminal(TABLE, (verb, path, parameters) -> ANSWERS.get(path));
    assertThat(terminal.run(words)).isEqualTo(255);
    assertThat(terminal.called).isEmpty();
    assertThat(terminal.shown()).isEmpty();
    return terminal.complained();
  }

  @Test
  void lsShowsWhatIsThere() {
    assertThat(shown("pvesh", "ls", "/nodes"))
        .isEqualTo("D----        node1\nD----        node2\n");
    assertThat(shown("pvesh", "ls", "nodes/node1/qemu/"))
        .isEqualTo("D----        101\nD----        1000\n");
    assertThat(shown("pvesh", "ls", "/nodes/node1")).isEqualTo("Drc--        qemu\n");
    assertThat(shown("pvesh", "ls", "/version")).isEmpty();
    assertThat(refused("pvesh", "ls", "/nosuch")).startsWith("API path '/nosuch' does not exist");
    LocalCalls away =
        (verb, path, parameters) -> {
          throw ApiException.failed(Message.verbatim("no quorum"));
        };
    assertThat(shown(away, "pvesh", "ls", "/nodes")).isEqualTo("D----        {node}\n");
  }

  @Test
  void textIsForPeopleUnlessTheyWantNumbers() {
    assertThat(shown("pvesh", "get", "/nodes", "--noborder"))
        .isEqualTo(
"""
node  status cpu    level maxcpu maxmem   mem ssl_fingerprint uptime
node1        25.00%
node2                            3.00 GiB
""");
    assertThat(shown("pvesh", "get", "/nodes", "--noborder", "--noheader", "--human-readable", "0"))
        .matches("node1 +0.25\nnode2 +3221225472\n");
    assertThat(shown("pvesh", "get", "/nodes")).contains("│ node1 │");
    assertThat(refused("pvesh", "get", "/nodes", "--noborder", "maybe")).contains("noborder: type");
  }

  private static List<String> table(List<Map<String, Object>> rows) {
    return shown((verb, path, parameters) -> rows, "pvesh", "get", "/x", "--noborder", "--noheader")
        .lines()
        .map(line -> line.strip().replaceAll(" +", " "))
        .toList();
  }

  @Test
  void numbersSortAsNumbers() {
    assertThat(table(List.of(Map.of("vmid", 1000), Map.of("vmid", 200), Map.of("vmid", -1))))
        .containsExactly("-1", "200", "1000");
    assertThat(table(List.of(Map.of("mem", 1L << 30), Map.of("mem", 2L << 20))))
        .containsExactly("2.00 MiB", "1.00 GiB");
    assertThat(table(List.of(Map.of("id", "qemu/1000"), Map.of("id", "qemu/200"))))
        .containsExactly("qemu/200", "qemu/1000");
  }

  @Test
  void logsTasksAndHistoriesKeepTheOrderOfTheServer() {
    assertThat(table(List.of(Map.of("n", 2, "t", "b"), Map.of("n", 10, "t", "a"))))
        .containsExactly("2 b", "10 a");
    for (String key : List.of("time", "timestamp", "upid")) {
      assertThat(table(List.of(Map.of("msg", "b", key, 0), Map.of("msg", "a", key, 0))))
          .as(key)
          .containsExactly("b 0", "a 0");
    }
  }

  @Test
  void yamlSaysWhatJsonSays() {
    assertThat(shown("pvesh", "get", "/version", "--output-format", "yaml"))
        .isEqualTo("---\nempty: []\nlist:\n  - 1\n  - \"a: b\"\nrelease: \"9.2\"\n");
  }

  @Test
  void usageTellsWhatAMethodTakes() {
    assertThat(shown("pvesh", "usage", "/nodes/node1/qemu", "--command", "create"))
        .isEqualTo(
            """
            USAGE: pvesh create /nodes/node1/qemu --vmid <integer> (100 - 999999999) [OPTIONS]
              --ostype <l26 | win11>
              --net[0-9]+ <string>

            """);
    assertThat(shown("pvesh", "usage", "/nodes/node1/qemu", "-verbose"))
        .contains("pvesh get", "What runs in it.", "For any user.");
    assertThat(refused("pvesh", "usage", "/nosuch")).isEqualTo("there is no method at '/nosuch'\n");
    assertThat(refused("pvesh", "get")).startsWith("missing API path");
    assertThat(shown("pvesh", "help", "usage")).contains("--verbose");
  }

  @Test
  void aTaskIsFollowedAndNamedLast() {
    String upid = "UPID:node1:00000001:00000001:5F000000:qmstart:100:root@pam:";
    LocalCalls answers =
        (verb, path, parameters) ->
            path.endsWith("/log")
                ? List.of(Map.of("n", 1, "t", "started"))
                : path.endsWith("/status") ? Map.of("status", "stopped", "exitstatus", "OK") : upid;
    String[] start = {"pvesh", "create", "/nodes/node1/qemu/100/status/start"};
    assertThat(shown(answers, start)).isEqualTo("started\n" + upid + "\n");
  }

  @Test
  void withoutProxyNoOtherNodeIsAsked() {
    assertThat(shown("pvesh", "get", "/nodes/node1/qemu", "--noproxy")).contains("101");
    assertThat(refused("pvesh", "get", "/nodes/node2/qemu", "--noproxy"))
        .isEqualTo("cannot forward the request to node 'node2': --noproxy is set\n");
  }

  @Test
  void aTabOffersWhatFits() {
    String complete = "complete-words";
    assertThat(shown("pvesh", complete, "")).contains("get\n", "usage\n").doesNotContain(complete);
    assertThat(shown("pvesh", complete, "get", "/no")).isEqualTo("/nodes/\n");
    assertThat(shown("pvesh", complete, "get", "/nodes/"))
        .isEqualTo("/nodes/node1/\n/nodes/node2/\n");
    String create = "/nodes/node1/qemu";
    assertThat(shown("pvesh", complete, "create", create, "--os")).isEqualTo("--ostype\n");
    assertThat(shown("pvesh", complete, "create", create, "--ostype", "w")).isEqualTo("win11\n");
    assertThat(shown("pvesh", complete, "get", "/nosuch/")).isEmpty();
  }

  /** Runs the real script in bash, with a fake pvesh that answers its queries. */
  @Test
  void bashPutsInWhatIsMissing(@TempDir Path directory) throws IOException, InterruptedException {
    Path script =
        Files.writeString(
            directory.resolve("complete.bash"),
            shown("quorate", "completion", "pvesh")
                + """
                pvesh() { [[ $* == "complete-words get /cluster/ha/resources/vm:1" ]] && echo /cluster/ha/resources/vm:100; }
                COMP_LINE='pvesh get /cluster/ha/resources/vm:1' COMP_POINT=${#COMP_LINE}
                COMP_POINT=${#COMP_LINE}
                _complete_pvesh
                echo "${COMPREPLY[*]}"
                """);
    Process bash = new ProcessBuilder("bash", script.toString()).redirectErrorStream(true).start();
    assertThat(new String(bash.getInputStream().readAllBytes())).isEqualTo("100\n");
    assertThat(bash.waitFor()).isZero();
  }

  @Test
  void theTableIsShownToProgramsAndComparedWithWhatClientsKnow() {
    assertThat(shown("quorate", "api", "schema"))
        .contains("\"openapi\" : \"3.1.1\"", "postNodesNodeQemuVmidStatusStart");
    assertThat(shown("quorate", "api", "coverage")).contains("│ version ", "│ firewall ");
    assertThat(shown("quorate", "api", "coverage", "--missing"))
        .contains("GET /pools\n")
        .doesNotContain("GET /version", "sdn");
    assertThat(shown("quorate", "api", "coverage", "--output-format", "json"))
        .startsWith("{\"areas\":[{\"name\":\"access\"");
  }
}
