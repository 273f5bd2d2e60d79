package org.quorate.guest.migration;

import java.util.Optional;

/**
 * What both ends of a stream must agree on.
 *
 * @param network the CIDR of the network to use; empty for the cluster's
 * @param compressed whether the memory is compressed on its way
 * @param encrypted whether it is, and both ends show who they are
 * @param postCopy whether the guest may run before all of it has come
 * @param multifd whether the source offers several connections; the target answers whether they are
 *     used
 */
public record StreamOptions(
    Optional<String> network,
    boolean compressed,
    boolean encrypted,
    boolean postCopy,
    boolean multifd) {
  /** Through the cluster's network, as it is. */
  public static final StreamOptions USUAL = new StreamOptions(Optional.empty(), false, true, false);

  /** Without an offer of several connections. */
  public StreamOptions(
      Optional<String> network, boolean compressed, boolean encrypted, boolean postCopy) {
    this(network, compressed, encrypted, postCopy, false);
  }

  /**
   * The same with or without that offer. Post-copy cannot use several connections, and compression
   * has its own.
   */
  public StreamOptions offeringMultifd(boolean offer) {
    return new StreamOptions(
        network, compressed, encrypted, postCopy, offer && !compressed && !postCopy);
  }
}
