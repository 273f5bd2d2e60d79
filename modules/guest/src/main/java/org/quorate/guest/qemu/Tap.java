package org.quorate.guest.qemu;

import java.util.OptionalInt;
import org.quorate.guest.config.MacAddress;
import org.quorate.guest.config.Net;
import org.quorate.model.VmId;

/**
 * The host's end of a guest's network cable.
 *
 * @param name {@code tap100i0}
 * @param bridge what it is plugged into
 * @param address the host end's own MAC
 * @param mtu always its bridge's: a bridge takes the smallest of its ports for itself, and with it
 *     larger packets from everybody else; empty when the bridge is not there
 * @param tag the virtual network that the guest is in without knowing; empty for the bridge's own
 * @param trunks the virtual networks that the guest may tag itself, {@code 2;10-20}; empty for all
 * @param queues whether several processors work on it
 * @param bytesPerSecond at most so many in each direction; 0 for any number
 */
public record Tap(
    String name,
    String bridge,
    MacAddress address,
    OptionalInt mtu,
    boolean linkDown,
    OptionalInt tag,
    String trunks,
    boolean queues,
    long bytesPerSecond) {
  /** The interface's name; 15 characters at most, Linux's limit, for every VM id and card. */
  public static String name(VmId vmid, int index) {
    return "tap" + vmid + "i" + index;
  }

  public static Tap of(VmId vmid, Net net, String bridge, MacAddress mac, OptionalInt mtu) {
    return new Tap(
        name(vmid, net.index()),
        bridge,
        mac.hostEnd(),
        mtu,
        net.linkDown(),
        net.tag(),
        net.trunks(),
        net.model().equals("virtio") && net.queues().orElse(0) > 1,
        net.bytesPerSecond());
  }
}
