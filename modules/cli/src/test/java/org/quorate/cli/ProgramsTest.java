package org.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.api.ApiException;
import org.quorate.api.Method;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Target;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.api.local.CommandLines;
import org.quorate.api.local.LocalCalls;
import org.quorate.model.Message;

/** The commands as administrators type them, and what they read. */
class ProgramsTest {
  private static final List<Method> TABLE =
      List.of(
          method(
              Verb.POST,
              "/nodes/{node}/qemu",
              Parameters.builder()
                  .required("vmid", Type.VMID, "The guest ID.")
                  .optional("name", Type.STRING, "Its name.")
                  .optional("args", Type.STRING, "QEMU arguments.")
                  .optional("onboot", Type.BOOLEAN, "Start at boot.")
                  .optional("sshkeys", Type.STRING, "Public keys.")
                  .pattern("net[0-9]+", Type.STRING, "A network card.")
                  .build()),
          method(Verb.GET, "/nodes/{node}/qemu", Parameters.none()),
          method(Verb.GET, "/nodes/{node}/qemu/{vmid}/config", Parameters.none()),
          method(
              Verb.POST,
              "/cluster/ha/resources",
              Parameters.builder()
                  .required("sid", Type.STRING, "The resource.")
                  .optional("max_restart", Type.integer(0, 10), "Restarts on a node.")
                  .build()),
          method(Verb.GET, "/cluster/resources", Parameters.none()),
          method(Verb.GET, "/cluster/ha/rules", Parameters.none()),
          method(
              Verb.PUT,
              "/cluster/ha/rules/{rule}",
              Parameters.builder()
                  .required("type", Type.STRING, "What it is about.")
                  .optional("nodes", Type.LIST, "Where.")
                  .optional("strict", Type.BOOLEAN, "Nowhere else.")
                  .build()));

  private static Method method(Verb verb, String path, Parameters parameters) {
    return new Method(
        verb, path, "Does it.", parameters, Permission.rootOnly(), Target.ANY_NODE, call -> null);
  }

  private static Terminal terminal(LocalCalls answers) {
    return new Terminal(TABLE, answers);
  }

  @Test
  void theDaemonFindsThePrograms() {
    assertThat(ServiceLoader.load(CommandLines.class)).hasAtLeastOneElementOfType(Programs.class);
  }

  @Test
  void optionsMayBeSpelledWithOneDashAndEitherWordMark() {
    Terminal terminal = terminal((verb, path, parameters) -> null);
    assertThat(terminal.run("ha-manager", "add", "vm:100", "-max-restart", "3")).isZero();
    assertThat(terminal.run("ha-manager", "add", "vm:100", "--max_restart=3")).isZero();
    assertThat(terminal.called.stream().filter(call -> call.startsWith("POST")))
        .hasSize(2)
        .allMatch("POST /cluster/ha/resources {max_restart=3, sid=vm:100}"::equals);
  }

  @Test
  void rulesAreChangedByTypeAndNameAndListedAsSentences() {
    Terminal terminal = terminal((verb, path, parameters) -> null);
    assertThat(
            terminal.run(
                "ha-manager",
                "rules",
                "set",
                "node-affinity",
                "web",
                "--nodes",
                "node1:2",
                "--strict"))
        .isZero();
    assertThat(terminal.called)
        .containsExactly("PUT /cluster/ha/rules/web {nodes=node1:2, strict=1, type=node-affinity}");
    Terminal shown =
        terminal((verb, path, parameters) ->
            List.of(
                Map.of(
                    "rule",
                    "web",
                    "type",
                    "node-affinity",
                    "resources",
                    "vm:100",
                    "nodes",
                    "node1:2",
                    "strict",
                    1,
                    "digest",
                    "x"),
                Map.of(
                    "rule",
                    "dbs",
                    "type",
                    "resource-affinity",
                    "resources",
                    "vm:1",
                    "affinity",
                    "negative",
                    "problem",
                    "it names one")));
    assertThat(shown.run("ha-manager", "rules", "list")).isZero();
    assertThat(shown.shown())
        .isEqualTo("web: vm:100 only on node1:2\ndbs: vm:1 apart\n  no effect: it names one\n");
  }

  @Test
  void numberedOptionsFlagsAndValuesThatStartWithADash() {
    Terminal terminal = terminal((verb, path, parameters) -> null);
    int code =
        terminal.run(
            "qm",
            "create",
            "100",
            "--args",
            "-kernel /boot/k",
            "--net0",
            "virtio,bridge=vmbr0",
            "--onboot");
    assertThat(terminal.complained()).isEmpty();
    assertThat(code).isZero();
    assertThat(terminal.called)
        .containsExactly(
            "POST /nodes/node1/qemu"
                + " {args=-kernel /boot/k, net0=virtio,bridge=vmbr0, onboot=1, vmid=100}");
  }

