package org.quorate.backup.vm.chunks;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.BitSet;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.blocks.BlockLayer;
import org.quorate.blocks.ChunkBitmaps;
import org.quorate.blocks.StorageDaemon;
import org.quorate.datastore.BackupWriter;
import org.quorate.datastore.Datastore;
import org.quorate.datastore.format.ChunkIndex;
import org.quorate.datastore.format.ContentDigest;
import org.quorate.guest.BackupLog;
import org.quorate.model.StorageId;

class DiskBackupTest {
  @TempDir Path dir;

  @Test
  void bitmapsOfALargeDiskAreWrittenAndRead() throws Exception {
    long bytes = (3L << 40) + 512; // more chunks than one cluster has bits
    BitSet chunks = new BitSet();
    IntStream.of(0, 7, 8, 64, 600_001, ChunkBitmaps.count(bytes) - 1).forEach(chunks::set);
    try (StorageDaemon daemon = StorageDaemon.start(dir)) {
      daemon.blocks().add(Map.of("driver", "null-co", "node-name", "disk", "size", bytes));
      ChunkBitmaps bitmaps = new ChunkBitmaps(daemon.blocks());
      bitmaps.add("disk", "some", chunks);
      assertThat(bitmaps.read("disk", "some")).isEqualTo(chunks);
    }
  }

  @Test
  void qemuHasNoRequestOpenWhileTheDatastoreStallsAndTheCopyContinuesAfterwards() throws Exception {
    byte[] content = new byte[2 * ChunkIndex.CHUNK_BYTES + 512];
    new Random(1).nextBytes(content);
    Path image = Files.write(dir.resolve("disk"), content);
    Path root = Files.createDirectory(dir.resolve("ds"));
    Datastore.create(root);
    DatastoreWorkers workers = new DatastoreWorkers(new StorageId("ds"));
    CountDownLatch responds = new CountDownLatch(1);
    for (int i = 0; i < DatastoreWorkers.THREADS; i++) {
      workers.submit(responds::await);
    }
    try (StorageDaemon daemon = StorageDaemon.start(dir);
        BackupWriter writer = Datastore.open(root, Optional.empty()).begin()) {
      BlockLayer blocks = daemon.blocks();
      blocks.add(Map.of("driver", "file", "node-name", "disk", "filename", image.toString()));
      BackupLog log = new BackupLog();
      DiskBackup backup =
          new DiskBackup(
              new ChunkedBackup.Disk("scsi0", blocks, "disk", content.length),
              workers,
              writer,
              Optional.empty(),
              0,
              () -> {},
              log);
      FutureTask<ChunkIndex> copy =
          new FutureTask<>(() -> {
            backup.readRest("first backup");
            return backup.index();
          });
      Thread.ofVirtual().start(copy);

      Awaitility.await()
          .atMost(Duration.ofMinutes(1))
          .until(() -> log.lines.contains("scsi0: waiting for the datastore, which is slow"));
      assertThat(blocks.jobs()).isEmpty();
      assertThat(blocks.nodes()).containsExactly("disk");
      responds.countDown();

      ChunkIndex index = copy.get();
      for (int chunk = 0; chunk < 3; chunk++) {
        assertThat(index.digest(chunk))
            .isEqualTo(
                ContentDigest.sha256(
                    ByteBuffer.wrap(content, (int) index.start(chunk), index.length(chunk))));
      }
    } finally {
      workers.close();
    }
  }
}
