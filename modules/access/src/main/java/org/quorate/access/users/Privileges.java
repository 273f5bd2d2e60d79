package org.quorate.access.users;

import java.io.IOException;
import java.util.Optional;
import org.quorate.model.UserId;
import org.quorate.model.VmId;

/** What was given to users; the method table checks permissions against it. */
@FunctionalInterface
public interface Privileges {
  /** Nobody but root@pam holds any. */
  Privileges ROOT_ONLY = user -> Optional.of((path, privilege) -> false);

  /**
   * What a user or token holds now; empty when it must not even come in: it is unknown, disabled or
   * has expired. Nobody asks for root@pam, who may everything.
   */
  Optional<Held> of(UserId user);

  /** What one user holds. */
  @FunctionalInterface
  interface Held {
    boolean has(String path, String privilege);

    /**
     * When this guest was created in a pool, in seconds since 1970. Privileges on the guest do not
     * cover older backups. Empty for other guests.
     */
    default Optional<Long> claimed(VmId vmid) throws IOException {
      return Optional.empty();
    }
  }
}
