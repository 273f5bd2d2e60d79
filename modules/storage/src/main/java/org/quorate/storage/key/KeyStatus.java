package org.quorate.storage.key;

import java.util.Optional;
import org.quorate.model.Message;

/**
 * The state of a datastore's key.
 *
 * @param exported when it was last exported or imported, in seconds since 1970
 * @param reason why backups are refused
 */
public record KeyStatus(
    State state, Optional<String> fingerprint, Optional<Long> exported, Optional<Message> reason) {
  public enum State {
    /** The storage is not encrypted. */
    NONE,
    UNEXPORTED,
    READY,
    MISSING,
    /** The key file is invalid, or has another key. */
    DAMAGED
  }
}
