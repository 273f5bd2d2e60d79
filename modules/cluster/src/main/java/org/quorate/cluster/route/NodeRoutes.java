package org.quorate.cluster.route;

import java.net.ConnectException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.quorate.cluster.link.LinkInterface;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Refused;
import org.quorate.model.net.Cidr;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Chooses the address at which another node is reached: its usual one if that answers, otherwise
 * the first {@link SharedNetwork} that does. The address is tested before anything is sent, so no
 * request is ever repeated, and none goes to a pooled connection whose network has long failed.
 */
public final class NodeRoutes {
  private static final Logger LOG = LoggerFactory.getLogger(NodeRoutes.class);

  /** After this long without a call, the usual address is tried first again. */
  private static final Duration FALLBACK_IDLE_MAX = Duration.ofSeconds(30);

  private static final Duration POLL = Duration.ofMillis(20);

  /** What is known about the nodes. */
  public interface Topology {
    /** The address of a cluster member; empty for any other node. */
    Optional<String> usualAddress(NodeName node);

    /** Empty if the node has published none, as with release 0.3.0. */
    List<LinkInterface> interfaces(NodeName node);

    /** The CIDR in datacenter.cfg. */
    Optional<String> migrationNetwork();
  }

  /**
   * @param valid how long an address that has answered is used without another test
   * @param headStart after which the other networks are tested too
   * @param preference how long a better address is awaited; Linux resends a lost SYN after 1 s
   * @param limit of all tests together, which is that of a single connection to a node
   */
  public record Timing(Duration valid, Duration headStart, Duration preference, Duration limit) {
    public static final Timing DEFAULT =
        new Timing(
            Duration.ofSeconds(1),
            Duration.ofMillis(250),
            Duration.ofMillis(1500),
            Duration.ofSeconds(5));
  }

  /**
   * @param fallback empty for the usual address
   * @param usual the last test of the usual address, which may still run
   */
  private record Choice(Optional<SharedNetwork> fallback, ConnectProbe usual, long atNs) {
    boolean isYoungerThan(Duration age) {
      return System.nanoTime() - atNs < age.toNanos();
    }
  }

  private record Attempt(SharedNetwork network, ConnectProbe probe) {}

  private final NodeName self;
  private final Topology topology;
  private final int port;
  private final Timing timing;

  /** The last choice for each node's API. */
  private final Map<NodeName, Choice> choices = new ConcurrentHashMap<>();

  /**
   * @param port of the nodes' API
   */
  public NodeRoutes(NodeName self, Topology topology, int port, Timing timing) {
    this.self = self;
    this.topology = topology;
    this.port = port;
    this.timing = timing;
  }

  /**
   * The network for an API call; empty for the usual address.
   *
   * @throws ConnectException if no address answers
   */
  public Optional<SharedNetwork> forCall(NodeName node)
      throws ConnectException, InterruptedException {
    Optional<String> usual = topology.usualAddress(node);
    if (usual.isEmpty()) {
      return Optional.empty();
    }
    Optional<Choice> last = Optional.ofNullable(choices.get(node));
    if (last.isPresent() && last.get().isYoungerThan(timing.valid())) {
      return last.get().fallback();
    }
    Optional<SharedNetwork> current =
        last.filter(one -> one.isYoungerThan(FALLBACK_IDLE_MAX) && !one.usual().hasAnswered())
            .flatMap(Choice::fallback);
    Choice choice = choose(node, usual.get(), current, Optional.empty());
    Optional<Choice> replaced = Optional.ofNullable(choices.put(node, choice));
    if (!replaced.flatMap(Choice::fallback).equals(choice.fallback())) {
      choice
          .fallback()
          .ifPresentOrElse(
              network ->
                  LOG.warn(
                      "node {} is unreachable at {}: using its address {}",
                      node,
                      usual.get(),
                      network.host()),
              () -> LOG.info("node {} is reachable at {} again", node, usual.get()));
    }
    return choice.fallback();
  }

  /** Whether the node refused the connection of the test that {@link #forCall} relies on. */
  public boolean isApiClosed(NodeName node) throws InterruptedException {
    try {
      return topology.usualAddress(node).isPresent()
          && forCall(node).isEmpty()
          && choices.get(node) instanceof Choice choice
          && choice.usual().wasRefused();
    } catch (ConnectException unreachable) {
      return false;
    }
  }

