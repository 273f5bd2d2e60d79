package org.quorate.cluster.acme.config;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An account without its key.
 *
 * @param account what the CA last reported
 * @param location the account's URL
 * @param tos the URL of the accepted terms of service
 */
public record AcmeAccountRow(
    AcmeAccountDetails account, String directory, String location, @Nullable String tos) {
  /** See RFC 8555, section 7.1.2. */
  public record AcmeAccountDetails(
      @Nullable String status,
      List<String> contact,
      @JsonProperty("createdAt") @Nullable String createdAt) {}
}
