package org.quorate.migration.nodes;

import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.util.Optional;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Quoted;
import org.quorate.model.Refused;
import org.quorate.model.net.Cidr;

/** The network that an administrator has chosen for migration or replication. */
public final class TransferNetworks {
  private TransferNetworks() {}

  /**
   * @throws InvalidInput unless it is in CIDR notation
   */
  public static Cidr parse(String text) {
    return Cidr.of(text).orElseThrow(() -> refused(text));
  }

  private static InvalidInput refused(String text) {
    return new InvalidInput(
        Message.of(
            "migration.invalid-network",
            "'{value}' is not a valid network: use CIDR notation, such as 10.0.0.0/24",
            Quoted.of(text)));
  }

  /** This node's address in the requested network, or else the address of its host name. */
  public static String localAddress(NodeName node, ClusterPeers cluster, Optional<String> network)
      throws IOException {
    if (network.isEmpty()) {
      return cluster
          .address(node)
          .orElseThrow(() ->
              new Refused(
                  Message.of(
                      "migration.own-address-unknown",
                      "cannot determine this node's cluster address")));
    }
    Cidr wanted = parse(network.get());
    return NetworkInterface.networkInterfaces()
        .flatMap(NetworkInterface::inetAddresses)
        .filter(wanted::contains)
        .map(InetAddress::getHostAddress)
        .map(text -> text.replaceFirst("%.*", ""))
        .findFirst()
        .orElseThrow(() ->
            new Refused(
                Message.of(
                    "migration.not-in-network",
                    "node '{node}' has no address in the migration network '{network}'",
                    node,
                    wanted)));
  }
}
