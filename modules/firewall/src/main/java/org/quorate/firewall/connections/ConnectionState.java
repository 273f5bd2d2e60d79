package org.quorate.firewall.connections;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.quorate.firewall.kernel.HostTracking;
import org.quorate.firewall.kernel.InterfaceAddresses;
import org.quorate.firewall.rules.Address;
import org.quorate.firewall.rules.ConntrackZones;
import org.quorate.firewall.rules.NodeRules;
import org.quorate.model.VmId;

/** Exports and imports the conntrack entries of this node's filtered VMs. Thread-safe. */
public final class ConnectionState {
  /** A quarter of the kernel's usual table, and about 4 MiB of text. */
  private static final int LIMIT = 65_536;

  /**
   * @param omitted how many entries exceed the limit
   */
  public record Export(List<String> lines, int omitted) {}

  private final int limit;

  /** The filtered tap interfaces; replaced by {@link #follow}. */
  private volatile Set<String> ports = Set.of();

  /** The rules that have them. */
  private volatile NodeRules loaded = NodeRules.NONE;

  /**
   * Counts the loads that concern VMs. Any may follow a flush, which also removes the addresses.
   */
  private final AtomicInteger loads = new AtomicInteger();

  /** The last of them that {@link #apply} has followed; guarded by this object. */
  private int applied;

  public ConnectionState() {
    this(LIMIT);
  }

  ConnectionState(int limit) {
    this.limit = limit;
  }

  /**
   * Notes the rules that were loaded. Containers are left out: they do not migrate live.
   *
   * @return whether {@link #apply} is due
   */
  public boolean follow(NodeRules rules) {
    loaded = rules;
    Set<String> before = ports;
    ports =
        rules.guests().stream()
            .flatMap(guest -> guest.ports().stream())
            .map(port -> port.device().port())
            .filter(name -> name.startsWith("tap"))
            .collect(Collectors.toUnmodifiableSet());
    if (ports.isEmpty() && before.isEmpty()) {
      return false;
    }
    loads.incrementAndGet();
    return true;
  }

  /** Makes the kernel collect the addresses of these VMs. It runs nft once for each load. */
  public synchronized void apply() throws IOException, InterruptedException {
    int due = loads.get();
    if (due != applied) {
      GuestAddresses.watch(ports);
      applied = due;
    }
  }

  public boolean isTracked(VmId vmid) {
    String prefix = "tap" + vmid + "i";
    return ports.stream().anyMatch(port -> port.startsWith(prefix));
  }

  /** If the VM's addresses are unknown, it includes the established connections of all guests. */
  public Export export(VmId vmid) throws IOException, InterruptedException {
    // A filtered VM without addresses may have been silent since the table was last removed.
    Optional<Set<Address>> own =
        GuestAddresses.of(vmid).filter(known -> !known.isEmpty() || !isTracked(vmid));
    Set<Address> host = own.isPresent() ? Set.of() : Set.copyOf(InterfaceAddresses.all());
    List<String> lasting = new ArrayList<>();
    List<String> others = new ArrayList<>();
    AtomicInteger found = new AtomicInteger();
    // Its connections with the host, and with guests of other zones, are in the default zone.
    // A VM that has just left has no ports any more.
    Set<Integer> zones = zones(vmid);
    ConntrackTable.forEach(
        zone -> zones.isEmpty() || zones.contains(zone) || zone == ConntrackZones.DEFAULT,
        entry ->
            (own.isPresent() ? entry.ofGuest(own.get()) : entry.notOfHost(host))
                .ifPresent(connection -> {
                  found.incrementAndGet();
                  List<String> lines = entry.isEstablished() ? lasting : others;
                  if (lines.size() < limit) {
                    lines.add(connection.line());
                  }
                }));
    List<String> lines = Stream.concat(lasting.stream(), others.stream()).limit(limit).toList();
    return new Export(lines, found.get() - lines.size());
  }

  /** Those of its filtered ports. */
  private Set<Integer> zones(VmId vmid) throws IOException {
    NodeRules rules = loaded;
    Set<Integer> zones = new HashSet<>();
    ConntrackZones.ofPorts(rules, HostTracking.of(rules))
        .forEach((port, zone) -> {
          if (port.port().startsWith("tap" + vmid + "i")) {
            zones.add(zone);
          }
        });
    return zones;
  }

  /** Adds or updates the entries, in each zone of the VM. Nothing changes if a line is invalid. */
  public void adopt(VmId vmid, List<String> lines) throws IOException, InterruptedException {
    List<Connection> connections = lines.stream().map(Connection::parse).toList();
    Set<Integer> zones = zones(vmid);
    for (int zone : zones.isEmpty() ? Set.of(ConntrackZones.DEFAULT) : zones) {
      ConntrackTable.put(zone, connections);
    }
    apply();
    GuestAddresses.add(
        vmid,
        connections.stream()
            .flatMap(one -> one.guestAddress().stream())
            .collect(Collectors.toSet()));
  }
}
