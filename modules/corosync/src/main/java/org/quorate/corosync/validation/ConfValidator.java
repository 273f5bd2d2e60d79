package org.quorate.corosync.validation;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.quorate.model.Message;

/** Decides whether Corosync can start with a corosync.conf on this host. */
@FunctionalInterface
public interface ConfValidator {
  /** For files that no Corosync reads. */
  ConfValidator NONE = _ -> Optional.empty();

  /**
   * Returns the reason why the file is invalid; empty if it is valid. The verdict depends on the
   * host's name, its resolver and Corosync's key, so it can change.
   *
   * @throws IOException if there is no verdict
   */
  Optional<Message> error(byte[] conf) throws IOException;

  /** The installed Corosync, which runs for every call. */
  static ConfValidator installed() {
    return new CorosyncValidator(List.of("corosync"), CorosyncValidator.LIMIT);
  }

  /** For periodic callers: repeats recent verdicts instead of running Corosync again. */
  default ConfValidator cached(LongSupplier nanos) {
    return new CachedVerdicts(this, nanos);
  }
}
