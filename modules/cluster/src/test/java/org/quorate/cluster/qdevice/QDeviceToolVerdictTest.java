package org.quorate.cluster.qdevice;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.quorate.testing.ShellScript.sh;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.cluster.config.CorosyncConfiguration;
import org.quorate.corosync.conf.CorosyncConf;
import org.quorate.corosync.quorum.DeviceStatus;
import org.quorate.model.Refused;
import org.quorate.testing.Suite;

/** The status of a real corosync-qdevice: not running, without its qnetd, and connected. */
@Tag(Suite.VERDICTS)
@EnabledIfSystemProperty(named = "quorate.test.disposable", matches = ".+")
class QDeviceToolVerdictTest implements CorosyncConfiguration {
  private static final String CONF =
      """
      totem {
        version: 2
        cluster_name: one
        config_version: 1
        transport: udpu
      }
      system {
        sched_rr: no
        move_to_root_cgroup: no
      }
      nodelist {
        node {
          name: a
          nodeid: 1
          ring0_addr: 127.0.0.1
        }
      }
      quorum {
        provider: corosync_votequorum
        device {
          model: net
          votes: 1
          net {
            host: 127.0.0.1
            tls: off
          }
        }
      }
      """;

  @TempDir Path dir;
  private final List<Process> daemons = new ArrayList<>();

  @Override
  public CorosyncConf read() {
    return CorosyncConf.parse(CONF);
  }

  @Override
  public void change(UnaryOperator<CorosyncConf> edit) {
    throw new AssertionError("a status changes nothing");
  }

  private void start(String... argv) throws IOException {
    daemons.add(
        new ProcessBuilder(argv)
            .redirectErrorStream(true)
            .redirectOutput(dir.resolve(argv[0] + ".log").toFile())
            .start());
  }

  @AfterEach
  void end() {
    daemons.forEach(daemon -> daemon.destroyForcibly().onExit().join());
  }

  @Test
  void onlyADaemonThatReachesItsQnetdIsConnected() throws Exception {
    QDeviceSetup setup = new QDeviceSetup(this, dir, dir);
    assertThatThrownBy(setup::status).hasMessageContaining("is not running");

    sh(dir, "mkdir -p /run/corosync-{qdevice,qnetd}");
    start("corosync", "-f", "-c", Files.writeString(dir.resolve("conf"), CONF).toString());
    await().ignoreException(IOException.class).untilAsserted(() -> sh(dir, "corosync-cmapctl"));
    start("corosync-qdevice", "-f");
    await()
        .ignoreException(Refused.class)
        .untilAsserted(() -> assertThat(setup.status()).containsEntry("State", "Connect failed"));
    assertThat(isConnected()).isFalse();

    start("corosync-qnetd", "-f", "-s", "off", "-l", "127.0.0.1");
    await().untilAsserted(() -> assertThat(setup.status()).containsEntry("State", "Connected"));
    assertThat(isConnected()).isTrue();

    daemons.removeLast().destroyForcibly().waitFor();
    await().until(() -> !isConnected());
    daemons.removeLast().destroyForcibly().waitFor();
    assertThatThrownBy(setup::status).hasMessageContaining("is not running");
  }

  /** The daemon's first answer: it gives none while it pauses between two connections. */
  private static boolean isConnected() {
    return await()
        .ignoreException(IOException.class)
        .until(() -> DeviceStatus.connectedSince(DeviceStatus.SOCKET).isPresent(), _ -> true);
  }
}
