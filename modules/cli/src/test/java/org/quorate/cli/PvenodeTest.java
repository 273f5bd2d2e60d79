package org.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.api.Method;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Type;
import org.quorate.api.Verb;

/** Tests which methods {@code pvenode} calls, and how it prints the responses. */
class PvenodeTest {
  private static final List<Method> TABLE =
      List.of(
          method(Verb.POST, "certificates/custom", "certificates", "key", "force", "restart"),
          method(Verb.DELETE, "certificates/custom", "restart"),
          method(Verb.PUT, "config", "wakeonlan"),
          method(Verb.POST, "migrateall", "target", "vms"));

  private static Method method(Verb verb, String path, String... names) {
    Parameters.Builder parameters = Parameters.builder();
    for (String name : names) {
      parameters.optional(name, name.matches("force|restart") ? Type.BOOLEAN : Type.STRING, name);
    }
    return new Method(
        verb,
        "/nodes/{node}/" + path,
        "Does it.",
        parameters.build(),
        Permission.rootOnly(),
        call -> null);
  }

  private static Terminal run(Object answer, String line) {
    Terminal terminal = new Terminal(TABLE, (verb, path, parameters) -> answer);
    assertThat(terminal.run(("pvenode " + line).split(" "))).as(terminal::complained).isZero();
    return terminal;
  }

  private static void calls(String line, String request) {
    assertThat(run(Map.of(), line).called).containsExactly(request);
  }

  @Test
  void eachCommandCallsItsMethod(@TempDir Path directory) throws IOException {
    Path chain = Files.writeString(directory.resolve("chain"), "C");
    Path key = Files.writeString(directory.resolve("key"), "K");
    String custom = " /nodes/node1/certificates/custom ";
    calls(
        "cert set " + chain + " " + key + " -force --restart",
        "POST" + custom + "{certificates=C, force=1, key=K, restart=1}");
    calls("cert set --force " + chain, "POST" + custom + "{certificates=C, force=1}");
    calls("cert delete 1", "DELETE" + custom + "{restart=1}");
    calls("config set -wakeonlan M", "PUT /nodes/node1/config {wakeonlan=M}");
    calls("migrateall node2 --vms 100", "POST /nodes/node1/migrateall {target=node2, vms=100}");
    calls("wakeonlan node2", "POST /nodes/node2/wakeonlan {}");
    calls("task log U", "GET /nodes/node1/tasks/U/log {limit=0}");
  }

  @Test
  void answersArePrintedForScripts() {
    assertThat(run(Map.of("digest", "d", "wakeonlan", "M"), "config get").shown())
        .isEqualTo("wakeonlan: M\n");
    assertThat(run(List.of(Map.of("n", 1, "t", "TASK OK")), "task log U").shown())
        .isEqualTo("TASK OK\n");
    assertThat(
            run(List.of(Map.of("pem", "BEGIN", "notafter", 1_780_000_000L)), "cert info").shown())
        .contains("2026-05-")
        .doesNotContain("BEGIN");
  }

  @Test
  void theAcmeAccountIsCalledDefaultUnlessItIsNamed() {
    calls("acme account info", "GET /cluster/acme/account/default {}");
    calls("acme account deactivate old", "DELETE /cluster/acme/account/old {}");
    assertThat(run(List.of(Map.of("name", "default")), "acme account list").shown())
        .isEqualTo("default\n");
  }

  @Test
  void aRegistrationAsksForConsentAndTheKey() {
    Parameters parameters =
        Parameters.builder()
            .optional("name", Type.STRING, "")
            .required("contact", Type.LIST, "")
            .optional("directory", Type.STRING, "")
            .optional("eab-kid", Type.STRING, "")
            .build();
    Method register =
        new Method(
            Verb.POST,
            "/cluster/acme/account",
            "Does it.",
            parameters,
            Permission.rootOnly(),
            call -> null);
    Terminal terminal =
        new Terminal(
            List.of(register),
            (verb, path, given) -> verb == Verb.GET ? Map.of("termsOfService", "T") : null);
    assertThat(terminal.run("pvenode acme account register own a@b.test".split(" "))).isNotZero();
    assertThat(terminal.called).as("no CA is chosen by default").isEmpty();

    String[] command =
        "pvenode acme account register a@b.test --directory D --eab-kid K".split(" ");
    assertThat(terminal.run(command)).isNotZero();
    assertThat(terminal.complained()).contains("no directory was chosen", "were not accepted");
    terminal.typed = "y";
    assertThat(terminal.run(command)).isZero();
    assertThat(terminal.called)
        .filteredOn(call -> call.startsWith("POST"))
        .containsExactly(
            "POST /cluster/acme/account {contact=a@b.test, directory=D, eab-hmac-key=y, eab-kid=K,"
                + " tos_url=T}");
  }
}
