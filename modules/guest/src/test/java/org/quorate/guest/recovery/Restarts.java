package org.quorate.guest.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import org.quorate.guest.GuestDriver;
import org.quorate.guest.PendingRestart;
import org.quorate.guest.backup.job.BackupRequest;
import org.quorate.guest.backup.job.BackupRunner;
import org.quorate.guest.lxc.migration.MigrationContext;
import org.quorate.guest.vm.Guests;
import org.quorate.model.Progress;
import org.quorate.model.VmId;

/** The recovery of pending restarts on one node, and its contract for both types of guest. */
public final class Restarts {
  /** An error passes an operation's cleanup by, like the end of its daemon. */
  public static final class Crash extends Error {
    private static final long serialVersionUID = 1;
  }

  public boolean managedByHa;
  public Duration delay = Duration.ZERO;
  private final MigrationContext node;

  public Restarts(Guests guests) {
    node = guests.containers().migration().node();
    node.journal()
        .register(
            PendingRestart.KIND,
            new RestartRecovery(
                node.journal(),
                List.of(guests.driver(), guests.containers().driver()),
                guests.ownership(),
                node.cluster(),
                _ -> managedByHa,
                () -> Instant.now().plus(delay)));
  }

  /** Makes one attempt; returns whether no record is left. */
  public boolean recover() throws Exception {
    node.journal().recoverNow(PendingRestart.KIND);
    return node.journal().list(PendingRestart.KIND).isEmpty();
  }

  /** Interrupts backups in mode stop of a running guest. */
  public void verifyBackups(GuestDriver driver, VmId vmid) throws Exception {
    crashInShutdown(driver, vmid, true);
    assertThat(driver.running(vmid)).isFalse();
    assertThat(recover()).isTrue();
    assertThat(driver.running(vmid)).as("restarted").isTrue();

    crashInShutdown(driver, vmid, false);
    assertThat(recover()).as("the guest may still go down").isFalse();
    delay = Duration.ofHours(1);
    assertThat(recover()).isTrue();

    crashInShutdown(driver, vmid, true);
    driver.stop(vmid, false, Progress.SILENT);
    assertThat(recover()).isTrue();
    assertThat(driver.running(vmid)).as("after the user's stop").isFalse();

    driver.startAfterShutdown(vmid, Progress.SILENT);
    crashInShutdown(driver, vmid, true);
    managedByHa = true;
    assertThat(recover()).isTrue();
    assertThat(driver.running(vmid)).as("left to HA").isFalse();
  }

  /** The shutdown is forced, because a VM of the tests has no operating system. */
  private void crashInShutdown(GuestDriver real, VmId vmid, boolean down) {
    GuestDriver crashing =
        (GuestDriver)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {GuestDriver.class},
                (_, method, arguments) -> {
                  if (!method.getName().equals("shutdown")) {
                    return method.invoke(real, arguments);
                  }
                  if (down) {
                    real.shutdown(vmid, Duration.ZERO, true, false, Progress.SILENT);
                  }
                  throw new Crash();
                });
    BackupRunner runner =
        new BackupRunner(
            crashing,
            (_, _, _, _) -> {
              throw new AssertionError("no archive is written");
            },
            node.volumes().storages(),
            node.journal(),
            node.name(),
            _ -> false,
            _ -> List.of(),
            () -> "demo",
            InstantSource.system());
    BackupRequest request =
        BackupRequest.of(Map.of("all", "1", "storage", "store", "mode", "stop"));
    assertThatThrownBy(() -> runner.run(request, List.of(vmid), _ -> true, Progress.SILENT))
        .isInstanceOf(Crash.class);
  }
}
