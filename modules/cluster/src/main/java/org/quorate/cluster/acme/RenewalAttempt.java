package org.quorate.cluster.acme;

import java.time.Instant;
import org.jspecify.annotations.Nullable;
import org.quorate.model.Message;

/**
 * The installation of a certificate, or the last attempt to renew it. Stored as JSON in /etc/pve.
 *
 * @param time seconds since 1970
 * @param failures in a row
 */
record RenewalAttempt(String fingerprint, long time, int failures, @Nullable Message error) {
  RenewalAttempt startedAt(Instant now) {
    return new RenewalAttempt(fingerprint, now.getEpochSecond(), failures, error);
  }

  RenewalAttempt failedAt(Instant now, Message cause) {
    return new RenewalAttempt(fingerprint, now.getEpochSecond(), failures + 1, cause);
  }
}
