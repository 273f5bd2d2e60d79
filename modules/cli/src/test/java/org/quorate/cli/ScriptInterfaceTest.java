package org.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.api.Method;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.model.Message;
import org.quorate.testing.property.ForAll;
import org.quorate.testing.property.Property;

/** What scripts that were written for Proxmox VE rely on. */
class ScriptInterfaceTest {
  private static final String UPID = "UPID:node1:00000001:00000001:5F000000:qmcreate:100:root@pam:";
  private static final Parameters GUEST =
      Parameters.builder()
          .required("vmid", Type.VMID, "")
          .optional("description", Type.STRING, "")
          .optional("password", Type.STRING, "")
          .optional("storage", Type.STRING, "")
          .optional("onboot", Type.BOOLEAN, "")
          .optional("store", new Type.NotHere(Message.verbatim("there is none")), "")
          .optional("agent", Type.STRING, "")
          .optional("cores", Type.integer(1, 8), "")
          .build();
  private static final List<Method> TABLE =
      List.of(
          method(Verb.POST, "/nodes/{node}/qemu", GUEST),
          method(Verb.POST, "/nodes/{node}/lxc", GUEST),
          method(
              Verb.POST,
              "/nodes/{node}/vzdump",
              Parameters.builder().optional("quiet", Type.STRING, "").build()),
          method(Verb.GET, "/access/groups", Parameters.none()));

  private static Method method(Verb verb, String path, Parameters parameters) {
    return new Method(verb, path, "Does it.", parameters, Permission.rootOnly(), call -> null);
  }

  private static Terminal run(Object answer, String line, String... more) {
    Terminal terminal = new Terminal(TABLE, (verb, path, parameters) -> answer);
    int code =
        terminal.run(
            Stream.concat(Stream.of(line.split(" ")), Stream.of(more)).toArray(String[]::new));
    assertThat(code).as(terminal.complained()).isZero();
    return terminal;
  }

