package org.quorate.firewall.simulate;

import static org.quorate.firewall.simulate.StepResult.accept;
import static org.quorate.firewall.simulate.StepResult.drop;

import java.util.Optional;
import org.quorate.firewall.rules.Action;
import org.quorate.firewall.rules.Address;
import org.quorate.firewall.rules.Direction;
import org.quorate.firewall.rules.Family;
import org.quorate.firewall.rules.HostFilter;
import org.quorate.firewall.rules.Policy;
import org.quorate.firewall.rules.RequiredTraffic;
import org.quorate.firewall.rules.Service;
import org.quorate.model.Message;

/** One packet in one direction of a host's filter. */
record HostSteps(
    PacketEnd.Host host, HostFilter filter, Direction direction, Packet packet, boolean group) {
  static StepResult evaluate(PacketEnd.Host host, Direction direction, Frame frame) {
    if (host.rules().host().isEmpty() || !(frame.payload() instanceof Packet packet)) {
      return accept(FilterStep.UNFILTERED);
    }
    HostSteps steps =
        new HostSteps(host, host.rules().host().get(), direction, packet, frame.group());
    StepResult result = direction == Direction.FORWARD ? steps.routed() : steps.local();
    boolean silent =
        frame.group()
            || (packet.protocol() == Service.TCP
                && packet.header() instanceof Packet.Ports ports
                && (ports.tcpFlags() & Packet.SYN) == 0);
    return silent ? result.unanswered() : result;
  }

  private StepResult local() {
    if (host.device().equals("lo")) {
      return accept(FilterStep.LOOPBACK);
    }
    return required()
        .or(this::connectionState)
        .or(this::blacklist)
        .or(this::protections)
        .or(this::discovery)
        .or(this::rules)
        .orElseGet(this::afterRules);
  }

  private StepResult routed() {
    return filter
        .forward()
        .map(policy ->
            required()
                .or(this::connectionState)
                .or(this::blacklist)
                .or(this::rules)
                .orElseGet(() -> StepResult.of(policy)))
        .orElseGet(() -> accept(FilterStep.UNFILTERED));
  }

  private Address peer() {
    return direction == Direction.IN ? packet.source() : packet.destination();
  }

  private Optional<StepResult> required() {
    return host.rules().required().stream()
        .filter(direction == Direction.FORWARD ? this::isRelayedFor : this::isNeededBy)
        .findFirst()
        .map(traffic -> accept(FilterStep.REQUIRED).because(Message.verbatim(traffic.purpose())));
  }

  private boolean isNeededBy(RequiredTraffic traffic) {
    if (KnownTraffic.isAddressResolution(packet)
        && traffic.peers().included().stream().anyMatch(range -> range.family() == Family.IPV6)) {
      return true;
    }
    return Matching.contains(traffic.peers(), peer())
        && (traffic.direction() == direction
            ? Matching.matches(traffic.service(), packet)
            : isTcpReplyTo(traffic.service()));
  }

  private boolean isRelayedFor(RequiredTraffic traffic) {
    return traffic.direction() == Direction.IN
        && ((Matching.matches(traffic.service(), packet)
                && connects(traffic, packet.source(), packet.destination()))
            || (isTcpReplyTo(traffic.service())
                && connects(traffic, packet.destination(), packet.source())));
  }

  /** Whether the host serves the client, and itself needs the same service of the server. */
  private boolean connects(RequiredTraffic served, Address client, Address server) {
    return Matching.contains(served.peers(), client)
        && host.rules().required().stream()
            .filter(used -> used.direction() == Direction.OUT)
            .filter(used -> used.purpose().equals(served.purpose()))
            .filter(used -> used.service().equals(served.service()))
            .anyMatch(used -> Matching.contains(used.peers(), server));
  }

  private boolean isTcpReplyTo(Service service) {
    return packet.protocol() == Service.TCP
        && packet.header() instanceof Packet.Ports(int from, int to, int flags)
        && (flags & (Packet.SYN | Packet.ACK)) != Packet.SYN
        && Matching.matches(
            service,
            Packet.withPorts(packet.destination(), packet.source(), Service.TCP, to, from));
  }

  private Optional<StepResult> connectionState() {
    return switch (packet.state()) {
      case NEW -> Optional.empty();
      case INVALID ->
          filter.tracking().allowInvalid()
              ? Optional.empty()
              : Optional.of(drop(FilterStep.INVALID));
      case ESTABLISHED, RELATED -> Optional.of(accept(FilterStep.ESTABLISHED));
    };
  }

  private Optional<StepResult> blacklist() {
    return direction != Direction.OUT
            && Matching.contains(host.rules().blacklist(), packet.source())
        ? Optional.of(drop(FilterStep.BLACKLIST))
        : Optional.empty();
  }

  private Optional<StepResult> protections() {
    if (direction != Direction.IN) {
      return Optional.empty();
    }
    if (filter.protections().smurfs().isPresent()
        && (Matching.isGroup(packet.source()) || host.broadcasts().contains(packet.source()))) {
      return Optional.of(drop(FilterStep.SMURFS));
    }
    return filter.protections().tcpFlags().isPresent() && KnownTraffic.hasIllegalTcpFlags(packet)
        ? Optional.of(drop(FilterStep.TCP_FLAGS))
        : Optional.empty();
  }

  private Optional<StepResult> discovery() {
    if (KnownTraffic.isIgmp(packet)) {
      return Optional.of(accept(FilterStep.IGMP));
    }
    return filter.ndp() && KnownTraffic.isNdp(packet)
        ? Optional.of(accept(FilterStep.NDP))
        : Optional.empty();
  }

  private Optional<StepResult> rules() {
    return Matching.firstRule(filter.rules(), direction, host.device(), packet).map(StepResult::of);
  }

  private StepResult afterRules() {
    boolean incoming = direction == Direction.IN;
    if (KnownTraffic.isManagement(packet)
        && Matching.contains(incoming ? filter.management() : filter.localNetwork(), peer())) {
      return accept(FilterStep.MANAGEMENT);
    }
    boolean multicast =
        incoming && packet.protocol() == Service.UDP && Matching.isMulticast(packet.destination());
    if ((multicast || KnownTraffic.isCorosync(packet))
        && Matching.contains(filter.localNetwork(), peer())) {
      return accept(FilterStep.LOCAL_NETWORK);
    }
    if (KnownTraffic.isIcmpError(packet)) {
      return accept(FilterStep.ICMP_ERROR);
    }
    Policy policy = incoming ? filter.in() : filter.out();
    boolean noise = group || KnownTraffic.hasNoisyPorts(packet);
    return noise && policy.action() != Action.ACCEPT
        ? drop(FilterStep.NOISE)
        : StepResult.of(policy);
  }
}
