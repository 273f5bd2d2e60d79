package org.quorate.guest.qemu;

import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.quorate.guest.config.MacAddress;
import org.quorate.guest.config.Net;
import org.quorate.model.InvalidInput;
import org.quorate.model.VmId;

/** A network card {@code netN}, the cable of that name, and the host's end of it. */
final class NetArguments {
  private static final int NET_SLOT = 0x12;
  private static final int NET_FIXED = 6;

  /** What a guest's card has without being told. */
  private static final int USUAL_MTU = 1500;

  /** Less than this no Linux guest takes from its card. */
  private static final int MTU_MIN = 68;

  private final VmId vmid;
  private final CommandLine line;
  private final Host host;
  private final boolean vhost;
  private final Optional<RunningHardware> arriving;
  private final List<String> bootOrder;
  private final List<Tap> taps;
  private final List<String> warnings;

  /**
   * @param vhost whether the host's kernel moves the packets of virtio cards
   * @param arriving what the cards of a guest that arrives were told before
   * @param taps takes the interfaces to make
   * @param warnings takes what has no effect
   */
  NetArguments(
      VmId vmid,
      CommandLine line,
      Host host,
      boolean vhost,
      Optional<RunningHardware> arriving,
      List<String> bootOrder,
      List<Tap> taps,
      List<String> warnings) {
    this.vmid = vmid;
    this.line = line;
    this.host = host;
    this.vhost = vhost;
    this.arriving = arriving;
    this.bootOrder = bootOrder;
    this.taps = taps;
    this.warnings = warnings;
  }

  void add(Net net) {
    String key = QemuCommand.key(net);
    MacAddress mac =
        net.mac().orElseThrow(() -> new InvalidInput(key + " has no MAC address: set it anew"));
    Optional<String> bridge = net.bridge();
    int queues = queues(net);
    if (bridge.isPresent()) {
      Integer carries = host.bridges().get(bridge.get());
      OptionalInt mtu = carries == null ? OptionalInt.empty() : OptionalInt.of(carries);
      taps.add(Tap.of(vmid, net, bridge.get(), mac, mtu));
      line.add(
          "-netdev",
          "tap,id="
              + key
              + ",ifname="
              + Tap.name(vmid, net.index())
              + ",script=no,downscript=no"
              + (vhost && net.model().equals("virtio") ? ",vhost=on" : "")
              + (queues > 1 ? ",queues=" + queues : ""));
    } else {
      line.add("-netdev", "user,id=" + key);
    }
    String model = net.model().equals("virtio") ? "virtio-net-pci" : net.model();
    int place = bootOrder.indexOf(key);
    line.pci(
        model
            + ",mac="
            + mac
            + ",netdev="
            + key
            + ",id="
            + key
            + told(net)
            + (queues > 1 ? ",mq=on,vectors=" + (2 * queues + 2) : "")
            + (place < 0 ? "" : ",bootindex=" + (100 + place)),
        net.index() < NET_FIXED ? NET_SLOT + net.index() : -1);
  }

  /** More than one let several processors work on the card's packets. */
  private int queues(Net net) {
    int queues = net.queues().orElse(0);
    boolean possible = net.model().equals("virtio") && net.bridge().isPresent();
    if (queues > 1 && !possible) {
      warnings.add(
          QemuCommand.key(net) + ": 'queues' has no effect: only virtio on a bridge has them");
    }
    return possible ? queues : 0;
  }

  /** The packet size for the guest's end, which only virtio cards can be told. */
  private String told(Net net) {
    if (arriving.isPresent()) {
      Integer before = arriving.get().mtus().get(QemuCommand.key(net));
      return before == null ? "" : ",host_mtu=" + before;
    }
    int bridge = net.bridge().map(host.bridges()::get).orElse(USUAL_MTU);
    int wanted = net.mtu().orElse(1);
    if (wanted != 1 && !net.model().equals("virtio")) {
      warnings.add(QemuCommand.key(net) + ": 'mtu' has no effect: only a virtio card can be told");
    } else if (wanted != 1 && wanted < MTU_MIN) {
      throw new InvalidInput(
          QemuCommand.key(net)
              + ": mtu "
              + wanted
              + " is below "
              + MTU_MIN
              + ": use 1 for its bridge's");
    } else if (wanted > bridge) {
      warnings.add(
          QemuCommand.key(net)
              + ": mtu "
              + wanted
              + " is more than its bridge carries: the card is told "
              + bridge);
    }
    int mtu = wanted == 1 ? bridge : Math.min(wanted, bridge);
    return mtu == USUAL_MTU || !net.model().equals("virtio") ? "" : ",host_mtu=" + mtu;
  }
}
