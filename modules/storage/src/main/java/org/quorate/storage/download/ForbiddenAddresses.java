package org.quorate.storage.download;

import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.quorate.model.Message;

/**
 * The addresses from which downloads are forbidden: the node itself, link-local addresses and cloud
 * metadata services. A user with download privileges could otherwise read data that only the node
 * can reach.
 */
final class ForbiddenAddresses {
  /** Metadata services that are not link-local: Alibaba, Azure, Oracle, and Amazon over IPv6. */
  private static final List<String> METADATA =
      List.of("64.64.64.c8", "a8.3f.81.10", "c0.00.00.c0", "fd.00.0e.c2");

  /** IPv6 prefixes whose last or next four bytes are an IPv4 address (RFC 4291, 6052, 3056). */
  private static final String COMPATIBLE = "000000000000000000000000";

  private static final String NAT64 = "0064ff9b0000000000000000";
  private static final String SIX_TO_FOUR = "2002";

  private final Set<InetAddress> own;

  /**
   * @param own the addresses of the node's interfaces
   */
  ForbiddenAddresses(Set<InetAddress> own) {
    this.own = Set.copyOf(own);
  }

  /** Uses the current addresses of this node's interfaces. */
  static ForbiddenAddresses ofThisNode() throws SocketException {
    return new ForbiddenAddresses(
        NetworkInterface.networkInterfaces()
            .flatMap(NetworkInterface::inetAddresses)
            .collect(Collectors.toSet()));
  }

  /** Why an address is forbidden; empty if it is allowed. */
  Optional<Message> refusal(InetAddress address) {
    byte[] bytes = address.getAddress();
    boolean forbidden =
        own.contains(address)
            || address.isLoopbackAddress()
            || address.isAnyLocalAddress()
            || address.isLinkLocalAddress()
            || address.isMulticastAddress()
            || bytes.length == 4 && (bytes[0] == 0 || bytes[0] == (byte) 0xff)
            || METADATA.contains(HexFormat.ofDelimiter(".").formatHex(bytes, 0, 4));
    return forbidden || embedded(bytes).flatMap(this::refusal).isPresent()
        ? Optional.of(
            Message.of(
                "download.forbidden-address",
                "'{address}' is a local, link-local or cloud metadata address: downloads from it are not allowed",
                address.getHostAddress()))
        : Optional.empty();
  }

  /** The IPv4 address embedded in an IPv6 address. */
  private static Optional<InetAddress> embedded(byte[] bytes) {
    String text = HexFormat.of().formatHex(bytes);
    int at;
    if (bytes.length == 4) {
      return Optional.empty();
    } else if (text.startsWith(COMPATIBLE) || text.startsWith(NAT64)) {
      at = 12;
    } else if (text.startsWith(SIX_TO_FOUR)) {
      at = 2;
    } else {
      return Optional.empty();
    }
    try {
      return Optional.of(InetAddress.getByAddress(Arrays.copyOfRange(bytes, at, at + 4)));
    } catch (UnknownHostException impossible) {
      throw new IllegalStateException(impossible);
    }
  }
}
