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
import java.util.stream.Stream;
import org.quorate.corosync.conf.CorosyncConf;
import org.quorate.corosync.conf.LinkAddress;
import org.quorate.linux.kernel.InterfaceStack;
import org.quorate.linux.kernel.Sysfs;
import org.quorate.model.NodeName;
import org.quorate.model.net.Cidr;

/**
 * An address of a node that a Corosync link uses or could use. Nodes publish it as JSON.
 *
 * @param devices the interfaces and bonds that carry its traffic; empty if they are unknown
 * @param links the numbers of the links that use it
 * @param speedMbit of the slowest physical interface below it; 0 if that is unknown
 */
public record LinkInterface(Cidr address, Set<String> devices, Set<Integer> links, int speedMbit) {
  private static final Path INTERFACES = Path.of("/sys/class/net");

  private static final Pattern GUEST_PORT = Pattern.compile("(tap|veth|fwpr|vnet).*");

  public LinkInterface {
    devices = Set.copyOf(devices);
    links = Set.copyOf(links);
  }

  /** One of unknown speed. */
  public LinkInterface(Cidr address, Set<String> devices, Set<Integer> links) {
    this(address, devices, links, 0);
  }

  /** Reads this host's, without those on bridges that connect only guests. */
  public static List<LinkInterface> ofThisHost(CorosyncConf conf, NodeName self)
      throws IOException {
    Map<Cidr, Set<String>> devices = new LinkedHashMap<>();
    for (Cidr address : HostNetwork.OF_THIS_HOST.addresses()) {
      NetworkInterface holder =
          NetworkInterface.getByInetAddress(InetAddress.ofLiteral(address.text()));
      devices.put(address, holder == null ? Set.of() : devicesBelow(INTERFACES, holder.getName()));
    }
    return of(conf, self, devices).stream()
        .map(one ->
            new LinkInterface(
                one.address, one.devices, one.links, slowestMbit(INTERFACES, one.devices)))
        .toList();
  }

  /** A bond reports the sum of its ports, but a connection uses only one of them. */
  static int slowestMbit(Path interfaces, Set<String> devices) {
    return devices.stream()
        .flatMap(name -> {
          String ports = Sysfs.read(interfaces.resolve(name), "bonding/slaves");
          return Stream.of((ports.isEmpty() ? name : ports).split(" "));
        })
        .map(name -> Sysfs.read(interfaces.resolve(name), "speed"))
        .filter(speed -> speed.matches("[1-9][0-9]{0,6}"))
        .mapToInt(Integer::parseInt)
        .min()
        .orElse(0);
  }

  static List<LinkInterface> of(
      CorosyncConf conf, NodeName self, Map<Cidr, Set<String>> devicesByAddress)
      throws IOException {
    Map<Integer, LinkAddress> links =
        conf.node(self)
            .orElseThrow(() -> new IOException(self + " is not listed in corosync.conf"))
            .links();
    List<LinkInterface> found = new ArrayList<>();
    for (var entry : devicesByAddress.entrySet()) {
      Cidr address = entry.getKey();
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
