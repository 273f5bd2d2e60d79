package org.quorate.firewall.connections;

import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.quorate.firewall.kernel.Nft;
import org.quorate.firewall.rules.Address;
import org.quorate.firewall.rules.Family;
import org.quorate.linux.process.Program;
import org.quorate.model.VmId;

/**
 * The addresses from which filtered VMs send. A conntrack entry names no interface, and not every
 * kernel lets a bridge's rules mark one, so the kernel collects these addresses in two sets. They
 * are in a table of their own, which has no verdicts and outlasts changes of the rules.
 */
final class GuestAddresses {
  /** For each IP version, and all VMs of a node. Only VMs that route come near it. */
  static final int LIMIT = 16_384;

  private static final String TABLE = "bridge quorate_addresses";
  private static final Nft NFT = new Nft(Duration.ofSeconds(10));
  private static final Pattern ELEMENT =
      Pattern.compile("\"tap([0-9]+)i[0-9]+\" \\. ([0-9a-f:.]+)");

  /** An address lasts as long as an idle TCP connection does by default. */
  private static final String DEFINITION =
      """
      add table %1$s
      add set %1$s ports { type ifname; }
      add set %1$s IPV4 { type ifname . ipv4_addr; flags dynamic, timeout; timeout 5d; size %2$s; }
      add set %1$s IPV6 { type ifname . ipv6_addr; flags dynamic, timeout; timeout 5d; size %2$s; }
      """
          .formatted(TABLE, LIMIT);

  /** After the filter, which drops forged addresses. */
  private static final String RULES =
      """
      add chain %1$s learn { type filter hook prerouting priority 300; }
      flush chain %1$s learn
      add rule %1$s learn meta protocol ip iifname @ports update @IPV4 { iifname . ip saddr }
      add rule %1$s learn meta protocol ip6 iifname @ports update @IPV6 { iifname . ip6 saddr }
      flush set %1$s ports
      """
          .formatted(TABLE);

  private GuestAddresses() {}

  /** Collects the addresses of exactly these ports; without any, the table is removed. */
  static void watch(Set<String> ports) throws IOException, InterruptedException {
    if (ports.isEmpty()) {
      apply("add table " + TABLE + "\ndelete table " + TABLE + "\n");
      return;
    }
    apply(
        DEFINITION
            + RULES
            + "add element %s ports { \"%s\" }\n".formatted(TABLE, String.join("\", \"", ports)));
  }

  /** Empty if they are unknown, because a set is full or someone has removed the table. */
  static Optional<Set<Address>> of(VmId vmid) throws IOException, InterruptedException {
    Set<Address> own = new HashSet<>();
    for (Family family : Family.values()) {
      Program.Result listed = NFT.run("--stateless", "list set " + TABLE + " " + family);
      List<MatchResult> elements = ELEMENT.matcher(listed.output()).results().toList();
      // Elements keep expiring from a set that overflows.
      if (listed.exitCode() != 0 || elements.size() >= LIMIT / 2) {
        return Optional.empty();
      }
      elements.stream()
          .filter(element -> element.group(1).equals(vmid.toString()))
          .forEach(element -> Address.parse(element.group(2)).ifPresent(own::add));
    }
    return Optional.of(own);
  }

  /** For a VM that arrives: it may leave again before it has used them here. */
  static void add(VmId vmid, Set<Address> addresses) throws IOException, InterruptedException {
    if (addresses.isEmpty()) {
      return;
    }
    try {
      apply(
          addresses.stream()
              .map(address ->
                  "add element %s %s { \"tap%si0\" . %s }\n"
                      .formatted(TABLE, address.family(), vmid, address))
              .collect(Collectors.joining()));
    } catch (IOException failed) {
      if (of(vmid).isPresent()) {
        throw failed;
      }
    }
  }

  private static void apply(String commands) throws IOException, InterruptedException {
    Program.Result result = NFT.run("--file", "-", commands);
    if (result.exitCode() != 0) {
      throw new IOException(
          "cannot update the nftables table '" + TABLE + "': " + Nft.summary(result.errors()));
    }
  }
}
