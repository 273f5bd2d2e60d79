package org.quorate.firewall.connections;

import java.io.IOException;
import java.net.NetworkInterface;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.quorate.firewall.rules.Address;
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

  /** Those that the kernel watches; set by {@link #apply}, and guarded by this object. */
  private Set<String> watched = Set.of();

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
    Set<String> before = ports;
    ports =
        rules.guests().stream()
            .flatMap(guest -> guest.ports().stream())
            .map(port -> port.device().port())
            .filter(name -> name.startsWith("tap"))
            .collect(Collectors.toUnmodifiableSet());
    return !ports.equals(before);
  }

  /**
   * Makes the kernel collect the addresses of these VMs. It runs no program unless they changed.
   */
  public synchronized void apply() throws IOException, InterruptedException {
    Set<String> wanted = ports;
    if (!wanted.equals(watched)) {
      GuestAddresses.watch(wanted);
      watched = wanted;
    }
  }

  public boolean isTracked(VmId vmid) {
    String prefix = "tap" + vmid + "i";
    return ports.stream().anyMatch(port -> port.startsWith(prefix));
  }

  /** If the VM's addresses are unknown, it includes the established connections of all guests. */
  public Export export(VmId vmid) throws IOException, InterruptedException {
    Optional<Set<Address>> own = GuestAddresses.of(vmid);
    Set<Address> host = own.isPresent() ? Set.of() : hostAddresses();
    List<String> lasting = new ArrayList<>();
    List<String> others = new ArrayList<>();
    AtomicInteger found = new AtomicInteger();
    ConntrackTable.forEach(
        entry ->
            (own.isPresent() ? entry.ofGuest(own.get()) : entry.notOfHost(host))
                .ifPresent(
                    connection -> {
                      found.incrementAndGet();
                      List<String> lines = entry.isEstablished() ? lasting : others;
                      if (lines.size() < limit) {
                        lines.add(connection.line());
                      }
                    }));
    List<String> lines = Stream.concat(lasting.stream(), others.stream()).limit(limit).toList();
    return new Export(lines, found.get() - lines.size());
  }

  private static Set<Address> hostAddresses() throws IOException {
    return NetworkInterface.networkInterfaces()
        .flatMap(NetworkInterface::inetAddresses)
        .map(address -> Address.of(address.getAddress()))
        .collect(Collectors.toSet());
  }

  /** Adds or updates the entries. Nothing changes if a line is invalid. */
  public void adopt(VmId vmid, List<String> lines) throws IOException, InterruptedException {
    List<Connection> connections = lines.stream().map(Connection::parse).toList();
    ConntrackTable.put(connections);
    apply();
    GuestAddresses.add(
        vmid,
        connections.stream()
            .flatMap(one -> one.guestAddress().stream())
            .collect(Collectors.toSet()));
  }
}
