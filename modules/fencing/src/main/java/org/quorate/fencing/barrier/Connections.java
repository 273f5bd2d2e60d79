package org.quorate.fencing.barrier;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.quorate.fencing.barrier.Traffic.Flow;
import org.quorate.fencing.barrier.Traffic.Ports;
import org.quorate.fencing.barrier.Traffic.Sender;

/** What the host's TCP connections need when the rules change. */
final class Connections {
  /** A working interface empties its queue within milliseconds. */
  private static final Duration QUEUE_LIMIT = Duration.ofSeconds(1);

  /** The kernel limits the size of a socket filter. */
  private static final int FLOWS_PER_FILTER = 256;

  /** Ceph's monitors, iSCSI and NFS. QEMU's NBD client, for one, does not reconnect. */
  private static final Set<Integer> RECONNECTING =
      Set.of(3300, 6789, StorageClients.ISCSI_PORT, StorageClients.NFS_PORT);

  private static final Pattern ADDRESSES =
      Pattern.compile("^\\S+ +\\d+ +\\d+ +(\\S+):(\\d+) +(\\S+):(\\d+)");

  /** The socket's {@code wmem_alloc}; see ss(8). */
  private static final Pattern QUEUED = Pattern.compile("skmem:\\([^)]*,t[1-9]");

  private static final Pattern CLOSED = Pattern.compile("^(FIN-WAIT-1|CLOSING|LAST-ACK) .* ino:0 ");
  private static final Pattern BACKED_OFF = Pattern.compile("timer:\\((on|persist),[^,]*,[1-9]");
  private static final Pattern ACKNOWLEDGED = Pattern.compile(" bytes_acked:(\\d{1,18})");

  /**
   * @param ofRoot also true for the kernel's sockets, which ss does not tell apart
   * @param queued whether a packet of it is between TCP and the wire
   * @param backedOff whether its last retransmission or probe is unanswered
   * @param closed whether its owner has closed it, and the kernel is still sending
   * @param acknowledgedBytes by its peer, since it was opened
   */
  private record Connection(
      Flow flow,
      boolean ofRoot,
      boolean queued,
      boolean backedOff,
      boolean closed,
      long acknowledgedBytes) {
    boolean mayBeIn(Set<Traffic> traffic) {
      return traffic.contains(flow)
          || traffic.stream().anyMatch(one -> one instanceof Ports ports && mayBeIn(ports));
    }

    boolean mayBeIn(Ports ports) {
      return ports.includes(flow) && (ofRoot || ports.sender() == Sender.ANY);
    }
  }

  /** Counts what peers have acknowledged. One listing serves all guests that ask together. */
  static final class Acknowledgements {
    private static final Duration VALID = Duration.ofMillis(200);

    /** Replaced when it is no longer valid. */
    private List<Connection> listed = List.of();

    private long validUntilNanos = System.nanoTime();

    synchronized long of(Set<Traffic> traffic) throws IOException, InterruptedException {
      if (System.nanoTime() - validUntilNanos >= 0) {
        listed = list();
        validUntilNanos = System.nanoTime() + VALID.toNanos();
      }
      return listed.stream()
          .filter(one -> one.mayBeIn(traffic))
          .mapToLong(Connection::acknowledgedBytes)
          .sum();
    }
  }

  private Connections() {}

  /**
   * Returns once no packet that has passed the output hook before the rules is still on this host:
   * in a neighbour's queue, a queueing discipline or a transmit ring.
   */
  static void awaitEmptyQueues(Set<Traffic> blocked) throws IOException, InterruptedException {

    Set<Flow> waiting = queued(blocked);
    long deadline = System.nanoTime() + QUEUE_LIMIT.toNanos();
    while (!waiting.isEmpty()) {
      if (System.nanoTime() - deadline > 0) {
        throw new IOException(
            "packets to "
                + waiting.iterator().next().address()
                + " are still queued at a network interface");
      }
      Thread.sleep(NetworkTools.POLL);
      waiting.retainAll(queued(blocked));
    }
  }

