package org.quorate.migration.live;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.blocks.qmp.QmpClient;
import org.quorate.guest.ConfigChange;
import org.quorate.guest.StartOptions;
import org.quorate.linux.process.Program;
import org.quorate.migration.MigrationOptions;
import org.quorate.migration.TwoNodes;
import org.quorate.migration.qmp.SendingQemu;
import org.quorate.model.Progress;
import org.quorate.testing.Suite;

/** Memory that socat encrypts for the source's QEMU. */
@Tag(Suite.GUESTS)
class TlsRelayTest extends TwoNodes {
  private static final String FALLBACK = "using QEMU's own encryption";

  TlsRelayTest() {
    cpus = 2;
  }

  private void migrate(MigrationOptions options) throws Exception {
    source.liveMigration().migrate(VM, NODE2, options, false, progress);
  }

  private Path socket() {
    return dir.resolve("run1/qemu-server/100.relay");
  }

  private Optional<ProcessHandle> relay() {
    return ProcessHandle.current()
        .children()
        .filter(child -> child.info().commandLine().orElse("").contains(socket().toString()))
        .findAny();
  }

  /** Starts a migration that takes minutes, and returns when memory is being sent. */
  private Future<Boolean> begin(ExecutorService tasks) throws Exception {
    byte[] noise = new byte[24 << 20];
    new Random(1).nextBytes(noise);
    String load =
        "-device loader,addr=0x1000000,force-raw=on,file="
            + Files.write(dir.resolve("noise"), noise);
    source.driver().stop(VM, false, progress);
    source.changes().set(VM, ConfigChange.set(Map.of("memory", "48", "args", load)), progress);
    source.driver().start(VM, StartOptions.DEFAULT, progress);
    Future<Boolean> migration =
        tasks.submit(() -> {
          migrate(new MigrationOptions(64 << 10, 100, Optional.empty()));
          return true;
        });
    await()
        .atMost(LIMIT)
        .until(() -> {
          try (QmpClient qmp = monitor()) {
            return new SendingQemu(qmp).transfer().hasFigures();
          }
        });
    return migration;
  }

  private QmpClient monitor() throws Exception {
    return QmpClient.connect(dir.resolve("run1/qemu-server/100.qmp"), LIMIT);
  }

  private void assertStayedAndCanLeave() throws Exception {
    assertThat(state(source)).isEqualTo("running");
    assertThat(relay()).isEmpty();
    assertThat(socket()).doesNotExist();
    migrate(TERMS);
    assertThat(state(destination)).isEqualTo("running");
    assertThat(log).noneMatch(line -> line.startsWith(FALLBACK));
  }

  @Test
  void theGuestStaysIfTheRelayIsKilled() throws Exception {
    try (ExecutorService tasks = Executors.newSingleThreadExecutor()) {
      Future<Boolean> migration = begin(tasks);
      assertThat(Files.getPosixFilePermissions(socket()))
          .allMatch(bit -> bit.name().startsWith("OWNER"));
      assertThat(socket().getParent())
          .as("the node's key")
          .isDirectoryNotContaining("glob:**/tls-*");
      relay().orElseThrow().destroyForcibly();
      assertThatThrownBy(migration::get).hasMessageContaining("stays on this node");
    }
    assertStayedAndCanLeave();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aGuestThatIsPausedForAFrozenRelayContinues(boolean cancelled) throws Exception {
    try (ExecutorService tasks = Executors.newSingleThreadExecutor()) {
      Future<Boolean> migration = begin(tasks);
      try (QmpClient qmp = monitor()) {
        Program.run(List.of("kill", "-STOP", Long.toString(relay().orElseThrow().pid())), LIMIT);
        new SendingQemu(qmp).downtime(2_000_000);
        assertThat(qmp.await(event -> event.name().equals("STOP"), LIMIT)).isPresent();
      }
      try {
        if (!cancelled) {
          assertThatThrownBy(() -> migration.get(3, TimeUnit.MINUTES))
              .hasMessageContaining("nothing was sent for 60 s");
        }
      } finally {
        migration.cancel(true);
      }
    }
    assertStayedAndCanLeave();
  }

  @Test
  void itConnectsOverIpv6() throws Exception {
    migrate(new MigrationOptions(0, 100, Optional.of("::1/128")));
    assertThat(log)
        .anyMatch(line -> line.contains("on tcp:["))
        .noneMatch(line -> line.startsWith(FALLBACK));
  }

  @Test
  void aTargetWithAnotherNameIsRefused() throws Exception {
    for (String file : List.of("pve-ssl.pem", "pve-ssl.key")) {
      Files.copy(
          dir.resolve("pve/nodes/node3/" + file),
          dir.resolve("pve/nodes/node2/" + file),
          StandardCopyOption.REPLACE_EXISTING);
    }
    assertThatThrownBy(() -> migrate(TERMS))
        .hasMessageContaining("stays on this node")
        .hasMessageContaining("does not match hostname");
  }

  @Test
  void qemuEncryptsIfOnlyTheRelayDistrustsTheTargetsCa() throws Exception {
    Path ca = dir.resolve("pve/pve-root-ca.pem");
    Path foreign = dir.resolve("foreign.pem");
    Program.run(
        List.of(
            "openssl",
            "req",
            "-x509",
            "-subj",
            "/CN=another CA",
            "-key",
            dir + "/pve/nodes/node3/pve-ssl.key",
            "-out",
            foreign.toString()),
        LIMIT);
    // Both QEMUs have read the cluster's CA by then, so QEMU's own encryption still works.
    Progress replacingCa =
        new Progress() {
          @Override
          public void line(String text) {
            log.add(text);
            if (text.startsWith("starting online")) {
              assertThat(foreign.toFile().renameTo(ca.toFile())).isTrue();
            }
          }

          @Override
          public void warn(String text) {
            log.add(text);
          }
        };
    source.liveMigration().migrate(VM, NODE2, TERMS, false, replacingCa);
    assertThat(log)
        .anyMatch(line -> line.startsWith(FALLBACK) && line.contains("certificate verify failed"));
    assertThat(state(destination)).isEqualTo("running");
  }
}
