package org.quorate.access.pam;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.access.realm.PasswordCheck;
import org.quorate.testing.Suite;

/** The real libpam with services of the test's own. */
@Tag(Suite.HOSTS)
class PamRealmTest {
  private static final Path PAM = Path.of("/etc/pam.d");

  private static final String CLIENT = "192.0.2.7";

  @TempDir private Path none;

  private static PasswordCheck.Answer check(String rules, String password) throws Exception {
    Assumptions.assumeTrue(Files.isWritable(PAM), "needs root to write a PAM service");
    String service = "quorate-test-" + ProcessHandle.current().pid();
    Files.writeString(PAM.resolve(service), rules);
    try {
      return new PamRealm(PAM, service).check("root", password, CLIENT);
    } finally {
      Files.delete(PAM.resolve(service));
    }
  }

  @Test
  void permitAndDeny() throws Exception {
    assertThat(check("auth required pam_permit.so\naccount required pam_permit.so\n", "x"))
        .isEqualTo(new PasswordCheck.Answer.Right());
    assertThat(check("auth required pam_deny.so\naccount required pam_permit.so\n", "x"))
        .isEqualTo(new PasswordCheck.Answer.Wrong("Authentication failure"));
  }

  @Test
  void theConversationHandsOverThePassword() throws Exception {
    Path script = Files.createTempFile("pam", ".sh");
    Files.writeString(script, "#!/bin/sh\ntest \"$(tr -d '\\000')\" = 'correct horse'\n");
    assertThat(script.toFile().setExecutable(true)).isTrue();
    String rules =
        "auth required pam_exec.so expose_authtok quiet "
            + script
            + "\naccount required pam_permit.so\n";
    try {
      assertThat(check(rules, "correct horse")).isEqualTo(new PasswordCheck.Answer.Right());
      assertThat(check(rules, "wrong")).isInstanceOf(PasswordCheck.Answer.Wrong.class);
    } finally {
      Files.delete(script);
    }
  }

  @Test
  void modulesLearnWhereTheUserIs() throws Exception {
    String rules =
        """
        auth required pam_permit.so
        account required pam_exec.so quiet /bin/sh -c [test "$PAM_RHOST" = %s]
        """;
    assertThat(check(rules.formatted(CLIENT), "x")).isEqualTo(new PasswordCheck.Answer.Right());
    assertThat(check(rules.formatted("198.51.100.1"), "x"))
        .isInstanceOf(PasswordCheck.Answer.Wrong.class);
  }

  /**
   * Runs in a private mount namespace where root has an empty password, with Debian's rules: {@code
   * nullok} lets such an account log in at the console.
   */
  @Test
  void anAccountWithoutAPasswordLetsNobodyIn() throws Exception {
    Path shadow = none.resolve("shadow");
    Files.writeString(shadow, "root::20000:0:99999:7:::\n");
    String rules = "auth required pam_unix.so %s\naccount required pam_permit.so\n";
    for (String option : new String[] {"nullok", ""}) {
      Path service = PAM.resolve("quorate-test-" + ProcessHandle.current().pid());
      Assumptions.assumeTrue(Files.isWritable(PAM), "needs root to write a PAM service");
      Files.writeString(service, rules.formatted(option));
      try {
        assertThat(inNamespace(shadow, service)).as(option).startsWith("Wrong");
      } finally {
        Files.delete(service);
      }
    }
  }

  private static String inNamespace(Path shadow, Path service) throws Exception {
    String classes =
        System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
    Process process =
        new ProcessBuilder(
                "unshare",
                "--mount",
                "sh",
                "-c",
                "mount --bind \"$1\" /etc/shadow && shift && exec \"$@\"",
                "sh",
                shadow.toString(),
                Path.of(System.getProperty("java.home"), "bin/java").toString(),
                "--enable-native-access=ALL-UNNAMED",
                "-cp",
                classes,
                OneCheck.class.getName(),
                String.valueOf(service.getFileName()))
            .redirectErrorStream(true)
            .start();
    String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as(said).isZero();
    return said;
  }

  /** Prints the answer to any password. */
  static final class OneCheck {
    private OneCheck() {}

    public static void main(String[] arguments) {
      System.out.println(new PamRealm(PAM, arguments[0]).check("root", "anything", CLIENT));
    }
  }

  @Test
  void aWrongPasswordOfTheHostIsWrong() {
    assertThat(new PamRealm(PAM, "quorate-no-such-service").check("root", "surely wrong", CLIENT))
        .isInstanceOf(PasswordCheck.Answer.Wrong.class);
    assertThat(new PamRealm(none, "none").check("root", "a\0b", CLIENT))
        .isInstanceOf(PasswordCheck.Answer.Wrong.class);
  }
}
