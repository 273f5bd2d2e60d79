package org.quorate.health.datastore;

import java.io.IOException;
import java.util.Optional;
import org.quorate.datastore.BackupFailure;
import org.quorate.datastore.Verification;
import org.quorate.model.Message;
import org.quorate.model.Progress;
import org.quorate.model.io.ExplainedIOException;

/** Turns a verification's result into the end of its task. */
final class VerificationVerdict {
  private VerificationVerdict() {}

  /**
   * Returns the error that reports damage, and warns if only checksums were compared.
   *
   * @throws IOException if a backup could not be read, so that nothing is known about it
   */
  static Optional<Message> of(Verification.Result result, Progress log) throws IOException {
    if (!result.unreadable().isEmpty()) {
      BackupFailure first = result.unreadable().getFirst();
      throw new ExplainedIOException(
          Message.of(
              "maintenance.not-verified",
              "{count} {count|backup|backups} could not be verified; '{backup}': {reason}",
              result.unreadable().size(),
              first.backup(),
              first.reason()));
    }
    if (result.checksumsOnly() > 0) {
      log.warn(
          "backups of which only the checksums were verified, because the storage lacks their key: "
              + result.checksumsOnly());
    }
    return result.damaged().stream()
        .findFirst()
        .map(first ->
            Message.of(
                "maintenance.damaged",
                "{count} {count|backup is|backups are} damaged; '{backup}': {reason}",
                result.damaged().size(),
                first.backup(),
                first.reason()));
  }
}