  @ParameterizedTest
  @ValueSource(strings = {"pvesh get /access/groups", "pveum group list"})
  void requiredColumnsComeFirstAndOurOwnLast(String command) {
    Object rows = List.of(Map.of("added", "x", "groupid", "ops", "users", "a@pve"));
    assertThat(run(rows, command + " --noborder").shown())
        .isEqualTo("groupid comment users added\nops             a@pve x\n");
    assertThat(run(rows, command + " --output-format json").shown()).doesNotContain("comment");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "-----BEGIN X-----\nab",
        "--onboot",
        "--onboot=0",
        "--help",
        "-h",
        "--",
        "-",
        "-1",
        "help",
        "@x",
        "@/",
        ""
      })
  void aValueMayLookLikeAnythingElse(String value) {
    for (String command :
        List.of(
            "qm create 100", "pct create 100 a:b", "pvesh create /nodes/node1/qemu -vmid 100")) {
      for (Terminal terminal :
          List.of(
              run(1, command + " --description", value, "-onboot", "-storage", "s"),
              run(1, command, "--description=" + value, "-onboot"))) {
        assertThat(terminal.called)
            .as(command)
            .singleElement()
            .asString()
            .contains("{description=" + value + ", onboot=1, ");
      }
    }
  }

  @Test
  void aPasswordWithDashesIsNotPromptedFor() {
    assertThat(run(1, "pct create 100 a:b --password --secret").called.getFirst())
        .contains("password=--secret");
  }

  @Test
  void pveshRefusesAMissingValueAndShowsItsHelpAnywhere() {
    Terminal terminal = new Terminal(TABLE, (verb, path, parameters) -> null);
    assertThat(terminal.run("pvesh", "create", "/nodes/node1/qemu", "--description"))
        .isEqualTo(255);
    assertThat(terminal.complained()).isEqualTo("option '--description' needs a value\n");
    assertThat(terminal.run("pvesh", "create", "/nodes/node1/qemu", "--help")).isZero();
    assertThat(terminal.shown()).contains("--nooutput");
    assertThat(terminal.called).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "pvesh --nooutput create /nodes/node1/qemu",
        "pvesh create --nooutput /nodes/node1/qemu",
        "pvesh create /nodes/node1/qemu -nooutput",
        "vzdump --quiet 100"
      })
  void aSilentCommandStillWaitsForItsTask(String line) {
    Terminal terminal =
        new Terminal(
            TABLE,
            (verb, path, parameters) ->
                path.endsWith("/log")
                    ? List.of(Map.of("n", 1, "t", "working"))
                    : path.endsWith("/status")
                        ? Map.of("status", "stopped", "exitstatus", "no space")
                        : UPID);
    assertThat(terminal.run(line.split(" "))).isEqualTo(255);
    assertThat(terminal.complained()).isEqualTo("no space\n");
    assertThat(terminal.shown()).isEmpty();
    assertThat(terminal.called.getFirst()).doesNotContain("nooutput", "quiet");
  }

  @Test
  void guestExecWaitsUnlessItIsAsynchronous() {
    Object answer = Map.of("pid", 7, "exited", 1);
    assertThat(run(answer, "qm guest exec 100 --synchronous 1 --timeout 0 -- ls -l").called)
        .last()
        .asString()
        .endsWith("exec-status {pid=7}");
    assertThat(run(answer, "qm guest exec 100 --synchronous 0 -- ls -- -l").called)
        .singleElement()
        .asString()
        .endsWith("{command=ls\0--\0-l\0}");
    Terminal terminal = new Terminal(TABLE, (verb, path, parameters) -> answer);
    terminal.typed = "text";
    assertThat(terminal.run("qm guest exec 100 --pass-stdin cat".split(" "))).isZero();
    assertThat(terminal.called.getFirst()).contains("input-data=text");
  }

  @Test
  void aVmIsImportedFromItsMetadata() {
    Object metadata =
        Map.of(
            "create-args",
            Map.of("cores", 2, "name", "web"),
            "disks",
            Map.of("sata0", "a:import/w.ova/d.vmdk"),
            "net",
            Map.of("net0", Map.of()));
    String line = "qm import 100 a:import/w.ova --storage b --delete name --onboot";
    Terminal terminal = run(metadata, line);
    assertThat(terminal.called)
        .last()
        .isEqualTo(
            "POST /nodes/node1/qemu {boot=order=sata0, cores=2, onboot=1, sata0=b:0,import-from=a:import/w.ova/d.vmdk, vmid=100}");
    assertThat(terminal.complained()).contains("net0 is not imported");
    Terminal dryRun = run(metadata, line + " --dryrun --format qcow2");
    assertThat(dryRun.called).hasSize(1);
    assertThat(dryRun.shown()).startsWith("qm create 100 --boot").contains("b:0,format=qcow2,");
  }

  @Test
  void theDryRunOfAnOvfImportIsPrinted() {
    assertThat(run(Map.of("cores", 2), "qm importovf 100 w.ovf b").shown()).isEqualTo("cores: 2\n");
  }

  @Test
  void allSecondFactorsAreDeletedOnlyOnRequest() {
    Object entries = List.of(Map.of("id", "one"), Map.of("id", "two"));
    assertThat(run(entries, "pveum user tfa delete a --all").called)
        .endsWith("DELETE /access/tfa/a/one {}", "DELETE /access/tfa/a/two {}");
    for (String id : List.of("--id two", "two")) {
      assertThat(run(entries, "pveum user tfa delete a " + id).called)
          .containsExactly("DELETE /access/tfa/a/two {}");
    }
    Terminal terminal = new Terminal(TABLE, (verb, path, parameters) -> entries);
    assertThat(terminal.run("pveum", "user", "tfa", "delete", "a", "--id", "")).isEqualTo(255);
    assertThat(terminal.run("pveum", "user", "tfa", "delete", "a", "")).isEqualTo(255);
    for (String rest : List.of("", "--all 0", "two --all")) {
      assertThat(terminal.run(("pveum user tfa delete a " + rest).split(" "))).isEqualTo(255);
    }
    assertThat(terminal.called).isEmpty();
  }

  @Test
  void helpReachesNestedCommands() {
    assertThat(run(1, "qm help disk import").shown()).startsWith("Usage: qm disk import");
    assertThat(run(1, "qm help disk --verbose").shown()).contains("Usage: qm disk move");
    assertThat(run(1, "vzdump help").shown()).startsWith("Usage: vzdump");
  }

  @Property(tries = 50)
  void anyTextAfterDashesIsAValue(@ForAll String text) {
    String value = "--" + text.replace("\0", "");
    for (String command : List.of("qm create 100", "pvesh create /nodes/node1/qemu -vmid 100")) {
      assertThat(run(1, command + " --description", value).called)
          .containsExactly("POST /nodes/node1/qemu {description=" + value + ", vmid=100}");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"qm create 100", "pvesh create /nodes/node1/qemu -vmid 100"})
  void argumentsAreReadFromAFile(String command, @TempDir Path directory) throws IOException {
    Path secret = Files.writeString(directory.resolve("secret"), "s3cret\n");
    Path options =
        Files.writeString(
            directory.resolve("options"), "# web\n--description '--- a b'\n--onboot\n");
    assertThat(
            run(1, command, "@" + options, "--password", "@" + secret, "--storage", "@@s").called)
        .containsExactly(
            "POST /nodes/node1/qemu {description=--- a b, onboot=1, password=s3cret, storage=@s, vmid=100}");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "qm guest exec 100 --synchronous 0 -- curl -d ",
        "pct create 100 a:b --description ",
        "qm create 100 --description="
      })
  void aFileOfTheHostIsNotPassedToAGuest(String command, @TempDir Path directory)
      throws IOException {
    String word = "@" + Files.writeString(directory.resolve("body"), "s3cret");
    assertThat(run(1, command + word).called.getFirst()).contains(word);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "--agent | agent=1",
        "--cores --agent --onb=0 | agent=1, cores=1, onboot=0",
        "--agent --output-format json | agent=1",
        "--agent --quiet | agent=1",
        "--storage --other | storage=--other",
        "--storage --no | storage=--no",
        "--storage -onboot | storage=-onboot"
      })
  void inPveshAParameterWithoutAValueMeansOne(String typed, String sent) {
    assertThat(run(1, "pvesh create /nodes/node1/qemu " + typed).called)
        .containsExactly("POST /nodes/node1/qemu {" + sent + "}");
  }

  record Saved(String file, long size) {}

  @Test
  void aRecordIsPrintedLikeItsJsonObject() {
    Saved saved = new Saved("a", 2048);
    Object object = new TreeMap<>(Map.of("file", "a", "size", 2048L));
    Map.of(
            saved,
            object,
            List.of(saved),
            List.of(object),
            Map.of("last", saved),
            Map.of("last", object))
        .forEach((answer, plain) ->
            assertThat(run(answer, "pvesh get /x").shown())
                .isEqualTo(run(plain, "pvesh get /x").shown()));
  }

  @ParameterizedTest
  @ValueSource(strings = {"qm create 100", "pvesh create /nodes/node1/qemu"})
  void aRefusedOptionMakesNoAbbreviationAmbiguous(String command) {
    assertThat(run(1, command + " --stor s").called.getFirst()).contains("storage=s");
  }
}
