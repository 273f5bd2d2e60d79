package org.quorate.cluster.acme;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.quorate.model.Message;

/**
 * Whether and when a node's certificate is renewed. Times are seconds since 1970.
 *
 * @param failures of the automatic renewal, in a row
 * @param error why the last of them failed, or why the options are invalid
 */
public record AcmeStatus(
    State state,
    String account,
    List<String> domains,
    @Nullable Long notafter,
    @Nullable Long nextRenewal,
    int failures,
    @Nullable Message error) {
  /** Only a managed certificate is renewed. */
  public enum State {
    /** The node has no domains. */
    UNCONFIGURED,
    NOT_ORDERED,
    /** Quorate did not order the installed certificate. */
    CUSTOM,
    MANAGED
  }
}
