package org.quorate.datastore;

import java.io.IOException;
import org.quorate.datastore.format.DamagedData;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Refused;
import org.quorate.model.io.ErrorText;

/**
 * The checks with which the restore of one backup begins, as far as they depend on the backup alone
 * and not on the node, the storages or the user. A backup that fails them is damaged, even if all
 * its checksums match. They run before a backup is committed, and in each verification.
 */
@FunctionalInterface
public interface RestoreCheck {
  /**
   * Throws {@link InvalidInput}, {@link Refused} or {@link DamagedData} where the restore would.
   */
  void run() throws IOException;

  /** The check for a backup in a datastore. */
  @FunctionalInterface
  interface OfStored {
    void run(BackupContents backup) throws IOException;
  }

  /**
   * @throws DamagedData if a restore would refuse the backup; other failures say nothing about it
   */
  static void require(RestoreCheck check) throws IOException {
    try {
      check.run();
    } catch (InvalidInput | Refused refusal) {
      throw new DamagedData(
          Message.of(
              "backup.unrestorable",
              "a restore would refuse it: {cause}",
              ErrorText.message(refusal)));
    }
  }

  /** As {@link #require}, for a backup that has no name yet, and is discarded if it fails. */
  static void beforeCommit(RestoreCheck check) throws IOException {
    try {
      require(check);
    } catch (DamagedData unusable) {
      throw new DamagedData(
          Message.of(
              "backup.discarded",
              "the new backup is discarded: {cause}. Check the guest's configuration and the storage, then repeat the backup",
              unusable.message()));
    }
  }
}
