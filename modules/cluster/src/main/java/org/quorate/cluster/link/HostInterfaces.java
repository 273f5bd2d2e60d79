package org.quorate.cluster.link;

import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.quorate.ha.loss.NodeInterfaces;
import org.quorate.model.io.ReadLimit;
import org.quorate.model.net.Cidr;

/** Reads what forecasts need to know about this host's interfaces. */
public final class HostInterfaces {
  /**
   * Keeps the status value small on a host that runs a routing protocol; the widest routes are
   * kept.
   */
  private static final int ROUTES_MAX = 64;

  /** proc_net(5): interface, destination, five other columns, mask. */
  private static final Pattern ROUTE =
      Pattern.compile("(\\S+)\\s+(\\p{XDigit}{8})(?:\\s+\\S+){5}\\s+(\\p{XDigit}{8})\\s.*");

  private HostInterfaces() {}

  /** Reads them, given the addresses that Corosync's links use. */
  public static NodeInterfaces read(List<LinkInterface> links) throws IOException {
    Map<String, List<Cidr>> addresses = new HashMap<>();
    for (Cidr address : HostNetwork.OF_THIS_HOST.addresses()) {
      NetworkInterface holder =
          NetworkInterface.getByInetAddress(InetAddress.ofLiteral(address.text()));
      if (holder != null) {
        // An alias such as eth0:1 is no interface of its own.
        addresses
            .computeIfAbsent(holder.getName().replaceFirst(":.*", ""), _ -> new ArrayList<>())
            .add(address);
      }
    }
    return of(
        Path.of("/sys/class/net"),
        addresses,
        new String(ReadLimit.DEFAULT.readBytes(Path.of("/proc/net/route")), StandardCharsets.UTF_8),
        links);
  }

  static NodeInterfaces of(
      Path sysfs, Map<String, List<Cidr>> addresses, String routes, List<LinkInterface> links) {
    Set<String> names = new TreeSet<>(addresses.keySet());
    names.addAll(List.of(Objects.requireNonNullElse(sysfs.toFile().list(), new String[0])));
    List<NodeInterfaces.Interface> found = new ArrayList<>();
    for (String name : names) {
      boolean bridge =
          !name.startsWith("fwbr") && Files.exists(sysfs.resolve(name).resolve("bridge"));
      List<Cidr> own = addresses.getOrDefault(name, List.of());
      if (bridge || !own.isEmpty()) {
        found.add(
            new NodeInterfaces.Interface(
                name,
                bridge,
                LinkInterface.devicesBelow(sysfs, name),
                own,
                routes(routes, name),
                links.stream()
                    .filter(one -> own.contains(one.address()))
                    .flatMap(one -> one.links().stream())
                    .collect(Collectors.toSet())));
      }
    }
    return new NodeInterfaces(found);
  }

  private static List<Cidr> routes(String table, String name) {
    return table
        .lines()
        .map(ROUTE::matcher)
        .filter(route -> route.matches() && route.group(1).equals(name))
        .map(route ->
            new Cidr(
                dotted(route.group(2)),
                Integer.bitCount(Integer.parseUnsignedInt(route.group(3), 16))))
        .sorted(Comparator.comparingInt(Cidr::prefix))
        .limit(ROUTES_MAX)
        .toList();
  }

  private static String dotted(String hex) {
    ByteBuffer bytes =
        ByteBuffer.allocate(4)
            .order(ByteOrder.nativeOrder())
            .putInt(Integer.parseUnsignedInt(hex, 16));
    return IntStream.range(0, 4)
        .mapToObj(i -> Integer.toString(Byte.toUnsignedInt(bytes.get(i))))
        .collect(Collectors.joining("."));
  }
}
