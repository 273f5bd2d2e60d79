package org.quorate.fencing.barrier;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.quorate.fencing.barrier.Traffic.Flow;
import org.quorate.fencing.barrier.Traffic.Ports;
import org.quorate.fencing.barrier.Traffic.Sender;
import org.quorate.linux.process.NftOwner;

/**
 * The barrier's rules, in two equal tables. The first outlasts the daemon. The second has the flag
 * {@code owner}, so that {@code nft flush ruleset} skips it; it lasts as long as the nft process
 * that has created it, which exits with the daemon. Not thread-safe.
 *
 * <p>The rules drop silently. TCP takes that for packet loss, whereas a rejection or a blackhole
 * route would return errors to the client.
 */
final class NftTables {
  private static final String NAME = "quorate_barrier";

  /** Before connection tracking and NAT, so that the addresses are those of the socket. */
  private static final int PRIORITY = -450;

  private final String table;
  private final Path script;

  /** Owns the second table; null without rules. */
  private @Nullable NftOwner owner;

  /** The first table as nft listed it after the last {@link #replace}. */
  private String listing = "";

  /**
   * @param script a file for the owner's input
   */
  NftTables(String family, Path script) {
    this.table = "table " + family + " " + NAME;
    this.script = script;
  }

  /** Traffic that both the old and the new rules drop never passes. */
  void replace(Set<Traffic> traffic) throws IOException, InterruptedException {
    String removal = "add " + table + "\ndelete " + table + "\n";
    if (traffic.isEmpty()) {
      apply(removal);
      replaceOwner(null);
      return;
    }
    String chain = chain(traffic);
    replaceOwner(startOwner(chain));
    apply(removal + table + " {\n" + chain + "}\n");
    listing = list(table);
  }

  /** Whether both tables are as {@link #replace} has left them. */
  boolean areIntact() throws IOException, InterruptedException {
    return owner != null && owner.isAlive() && !listing.isEmpty() && list(table).equals(listing);
  }

  private NftOwner startOwner(String chain) throws IOException, InterruptedException {
    NftOwner next = NftOwner.endingWithDaemon(script);
    String owned = next.tableName(table);
    next.apply(
        owned + " {\nflags owner\n" + chain + "}\n",
        () -> !list(owned).isEmpty(),
        NetworkTools.LIMIT);
    return next;
  }

  private void replaceOwner(@Nullable NftOwner next) throws IOException, InterruptedException {
    NftOwner previous = owner;
    owner = next;
    if (previous != null) {
      previous.end(NetworkTools.LIMIT);
    }
  }

  private static void apply(String commands) throws IOException, InterruptedException {
    var unused = NetworkTools.output(List.of("nft", "--file", "-"), commands);
  }

  /** Empty if the table does not exist. */
  private static String list(String table) throws IOException, InterruptedException {
    return NetworkTools.run("nft", "list " + table).output();
  }

  private static String chain(Set<Traffic> traffic) {
    List<String> rules = new ArrayList<>();
    rules.add("type filter hook output priority " + PRIORITY);
    for (String ip : List.of("ip", "ip6")) {
      String flows =
          only(Flow.class, traffic)
              .filter(flow -> protocol(flow.address()).equals(ip))
              .map(flow ->
                  "%s . %s . %s . %s"
                      .formatted(flow.source(), flow.sourcePort(), flow.address(), flow.port()))
              .collect(Collectors.joining(", "));
      if (!flows.isEmpty()) {
        rules.add(
            "%s saddr . tcp sport . %s daddr . tcp dport { %s } drop".formatted(ip, ip, flows));
      }
    }
    for (int port : Traffic.CLUSTER_PORTS) {
      rules.add("tcp sport " + port + " accept");
      rules.add("tcp dport " + port + " accept");
    }
    // No comparison of skuid matches a socket without a file.
    rules.addAll(drops(traffic, Sender.ANY));
    rules.add("meta skuid != 0 accept");
    rules.addAll(drops(traffic, Sender.ROOT));
    rules.add("meta skuid 0 accept");
    rules.addAll(drops(traffic, Sender.KERNEL));
    return "chain output {\n" + String.join(";\n", rules) + ";\n}\n";
  }

  private static List<String> drops(Set<Traffic> traffic, Sender sender) {
    return only(Ports.class, traffic)
        .filter(ports -> ports.sender() == sender)
        .map(NftTables::drop)
        .toList();
  }

  private static String drop(Ports ports) {
    String address = ports.address();
    return (address.equals(Traffic.ANYWHERE) ? "" : protocol(address) + " daddr " + address + " ")
        + "tcp dport "
        + ports.first()
        + (ports.first() == ports.last() ? "" : "-" + ports.last())
        + " drop";
  }

  private static String protocol(String address) {
    return address.contains(":") ? "ip6" : "ip";
  }

  private static <T extends Traffic> Stream<T> only(Class<T> kind, Set<Traffic> traffic) {
    return traffic.stream().filter(kind::isInstance).map(kind::cast);
  }
}
