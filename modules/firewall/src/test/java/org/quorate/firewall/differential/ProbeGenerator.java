package org.quorate.firewall.differential;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.quorate.firewall.rules.Action;
import org.quorate.firewall.rules.Address;
import org.quorate.firewall.rules.Family;
import org.quorate.firewall.rules.NodeRules;
import org.quorate.firewall.simulate.Frame;
import org.quorate.firewall.simulate.Packet;
import org.quorate.firewall.simulate.PacketVerdict;
import org.quorate.firewall.simulate.Payload;

/** Generates the traffic for one rule set: first packets, repetitions, replies and errors. */
final class ProbeGenerator {
  private static final int PROBES = 200;
  private static final byte[] NO_QUOTE = {};

  private final Dice dice;
  private final NodeRules rules;
  private final List<Probe> probes = new ArrayList<>();
  private final Set<List<String>> connections = new HashSet<>();

  private ProbeGenerator(Dice dice, NodeRules rules) {
    this.dice = dice;
    this.rules = rules;
  }

  static List<Probe> generate(Dice dice, NodeRules rules, boolean vlanAware) {
    ProbeGenerator generator = new ProbeGenerator(dice, rules);
    while (generator.probes.size() < PROBES) {
      generator.exchange(Route.random(dice, vlanAware));
    }
    return generator.probes;
  }

  private void exchange(Route route) {
    if (route.isBridged() && dice.percent(15)) {
      send(route, withoutIp(route), mac(route, 5), dice.percent(50), NO_QUOTE);
      return;
    }
    Packet packet =
        new PacketGenerator(dice, rules, route, dice.of(List.of(Family.values()))).next();
    boolean toItself = packet.source().equals(packet.destination());
    if ((toItself && route.from() != route.to()) || !connections.add(Tracking.connection(packet))) {
      return;
    }
    boolean group = Frame.of(packet).group() || packet.destination().equals(Network.BROADCAST);
    String mac = mac(route, 5);
    boolean accepted = send(route, packet, mac, group, NO_QUOTE);
    if (dice.percent(10)) {
      accepted |= send(route, packet, mac, group, NO_QUOTE);
    }
    // With another guest's MAC address, the request may be in another zone than its reply.
    if (!group && !toItself && mac.equals(route.from().mac()) && hasReply(route, packet)) {
      answer(route, packet, accepted);
    }
  }

  private static boolean hasReply(Route route, Packet packet) {
    boolean untracked =
        !route.isBridged()
            && packet.header() instanceof Packet.Ports(int from, int to, _)
            && (from == FileGenerator.COROSYNC_PORT || to == FileGenerator.COROSYNC_PORT);
    return Tracking.opensConnection(packet)
        && !untracked
        && packet.protocol() != Wire.SCTP
        && !packet.source().equals(Network.BROADCAST);
  }

  private void answer(Route route, Packet request, boolean accepted) {
    // The host's IP stack records a connection before the filter of the receiving guest sees it.
    boolean recordedEarly =
        (route.routed() || route.from() == Station.HOST) && route.to().vmid != 0;
    if (accepted ? dice.percent(30) : recordedEarly || dice.percent(75)) {
      return;
    }
    boolean error = dice.percent(25);
    Packet answer = error ? Tracking.error(request) : Tracking.reply(request);
    send(
        route.back(),
        accepted ? answer : Tracking.withoutConnection(answer),
        route.to().mac(),
        false,
        error ? Wire.ip(request, false, NO_QUOTE, 0) : NO_QUOTE);
  }

  private Payload withoutIp(Route route) {
    if (dice.percent(30)) {
      // RARP, IPX, MPLS, PPPoE
      return new Payload.Other(dice.number(0x8035, 0x8137, 0x8847, 0x8864));
    }
    Address sender =
        dice.percent(15)
            ? Network.address("0.0.0.0")
            : new PacketGenerator(dice, rules, route, Family.IPV4).claimedAddress();
    return new Payload.Arp(mac(route, 20), sender);
  }

  private String mac(Route route, int percentWrong) {
    return dice.percent(percentWrong)
        ? dice.of(List.of(Station.VM.mac(), Station.VM_SECOND.mac(), "02:00:00:00:01:03"))
        : route.from().mac();
  }

  /** Returns whether it should arrive. */
  private boolean send(Route route, Payload payload, String mac, boolean group, byte[] quote) {
    Frame frame = new Frame(payload, Optional.of(mac), route.vlans().size(), group);
    long token =
        0x7e57_0000_0000_0000L + ((long) probes.size() << 32) + dice.below(Integer.MAX_VALUE);
    byte[] body =
        switch (payload) {
          case Packet packet -> Wire.ip(packet, dice.percent(10), quote, token);
          case Payload.Arp arp -> Wire.arp(arp, token);
          case Payload.Other _ ->
              Wire.pppoe(
                  Wire.ip(
                      new PacketGenerator(dice, rules, route, dice.of(List.of(Family.values())))
                          .next(),
                      false,
                      NO_QUOTE,
                      token));
        };
    String command =
        route.from() == Station.HOST && payload instanceof Packet packet
            ? "packet %s %s %s %s"
                .formatted(
                    route.deviceTo(route.to()),
                    group ? packet.destination() : route.to().address(packet.family()),
                    route.to().device,
                    HexFormat.of().formatHex(body))
            : "frame %s %s %s"
                .formatted(
                    route.from().device,
                    route.to().device,
                    HexFormat.of().formatHex(Wire.ethernet(route, frame, dice.percent(50), body)));
    PacketVerdict verdict = route.simulate(rules, frame);
    probes.add(new Probe(route, frame, verdict, command));
    return verdict.action() == Action.ACCEPT;
  }
}
