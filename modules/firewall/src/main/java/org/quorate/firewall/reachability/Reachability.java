package org.quorate.firewall.reachability;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import org.quorate.firewall.config.FileProblem;
import org.quorate.firewall.config.FirewallPath;
import org.quorate.firewall.config.RuleResolver;
import org.quorate.firewall.overview.FirewallOverview;
import org.quorate.firewall.rules.Address;
import org.quorate.firewall.rules.Family;
import org.quorate.firewall.simulate.Decision;
import org.quorate.firewall.simulate.FilterStep;
import org.quorate.firewall.simulate.FirewallSimulator;
import org.quorate.firewall.simulate.Frame;
import org.quorate.firewall.simulate.Packet;
import org.quorate.firewall.simulate.PacketEnd;
import org.quorate.firewall.simulate.PacketVerdict;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Refused;

/** Simulates a connection between named endpoints. */
public record Reachability(FirewallOverview cluster) {
  /**
   * The way of a packet.
   *
   * @param via a node that routes it
   */
  public record Route(EndpointName from, Optional<EndpointName> via, EndpointName to) {
    public Route {
      if (via.filter(router -> !(router instanceof EndpointName.Host)).isPresent()) {
        throw Refused.parameter(
            "via",
            Message.of("firewall.simulate.router", "only a node can route: use host or host/NODE"));
      }
    }

    /** From the parameters of the REST API. */
    public static Route of(Map<String, String> parameters, NodeName local) {
      Function<String, Optional<EndpointName>> given =
          name ->
              Optional.ofNullable(parameters.get(name))
                  .filter(text -> !text.isBlank())
                  .map(text -> EndpointName.parse(name, text, local));
      return new Route(
          given.apply("from").orElse(new EndpointName.Outside(Optional.empty())),
          given.apply("via"),
          given.apply("to").orElse(new EndpointName.Host(local)));
    }

    /** In the packet's order. */
    public List<EndpointName> endpoints() {
      return via.map(router -> List.of(from, router, to)).orElse(List.of(from, to));
    }
  }

  /**
   * Evaluates the rules that the files give, whether the nodes apply them or not.
   *
   * @param mayAudit which files below /etc/pve the answer may quote
   */
  public FirewallSimulation simulate(Route route, PacketQuery query, Predicate<String> mayAudit)
      throws IOException {
    List<Location> way = new ArrayList<>();
    for (EndpointName name : route.endpoints()) {
      way.add(Location.of(name, cluster));
    }
    Set<Message> notes = new LinkedHashSet<>();
    for (Location location : way) {
      notes.addAll(deviations(location));
    }
    Packet packet = packet(way.getFirst(), way.getLast(), query, notes);
    PacketVerdict verdict = verdict(route, way, packet);
    List<FirewallSimulation.FirewallSimulationStep> steps = new ArrayList<>();
    for (Decision decision : verdict.decisions()) {
      Location at =
          switch (decision.direction()) {
            case OUT -> way.getFirst();
            case FORWARD -> way.get(1);
            case IN -> way.getLast();
          };
      steps.add(FirewallSimulation.FirewallSimulationStep.of(at, decision, mayAudit));
      if (decision.step() == FilterStep.UNFILTERED
          && decision.filter() instanceof PacketEnd.Guest) {
        notes.add(
            Message.of(
                "firewall.simulate.switches",
                "{endpoint} is filtered only if the firewall is enabled in the cluster and for the"
                    + " guest, and the device has firewall=1 and a bridge",
                at.label()));
      }
    }
    Optional<Packet.Ports> ports =
        packet.header() instanceof Packet.Ports given ? Optional.of(given) : Optional.empty();
    return new FirewallSimulation(
        FirewallSimulation.Outcome.of(verdict.action()),
        packet.source().toString(),
        packet.destination().toString(),
        query.protocol(),
        ports.map(Packet.Ports::source),
        ports.map(Packet.Ports::destination),
        steps,
        List.copyOf(notes));
  }

  private static Packet packet(Location from, Location to, PacketQuery query, Set<Message> notes) {
    Family family =
        query.family().orElse(from.hasOnlyIpv6() || to.hasOnlyIpv6() ? Family.IPV6 : Family.IPV4);
    Optional<Address> target =
        query
            .dest()
            .or(() ->
                to.address(
                    family, query.source().or(() -> from.address(family, Optional.empty()))));
    return query.between(
        query
            .source()
            .or(() -> from.address(family, target))
            .orElseGet(() -> assume(from, "source", example(family, 1), notes)),
        target.orElseGet(() -> assume(to, "dest", example(family, 2), notes)));
  }

  /** From the networks for documentation (RFC 5737, RFC 3849), which rules rarely name. */
  private static Address example(Family family, int host) {
    return Address.parse((family == Family.IPV4 ? "203.0.113." : "2001:db8:ffff::") + host)
        .orElseThrow();
  }

  private static Address assume(
      Location location, String parameter, Address address, Set<Message> notes) {
    notes.add(
        Message.of(
            "firewall.simulate.assumed",
            "the address of {endpoint} is unknown, so {address} is assumed: set '{parameter}' for"
                + " rules that name addresses",
            location.label(),
            address,
            parameter));
    return address;
  }

  private static PacketVerdict verdict(Route route, List<Location> way, Packet packet) {
    Address source = packet.source();
    Address target = packet.destination();
    return FirewallSimulator.simulate(
        filter(way.getFirst(), source, route.to(), target),
        route.via().map(_ -> (PacketEnd.Host) filter(way.get(1), target, route.from(), source)),
        filter(way.getLast(), target, route.from(), source),
        Frame.of(packet));
  }

  private static PacketEnd filter(
      Location at, Address own, EndpointName peer, Address peerAddress) {
    Optional<String> named =
        peer instanceof EndpointName.Outside outside ? outside.device() : Optional.empty();
    return at.filter().apply(named.orElseGet(() -> at.device(own, peerAddress)));
  }

  /** Why the endpoint's traffic is not filtered as its files say. */
  private List<Message> deviations(Location location) throws IOException {
    List<Message> notes = new ArrayList<>();
    location.node().flatMap(this::inactivity).ifPresent(notes::add);
    if (location.file().isPresent()) {
      RuleResolver resolver = cluster.store().resolver();
      for (FirewallPath path : List.of(FirewallPath.CLUSTER, location.file().get())) {
        if (resolver.check(cluster.store().read(path)).stream().anyMatch(FileProblem::isError)) {
          notes.add(
              Message.of(
                  "firewall.simulate.invalid-file",
                  "{file} is invalid: the last valid rules are used, if there are any",
                  path));
        }
      }
    }
    return notes;
  }

  private Optional<Message> inactivity(NodeName node) {
    return switch (cluster.node(node).state()) {
      case RUNNING -> Optional.empty();
      case DISABLED ->
          Optional.of(
              Message.of(
                  "firewall.simulate.disabled",
                  "no rules are in effect: the cluster's firewall is disabled"));
      case STOPPED ->
          Optional.of(
              Message.of(
                  "firewall.simulate.stopped",
                  "these rules are not in effect on {node} until 'pve-firewall start' is run there",
                  node));
      case WAITING ->
          Optional.of(
              Message.of(
                  "firewall.simulate.waiting",
                  "these rules are not in effect until 'pve-firewall enforce' is run"));
      case FAILED, UNKNOWN ->
          Optional.of(
              Message.of(
                  "firewall.simulate.unconfirmed",
                  "these rules may not be in effect on {node}: see 'pve-firewall status' there",
                  node));
    };
  }
}
