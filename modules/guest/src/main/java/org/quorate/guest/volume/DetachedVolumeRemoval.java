package org.quorate.guest.volume;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import org.quorate.linux.process.OperationGuard;
import org.quorate.linux.process.Uninterruptible;
import org.quorate.model.config.StorageTrait;
import org.quorate.model.io.ErrorText;
import org.quorate.storage.VolumeId;
import org.quorate.storage.node.Storages;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Frees a volume of a guest that stays. With {@code saferemove} that takes as long as writing the
 * whole disk, and must neither hold the guest's lock nor outlast the limit of a call between nodes.
 */
public final class DetachedVolumeRemoval {
  private static final Logger log = LoggerFactory.getLogger(DetachedVolumeRemoval.class);

  /** Several disks fit into the 60 s after which a call between nodes is given up. */
  private static final Duration PATIENCE = Duration.ofSeconds(10);

  private DetachedVolumeRemoval() {}

  /**
   * @return false if the volume has lost its name and is still being zeroed
   */
  public static boolean free(Storages storages, VolumeId volume) throws IOException {
    return free(storages, volume, () -> storages.free(volume));
  }

  /** One of the methods of {@link Storages} that free a volume. */
  @FunctionalInterface
  public interface Removal {
    void run() throws IOException;
  }

  /** As {@link #free(Storages, VolumeId)}, by another method. */
  public static boolean free(Storages storages, VolumeId volume, Removal removal)
      throws IOException {
    // The name of a missing volume is no sign of progress, and may be given to a new disk.
    if (!storages.definition(volume.storage()).has(StorageTrait.SLOW_REMOVAL)
        || storages.find(volume).isEmpty()) {
      removal.run();
      return true;
    }
    return Uninterruptible.get(
        Thread.ofPlatform().daemon(),
        () -> run(removal::run, () -> storages.find(volume).isEmpty(), PATIENCE));
  }

  /** Waits for the removal to end or, after the timeout, for the name to disappear. */
  static boolean run(
      Uninterruptible.Action removal, Uninterruptible.Work<Boolean> nameIsGone, Duration patience)
      throws IOException, InterruptedException {
    FutureTask<Boolean> task =
        new FutureTask<>(
            OperationGuard.inherited(() -> {
              try {
                removal.run();
                return true;
              } catch (IOException failed) { // nobody may be waiting any more
                log.warn("{}", ErrorText.describe(failed));
                throw failed;
              }
            }));
    Thread worker = Thread.ofPlatform().daemon().name("saferemove").start(task);
    while (!worker.join(patience)) {
      if (nameIsGone.run()) {
        return false;
      }
    }
    return Uninterruptible.resultOf(task);
  }
}
