package org.quorate.ceph;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.quorate.testing.ShellScript.sh;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.ceph.DaemonSafetyCheck.Action;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.testing.Suite;

/** Whether a daemon may be stopped or destroyed, by a real Ceph with two OSDs. */
@Tag(Suite.VERDICTS)
@EnabledIfSystemProperty(named = "quorate.test.ceph", matches = ".+")
class CephVerdictTest {
  @TempDir Path dir;

  @Test
  void cephRefusesWhatWouldBlockOrLoseData() throws Exception {
    sh(
        dir,
        """
        cp $CEPH_CONF .; mkdir priv /run/ceph/{mgr,osd1}; touch priv/ceph.client.admin.keyring
        cd /
        ceph() { command ceph "$@" || command ceph "$@" || command ceph "$@"; }
        ceph-mgr --id a --mgr-data /run/ceph/mgr --mgr-module-path /run/ceph/mgr >/dev/null 2>&1
        uuid=$(</proc/sys/kernel/random/uuid)
        ceph osd new $uuid 1
        ceph osd new $(</proc/sys/kernel/random/uuid) 2
        ceph osd crush set osd.0 1 root=default host=one
        ceph osd crush add osd.1 1 root=default host=two
        ceph-osd --id 1 --osd-data /run/ceph/osd1 --mkfs --osd-uuid $uuid
        ceph-osd --id 1 --osd-data /run/ceph/osd1 >/dev/null 2>&1
        ceph osd pool create guests 8 8
        """);
    DaemonSafetyCheck check =
        new DaemonSafetyCheck(
            new CephNode(
                new NodeName("one"),
                dir,
                dir,
                new ConfigOfAFile(dir.resolve("ceph.conf")),
                new RepeatingRunner()));

    awaitAnswer(check, "a", Action.STOP, ".*not enough monitors.*");
    awaitAnswer(check, "a", Action.DESTROY, ".*mon.*");
    awaitAnswer(check, "gone", Action.DESTROY, "");

    awaitAnswer(check, "2", Action.DESTROY, "");
    // Another host has an OSD, so only Ceph knows that this one has the only copies.
    awaitAnswer(check, "0", Action.STOP, ".*unsafe to stop.*");
    awaitAnswer(check, "0", Action.DESTROY, ".*pgs currently mapped.*");

    ceph("osd pool set guests size 2");
    ceph("osd pool set guests min_size 1");
    awaitAnswer(check, "0", Action.STOP, "");
    theActiveMetadataServerNeedsAStandby(check);
  }

  private void theActiveMetadataServerNeedsAStandby(DaemonSafetyCheck check) throws Exception {
    ceph("osd pool create metadata 1 1");
    ceph("fs new files metadata guests");
    sh(dir, "ceph-mds --id first >/dev/null 2>&1");
    await()
        .pollInterval(Duration.ofSeconds(2))
        .until(() -> ceph("mds stat").contains("first=up:active"));
    assertThat(check.obstacle(DaemonType.METADATA, List.of("first"), Action.STOP)).isPresent();
    sh(dir, "ceph-mds --id second >/dev/null 2>&1");
    await()
        .pollInterval(Duration.ofSeconds(2))
        .until(() -> ceph("mds stat").contains("up:standby"));
    assertThat(check.obstacle(DaemonType.METADATA, List.of("first"), Action.STOP)).isEmpty();
    assertThat(check.obstacle(DaemonType.METADATA, List.of("first", "second"), Action.STOP))
        .isPresent();
  }

  /** A monitor that has just started sometimes refuses a command with EPERM. */
  private static void awaitAnswer(
      DaemonSafetyCheck check, String id, Action action, String pattern) {
    DaemonType type = id.matches("[0-9]") ? DaemonType.OSD : DaemonType.MONITOR;
    await()
        .ignoreException(IOException.class)
        .pollInterval(Duration.ofSeconds(2))
        .untilAsserted(() ->
            assertThat(check.obstacle(type, List.of(id), action).map(Message::text).orElse(""))
                .matches(pattern));
  }

  private static String ceph(String command) throws IOException {
    return new RepeatingRunner().run(List.of(("ceph " + command).split(" ")));
  }
}
