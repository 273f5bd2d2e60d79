package org.quorate.cluster.link;

import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.quorate.corosync.conf.CorosyncConf;
import org.quorate.corosync.conf.LinkAddress;
import org.quorate.model.NodeName;
import org.quorate.model.kernel.InterfaceStack;

/**
 * An address of a node that a Corosync link uses or could use. Nodes publish it as JSON.
 *
 * @param devices the interfaces and bonds that carry its traffic; empty if they are unknown
 * @param links the numbers of the links that use it
 */
public record LinkInterface(InterfaceAddress address, Set<String> devices, Set<Integer> links) {
  private static final Pattern GUEST_PORT = Pattern.compile("(tap|veth|fwpr|vnet).*");

  public LinkInterface {
    devices = Set.copyOf(devices);
    links = Set.copyOf(links);
  }

  /** Reads this host's, without those on bridges that connect only guests. */
  public static List<LinkInterface> ofThisHost(CorosyncConf conf, NodeName self)
      throws IOException {
    Map<InterfaceAddress, Set<String>> devices = new LinkedHashMap<>();
    for (InterfaceAddress address : HostNetwork.OF_THIS_HOST.addresses()) {
      NetworkInterface holder =
          NetworkInterface.getByInetAddress(InetAddress.ofLiteral(address.text()));
      devices.put(
          address,
          holder == null ? Set.of() : devicesBelow(Path.of("/sys/class/net"), holder.getName()));
    }
    return of(conf, self, devices);
  }

  static List<LinkInterface> of(
      CorosyncConf conf, NodeName self, Map<InterfaceAddress, Set<String>> devicesByAddress)
      throws IOException {
    Map<Integer, LinkAddress> links =
        conf.node(self)
            .orElseThrow(() -> new IOException(self + " is not listed in corosync.conf"))
            .links();
    List<LinkInterface> found = new ArrayList<>();
    for (var entry : devicesByAddress.entrySet()) {
      InterfaceAddress address = entry.getKey();
      InetAddress own = InetAddress.ofLiteral(address.text());
      Set<Integer> using = new TreeSet<>();
      for (Map.Entry<Integer, LinkAddress> link : links.entrySet()) {
        if (List.of(InetAddress.getAllByName(link.getValue().value())).contains(own)) {
          using.add(link.getKey());
        }
      }
      Set<String> devices = entry.getValue();
      // Only knet has more than one link.
      if (!using.isEmpty() || (!devices.isEmpty() && conf.transport().equals("knet"))) {
        found.add(new LinkInterface(address, devices, using));
      }
    }
    return found;
  }

  /** Follows VLANs and bridges down to interfaces and bonds. The kernel allows no cycles. */
  static Set<String> devicesBelow(Path interfaces, String name) {
    Path device = interfaces.resolve(name);
    if (Files.exists(device.resolve("bonding"))) {
      return Set.of(name);
    }
    boolean stacked = Files.exists(device.resolve("bridge"));
    Set<String> devices = new TreeSet<>();
    for (String lower : InterfaceStack.below(device)) {
      stacked = true;
      if (!GUEST_PORT.matcher(lower).matches()) {
        devices.addAll(devicesBelow(interfaces, lower));
      }
    }
    return stacked || InterfaceStack.isTunnel(device) ? devices : Set.of(name);
  }
}
