package org.quorate.guest.migration.live;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.quorate.guest.ConfigChange;
import org.quorate.guest.StartOptions;
import org.quorate.guest.TwoNodes;
import org.quorate.guest.blocks.BlockLayer;
import org.quorate.guest.migration.Migration;
import org.quorate.guest.migration.MigrationOptions;
import org.quorate.guest.migration.nodes.TargetNode.Resumption;
import org.quorate.testing.Suite;

/** The target is asked to resume the guest before the switchover, so that it is ready by then. */
@Tag(Suite.GUESTS)
class EarlyResumeTest extends TwoNodes {
  /** Three seconds for the guest's memory. */
  private static final MigrationOptions SLOW = new MigrationOptions(4 << 20, 100, Optional.empty());

  private BlockLayer leaving;

  @BeforeEach
  void aGuestWithUsedMemory() throws Exception {
    singlePassNodes = true;
    leaving = new BlockLayer(dir.resolve("run1/qemu-server/100.qmp"));
    byte[] noise = new byte[12 << 20];
    new Random(1).nextBytes(noise);
    Path file = Files.write(dir.resolve("noise"), noise);
    source.driver().stop(VM, false, progress);
    String load = "-device loader,addr=0x200000,force-raw=on,file=" + file;
    source.changes().set(VM, ConfigChange.set(Map.of("args", load, "vga", "none")), progress);
    source.driver().start(VM, StartOptions.DEFAULT, progress);
  }

  private void limit(long bytesPerSecond) {
    assertThatCode(
            () ->
                leaving.execute("migrate-set-parameters", Map.of("max-bandwidth", bytesPerSecond)))
        .doesNotThrowAnyException();
  }

  @Test
  void aRequestThatCameTooEarlyRunsNothingAndIsRepeated() throws Exception {
    List<String> answers = new CopyOnWriteArrayList<>();
    way.set(
        new Disturbed(way.get(), () -> {}, () -> {}) {
          @Override
          public Resumption resume(Migration migration) throws IOException {
            boolean first = answers.isEmpty();
            if (first) {
              limit(4096);
            }
            try {
              Resumption answer = super.resume(migration);
              answers.add(answer.name());
              return answer;
            } catch (IOException later) {
              answers.add("later, on " + source.configs().everywhere().get(VM));
              throw later;
            } finally {
              if (first) {
                limit(1L << 30);
              }
            }
          }
        });

    source.liveMigration().migrate(VM, NODE2, SLOW, false, progress);

    assertThat(answers).startsWith("later, on node1").endsWith("RUNNING");
    assertThat(state(destination)).isEqualTo("running");
    assertThat(source.driver().running(VM)).isFalse();
  }

  @Test
  void aStreamThatEndsWhileTheTargetWaitsLeavesTheGuestWhereItIs() throws Exception {
    Runnable cancel =
        () ->
            assertThatCode(() -> leaving.execute("migrate_cancel", Map.of()))
                .doesNotThrowAnyException();
    way.set(new Disturbed(way.get(), () -> {}, cancel));

    assertThatThrownBy(() -> source.liveMigration().migrate(VM, NODE2, SLOW, false, progress))
        .hasMessageContaining("stays on this node");

    assertThat(state(source)).isEqualTo("running");
    assertThat(destination.driver().running(VM)).isFalse();
    assertThat(source.config(VM).get("lock")).isEmpty();
  }
}
