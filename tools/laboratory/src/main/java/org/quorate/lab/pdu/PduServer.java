package org.quorate.lab.pdu;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.util.Arrays;
import java.util.Optional;
import org.quorate.lab.network.Namespaces;
import org.quorate.lab.plan.LabNode;
import org.quorate.lab.plan.LabPlan;
import org.quorate.lab.plan.Pdu;
import org.quorate.lab.power.PowerSwitch;
import org.quorate.lab.report.Events;
import org.quorate.lab.report.LabFailure;

/** One PDU on the management network; its outlets control the nodes' power. */
public final class PduServer {
  private static final int SNMP_PORT = 161;

  /** One Ethernet frame. */
  private static final int DATAGRAM_MAX = 1500;

  private final Pdu pdu;
  private final ApcAgent agent;
  private final DatagramSocket socket;

  /** Opens its port. */
  public PduServer(Pdu pdu, LabPlan plan, PowerSwitch power) {
    this.pdu = pdu;
    this.agent =
        new ApcAgent(
            plan.size(),
            new ApcAgent.Outlets() {
              @Override
              public boolean isOn(int outlet) {
                return power.outletIsOn(pdu, new LabNode(outlet));
              }

              @Override
              public void set(int outlet, boolean on) {
                LabNode node = new LabNode(outlet);
                Events.say(
                    node.name() + ": outlet " + (on ? "on" : "off") + " at " + pdu.deviceName());
                power.setOutlet(pdu, node, on);
              }
            });
    this.socket =
        Namespaces.inside(
            LabPlan.BMC_NAMESPACE,
            () -> new DatagramSocket(new InetSocketAddress(pdu.address(), SNMP_PORT)));
  }

  /** Serves one request at a time; never returns. */
  public void run() throws IOException {
    while (true) {
      DatagramPacket packet = new DatagramPacket(new byte[DATAGRAM_MAX], DATAGRAM_MAX);
      socket.receive(packet);
      try {
        Optional<byte[]> answer = agent.answer(Arrays.copyOf(packet.getData(), packet.getLength()));
        if (answer.isPresent()) {
          packet.setData(answer.get());
          socket.send(packet);
        }
      } catch (IOException | LabFailure failed) {
        Events.say(pdu.deviceName() + " did not respond to a request: " + failed.getMessage());
      }
    }
  }
}
