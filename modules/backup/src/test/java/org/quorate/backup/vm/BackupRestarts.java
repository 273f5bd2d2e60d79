package org.quorate.backup.vm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.quorate.backup.WiredBackups;
import org.quorate.backup.job.BackupRequest;
import org.quorate.backup.job.BackupRunner;
import org.quorate.guest.GuestDriver;
import org.quorate.guest.PendingRestart;
import org.quorate.guest.StartOptions;
import org.quorate.guest.recovery.Restarts;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.storage.VolumeId;

/** The contract of backups in mode stop with pending restarts, for both types of guest. */
public final class BackupRestarts extends Restarts {
  private final WiredBackups node;

  public BackupRestarts(WiredBackups node) {
    super(node.runtime.journal, List.of(node.driver(), node.containers.driver), node.ownership());
    this.node = node;
  }

  /** Interrupts backups in mode stop of a running guest. */
  public void verifyBackups(GuestDriver driver, VmId vmid) throws Exception {
    crashInShutdown(driver, vmid, true);
    assertThat(driver.running(vmid)).isFalse();
    assertThat(recover()).isTrue();
    assertThat(driver.running(vmid)).as("restarted").isTrue();

    crashInShutdown(driver, vmid, false);
    assertThat(recover()).as("the guest may still go down").isFalse();
    delay = Duration.ofMinutes(39);
    assertThat(recover()).as("after the timeout of 10 minutes").isFalse();
    try (PendingRestart next =
        PendingRestart.shutDown(
            journal,
            forced(driver, vmid, true, false),
            vmid,
            Instant.now(),
            Duration.ZERO,
            Progress.SILENT)) {
      assertThat(recover()).isFalse();
      assertThat(driver.running(vmid)).as("while another task needs it down").isFalse();
      next.finish();
    }
    assertThat(recover()).isTrue();
    assertThat(driver.running(vmid)).as("after a late shutdown").isTrue();

    crashInShutdown(driver, vmid, false);
    delay = Duration.ofMinutes(41);
    assertThat(recover()).isTrue();
    assertThat(recoveryLog.warnings).singleElement().asString().contains("still running");

    crashInShutdown(driver, vmid, true);
    driver.stop(vmid, false, Progress.SILENT);
    assertThat(recover()).isTrue();
    assertThat(driver.running(vmid)).as("after the user's stop").isFalse();

    driver.startAfterShutdown(vmid, Progress.SILENT);
    assertThatThrownBy(() ->
            PendingRestart.reboot(
                journal, forced(driver, vmid, true, true), vmid, Duration.ZERO, Progress.SILENT))
        .isInstanceOf(Crash.class);
    assertThat(recover()).isTrue();
    assertThat(driver.running(vmid)).as("after an interrupted reboot").isTrue();

    crashInShutdown(driver, vmid, true);
    managedByHa = true;
    assertThat(recover()).isTrue();
    assertThat(driver.running(vmid)).as("left to HA").isFalse();

    node.guards.ha =
        (_, _) -> {
          throw new Refused("no lease");
        };
    assertThatThrownBy(() -> driver.startAfterShutdown(vmid, Progress.SILENT))
        .hasMessage("no lease");
    driver.start(vmid, StartOptions.DEFAULT.byHa(), Progress.SILENT);
    assertThatThrownBy(() -> driver.reboot(vmid, Duration.ZERO, Progress.SILENT))
        .hasMessage("no lease");
    assertThat(driver.running(vmid)).isTrue();
  }

  private void crashInShutdown(GuestDriver real, VmId vmid, boolean down) {
    BackupRunner.Archiver none =
        (_, _, _, _) -> {
          throw new AssertionError("no archive is written");
        };
    assertThatThrownBy(() -> run(forced(real, vmid, down, true), none, vmid, Progress.SILENT))
        .isInstanceOf(Crash.class);
  }

  /** Backs up a running guest in mode stop, and returns the archive. */
  public Path backUp(GuestDriver driver, BackupRunner.Archiver archiver, VmId vmid, Progress log)
      throws Exception {
    List<VolumeId> made = new ArrayList<>();
    run(
        forced(driver, vmid, true, false),
        (id, options, now, progress) -> {
          made.add(archiver.take(id, options, now, progress));
          return made.getFirst();
        },
        vmid,
        log);
    assertThat(driver.running(vmid)).isTrue();
    assertThat(driver.option(vmid, "lock")).isEmpty();
    assertThat(journal.list(PendingRestart.KIND)).isEmpty();
    return node.runtime.storages.path(made.getFirst());
  }

  private void run(GuestDriver driver, BackupRunner.Archiver archiver, VmId vmid, Progress log)
      throws Exception {
    BackupRunner runner =
        new BackupRunner(
            driver,
            archiver,
            node.runtime.storages,
            journal,
            node.settings().node(),
            _ -> false,
            _ -> List.of(),
            () -> "demo",
            InstantSource.system());
    BackupRequest request =
        BackupRequest.of(Map.of("all", "1", "storage", "store", "mode", "stop"));
    runner.run(request, List.of(vmid), _ -> true, log);
  }
}
