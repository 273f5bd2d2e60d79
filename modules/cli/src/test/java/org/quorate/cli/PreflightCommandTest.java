package org.quorate.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.quorate.cli.quorate.PreflightCommand;
import org.quorate.cli.schema.BashCompletion;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The output and the exit codes of {@code quorate preflight}. */
class PreflightCommandTest {
  @TempDir private Path dir;
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();

  private CommandSpec spec() {
    PrintStream printed = new PrintStream(out, true, UTF_8);
    return PreflightCommand.spec(() -> printed, () -> dir);
  }

  private int run(String... arguments) {
    out.reset();
    return new CommandLine(spec()).execute(arguments);
  }

  @ParameterizedTest
  @CsvSource({
    "cores: 2, 0, works, works",
    "machine: pc-q35-9.0, 1, needs-change, works with a change",
    "arch: aarch64, 2, must-stay, must stay on Proxmox VE",
    "no option, 3, unreadable, unreadable"
  })
  void theWorstVerdictIsTheExitCode(String line, int code, String word, String text)
      throws IOException {
    Files.writeString(dir.resolve("100.conf"), line + "\n");
    Files.writeString(dir.resolve("101.conf"), "name: web\n");
    Files.writeString(dir.resolve("102.conf"), "cores: 1\nhostpci0: 01:00,romfile=a.rom\n");
    assertThat(run(".", "--debian", "12")).isEqualTo(code);
    assertThat(out.toString(UTF_8))
        .containsPattern("(?m)^vm +100 +" + text + "$")
        .contains("Not checked", "On Debian 12")
        .contains("not checked: hostpci0: the host must have PCI device 0000:01:00");
    assertThat(run(".", "--debian", "12", "--output-format", "json")).isEqualTo(code);
    JsonNode report = JsonMapper.shared().readTree(out.toString(UTF_8));
    assertThat(report.path("verdict").asString()).isEqualTo(word);
    assertThat(report.at("/items/0/verdict").asString()).isEqualTo(word);
    assertThat(report.at("/items/0/reasons").size()).isEqualTo(code == 0 ? 0 : 1);
    assertThat(report.path("unchecked")).isNotEmpty();
  }

  @Test
  void aWrongCallIsNoVerdict() {
    assertThat(run()).isEqualTo(255);
    assertThat(run(".", "--output-format", "xml")).isEqualTo(255);
  }

  @Test
  void itsOptionsAndReleasesAreCompleted() {
    assertThat(BashCompletion.script("preflight", spec()))
        .contains("--debian", "--network", "\"12\"");
  }
}
