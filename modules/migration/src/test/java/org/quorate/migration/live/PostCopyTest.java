package org.quorate.migration.live;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.quorate.blocks.BlockLayer;
import org.quorate.blocks.qmp.QmpClient;
import org.quorate.guest.StartOptions;
import org.quorate.guest.moving.Migration;
import org.quorate.linux.process.Uninterruptible;
import org.quorate.migration.MigrationOptions;
import org.quorate.migration.TwoNodes;
import org.quorate.migration.WiredMigration;
import org.quorate.migration.nodes.TargetNode.Resumption;
import org.quorate.model.Progress;
import org.quorate.testing.Suite;
import org.quorate.vm.BootSector;
import org.quorate.vm.process.QemuProcess;
import org.quorate.vm.qemu.RunFiles;

/**
 * A guest that dirties its memory faster than it is sent switches over first, and the remaining
 * memory follows.
 */
@Tag(Suite.GUESTS)
class PostCopyTest extends TwoNodes {
  private static final MigrationOptions SLOW =
      new MigrationOptions(1 << 20, 5, Optional.empty()).withPostCopy();

  /**
   * A boot sector that fills the memory from 64 to 576 KiB for ever: {@code top: mov bx,0x1000; inc
   * ax; or al,1; next: mov es,bx; xor di,di; mov cx,0x8000; rep stosw; add bh,0x10; cmp bh,0x90;
   * jne next; sti; hlt; jmp top}.
   */
  static final String FILLING = "bb0010400c018ec331ffb90080f3ab80c71080ff9075effbf4ebe5";

  @BeforeEach
  void aGuestThatNeverRests() throws Exception {
    source.driver().stop(VM, false, Progress.SILENT);
    BootSector.write(dir.resolve("store/images/100/vm-100-disk-0.raw"), FILLING);
    source.driver().start(VM, StartOptions.DEFAULT, Progress.SILENT);
    fills(source);
  }

  private static void fills(WiredMigration node) throws Exception {
    Set<String> seen = new HashSet<>();
    await()
        .atMost(LIMIT)
        .until(() -> seen.add(node.machines().monitor(VM, "xp /1hx 0x50000")) && seen.size() > 3);
  }

  @Test
  void itRunsOnThereAndLeavesAsUsual() throws Exception {
    source.liveMigration().migrate(VM, NODE2, SLOW, false, progress);

    assertThat(log).anyMatch(line -> line.startsWith("switching to post-copy: "));
    assertThat(source.driver().running(VM)).isFalse();
    fills(destination);
    await().atMost(LIMIT).until(() -> destination.config(VM).get("lock").isEmpty());

    way.set(new Direct(source));
    destination.liveMigration().migrate(VM, NODE1, TERMS.sending(true, true), false, progress);
    fills(source);
  }

  @Test
  void withoutQuorumItGoesOnWhereItWas() throws Exception {
    way.set(new Disturbed(way.get(), () -> quorate = false, () -> {}));

    assertThatThrownBy(() -> source.liveMigration().migrate(VM, NODE2, SLOW, false, progress))
        .hasMessageContaining("no quorum");

    quorate = true;
    assertThat(log).anyMatch(line -> line.startsWith("switching to post-copy: "));
    assertThat(destination.driver().running(VM)).isFalse();
    fills(source);
  }

  @Test
  void aConnectionThatEndsMeanwhileEndsTheGuestWhichStartsAgain() throws Exception {
    BlockLayer leaving = new BlockLayer(dir.resolve("run1/qemu-server/100.qmp"));
    way.set(
        new Disturbed(way.get(), () -> {}, () -> {}) {
          @Override
          public Resumption resume(Migration migration) throws IOException {
            await().atMost(LIMIT).until(() -> NODE2.equals(source.configs().everywhere().get(VM)));
            // Pages follow the devices' state. Until then, the VM could continue on the source.
            await()
                .atMost(LIMIT)
                .until(() ->
                    leaving.execute("query-migrate", Map.of()).at("/ram/postcopy-bytes").asLong(0)
                        > 0);
            Uninterruptible.run(() -> leaving.execute("migrate-pause", Map.of()));
            return super.resume(migration);
          }
        });
    assertThatThrownBy(
            () -> source.liveMigration().migrate(VM, NODE2, SLOW, false, creeping(leaving)))
        .isInstanceOf(IOException.class);

    assertThat(log)
        .anyMatch(line -> line.contains("the VM's memory state is lost: start the VM again"));
    await()
        .atMost(LIMIT)
        .until(() -> !source.driver().running(VM) && !destination.driver().running(VM));
    WiredMigration owner =
        NODE1.equals(source.configs().everywhere().get(VM)) ? source : destination;
    await().atMost(LIMIT).until(() -> owner.config(VM).get("lock").isEmpty());
    owner.driver().start(VM, StartOptions.DEFAULT, Progress.SILENT);
  }

  @Test
  void aTargetWhoseMonitorWaitsForAPageIsStoppedWhenItsSourceDies() throws Exception {
    QemuProcess leaving =
        QemuProcess.find(new RunFiles(dir + "/run1/qemu-server"), VM).orElseThrow();
    AtomicBoolean blocked = new AtomicBoolean();
    way.set(
        new Disturbed(way.get(), () -> {}, () -> {}) {
          @Override
          public Resumption resume(Migration migration) throws IOException {
            Resumption resumed = super.resume(migration);
            Uninterruptible.run(
                () -> new ProcessBuilder("kill", "-STOP", "" + leaving.pid()).start().waitFor());
            blocked.set(catchThrowable(() -> readAllMemoryOnTheTarget()) instanceof IOException);
            leaving.kill();
            return resumed;
          }
        });
    Progress creeping = creeping(new BlockLayer(dir.resolve("run1/qemu-server/100.qmp")));
    var outcome =
        catchThrowable(() -> source.liveMigration().migrate(VM, NODE2, SLOW, false, creeping));

    assertThat(blocked)
        .as("the monitor was blocked; the migration's outcome: %s", outcome)
        .isTrue();
    await().atMost(LIMIT).until(() -> !destination.driver().running(VM));
    await().atMost(LIMIT).until(() -> destination.config(VM).get("lock").isEmpty());
  }

  private void readAllMemoryOnTheTarget() throws Exception {
    try (QmpClient qmp = QmpClient.connect(dir.resolve("run2/qemu-server/100.qmp"), LIMIT)) {
      qmp.execute(
          "pmemsave",
          Map.of("val", 0, "size", 32 << 20, "filename", "/dev/null"),
          Duration.ofSeconds(2));
    }
  }

  /** Slows the post-copy phase down, so that pages are still missing when the fault hits. */
  private Progress creeping(BlockLayer leaving) {
    return new Progress() {
      @Override
      public void line(String text) {
        if (text.startsWith("migration speed limit")) {
          assertThatCode(() ->
                  leaving.execute("migrate-set-parameters", Map.of("max-postcopy-bandwidth", 4096)))
              .doesNotThrowAnyException();
        }
      }

      @Override
      public void warn(String text) {
        log.add(text);
      }
    };
  }
}
