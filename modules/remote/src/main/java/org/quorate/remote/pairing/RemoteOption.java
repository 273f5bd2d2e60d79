package org.quorate.remote.pairing;

import java.util.function.Consumer;

/**
 * An option of a remote's section that administrators set.
 *
 * @param description one sentence for the help, with the default
 * @param check throws {@link InvalidInput} for a value that is not valid
 */
public record RemoteOption(String key, Half half, String description, Consumer<String> check) {
  /** Which command besides {@code quorate remote set} takes the option. */
  public enum Half {
    /** {@code quorate remote add}: it concerns what this cluster sends. */
    SENDING,
    /** {@code quorate remote token}: it concerns what this cluster receives. */
    RECEIVING,
    BOTH
  }
}
