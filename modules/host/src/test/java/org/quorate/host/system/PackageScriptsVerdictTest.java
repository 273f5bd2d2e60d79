package org.quorate.host.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.quorate.testing.ShellScript.sh;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.quorate.testing.Checkout;
import org.quorate.testing.Suite;

/** The package's scripts with the real dpkg-query, getent, ss, modprobe and Java. */
@Tag(Suite.VERDICTS)
@EnabledIfSystemProperty(named = "quorate.test.disposable", matches = ".+")
class PackageScriptsVerdictTest {
  @TempDir Path dir;

  private static final Path SCRIPTS = Checkout.ROOT.resolve("dist/src/main/package");

  @ParameterizedTest
  @CsvSource({
    "installed, true",
    "half-configured, true",
    "unpacked, true",
    "config-files, false",
    "not-installed, false"
  })
  void proxmoxVePreventsTheInstallationWhileItsFilesExist(String state, boolean refused)
      throws Exception {
    Files.writeString(
        dir.resolve("status"),
        "Package: pve-cluster\nStatus: install ok " + state + "\nVersion: 1\nArchitecture: all\n");
    assertThat(
            sh(dir, "DPKG_ADMINDIR=. sh " + SCRIPTS + "/scripts/preinst install || echo refused"))
        .matches(refused ? ".*runs Proxmox VE.*\nrefused" : "");
  }

  @Test
  void aLoopbackNameAndABusyPortAreReported() throws Exception {
    // With this device, the script loads no module.
    String check = "ln -sf null /dev/fuse; sh " + SCRIPTS + "/check-host";
    try (ServerSocket _ = new ServerSocket(8006, 1, InetAddress.getLoopbackAddress())) {
      assertThat(sh(dir, check)).contains("does not resolve", "port 8006 is in use by 'java'");
    }
    assertThat(
            sh(
                dir,
                "cp /etc/hosts .; echo 192.0.2.1 $HOSTNAME >/etc/hosts; "
                    + check
                    + "; cp hosts /etc"))
        .doesNotContain("does not resolve", "is in use");
  }

  @Test
  void aRuntimeWithoutItsLibrariesIsRefused() throws Exception {
    String check = "sh " + SCRIPTS + "/check-runtime";
    sh(
        dir,
        "rm -rf /usr/lib/quorate/jdk; install -D $JAVA_HOME/bin/java /usr/lib/quorate/jdk/bin/java");
    assertThatThrownBy(() -> sh(dir, check)).hasMessageContainingAll("does not run", "libjli");
    sh(dir, "ln -sf $JAVA_HOME/bin/java /usr/lib/quorate/jdk/bin; " + check);
  }

  @Test
  void aWatchdogDriverThatCannotBeLoadedIsReported() throws Exception {
    // With this directory, modprobe finds no module that it could load into the host's kernel.
    String load =
        "MODPROBE_OPTIONS=\"-d $PWD\" WATCHDOG_MODULE=absent_wdt sh " + SCRIPTS + "/load-watchdog";
    String report = "'absent_wdt', which cannot be loaded";
    assertThatThrownBy(() -> sh(dir, load)).hasMessageContainingAll(report, "softdog not found");
    sh(
        dir,
        """
        modules=lib/modules/$(uname -r); mkdir -p $modules; ln -s . usr
        echo kernel/softdog.ko >$modules/modules.builtin; depmod -b $PWD
        """);
    assertThat(sh(dir, load)).contains(report).doesNotContain("softdog");
  }
}
