package org.quorate.fencing.barrier;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;

/** Outgoing TCP packets that may carry writes. Addresses are in the form of {@link #literal}. */
sealed interface Traffic {
  /** The ports of SSH, the QDevice and the API. Corosync does not use TCP. */
  List<Integer> CLUSTER_PORTS = List.of(22, 5403, 8006);

  /** Stands for every address. */
  String ANYWHERE = "*";

  /** Whose sockets are meant. Each includes those before it. */
  enum Sender {
    /** Sockets without a file: those of the kernel's Ceph and SMB clients, and closed ones. */
    KERNEL,
    ROOT,
    ANY
  }

  /** One connection. */
  record Flow(String source, int sourcePort, String address, int port) implements Traffic {
    static Flow of(InetSocketAddress local, InetSocketAddress peer) {
      return new Flow(
          literal(local.getAddress()), local.getPort(), literal(peer.getAddress()), peer.getPort());
    }

    @Override
    public String line() {
      return "FLOW " + source + " " + sourcePort + " " + address + " " + port;
    }
  }

  /** All present and future connections to a range of ports, except {@link #CLUSTER_PORTS}. */
  record Ports(Sender sender, String address, int first, int last) implements Traffic {
    /** OSDs and metadata servers: Ceph's {@code ms_bind_port_min} to {@code ms_bind_port_max}. */
    static Ports ofCeph(Sender sender) {
      return new Ports(sender, ANYWHERE, 6800, 7568);
    }

    static Ports of(String address, int port) throws IOException {
      if (CLUSTER_PORTS.contains(port)) {
        throw new IOException("the storage uses port " + port + ", which the cluster needs");
      }
      return new Ports(Sender.ANY, address, port, port);
    }

    boolean includes(int port) {
      return first <= port && port <= last;
    }

    boolean includes(Flow flow) {
      return includes(flow.port())
          && (address.equals(ANYWHERE) || address.equals(flow.address()))
          && !CLUSTER_PORTS.contains(flow.port())
          && !CLUSTER_PORTS.contains(flow.sourcePort());
    }

    @Override
    public String line() {
      return sender + " " + address + " " + first + " " + last;
    }
  }

  /** The stored form. */
  String line();

  /** The reverse of {@link #line}. */
  static Traffic parse(String line) throws IOException {
    String[] words = line.split(" ", -1);
    try {
      int port = Integer.parseInt(words[2]);
      return words[0].equals("FLOW")
          ? new Flow(words[1], port, words[3], Integer.parseInt(words[4]))
          : new Ports(Sender.valueOf(words[0]), words[1], port, Integer.parseInt(words[3]));
    } catch (IllegalArgumentException | IndexOutOfBoundsException damaged) {
      throw new IOException("a record of the storage barrier is damaged: '" + line + "'", damaged);
    }
  }

  /** An address as it is in a packet: without a scope, and IPv4 not mapped to IPv6. */
  static String literal(String address) {
    return InetAddress.ofLiteral(address.replaceAll("%.*|[\\[\\]]", "")).getHostAddress();
  }

  private static String literal(InetAddress address) {
    return literal(address.getHostAddress());
  }
}
