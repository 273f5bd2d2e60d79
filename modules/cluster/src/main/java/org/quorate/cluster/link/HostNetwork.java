package org.quorate.cluster.link;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.Socket;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.quorate.corosync.conf.LinkAddress;
import org.quorate.model.NodeName;

/** This host's addresses, and whom they reach. */
public interface HostNetwork {
  HostNetwork OF_THIS_HOST = new Real();

  /** Without the loopback's and those of one link only. */
  List<InterfaceAddress> addresses() throws IOException;

  /** The addresses to which the host's name leads. */
  List<String> named(NodeName host);

  /** Whether a host answers at the address when it is asked from one of this host's. */
  boolean reaches(LinkAddress from, String address);

  /** The kernel's answers. */
  final class Real implements HostNetwork {
    private static final Duration LIMIT = Duration.ofSeconds(2);

    /** Any port will do, for a refusal is an answer too; this one is open on every node. */
    private final int port;

    Real() {
      this(8006);
    }

    Real(int port) {
      this.port = port;
    }

    @Override
    public List<InterfaceAddress> addresses() throws SocketException {
      return NetworkInterface.networkInterfaces()
          .flatMap(network -> network.getInterfaceAddresses().stream())
          .filter(
              own ->
                  !own.getAddress().isLoopbackAddress() && !own.getAddress().isLinkLocalAddress())
          .map(
              own ->
                  new InterfaceAddress(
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
        return connects(own, other)
            || other.isReachable(
                NetworkInterface.getByInetAddress(own), 0, (int) LIMIT.toMillis() / 2);
      } catch (IOException unknown) {
        return false;
      }
    }

    private boolean connects(InetAddress own, InetAddress other) {
      try (Socket socket = new Socket()) {
        socket.bind(new InetSocketAddress(own, 0));
        socket.connect(new InetSocketAddress(other, port), (int) LIMIT.toMillis());
        return true;
      } catch (ConnectException refused) {
        return String.valueOf(refused.getMessage()).contains("refused");
      } catch (IOException silent) {
        return false;
      }
    }
  }
}
