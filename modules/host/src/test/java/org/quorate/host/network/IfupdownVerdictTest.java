package org.quorate.host.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.quorate.testing.ShellScript.sh;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.quorate.host.command.HostPrograms;
import org.quorate.model.Progress;
import org.quorate.operations.journal.Journal;
import org.quorate.testing.Suite;

/** Network changes with the real ifupdown2, which exits with 0 after most syntax errors. */
@Tag(Suite.VERDICTS)
@EnabledIfSystemProperty(named = "quorate.test.disposable", matches = ".+")
class IfupdownVerdictTest {
  @TempDir Path dir;

  private static final String LOOPBACK = "auto lo\niface lo inet loopback\n\n";
  private static final String BRIDGE =
      "auto vmbr7\niface vmbr7 inet static\n\taddress 192.0.2.1/24\n\tbridge-ports none\n";
  private static final Path ACTIVE = Path.of("/etc/network/interfaces");
  private final List<String> warnings = new ArrayList<>();

  @BeforeEach
  void install() throws Exception {
    sh(dir, "chmod +x /usr/share/ifupdown2/__main__.py");
    sh(dir, "mkdir -p /run/network /var/tmp/network /etc/iproute2/rt_tables.d");
    Files.writeString(ACTIVE, LOOPBACK);
  }

  @AfterEach
  void removeBridge() throws Exception {
    sh(dir, "ip link delete vmbr7 || true; ip link delete vmbr70 || true; rm -rf /var/tmp/network");
  }

  private void apply(String text) throws Exception {
    Path root = Path.of("/");
    NetworkFiles files = new NetworkFiles(root);
    files.prepare(LOOPBACK + text);
    Progress log =
        new Progress() {
          @Override
          public void line(String line) {}

          @Override
          public void warn(String line) {
            warnings.add(line);
          }
        };
    new NetworkReload(
            root, files, new HostPrograms(), Set::of, Duration.ZERO, _ -> {}, Journal.in(dir))
        .run(log, same -> same);
  }

  @ParameterizedTest
  @CsvSource({
    "ifase vmbr7 inet static, error processing line",
    "iface vmbr7 inet statik, unsupported address method 'statik'",
    "wpa-psk hunter2, error processing line",
    "iface, ifquery"
  })
  void anUnreadableLineIsRefusedBeforeAnythingChanges(String line, String reason) {
    assertThatThrownBy(() -> apply("auto vmbr7\n" + line + "\n"))
        .hasMessageContaining(reason)
        .hasMessageNotContaining("hunter2");
    assertThat(ACTIVE).hasContent(LOOPBACK);
  }

  @Test
  void aValidFileIsApplied() throws Exception {
    apply(BRIDGE);
    assertThat(warnings).isEmpty();
    apply(BRIDGE + "iface vmbr7 inet6 auto\n");
    assertThat(sh(dir, "ip address show vmbr7")).contains("192.0.2.1/24");
  }

  @Test
  void anErrorThatTheActiveFileHasTooIsAWarning() throws Exception {
    String old = "iface old inet statik\n";
    Files.writeString(ACTIVE, LOOPBACK + old);
    apply(BRIDGE + old);
    assertThat(ACTIVE).content().contains("vmbr7");
    assertThat(warnings).anyMatch(line -> line.contains("statik"));
  }

  @ParameterizedTest
  @CsvSource({
    "2.1/, 2.300/, 192.0.2.300",
    "ports none, ports eth9, eth9 does not exist",
    "ports none, 'ports none\n\tmtu 99999', vmbr7/mtu"
  })
  void aChangeThatTheReloadRejectsIsRolledBack(String valid, String wrong, String reason)
      throws Exception {
    assertThatThrownBy(() -> apply(BRIDGE.replace(valid, wrong))).hasMessageContaining(reason);
    assertThat(ACTIVE).hasContent(LOOPBACK);
    assertThat(sh(dir, "ip link")).doesNotContain("vmbr7");
  }

  @Test
  void aFaultOfAnUnchangedInterfaceIsAWarning() throws Exception {
    String broken = "auto vmbr70\niface vmbr70 inet manual\n\tbridge-ports eth9\n\n";
    Files.writeString(ACTIVE, LOOPBACK + broken);
    apply(broken + BRIDGE);
    assertThat(sh(dir, "ip address show vmbr7")).contains("192.0.2.1/24");
    assertThat(warnings).anyMatch(line -> line.contains("eth9"));
  }
}