  @Test
  void aTasksLogIsShownUntilItEnds() {
    String upid = "UPID:node1:00000001:00000001:5F000000:qmcreate:100:root@pam:";
    Terminal terminal =
        terminal((verb, path, parameters) ->
            path.endsWith("/status")
                ? Map.of("status", "stopped", "exitstatus", "OK")
                : path.endsWith("/log")
                    ? List.of(Map.of("n", 1, "t", "disk made"), Map.of("n", 2, "t", "TASK OK"))
                    : upid);
    assertThat(terminal.run("qm", "create", "100")).isZero();
    assertThat(terminal.shown()).isEqualTo("disk made\n");
  }

  @Test
  void aFailedTaskIsTheCommandsFailure() {
    String upid = "UPID:node1:00000001:00000001:5F000000:qmcreate:100:root@pam:";
    Terminal terminal =
        terminal((verb, path, parameters) ->
            path.endsWith("/status")
                ? Map.of("status", "stopped", "exitstatus", "no space left")
                : path.endsWith("/log") ? List.of() : upid);
    assertThat(terminal.run("qm", "create", "100")).isEqualTo(255);
    assertThat(terminal.complained()).isEqualTo("no space left\n");
  }

  @Test
  void refusalsNameTheParameter() {
    Terminal terminal =
        terminal((verb, path, parameters) -> {
          throw ApiException.parameter("vmid", Message.verbatim("invalid format"));
        });
    assertThat(terminal.run("qm", "create", "7")).isEqualTo(255);
    assertThat(terminal.complained())
        .isEqualTo("400 Parameter verification failed.\nvmid: invalid format\n");
  }

  @Test
  void unknownCommandsAndOptionsGetOneSentenceAndTheRemedy() {
    Terminal terminal = terminal((verb, path, parameters) -> null);
    assertThat(terminal.run("qm", "strat", "100")).isEqualTo(255);
    assertThat(terminal.complained()).contains("strat").contains("See 'qm --help'.");
    assertThat(terminal.run("qm", "create", "100", "--named", "x")).isEqualTo(255);
    assertThat(terminal.complained()).contains("--named").contains("See 'qm create --help'.");
    assertThat(terminal.called).isEmpty();
  }

  private static List<String> suggested(String command) {
    Terminal terminal = terminal((verb, path, parameters) -> null);
    assertThat(terminal.run(command.split(" ", -1))).isEqualTo(255);
    List<String> lines = terminal.complained().lines().toList();
    return lines.subList(1, lines.size() - 1);
  }

  @Test
  void onlyCloseNamesAreSuggested() {
    assertThat(suggested("qm strat 1")).containsExactly("Did you mean: qm start?");
    assertThat(suggested("qm lsit")).containsExactly("Did you mean: qm list?");
    assertThat(suggested("qm shut 1")).containsExactly("Did you mean: qm shutdown?");
    assertThat(suggested("pvesh gte /")).containsExactly("Did you mean: pvesh get?");
    assertThat(suggested("ha-manager rules lits"))
        .containsExactly("Did you mean: ha-manager rules list?");
    assertThat(suggested("qm create 100 --nmae=x")).containsExactly("Did you mean: --name?");
    assertThat(suggested("qm strawberry")).isEmpty();
    assertThat(suggested("qm create 100 --national x")).isEmpty();
    assertThat(suggested("qm create 100 name")).isEmpty();
  }

  @Test
  void optionsMayBeShortenedAsLongAsOneIsMeant() {
    Terminal terminal = terminal((verb, path, parameters) -> null);
    assertThat(terminal.run("qm", "create", "100", "--na", "x", "-ONB", "--arg=-S")).isZero();
    assertThat(terminal.run("ha-manager", "add", "vm:100", "--max-re", "3")).isZero();
    assertThat(terminal.run("pvesh", "create", "/nodes/node1/qemu", "-vm", "100", "--onb", "1"))
        .isZero();
    assertThat(terminal.called)
        .contains(
            "POST /nodes/node1/qemu {args=-S, name=x, onboot=1, vmid=100}",
            "POST /cluster/ha/resources {max_restart=3, sid=vm:100}",
            "POST /nodes/node1/qemu {onboot=1, vmid=100}");
    terminal.called.clear();
    for (String program : List.of("qm create 100", "pvesh create /nodes/node1/qemu")) {
      List<String> words = new ArrayList<>(List.of(program.split(" ")));
      words.addAll(List.of("--n", "x"));
      assertThat(terminal.run(words.toArray(String[]::new))).isEqualTo(255);
    }
    assertThat(terminal.complained())
        .startsWith("option 'n' is ambiguous: it matches --name, --net[n]");
    assertThat(terminal.called).isEmpty();
  }

