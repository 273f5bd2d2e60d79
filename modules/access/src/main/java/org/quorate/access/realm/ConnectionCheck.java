package org.quorate.access.realm;

import java.io.IOException;
import java.util.Optional;
import org.quorate.model.config.Section;

/** Tries to reach the server of a realm. */
@FunctionalInterface
public interface ConnectionCheck {
  /**
   * Connects and binds.
   *
   * @param password that of {@code bind_dn}; empty for the stored one
   * @throws IOException when the server does not answer or refuses
   */
  void checkConnection(Section realm, Optional<String> password) throws IOException;
}