  private static Set<Flow> queued(Set<Traffic> blocked) throws IOException, InterruptedException {
    // Also discards packets of closed sockets. It fails if new entries keep appearing.
    var unused = NetworkTools.run("ip", "neighbour", "flush", "nud", "incomplete");
    return list().stream()
        .filter(one -> one.queued() && one.mayBeIn(blocked))
        .map(Connection::flow)
        .collect(Collectors.toCollection(HashSet::new));
  }

  /**
   * Aborts the connections whose clients then reconnect and repeat their requests. TCP's back-off
   * would delay them for up to two minutes.
   */
  static void restart(Set<Traffic> opened) throws IOException, InterruptedException {
    List<Ports> ranges =
        opened.stream().filter(Ports.class::isInstance).map(Ports.class::cast).toList();
    var unused =
        abort(one ->
            opened.contains(one.flow())
                ? reconnects(one.flow())
                : ranges.stream().anyMatch(ports -> isStalled(one, ports)));
  }

  /**
   * Discards the unsent data of closed sockets. A client that has given up on a write leaves it
   * there, and the kernel would still deliver it.
   */
  static void discardClosed(Set<Traffic> blocked) throws IOException, InterruptedException {
    Set<Flow> closed = abort(one -> one.closed() && one.mayBeIn(blocked));
    // ss skips a socket that the kernel cannot close, and still succeeds.
    if (!closed.isEmpty()
        && list().stream().anyMatch(one -> one.closed() && closed.contains(one.flow()))) {
      throw new IOException(
          "a closed connection still has data: the kernel may lack CONFIG_INET_DIAG_DESTROY");
    }
  }

  private static Set<Flow> abort(Predicate<Connection> which)
      throws IOException, InterruptedException {
    Set<Flow> flows =
        list().stream().filter(which).map(Connection::flow).collect(Collectors.toSet());
    List<String> filters =
        flows.stream()
            .map(flow ->
                "( src [%s]:%s and dst [%s]:%s )"
                    .formatted(flow.source(), flow.sourcePort(), flow.address(), flow.port()))
            .toList();
    for (int from = 0; from < filters.size(); from += FLOWS_PER_FILTER) {
      List<String> part = filters.subList(from, Math.min(filters.size(), from + FLOWS_PER_FILTER));
      var unused =
          NetworkTools.output(
              List.of("ss", "--kill", "--tcp", "--numeric", "--filter=-"),
              String.join(" or\n", part) + "\n");
    }
    return flows;
  }

  private static boolean reconnects(Flow flow) {
    return RECONNECTING.contains(flow.port()) || Ports.ofCeph(Sender.ANY).includes(flow.port());
  }

  /**
   * A connection that was certainly blocked may wait for the server's back-off, which does not show
   * here. Of the others, only those are touched that are known to reconnect and do not work.
   */
  private static boolean isStalled(Connection connection, Ports ports) {
    return connection.mayBeIn(ports)
        && (ports.sender() != Sender.KERNEL
            || (connection.backedOff() && ports.address().equals(Traffic.ANYWHERE)));
  }

  private static List<Connection> list() throws IOException, InterruptedException {
    List<String> argv =
        List.of(
            "ss",
            "--tcp",
            "--numeric",
            "--no-header",
            "--oneline",
            "--extended",
            "--memory",
            "--info");
    List<Connection> connections = new ArrayList<>();
    for (String line : NetworkTools.output(argv, "").lines().toList()) {
      Matcher ends = ADDRESSES.matcher(line);
      if (ends.find()) {
        Flow flow =
            new Flow(
                Traffic.literal(ends.group(1)),
                Integer.parseInt(ends.group(2)),
                Traffic.literal(ends.group(3)),
                Integer.parseInt(ends.group(4)));
        Matcher acknowledged = ACKNOWLEDGED.matcher(line);
        connections.add(
            new Connection(
                flow,
                !line.contains(" uid:"),
                QUEUED.matcher(line).find(),
                BACKED_OFF.matcher(line).find(),
                CLOSED.matcher(line).find(),
                acknowledged.find() ? Long.parseLong(acknowledged.group(1)) : 0));
      }
    }
    return connections;
  }
}