  @Test
  void aFlagLeavesTheNextWordAloneUnlessItIsItsValue() {
    Terminal terminal = terminal((verb, path, parameters) -> null);
    assertThat(terminal.run("qm", "create", "--onboot", "100")).isZero();
    assertThat(terminal.run("qm", "create", "--onboot", "0", "100")).isZero();
    assertThat(terminal.called)
        .containsExactly(
            "POST /nodes/node1/qemu {onboot=1, vmid=100}",
            "POST /nodes/node1/qemu {onboot=0, vmid=100}");
  }

  @Test
  void publicKeysComeFromAFile(@TempDir Path dir) throws IOException {
    Terminal terminal = terminal((verb, path, parameters) -> null);
    Path file = Files.writeString(dir.resolve("id.pub"), "ssh-ed25519 AAAA me@example.org\n");
    assertThat(terminal.run("qm", "create", "100", "--sshkey", file.toString())).isZero();
    assertThat(terminal.called)
        .containsExactly(
            "POST /nodes/node1/qemu {sshkeys=ssh-ed25519 AAAA me@example.org\n, vmid=100}");
    terminal.called.clear();
    terminal.typed = "ssh-rsa AAAA you\n";
    assertThat(terminal.run("qm", "create", "100", "--sshkeys", "-")).isZero();
    assertThat(terminal.run("qm", "create", "100", "--sshkeys", "ssh-rsa%20AAAA")).isZero();
    assertThat(terminal.called).hasSize(2).last().asString().contains("ssh-rsa%20AAAA");
    terminal.called.clear();
    for (String wrong : List.of("/nowhere/id.pub", dir.toString(), "/dev/fd/63")) {
      assertThat(terminal.run("qm", "create", "100", "--sshkeys", wrong)).isEqualTo(255);
      assertThat(terminal.complained()).contains("'" + wrong + "'");
    }
    assertThat(terminal.called).isEmpty();
  }

  @Test
  void whatIsPendingStandsBesideWhatIsSo() {
    Terminal terminal =
        terminal((verb, path, parameters) ->
            List.of(
                Map.of("key", "memory", "value", "512", "pending", "1024"),
                Map.of("key", "net0", "value", "virtio", "delete", 1),
                Map.of("key", "tags", "value", "a")));
    assertThat(terminal.run("qm", "pending", "100")).isZero();
    assertThat(terminal.shown())
        .isEqualTo("cur memory: 512\nnew memory: 1024\ncur net0: virtio\ndel net0\ncur tags: a\n");
  }

  @Test
  void notesArePrintedEncodedOnOneLine() {
    Map<String, String> config =
        Map.of("description", "Zürich: 5%\nweb\n", "digest", "1", "startup", "a:b");
    String notes = "description: Z%C3%BCrich%3A 5%25%0Aweb%0A\n";
    Terminal terminal = terminal((verb, path, parameters) -> config);
    assertThat(terminal.run("qm", "config", "100")).isZero();
    assertThat(terminal.shown()).isEqualTo(notes + "startup: a:b\n");

    Terminal pending =
        terminal((verb, path, parameters) ->
            List.of(
                Map.of("key", "description", "value", "Zürich: 5%\nweb\n"),
                Map.of("key", "digest", "value", "1"),
                Map.of("key", "lxc", "value", List.of(List.of("lxc.cap.drop", "mknod")))));
    assertThat(pending.run("qm", "pending", "100")).isZero();
    assertThat(pending.shown()).isEqualTo("cur " + notes + "cur lxc.cap.drop: mknod\n");
  }

  @Test
  void anEmptyValueReachesTheMethod() {
    Terminal terminal = terminal((verb, path, parameters) -> null);
    assertThat(terminal.run("qm", "create", "100", "--name", "")).isZero();
    assertThat(terminal.called).containsExactly("POST /nodes/node1/qemu {name=, vmid=100}");
  }

  @Test
  void helpShowsOptionsFromTheTableAndExamples() {
    Terminal terminal = terminal((verb, path, parameters) -> null);
    assertThat(terminal.run("qm", "create", "--help")).isZero();
    assertThat(terminal.shown())
        .contains("--name", "Its name.", "--net[0-9]+", "Examples:", "qm create 100 --name web");
  }

