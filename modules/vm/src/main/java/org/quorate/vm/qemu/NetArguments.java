package org.quorate.vm.qemu;

import java.util.List;
import java.util.Optional;
import org.quorate.guest.config.MacAddress;
import org.quorate.guest.config.Net;
import org.quorate.guest.network.Tap;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.VmId;

/** A NIC {@code netN}, its backend of the same name, and the host's tap interface. */
final class NetArguments {
  private static final int NET_SLOT = 0x12;
  private static final int NET_FIXED = 6;

  /** The default MTU of a guest's NIC. */
  private static final int USUAL_MTU = 1500;

  /** The smallest MTU that a Linux guest accepts from its NIC. */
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
   * @param vhost whether virtio NICs use vhost-net
   * @param arriving the MTUs that the NICs of an incoming guest already have
   * @param taps receives the interfaces to create
   * @param warnings receives the options without effect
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
        net.mac()
            .orElseThrow(() ->
                new InvalidInput(
                    Message.of(
                        "option.net.no-mac",
                        "{key} has no MAC address: set the option again",
                        key)));
    Optional<String> bridge = net.bridge();
    int queues = queues(net);
    if (bridge.isPresent()) {
      taps.add(Tap.of(vmid, net, bridge.get(), mac, host.bridges()));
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

  /** Multiple queues let several vCPUs process the NIC's packets. */
  private int queues(Net net) {
    int queues = net.queues().orElse(0);
    boolean possible = net.model().equals("virtio") && net.bridge().isPresent();
    if (queues > 1 && !possible) {
      warnings.add(
          QemuCommand.key(net)
              + ": 'queues' has no effect: it requires a virtio device on a bridge");
    }
    return possible ? queues : 0;
  }

  /** The MTU advertised to the guest, which only virtio NICs support. */
  private String told(Net net) {
    if (arriving.isPresent()) {
      Integer before = arriving.get().mtus().get(QemuCommand.key(net));
      return before == null ? "" : ",host_mtu=" + before;
    }
    int bridge = net.bridge().map(host.bridges()::get).orElse(USUAL_MTU);
    int wanted = net.mtu().orElse(1);
    if (wanted != 1 && !net.model().equals("virtio")) {
      warnings.add(QemuCommand.key(net) + ": 'mtu' has no effect: it requires a virtio device");
    } else if (wanted != 1 && wanted < MTU_MIN) {
      throw new InvalidInput(
          Message.of(
              "option.net.mtu",
              "{key}: mtu {mtu} is below {min}: use 1 to inherit the bridge's MTU",
              QemuCommand.key(net),
              wanted,
              MTU_MIN));
    } else if (wanted > bridge) {
      warnings.add(
          QemuCommand.key(net) + ": mtu " + wanted + " exceeds the bridge's MTU: using " + bridge);
    }
    int mtu = wanted == 1 ? bridge : Math.min(wanted, bridge);
    return mtu == USUAL_MTU || !net.model().equals("virtio") ? "" : ",host_mtu=" + mtu;
  }
}
