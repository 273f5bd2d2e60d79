package org.quorate.firewall.node;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.quorate.firewall.config.FirewallPath;
import org.quorate.firewall.rules.GuestInterface;
import org.quorate.model.GuestType;
import org.quorate.model.Message;
import org.quorate.model.VmId;
import org.quorate.model.io.ReadLimit;

/**
 * Finds the devices of running guests that bypass their rules, because only a Linux bridge filters.
 * A start refuses them, but the rules may have been enabled later, or a script may move a port.
 *
 * @param interfaces normally {@code /sys/class/net}
 */
record UnfilteredPorts(Path interfaces, FirewallCluster cluster) {
  /** One problem for each guest. */
  List<FirewallProblem> of(Round.Intent intent) {
    SortedMap<VmId, List<Message>> found = new TreeMap<>();
    intent
        .guests()
        .forEach((vmid, guest) -> {
          for (int index : guest.unbridged()) {
            if (guest.local()
                && guest.choice().enabled()
                && isConnected(guest.type(), vmid, index)) {
              found.computeIfAbsent(vmid, _ -> new ArrayList<>()).add(noBridge(vmid, index));
            }
          }
        });
    for (NodePlan.Guest guest : intent.plan().guests().values()) {
      for (GuestInterface port : guest.ports()) {
        otherMaster(port.port())
            .ifPresent(master ->
                found
                    .computeIfAbsent(guest.vmid(), _ -> new ArrayList<>())
                    .add(notABridge(guest.vmid(), port, master)));
      }
    }
    return found.entrySet().stream()
        .map(guest ->
            new FirewallProblem(
                FirewallProblem.Kind.UNFILTERED,
                FirewallPath.guest(guest.getKey()).path(),
                0,
                Message.joined("; ", guest.getValue())))
        .toList();
  }

  /**
   * Without a bridge, a VM has user networking. A container's port is down, unless a script has set
   * it up.
   */
  private boolean isConnected(GuestType type, VmId vmid, int index) {
    if (type == GuestType.VM) {
      return cluster.runs(vmid);
    }
    try {
      Path state = interfaces.resolve("veth" + vmid + "i" + index).resolve("operstate");
      return ReadLimit.DEFAULT.readString(state).strip().equals("up");
    } catch (IOException stopped) {
      return false;
    }
  }

  /** What the port is attached to, unless that is a Linux bridge. */
  private Optional<String> otherMaster(String port) {
    Path device = interfaces.resolve(port);
    if (Files.exists(device.resolve("brport")) || !Files.exists(device.resolve("master"))) {
      return Optional.empty();
    }
    try {
      Path master = device.resolve("master").toRealPath();
      // The port may have joined a bridge just now.
      return Files.exists(master.resolve("bridge"))
          ? Optional.empty()
          : Optional.of(String.valueOf(master.getFileName()));
    } catch (IOException detached) {
      return Optional.empty();
    }
  }

  private static Message noBridge(VmId vmid, int index) {
    return Message.of(
        "firewall.node.no-bridge",
        "{key} of guest {vmid} is not filtered, because it has no bridge: connect it to a Linux"
            + " bridge, or set firewall=0",
        "net" + index,
        vmid);
  }

  private static Message notABridge(VmId vmid, GuestInterface port, String master) {
    return Message.of(
        "firewall.node.not-a-bridge",
        "{key} of guest {vmid} is not filtered, because {port} is attached to '{master}': connect"
            + " it to a Linux bridge, or set firewall=0",
        "net" + port.index(),
        vmid,
        port.port(),
        master);
  }
}
