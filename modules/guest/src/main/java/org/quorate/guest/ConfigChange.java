package org.quorate.guest;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.quorate.model.Message;
import org.quorate.model.Refused;

/**
 * A change of a guest's configuration.
 *
 * @param set new values, as the administrator wrote them
 * @param delete options to remove
 * @param revert pending changes to discard
 * @param digest the expected digest of the configuration; empty to skip the check
 * @param ignoreLock proceed although the configuration is locked
 * @param force free a deleted disk instead of keeping it as unused
 */
public record ConfigChange(
    Map<String, String> set,
    List<String> delete,
    List<String> revert,
    Optional<String> digest,
    boolean ignoreLock,
    boolean force) {
  public ConfigChange {
    set = Map.copyOf(set);
    delete = List.copyOf(delete);
    revert = List.copyOf(revert);
  }

  /** Refuses a configuration that has changed since the caller read it. */
  public static void requireDigest(GuestConfig config, Optional<String> digest) {
    if (digest.filter(seen -> !seen.equals(config.digest())).isPresent()) {
      throw new Refused(
          Message.of(
              "file.modified",
              "detected modified configuration - file changed by other user? Try again."));
    }
  }

  /** A change that only sets values. */
  public static ConfigChange set(Map<String, String> values) {
    return new ConfigChange(values, List.of(), List.of(), Optional.empty(), false, false);
  }

  /** A change that only removes options. */
  public static ConfigChange delete(String... keys) {
    return new ConfigChange(Map.of(), List.of(keys), List.of(), Optional.empty(), false, false);
  }
}
