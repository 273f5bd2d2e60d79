package org.quorate.cluster.link;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.quorate.corosync.conf.LinkAddress;
import org.quorate.model.NodeName;
import org.quorate.model.io.TcpProbe;
import org.quorate.model.net.Cidr;

/** This host's addresses, and the reachability of other hosts from them. */
public interface HostNetwork {
  HostNetwork OF_THIS_HOST = new Real();

  /** The addresses, without loopback and link-local ones. */
  List<Cidr> addresses() throws IOException;

  /** The addresses that the host's name resolves to. */
  List<String> named(NodeName host);

  /** Whether a host responds at the address to a connection from one of this host's addresses. */
  boolean reaches(LinkAddress from, String address);

  /** The implementation that queries the kernel. */
  final class Real implements HostNetwork {
    private static final Duration LIMIT = Duration.ofSeconds(2);

    /**
     * Any port works, since a refused connection is a response too; this one is open on every node.
     */
    private final int port;

    Real() {
      this(8006);
    }

    Real(int port) {
      this.port = port;
    }

    @Override
    public List<Cidr> addresses() throws SocketException {
      return NetworkInterface.networkInterfaces()
          .flatMap(network -> network.getInterfaceAddresses().stream())
          .filter(own ->
              !own.getAddress().isLoopbackAddress() && !own.getAddress().isLinkLocalAddress())
          .map(own ->
              new Cidr(
                  own.getAddress().getHostAddress().replaceFirst("%.*", ""),
                  own.getNetworkPrefixLength()))
          .toList();
    }

    @Override
    public List<String> named(NodeName host) {
      try {
        return Arrays.stream(InetAddress.getAllByName(host.value()))
            .map(InetAddress::getHostAddress)
            .toList();
      } catch (UnknownHostException unknown) {
        return List.of();
      }
    }

    @Override
    public boolean reaches(LinkAddress from, String address) {
      try {
        InetAddress own = InetAddress.getByName(from.value());
        InetAddress other = InetAddress.getByName(address);
        return TcpProbe.between(own, new InetSocketAddress(other, port), LIMIT).hostAnswered()
            || other.isReachable(
                NetworkInterface.getByInetAddress(own), 0, (int) LIMIT.toMillis() / 2);
      } catch (IOException unknown) {
        return false;
      }
    }
  }
}