  /** The network for a guest's data; empty if the usual address answers, or none does. */
  Optional<SharedNetwork> forTransfer(NodeName node, String usual, Optional<Cidr> wanted)
      throws InterruptedException {
    try {
      return choose(node, usual, Optional.empty(), wanted).fallback();
    } catch (ConnectException reportedByTheNextCall) {
      return Optional.empty();
    }
  }

  /**
   * @param current is kept if it answers, so that only the first call waits for the usual address
   * @param wanted the network that the administrator chose for a transfer
   */
  private Choice choose(
      NodeName node, String host, Optional<SharedNetwork> current, Optional<Cidr> wanted)
      throws ConnectException, InterruptedException {
    long beganNs = System.nanoTime();
    ConnectProbe usual = probe(host, true);
    ConnectProbe first = current.map(network -> probe(network.host(), false)).orElse(usual);
    if (first.answersBy(beganNs + timing.headStart().toNanos())) {
      return new Choice(current, usual, System.nanoTime());
    }
    // quorate-clusterfs may stall when a node has just failed, which must not extend the limit.
    FutureTask<List<Attempt>> others = new FutureTask<>(() -> attempts(node, host, wanted));
    Thread.ofVirtual().name("networks-" + node).start(others);
    while (!usual.hasAnswered()) {
      long waitedNs = System.nanoTime() - beganNs;
      boolean pending = usual.mayAnswer() || !others.isDone();
      for (Attempt other :
          others.state() == Future.State.SUCCESS ? others.resultNow() : List.<Attempt>of()) {
        if (other.probe().hasAnswered()
            && (!pending || waitedNs >= timing.preference().toNanos())) {
          return new Choice(Optional.of(other.network()), usual, System.nanoTime());
        }
        pending |= other.probe().mayAnswer();
      }
      if (!pending
          || waitedNs >= timing.limit().toNanos()
          || topology.usualAddress(node).isEmpty()) {
        throw new ConnectException(usual.failure());
      }
      Thread.sleep(POLL);
    }
    return new Choice(Optional.empty(), usual, System.nanoTime());
  }

  private List<Attempt> attempts(NodeName node, String usual, Optional<Cidr> wanted) {
    return networks(node, wanted).stream()
        .filter(network -> !network.hostOnly().isInSameNetwork(usual))
        .map(network ->
            new Attempt(network, probe(network.host(), wanted.filter(network::isIn).isPresent())))
        .toList();
  }

  private ConnectProbe probe(String host, boolean refusalCounts) {
    return ConnectProbe.start(host, port, refusalCounts, timing.limit());
  }

  private List<SharedNetwork> networks(NodeName node, Optional<Cidr> wanted) {
    List<LinkInterface> other = topology.interfaces(node);
    return other.isEmpty()
        ? List.of()
        : SharedNetwork.between(
            topology.interfaces(self),
            other,
            Stream.concat(wanted.stream(), network(topology.migrationNetwork()).stream()).toList());
  }

  /**
   * Refuses if a node is silent at a port, which need not be open. A node that has published no
   * such address is not tested.
   *
   * @param cidr the network of its address; empty for the usual one
   */
  public void requireReachable(NodeName node, Optional<String> cidr, int dataPort)
      throws InterruptedException {
    List<String> published =
        topology.interfaces(node).stream().map(one -> one.address().text()).toList();
    Optional<String> host =
        cidr.isEmpty()
            ? topology.usualAddress(node).filter(_ -> !published.isEmpty())
            : network(cidr)
                .flatMap(in -> published.stream().filter(in::isInSameNetwork).findFirst());
    if (host.isPresent()) {
      ConnectProbe probe = ConnectProbe.start(host.get(), dataPort, true, timing.limit());
      if (!probe.answersBy(System.nanoTime() + timing.limit().toNanos())) {
        throw new Refused(
            Message.of(
                "cluster.route.unreachable",
                "node '{node}' is unreachable at {host}, port {port}: {cause}. Check the migration network and the firewall",
                node,
                host.get(),
                dataPort,
                probe.failure()));
      }
    }
  }

  Optional<String> usualAddress(NodeName node) {
    return topology.usualAddress(node);
  }

  /** An invalid setting, which a migration's target refuses, must not keep calls from a node. */
  static Optional<Cidr> network(Optional<String> cidr) {
    try {
      return cidr.map(Cidr::parse);
    } catch (InvalidInput invalid) {
      return Optional.empty();
    }
  }
}