  @Test
  void listKeepsTheColumnsThatScriptsCut() {
    Terminal terminal =
        terminal((verb, path, parameters) ->
            List.of(
                Map.of(
                    "vmid", 100, "name", "web", "status", "running", "maxmem", 96 << 20, "maxdisk",
                    1L << 30, "pid", 42)));
    assertThat(terminal.run("qm", "list")).isZero();
    assertThat(terminal.shown().lines().map(line -> line.trim().split(" +")))
        .containsExactly(
            new String[] {"VMID", "NAME", "STATUS", "MEM(MB)", "BOOTDISK(GB)", "PID"},
            new String[] {"100", "web", "running", "96", "1.00", "42"});
  }

  @Test
  void aGuestThatStandsStillIsShownWithTheReason() {
    Map<String, Object> guest =
        Map.of(
            "vmid",
            320,
            "name",
            "db",
            "status",
            "running",
            "qmpstatus",
            "io-error",
            "status-reason",
            "storage 'small' is full");
    Terminal list = terminal((verb, path, parameters) -> List.of(guest));
    assertThat(list.run("qm", "list")).isZero();
    assertThat(list.shown())
        .contains(" paused ", "storage 'small' is full")
        .doesNotContain("running");
    Terminal status = terminal((verb, path, parameters) -> guest);
    assertThat(status.run("qm", "status", "320")).isZero();
    assertThat(status.shown()).isEqualTo("status: paused\nreason: storage 'small' is full\n");
  }

  @Test
  void aGuestWithoutItsConfigurationIsSeen() {
    Map<String, Object> guest =
        Map.of("vmid", 204, "name", "VM 204", "status", "running", "misplaced", "it is gone");
    Terminal list = terminal((verb, path, parameters) -> List.of(guest));
    assertThat(list.run("qm", "list")).isZero();
    assertThat(list.shown()).contains("misplaced").doesNotContain("running");
    Terminal status = terminal((verb, path, parameters) -> guest);
    assertThat(status.run("qm", "status", "204")).isZero();
    assertThat(status.shown()).isEqualTo("status: misplaced\nit is gone\n");
  }

  @Test
  void allThatIsKnownOfAGuestIsTold() {
    Map<String, Object> guest =
        Map.of("vmid", 100, "status", "running", "ballooninfo", Map.of("actual", 5));
    Terminal terminal =
        terminal((verb, path, parameters) -> {
          assertThat(parameters).isEmpty();
          return guest;
        });
    assertThat(terminal.run("qm", "status", "--verbose", "100")).isZero();
    assertThat(terminal.shown())
        .isEqualTo("ballooninfo:\n\tactual: 5\nstatus: running\nvmid: 100\n");
  }

  @Test
  void pveshPassesAnyParameterAndAnswersInJson() {
    Terminal terminal = terminal((verb, path, parameters) -> List.of(Map.of("id", "qemu/100")));
    assertThat(
            terminal.run(
                "pvesh", "get", "cluster/resources/", "-type", "vm", "--output-format", "json"))
        .isZero();
    assertThat(terminal.called).containsExactly("GET /cluster/resources {type=vm}");
    assertThat(terminal.shown()).isEqualTo("[{\"id\":\"qemu/100\"}]\n");
  }

  @Test
  void pveshListsWhatLiesBelowAPath() {
    Terminal terminal = terminal((verb, path, parameters) -> null);
    assertThat(terminal.run("pvesh", "ls", "/cluster")).isZero();
    assertThat(terminal.shown()).isEqualTo("D----        ha\n-r---        resources\n");
  }

  @Test
  void theVersionIsToldInOneLineUnlessMoreIsWanted() {
    for (String option : List.of("", "--verbose=0", "-verbose=no")) {
      Terminal terminal = terminal((verb, path, parameters) -> null);
      int code = option.isEmpty() ? terminal.run("pveversion") : terminal.run("pveversion", option);
      assertThat(code).isZero();
      assertThat(terminal.shown()).startsWith("pve-manager/").hasLineCount(1);
    }
    for (String option : List.of("-v", "--verbose", "-verb", "--verbose=1")) {
      Terminal terminal = terminal((verb, path, parameters) -> null);
      assertThat(terminal.run("pveversion", option)).isZero();
      assertThat(terminal.shown()).startsWith("proxmox-ve: ").contains("\npve-manager: ");
    }
  }
}
