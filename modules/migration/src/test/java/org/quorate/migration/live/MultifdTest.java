package org.quorate.migration.live;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.quorate.blocks.qmp.QmpClient;
import org.quorate.guest.ConfigChange;
import org.quorate.guest.StartOptions;
import org.quorate.guest.moving.Migration;
import org.quorate.linux.process.Program;
import org.quorate.migration.MigrationOptions;
import org.quorate.migration.TwoNodes;
import org.quorate.migration.WiredMigration;
import org.quorate.testing.Suite;
import org.quorate.vm.TestedQemu;
import org.quorate.vm.process.HostProbe;
import tools.jackson.databind.JsonNode;

/** Memory that is sent on several connections. */
@Tag(Suite.GUESTS)
class MultifdTest extends TwoNodes {
  private static final String SEVERAL =
      "using several connections for the memory transfer (multifd)";

  private static boolean isReliable() throws Exception {
    return HostProbe.of(TestedQemu.BINARY).host().version().major() >= 10;
  }

  /** Migrates the guest to the other node; returns whether multifd was chosen automatically. */
  private boolean move(MigrationOptions options) throws Exception {
    boolean back = destination.driver().running(VM);
    WiredMigration to = back ? source : destination;
    way.set(new Direct(to));
    log.clear();
    (back ? destination : source)
        .liveMigration()
        .migrate(VM, back ? NODE1 : NODE2, options, false, progress);
    await().atMost(LIMIT).until(() -> to.config(VM).get("lock").isEmpty());
    assertThat(state(to)).isEqualTo("running");
    assertThat(to.machines().monitor(VM, "info migrate_capabilities"))
        .contains("multifd: " + (options.compressed() || log.contains(SEVERAL) ? "on" : "off"));
    return log.contains(SEVERAL);
  }

  @Test
  void itIsChosenWhereQemuIsReliableWhateverThePreviousMigrationUsed() throws Exception {
    assertThat(move(TERMS.sending(true, true))).isFalse();
    assertThat(move(TERMS)).isEqualTo(isReliable());
    assertThat(move(TERMS.withPostCopy())).isFalse();
    assertThat(move(TERMS.encrypted(false))).isEqualTo(isReliable());
  }

  @Test
  @Tag(Suite.OTHER_QEMU)
  void betweenDebian12And13OneConnectionIsUsed() throws Exception {
    source.driver().stop(VM, false, progress);
    source.changes().set(VM, ConfigChange.set(Map.of("machine", "pc-i440fx-7.2")), progress);
    source = node(NODE1, "run1", isReliable() ? TestedQemu.SYSTEMS : TestedQemu.BINARY);
    destination = node(NODE2, "run2", isReliable() ? TestedQemu.BINARY : TestedQemu.SYSTEMS);
    source.driver().start(VM, StartOptions.DEFAULT, progress);
    assertThat(move(TERMS)).isFalse();
  }

  @Test
  void aMigrationToAFrozenTargetCanBeCancelledAndRepeated() throws Exception {
    byte[] noise = new byte[48 << 20]; // more than the sockets buffer
    new Random(1).nextBytes(noise);
    Path file = Files.write(dir.resolve("noise"), noise);
    source.driver().stop(VM, false, progress);
    String load = "-device loader,addr=0x1000000,force-raw=on,file=" + file;
    source.changes().set(VM, ConfigChange.set(Map.of("memory", "96", "args", load)), progress);
    source.driver().start(VM, StartOptions.DEFAULT, progress);
    MigrationOptions slow =
        new MigrationOptions(4 << 20, 100, Optional.empty()).sending(!isReliable(), true);
    // Ending the target's QEMU closes the connections too, which a silent node would not do.
    AtomicReference<String> beforeDrop = new AtomicReference<>();
    way.set(
        new Disturbed(new Direct(destination), () -> {}, () -> {}) {
          @Override
          public boolean drop(Migration migration) throws IOException {
            beforeDrop.compareAndSet(null, stream().path("status").asString(""));
            return super.drop(migration);
          }
        });
    FutureTask<Boolean> migration =
        new FutureTask<>(() -> {
          source.liveMigration().migrate(VM, NODE2, slow, false, progress);
          return true;
        });
    Thread task = Thread.ofPlatform().start(migration);
    await().atMost(LIMIT).until(() -> sent() > 1024);
    String pid = Files.readString(dir.resolve("run2/qemu-server/100.pid")).strip();
    Program.run(List.of("kill", "-STOP", pid), LIMIT);
    try {
      AtomicLong before = new AtomicLong();
      await()
          .atMost(LIMIT)
          .pollInterval(Duration.ofSeconds(1))
          .until(() -> before.getAndSet(sent()) == before.get());
      task.interrupt();
      assertThat(task.join(LIMIT)).as("the task ends").isTrue();
    } finally {
      Program.run(List.of("kill", "-CONT", pid), LIMIT);
    }
    assertThat(beforeDrop).hasValue("cancelled");
    assertThat(log).contains("migration cancelled, VM 100 stays on this node");
    assertThat(state(source)).isEqualTo("running");
    assertThat(move(TERMS)).isEqualTo(isReliable());
  }

  /** KiB that the source has sent. */
  private long sent() throws IOException {
    return stream().at("/ram/transferred").asLong(0) >> 10;
  }

  private JsonNode stream() throws IOException {
    try (QmpClient qmp = QmpClient.connect(dir.resolve("run1/qemu-server/100.qmp"), LIMIT)) {
      return qmp.execute("query-migrate", LIMIT);
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
      throw new IOException(stop);
    }
  }
}
