package org.quorate.migration.live;

import java.io.IOException;
import java.time.Duration;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import org.quorate.blocks.BackupBitmap;
import org.quorate.blocks.Bitmaps;
import org.quorate.blocks.BlockLayer;
import org.quorate.blocks.ChunkBitmaps;
import org.quorate.guest.moving.Migration;
import org.quorate.linux.process.OperationGuard;
import org.quorate.linux.process.Uninterruptible;
import org.quorate.migration.nodes.ChangedChunks;
import org.quorate.migration.nodes.LiveTarget;
import org.quorate.model.Progress;
import org.quorate.model.io.ErrorText;
import org.quorate.vm.config.Drive;
import org.quorate.vm.config.VmConfig;

/**
 * Takes the dirty bitmaps of backups along in a live migration. They travel beside QEMU's stream,
 * when the guest already runs on the target, so they neither add downtime nor can fail the
 * migration. {@link IncomingBitmaps} is the other end.
 */
final class OutgoingBitmaps {
  /** A step takes a fraction of a second for each disk, unless QEMU or the target hangs. */
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private record Tracked(String drive, String node, List<String> names) {}

  private final BlockLayer blocks;
  private final Bitmaps bitmaps;
  private final LiveTarget target;
  private final Migration migration;
  private final Progress progress;

  /** Filled by {@link #detach}; stays empty in a migration that another daemon began. */
  private final List<Tracked> tracked = new CopyOnWriteArrayList<>();

  /** By drive and bitmap; filled by {@link #read}, emptied by {@link #send}. */
  private final Map<String, ChangedChunks> changes = new ConcurrentHashMap<>();

  /** Set by {@link #announce} once the target tracks the guest's writes, reset by {@link #read}. */
  private volatile boolean announced;

  OutgoingBitmaps(BlockLayer blocks, LiveTarget target, Migration migration, Progress progress) {
    this.blocks = blocks;
    this.bitmaps = new Bitmaps(blocks);
    this.target = target;
    this.migration = migration;
    this.progress = progress;
  }

  /**
   * Takes the bitmaps out of their images; call first. QEMU would otherwise write them in the
   * downtime, fail the migration if it cannot, and drop them from its memory.
   */
  void detach(Uninterruptible.Work<VmConfig> config) throws InterruptedException {
    attempt(() -> {
      if (!tracked.isEmpty() || !bitmaps.any(BackupBitmap::isName)) {
        return;
      }
      for (Drive drive : Drive.in(config.run().values())) {
        String node = blocks.findOwn(drive.key()).orElse("");
        List<String> names = bitmaps.of(node, true).stream().filter(BackupBitmap::isName).toList();
        if (!names.isEmpty()) {
          tracked.add(new Tracked(drive.key(), node, names));
        }
      }
      setPersistent(false);
    });
  }

  /** Call when the guest stays. After a complete stream, a paused guest's images are inactive. */
  void reattach() throws InterruptedException {
    attempt(() -> {
      if (!tracked.isEmpty()
          && blocks.execute("query-status", Map.of()).path("running").asBoolean(false)) {
        setPersistent(true);
      }
    });
  }

  private void setPersistent(boolean persistent) throws IOException, InterruptedException {
    for (Tracked disk : tracked) {
      for (String name : disk.names()) {
        bitmaps.setPersistent(disk.node(), name, persistent);
      }
    }
  }

  /** Call before the memory is sent, and after the disks were copied, which is no change. */
  void announce() throws InterruptedException {
    if (!tracked.isEmpty() && target.sharesBackups()) {
      attempt(() -> {
        target.trackWrites(migration, tracked.stream().map(Tracked::drive).toList());
        announced = true;
      });
    }
  }

  /** Call when the guest runs on the target, before the QEMU here exits. */
  void read() throws InterruptedException {
    if (announced) {
      announced = false;
      attempt(() -> {
        for (Tracked disk : tracked) {
          Map<String, BitSet> chunks = new HashMap<>();
          for (String name : disk.names()) {
            chunks.put(name, new ChunkBitmaps(blocks).read(disk.node(), name));
          }
          changes.put(disk.drive(), new ChangedChunks(chunks));
        }
      });
    }
  }

  /** Call when the target has unlocked the guest. */
  void send() throws InterruptedException {
    attempt(() -> {
      for (Map.Entry<String, ChangedChunks> disk : changes.entrySet()) {
        changes.remove(disk.getKey());
        target.adoptBitmaps(migration, disk.getKey(), disk.getValue());
      }
    });
  }

  private void attempt(Uninterruptible.Action step) throws InterruptedException {
    FutureTask<Boolean> task =
        new FutureTask<>(
            OperationGuard.inherited(() -> {
              step.run();
              return true;
            }));
    try {
      if (!Thread.ofVirtual().name("bitmaps-" + migration.vmid()).start(task).join(TIMEOUT)) {
        throw new IOException("timed out");
      }
      var done = Uninterruptible.resultOf(task);
    } catch (IOException | RuntimeException lost) {
      if (!tracked.isEmpty()) {
        progress.line(
            "cannot keep the dirty bitmaps, so the next backup may read whole disks: "
                + ErrorText.describe(lost));
      }
    } finally {
      task.cancel(true);
    }
  }
}
