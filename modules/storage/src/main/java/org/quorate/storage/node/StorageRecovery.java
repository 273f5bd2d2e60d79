package org.quorate.storage.node;

import java.io.IOException;
import java.time.Duration;
import org.quorate.model.InvalidInput;
import org.quorate.model.StorageId;
import org.quorate.model.process.Uninterruptible;
import org.quorate.storage.Storage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs {@link Storage#recover} in the background when the daemon starts. */
final class StorageRecovery {
  private static final Logger LOG = LoggerFactory.getLogger(StorageRecovery.class);

  /** After a boot, quorum and the SAN can take a while: the attempts span about two hours. */
  private static final int ATTEMPTS = 10;

  private static final Duration FIRST_PAUSE = Duration.ofSeconds(15);

  private StorageRecovery() {}

  /**
   * @param storage opens it again for each attempt
   */
  static void start(StorageId id, Uninterruptible.Work<Storage> storage) {
    Thread.ofVirtual().name("recover-" + id).start(() -> run(id, storage));
  }

  private static void run(StorageId id, Uninterruptible.Work<Storage> storage) {
    try {
      for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
        try {
          storage.run().recover();
          return;
        } catch (IOException failed) {
          LOG.warn("cannot check storage '{}' for unfinished work: {}", id, failed.getMessage());
        }
        Thread.sleep(FIRST_PAUSE.multipliedBy(1L << attempt));
      }
    } catch (InvalidInput unusable) {
      LOG.warn("cannot check storage '{}' for unfinished work: {}", id, unusable.getMessage());
    } catch (InterruptedException ending) {
      Thread.currentThread().interrupt();
    }
  }
}
