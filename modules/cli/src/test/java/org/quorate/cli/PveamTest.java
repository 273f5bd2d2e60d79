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

/** Tests which methods {@code pveam} calls, and how it prints the responses. */
class PveamTest {
  private static final List<Method> TABLE =
      List.of(
          method(Verb.GET, "/nodes/{node}/aplinfo", "section"),
          method(Verb.POST, "/nodes/{node}/aplinfo", "storage", "template"),
          method(Verb.POST, "/cluster/template-mirrors", "id", "url", "keyring"));

  private static Method method(Verb verb, String path, String... names) {
    Parameters.Builder parameters = Parameters.builder();
    List.of(names).forEach(name -> parameters.optional(name, Type.STRING, name));
    return new Method(
        verb, path, "Does it.", parameters.build(), Permission.rootOnly(), call -> null);
  }

  private static Terminal terminal(Object answer) {
    return new Terminal(TABLE, (verb, path, parameters) -> answer);
  }

  @Test
  void listsHaveTheColumnsThatScriptsParse() {
    Terminal available = terminal(List.of(Map.of("section", "system", "template", "a.tar.zst")));
    assertThat(available.run("pveam", "available", "--section", "system")).isZero();
    assertThat(available.shown()).isEqualTo("system          a.tar.zst\n");
    assertThat(available.called).containsExactly("GET /nodes/node1/aplinfo {section=system}");

    Terminal list = terminal(List.of(Map.of("volid", "local:vztmpl/a.tar", "size", 230_634_291L)));
    assertThat(list.run("pveam", "list", "local")).isZero();
    assertThat(list.shown()).matches("NAME +SIZE\nlocal:vztmpl/a.tar +219.95MB\n");
    assertThat(list.called)
        .containsExactly("GET /nodes/node1/storage/local/content {content=vztmpl}");
  }

  @Test
  void eachCommandCallsItsMethod(@TempDir Path directory) throws IOException {
    Path key = Files.write(directory.resolve("key.gpg"), new byte[] {(byte) 0x99, 0, (byte) 0xff});
    Terminal terminal = terminal(List.of());
    for (String line :
        List.of(
            "mirror add site http://mirror.example/ --keyring " + key,
            "mirror list",
            "update",
            "download local a.tar",
            "remove local:vztmpl/a.tar",
            "mirror remove site")) {
      assertThat(terminal.run(("pveam " + line).split(" "))).as(terminal.complained()).isZero();
    }
    assertThat(terminal.called)
        .containsExactly(
            "POST /cluster/template-mirrors {id=site, keyring=mQD/, url=http://mirror.example/}",
            "GET /cluster/template-mirrors {}",
            "POST /nodes/node1/aplinfo/update {}",
            "POST /nodes/node1/aplinfo {storage=local, template=a.tar}",
            "DELETE /nodes/node1/storage/local/content/local:vztmpl/a.tar {}",
            "DELETE /cluster/template-mirrors/site {}");
  }

  @Test
  void removeTakesOnlyTemplates() {
    Terminal terminal = terminal(Map.of());
    assertThat(terminal.run("pveam", "remove", "local:100/vm-100-disk-0.raw")).isEqualTo(255);
    assertThat(terminal.complained()).contains("is not a template");
    assertThat(terminal.called).isEmpty();
  }
}
