package org.quorate.storage.node;

import java.io.IOException;
import java.util.Optional;
import org.quorate.model.Message;
import org.quorate.model.io.ExplainedIOException;
import org.quorate.storage.VolumeId;

/**
 * A volume that an operation has created. A reservation does not stop {@code rm}, and writes to a
 * deleted file succeed, so the operation looks it up again before it gives up an original.
 *
 * @param fingerprint as {@link org.quorate.storage.Storage#fingerprint}
 */
public record WrittenVolume(VolumeId id, String fingerprint) {
  /** The volume that has this name now. */
  public static WrittenVolume of(Storages storages, VolumeId id) throws IOException {
    return new WrittenVolume(id, storages.fingerprint(id).orElseThrow(() -> lost(id)));
  }

  /**
   * Fails unless it is found under its name, or else under the other.
   *
   * @param renamed the name that it may have been given since
   */
  public void require(Storages storages, VolumeId renamed) throws IOException {
    Optional<String> found = storages.fingerprint(id);
    if (found.isEmpty() && !renamed.equals(id)) {
      found = storages.fingerprint(renamed);
    }
    if (!found.equals(Optional.of(fingerprint))) {
      throw lost(id);
    }
  }

  /**
   * As {@link #require}, while a migrating guest is paused and its QEMU has the volume open. Only a
   * file can be removed then, and the lookup of a device would add to the downtime.
   */
  public void requireWhileOpen(Storages storages) throws IOException {
    if (storages.definition(id.storage()).isDirectory()) {
      require(storages, id);
    }
  }

  /** Whether its name is another volume's by now. */
  public boolean isReplaced(Storages storages) throws IOException {
    return storages.fingerprint(id).filter(found -> !found.equals(fingerprint)).isPresent();
  }

  private static IOException lost(VolumeId id) {
    return new ExplainedIOException(
        Message.of(
            "volume.lost-while-written",
            "'{volume}' was removed or replaced while it was being written: check what else changes its storage, and try again",
            id));
  }
}
