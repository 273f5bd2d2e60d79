package org.quorate.cli.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The locale that the launcher gives the JVM changes nothing for the caller. */
class CallersLocaleTest {
  private static Map<String, String> restored(String callers) {
    Map<String, String> environment =
        new HashMap<>(Map.of("LC_ALL", "C.UTF-8", "QUORATE_CALLER_LC_ALL", callers));
    Foreground.restoreLocale(environment);
    return environment;
  }

  @Test
  void theCallersValueOrItsAbsenceIsRestored() {
    assertThat(restored("de_DE.UTF-8")).isEqualTo(Map.of("LC_ALL", "de_DE.UTF-8"));
    assertThat(restored("")).isEmpty();
  }

  /** Runs all arguments but the first, as {@code pct exec} does. */
  static final class Runner {
    public static void main(String[] args) {
      System.exit(Foreground.run(List.of(args), List.of(args).subList(1, args.length)));
    }
  }

  /** The output and exit code of a JVM whose arguments are these words of bash. */
  private static String output(Class<?> main, String words) throws Exception {
    ProcessBuilder builder =
        new ProcessBuilder(
            "bash",
            "-c",
            "\"$@\" " + words + " 2>&1; echo \" $?\"",
            "-",
            System.getProperty("java.home") + "/bin/java",
            "--enable-native-access=ALL-UNNAMED",
            "-Dquorate.socket=/nonexistent",
            "-cp",
            System.getProperty("java.class.path"),
            main.getName());
    builder.environment().putAll(Map.of("LC_ALL", "C.UTF-8", "QUORATE_CALLER_LC_ALL", "C"));
    return new String(builder.start().getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
  }

  @Test
  void anArgumentThatIsNotUtf8IsRefused() throws Exception {
    assertThat(output(Client.class, "qm set 100 --description $'B\\xfcro' ''"))
        .contains("qm: argument 4 is not valid UTF-8")
        .endsWith(" 255\n");
  }

  @Test
  void aProgramGetsTheCallersBytesAndNoFileOfTheClient() throws Exception {
    String script = "printf %s, \"$@\" $LC_ALL; ls -m /proc/$$/fd; exit 7";
    assertThat(output(Runner.class, "pct sh -c '" + script + "' - $'\\xe9' '' $'\\xff'"))
        .endsWith("é,,ÿ,C,0, 1, 2\n 7\n");
  }
}
