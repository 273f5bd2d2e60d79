package org.quorate.firewall.differential;

import java.util.stream.Stream;
import org.quorate.firewall.rules.Action;
import org.quorate.firewall.simulate.Frame;
import org.quorate.firewall.simulate.Packet;
import org.quorate.firewall.simulate.PacketVerdict;

/**
 * One frame, with the simulator's verdict.
 *
 * @param command sends it in replay.py
 */
record Probe(Route route, Frame frame, PacketVerdict verdict, String command) {
  boolean agreesWith(Action kernel) {
    return kernel == verdict.action()
        || (kernel == Action.DROP && verdict.action() == Action.REJECT && !canBeAnswered());
  }

  /** An answer needs a route back, and a connection by which it passes the filters. */
  private boolean canBeAnswered() {
    return frame.payload() instanceof Packet packet
        && Tracking.opensConnection(packet)
        && !packet.source().equals(Network.BROADCAST)
        && !packet.source().toString().startsWith("fe80:");
  }

  /** Such as "Guest IN RULE DROP", for each filter. */
  Stream<String> steps() {
    return verdict.decisions().stream()
        .map(decision ->
            "%s %s %s %s"
                .formatted(
                    decision.filter().getClass().getSimpleName(),
                    decision.direction(),
                    decision.step(),
                    decision.action()));
  }

  @Override
  public String toString() {
    return "%s %s, %s %s"
        .formatted(
            steps().toList(),
            route,
            frame,
            verdict.decisions().stream().flatMap(decision -> decision.origin().stream()).toList());
  }
}
