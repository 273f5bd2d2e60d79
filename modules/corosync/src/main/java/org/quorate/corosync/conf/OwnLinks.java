package org.quorate.corosync.conf;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.net.Cidr;

/** Chooses this host's addresses for the links of a cluster. */
public final class OwnLinks {
  private OwnLinks() {}

  /**
   * This host's address for each link: the one in the members' network.
   *
   * @param members the members' addresses, by link
   * @throws InvalidInput naming a link for which there is none, or more than one
   */
  public static SortedMap<Integer, LinkAddress> choose(
      Map<Integer, List<String>> members, List<Cidr> own) {
    SortedMap<Integer, LinkAddress> links = new TreeMap<>();
    new TreeMap<>(members)
        .forEach((link, there) -> {
          List<String> fitting =
              own.stream()
                  .filter(address -> there.stream().anyMatch(address::isInSameNetwork))
                  .map(Cidr::text)
                  .distinct()
                  .toList();
          if (fitting.size() != 1) {
            throw new InvalidInput(
                Message.of(
                    "join.not-one-address",
                    "this host has {addresses} in the network of {members}: specify one with --link{link}",
                    fitting.isEmpty()
                        ? Message.of("link.has-no-address", "no address")
                        : Message.of(
                            "link.has-addresses", "several addresses ({addresses})", fitting),
                    there,
                    link));
          }
          links.put(link, new LinkAddress(fitting.getFirst()));
        });
    return links;
  }

  /**
   * This host's address for a new cluster.
   *
   * @param named the addresses that its name resolves to
   * @throws InvalidInput if there are several, or none
   */
  public static LinkAddress only(List<Cidr> own, List<String> named) {
    List<String> all = own.stream().map(Cidr::text).distinct().toList();
    List<String> byName = all.stream().filter(named::contains).toList();
    List<String> candidates = new ArrayList<>(byName.isEmpty() ? all : byName);
    if (candidates.size() != 1) {
      throw new InvalidInput(
          candidates.isEmpty()
              ? Message.of(
                  "link.only-loopback",
                  "this host has only a loopback address: configure a network address first")
              : Message.of(
                  "link.address-ambiguous",
                  "this host has several addresses ({candidates}): select the one for cluster traffic with --link0",
                  candidates));
    }
    return new LinkAddress(candidates.getFirst());
  }
}
