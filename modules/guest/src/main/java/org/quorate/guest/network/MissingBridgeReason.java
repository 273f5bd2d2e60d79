package org.quorate.guest.network;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.quorate.model.Message;
import org.quorate.model.io.ReadLimit;

/**
 * Explains why a guest cannot use a configured bridge.
 *
 * @param root the host's {@code /}
 * @param etcPve normally {@code /etc/pve}
 */
record MissingBridgeReason(Path root, Path etcPve) {
  /** For a name that is no Linux bridge on this node. */
  Message of(String bridge) {
    Path interfaces = root.resolve("sys/class/net");
    boolean exists = Files.exists(interfaces.resolve(bridge));
    String name = Pattern.quote(bridge);
    String stanza = "(?m)^\\s*iface\\s+" + name + "(\\s.*)?\\R((?!\\s*iface\\s).*\\R)*+";
    if (isOvs(stanza)) {
      return Message.of(
          "bridge.ovs",
          "bridge '{bridge}' is an Open vSwitch bridge, which is not supported: replace it with a Linux bridge",
          bridge);
    }
    if (exists) {
      boolean ovs = Files.exists(interfaces.resolve("ovs-system"));
      return Message.of(
          "bridge.not-linux",
          "interface '{bridge}' is not a Linux bridge{ovs}: connect the VM to a Linux bridge",
          bridge,
          ovs ? Message.of("bridge.not-linux.ovs", ", and Open vSwitch is not supported") : "");
    }
    if (Pattern.compile("(?m)^vnet:\\s*" + name + "\\s*$")
        .matcher(text(etcPve.resolve("sdn/vnets.cfg")))
        .find()) {
      return Message.of(
          "bridge.vnet",
          "bridge '{bridge}' does not exist on this node: it is an SDN vnet, and Quorate does not create those. Define a Linux bridge of that name in /etc/network/interfaces",
          bridge);
    }
    return Message.of("bridge.absent", "bridge '{bridge}' does not exist on this node", bridge);
  }

  private boolean isOvs(String stanza) {
    Matcher found =
        Pattern.compile(stanza).matcher(text(root.resolve("etc/network/interfaces")) + "\n");
    return found.find()
        && Pattern.compile("(?m)^\\s*ovs[_-]type\\s+OVSBridge").matcher(found.group()).find();
  }

  /** Only the wording depends on it, so a file that cannot be read counts as empty. */
  private static String text(Path file) {
    try {
      return ReadLimit.DEFAULT.readString(file);
    } catch (IOException unreadable) {
      return "";
    }
  }
}
