package org.quorate.firewall.config;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.quorate.firewall.rules.AddressRange;
import org.quorate.firewall.rules.AddressSet;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;

/** The aliases and IP sets that a file can refer to. Each name resolves to one shared instance. */
final class Names {
  static final String LOCAL_NETWORK = "local_network";
  static final String MANAGEMENT = "management";

  private final Map<String, AddressSet> aliases = new HashMap<>();
  private final Map<String, AddressSet> sets = new HashMap<>();

  /** Null if these are the cluster's own names. */
  private final @Nullable Names cluster;

  private Names(@Nullable Names cluster) {
    this.cluster = cluster;
  }

  static Names ofCluster(FirewallFile file, AddressSet localNetwork, Problems problems) {
    Names names = new Names(null);
    names.aliases.put(LOCAL_NETWORK, localNetwork);
    names.readAliases(file, problems);
    names.readSets(file, problems);
    names.sets.put(
        MANAGEMENT, names.ownSetWith(MANAGEMENT, names.addresses(LOCAL_NETWORK).included()));
    return names;
  }

  /** The cluster's names, with those of the file if it is a guest's. */
  Names seenFrom(FirewallFile file, Problems problems) {
    if (file.path().kind() != FileKind.GUEST) {
      return this;
    }
    Names names = new Names(this);
    names.readAliases(file, problems);
    names.readSets(file, problems);
    return names;
  }

  private void readAliases(FirewallFile file, Problems problems) {
    Map<String, Line> defined = new HashMap<>();
    for (Line line : file.lines(Section.Type.ALIASES, "")) {
      Alias alias = Alias.parse(line);
      Optional<AddressRange> network = network(alias.cidr());
      if (!Words.isName(alias.name())) {
        problems.error(line, Words.notAName(alias.name()));
      } else if (network.isEmpty()) {
        problems.error(line, notANetwork(alias.cidr()));
      }
      // A broken alias is defined too, so that its uses are not reported as further errors.
      aliases.put(Words.lower(alias.name()), AddressSet.of(network.stream().toList()));
      Line earlier = defined.put(Words.lower(alias.name()), line);
      if (earlier != null) {
        problems.overridden(earlier, line);
      }
    }
  }

  private void readSets(FirewallFile file, Problems problems) {
    for (Section section : file.merged(Section.Type.IPSET)) {
      List<AddressRange> included = new ArrayList<>();
      List<AddressRange> excluded = new ArrayList<>();
      for (Line line : section.entries()) {
        IpSetEntry entry = IpSetEntry.parse(line);
        try {
          (entry.nomatch() ? excluded : included).addAll(ranges(entry.cidr()));
        } catch (InvalidInput invalid) {
          problems.error(line, invalid.message());
        }
      }
      sets.put(Words.lower(section.name()), new AddressSet(included, excluded));
    }
  }

  private List<AddressRange> ranges(String entry) {
    return ScopedName.alias(entry)
        .map(alias -> require(alias).included())
        .or(() -> network(entry).map(List::of))
        .orElseThrow(() -> new InvalidInput(notANetwork(entry)));
  }

  Optional<AddressSet> ownSet(String name) {
    return Optional.ofNullable(sets.get(name));
  }

  /** The set, or an empty one, with further addresses. */
  AddressSet ownSetWith(String name, List<AddressRange> more) {
    AddressSet set = sets.getOrDefault(name, AddressSet.EMPTY);
    return new AddressSet(
        Stream.concat(set.included().stream(), more.stream()).toList(), set.excluded());
  }

  /**
   * The value of {@code -source} or {@code -dest}.
   *
   * @throws InvalidInput if it is malformed or names nothing
   */
  AddressSet addresses(String text) {
    Optional<ScopedName> name = ScopedName.parse(text);
    if (name.isPresent()) {
      return require(name.get());
    }
    if (text.startsWith("+sdn/")) {
      throw new InvalidInput(
          Message.of(
              "firewall-file.sdn",
              "'{value}' is an IP set of Proxmox VE's SDN, whose addresses Quorate does not know:"
                  + " list them under [IPSET name] in cluster.fw and write +dc/name, or disable the"
                  + " rule with a leading |",
              Quoted.of(text)));
    }
    List<AddressRange> ranges = new ArrayList<>();
    for (String item : text.split(",", -1)) {
      ranges.add(
          AddressRange.parse(item)
              .orElseThrow(() ->
                  new InvalidInput(
                      Message.of(
                          "firewall-file.address",
                          "'{value}' is not valid here: use addresses, networks and ranges with"
                              + " commas between them, or one alias, or one +set",
                          Quoted.of(item)))));
      if (ranges.getLast().family() != ranges.getFirst().family()) {
        throw new InvalidInput(
            Message.of(
                "firewall-file.mixed-list",
                "the list mixes IPv4 and IPv6: use two rules or an IP set"));
      }
    }
    return AddressSet.of(ranges);
  }

  private AddressSet require(ScopedName name) {
    return find(name)
        .orElseThrow(() -> new InvalidInput(missing(name.kind(), name.scope() + name.name())));
  }

  private Optional<AddressSet> find(ScopedName name) {
    boolean elsewhere =
        name.scope().equals(cluster == null ? ScopedName.GUEST : ScopedName.CLUSTER);
    AddressSet own =
        elsewhere
            ? null
            : (name.kind() == NameKind.IPSET ? sets : aliases).get(Words.lower(name.name()));
    return own == null && cluster != null ? cluster.find(name) : Optional.ofNullable(own);
  }

  /** An address or network, but no range. */
  static Optional<AddressRange> network(String text) {
    return text.contains("-") ? Optional.empty() : AddressRange.parse(text);
  }

  static Message notANetwork(String text) {
    return Message.of(
        "firewall-file.network",
        "'{value}' is not an IP address or a network such as 192.0.2.0/24",
        Quoted.of(text));
  }

  static Message missing(NameKind kind, String name) {
    return switch (kind) {
      case ALIAS ->
          Message.of(
              "firewall-file.no-alias",
              "no such alias '{name}': it does not exist",
              Quoted.of(name));
      case IPSET ->
          Message.of(
              "firewall-file.no-set", "no such IPSet '{name}': it does not exist", Quoted.of(name));
      case GROUP ->
          Message.of(
              "firewall-file.no-group",
              "no such security group '{name}': it does not exist",
              Quoted.of(name));
    };
  }
}
