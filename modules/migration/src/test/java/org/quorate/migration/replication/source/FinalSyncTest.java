package org.quorate.migration.replication.source;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.quorate.blocks.BlockLayer;
import org.quorate.guest.ShutdownOptions;
import org.quorate.guest.StartOptions;
import org.quorate.migration.RealJobs;
import org.quorate.migration.replication.SyncBase;
import org.quorate.model.Progress;
import org.quorate.testing.Suite;
import org.quorate.vm.lifecycle.PowerOffHold;
import org.quorate.vm.recovery.NextDaemon;

/** What the final sync of a VM sends. */
@Tag(Suite.STORAGE)
class FinalSyncTest extends ReplicaScenario {
  private static final String RAW = "vm-100-disk-0.raw";

  /** Enables the power management registers of the i440fx machine, and enters ACPI S5. */
  private static final List<String> POWER_OFF =
      List.of(
          "o /w 0xcf8 0x80000b40",
          "o /w 0xcfc 0x601",
          "o /w 0xcf8 0x80000b80",
          "o /b 0xcfc 1",
          "o /h 0x604 0x2000");

  private void finalSync() throws Exception {
    RealJobs.of(dir, NODE1, source).finalSync().run(VM, progress);
  }

  private void runningWithUnsentWrites() throws Exception {
    set(source, "scsi0", "own:0.02");
    source.driver().start(VM, StartOptions.DEFAULT, Progress.SILENT);
    write(source, "scsi0", "-P 1 0 2M");
    copy(source, NODE2);
    write(source, "scsi0", "-P 2 1M 1M");
  }

  /** Returns when the shutdown waits for the guest. */
  private FutureTask<Boolean> beginShutdown() {
    FutureTask<Boolean> shutdown =
        new FutureTask<>(() ->
            source.driver().shutdown(VM, new ShutdownOptions(LIMIT, true, false, false), progress));
    Thread.ofPlatform().daemon().start(shutdown);
    await()
        .atMost(LIMIT)
        .until(() -> log.stream().anyMatch(line -> line.contains("dirty bitmaps")));
    return shutdown;
  }

  private void powerOff() throws Exception {
    for (String command : POWER_OFF) {
      try {
        var unused = source.machines().monitor(VM, command);
      } catch (IOException exited) {
        assertThat(command).isEqualTo(POWER_OFF.getLast());
      }
    }
    await().atMost(LIMIT).until(() -> !source.driver().running(VM));
  }

  @ParameterizedTest
  @CsvSource({"guest, REPLICA", "next run, NOTHING", "other program, NOTHING"})
  void aRawDiskIsSentIncrementallyUnlessItChangedAfterTheShutdown(String writer, SyncBase base)
      throws Exception {
    runningWithUnsentWrites();
    FutureTask<Boolean> shutdown = beginShutdown();
    write(source, "scsi0", "-P 3 3M 64k");
    powerOff();
    assertThat(shutdown.get()).isTrue();
    if (writer.equals("next run")) { // it writes nothing: a device has no time that would show it
      source.driver().start(VM, StartOptions.DEFAULT, Progress.SILENT);
      source.driver().stop(VM, false, Progress.SILENT);
    } else if (writer.equals("other program")) {
      fill(file(NODE1, RAW), "-P 4 5M 64k");
    }

    finalSync();

    assertThat(bases(destination)).as("%s", log).containsExactly(base);
    assertThat(Files.mismatch(file(NODE1, RAW), file(NODE2, RAW))).isEqualTo(-1);
    holds(file(NODE2, RAW), "-P 1 0 1M", "-P 2 1M 1M", "-P 3 3M 64k");
  }

  @Test
  void qemuExitsWithItsGuestAfterAnAbortedShutdown() throws Exception {
    runningWithUnsentWrites();
    assertThat(beginShutdown().cancel(true)).isTrue();
    powerOff();
  }

  @Test
  void theNextDaemonLetsQemuExitWithItsGuest() throws Exception {
    runningWithUnsentWrites();
    new PowerOffHold(source.recovery().reattach().processes(), VM).begin(progress);
    for (String command : POWER_OFF) {
      var unused = source.machines().monitor(VM, command);
    }
    BlockLayer qemu = source.recovery().reattach().processes().blocks(VM);
    await()
        .atMost(LIMIT)
        .until(() ->
            qemu.execute("query-status", Map.of()).path("status").asString().equals("shutdown"));
    assertThat(state(source)).as("HA would restart a halted guest").isEqualTo("running");
    NextDaemon.start(source);
    await().atMost(LIMIT).until(() -> !source.driver().running(VM));
  }

  @Test
  void aRefusedSecondShutdownDoesNotCostTheBitmaps() throws Exception {
    runningWithUnsentWrites();
    FutureTask<Boolean> first = beginShutdown();
    Path config = dir.resolve("pve/nodes/node1/qemu-server/100.conf");
    String unlocked = Files.readString(config);
    Files.writeString(config, "lock: backup\n" + unlocked);
    assertThatThrownBy(() ->
            source.driver().shutdown(VM, new ShutdownOptions(LIMIT, true, false, false), progress))
        .hasMessageContaining("locked");
    Files.writeString(config, unlocked);
    powerOff();
    assertThat(first.get()).isTrue();

    finalSync();

    assertThat(bases(destination)).containsExactly(SyncBase.REPLICA);
  }
}
