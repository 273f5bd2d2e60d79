package org.quorate.container.lifecycle;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.SortedSet;
import org.quorate.container.config.ContainerConfig;
import org.quorate.container.config.ContainerNet;
import org.quorate.container.files.ContainerStore;
import org.quorate.container.launch.ContainerNetwork;
import org.quorate.container.launch.CpuSets;
import org.quorate.container.launch.HostSupport;
import org.quorate.container.launch.Launcher;
import org.quorate.container.launch.Limits;
import org.quorate.container.launch.LxcHost;
import org.quorate.containment.container.ContainerCgroup;
import org.quorate.guest.config.Net;
import org.quorate.guest.firewall.FilteredPorts;
import org.quorate.guest.firewall.GuestFirewall;
import org.quorate.guest.network.ContainerPorts;
import org.quorate.model.Message;
import org.quorate.model.VmId;

/**
 * Changes the limits and interfaces of a running container, and LXC's configuration for a reboot
 * from inside. Call with the container's lock held, and with a configuration whose current options
 * have the change.
 */
public record LiveChanges(ContainerStore store, ContainerProcesses processes, Launcher launcher)
    implements ContainerPorts {
  public boolean isRunning(VmId vmid) throws IOException {
    return processes.isRunning(vmid);
  }

  /** Applies {@code memory}, {@code swap}, {@code cores}, {@code cpulimit} and {@code cpuunits}. */
  public void limits(VmId vmid, ContainerConfig config) throws IOException, InterruptedException {
    ContainerCgroup cgroup = processes.cgroup(vmid);
    long used = cgroup.counters().memoryBytes();
    if (used > config.memoryBytes()
        && !isRaw(config, "memory.max")) { // cgroup v2 would kill processes until they fit
      throw new IOException(
          "CT %s uses %d MiB of memory, more than the new limit".formatted(vmid, used >> 20));
    }
    SequencedMap<String, String> limits = Limits.of(config, LxcHost.read(processes.cgroups()));
    String total = limits.get(Limits.MEMORY_AND_SWAP);
    if (total != null
        && Long.parseLong(total)
            > Long.parseLong(cgroup.read(Limits.MEMORY_AND_SWAP).orElse("0"))) {
      limits.putFirst(Limits.MEMORY_AND_SWAP, total);
    }
    for (Map.Entry<String, String> limit : limits.entrySet()) {
      if (!isRaw(config, limit.getKey()) && !cgroup.write(limit.getKey(), limit.getValue())) {
        throw new IOException("CT %s has no cgroup file '%s'".formatted(vmid, limit.getKey()));
      }
    }
    SortedSet<Integer> cpus = launcher.cpuSets().choose(vmid, config);
    if (!cpus.isEmpty() && !isRaw(config, "cpuset.cpus")) {
      cgroup.setCpus(CpuSets.list(cpus));
    }
    remember(vmid, config);
  }

  /** A raw line overrides the option, as it does at a start. */
  private static boolean isRaw(ContainerConfig config, String file) {
    return config.rawLines().stream()
        .anyMatch(line ->
            line.key().equals("lxc.cgroup2." + file) || line.key().equals("lxc.cgroup." + file));
  }

  /**
   * Adds or changes an interface. Only a change of the container's end interrupts its connections.
   *
   * @return why the change has to wait for the next start; empty if it was made
   */
  public Optional<String> connect(
      VmId vmid, ContainerConfig config, Optional<ContainerNet> old, ContainerNet now)
      throws IOException, InterruptedException {
    ContainerNetwork network = launcher.network();
    Optional<Message> refusal = network.refusal(vmid, now);
    if (refusal.isEmpty()) {
      refusal = network.taps().filter().unbridged(vmid, Map.of(now.key(), now.toString()));
    }
    if (refusal.isEmpty()) {
      refusal = HostSupport.THIS_HOST.dhcpClient(now);
    }
    if (refusal.isPresent()) {
      return refusal.map(Message::text);
    }
    if (old.isPresent() && inside(old.get()).equals(inside(now))) {
      network.reconnect(processes.files(vmid), now);
    } else if (old.isPresent() && !(old.get().hostManaged() && now.hostManaged())) {
      return Optional.of("the container sets up this interface when it boots");
    } else {
      replace(vmid, old, now);
    }
    remember(vmid, config);
    return Optional.empty();
  }

  private void replace(VmId vmid, Optional<ContainerNet> old, ContainerNet now)
      throws IOException, InterruptedException {
    ContainerNetwork network = launcher.network();
    long init = processes.initPid(vmid);
    network.remove(processes.files(vmid), now);
    try {
      network.add(processes.files(vmid), now, init);
    } catch (IOException failed) {
      network.remove(processes.files(vmid), now);
      if (old.isPresent()) {
        network.add(processes.files(vmid), old.get(), init);
      }
      throw failed;
    }
  }

  /** The properties of the container's end. */
  private static List<Object> inside(ContainerNet net) {
    return List.of(
        net.name(),
        net.mac(),
        net.mtu(),
        net.hostManaged(),
        net.ip(),
        net.ip6(),
        net.gateway(),
        net.gateway6());
  }

  /** Removes an interface. */
  public void disconnect(VmId vmid, ContainerConfig config, ContainerNet old)
      throws IOException, InterruptedException {
    launcher.network().remove(processes.files(vmid), old);
    remember(vmid, config);
  }

  private void remember(VmId vmid, ContainerConfig config)
      throws IOException, InterruptedException {
    var unused =
        launcher.writeConfig(
            processes.files(vmid), config, launcher.cpuSets().choose(vmid, config));
  }

  @Override
  public Set<VmId> running() throws IOException {
    return processes.running();
  }

  @Override
  public List<Net> ports(VmId vmid) throws IOException {
    return store.readOnAnyNode(vmid).stream()
        .flatMap(config -> config.nets().stream())
        .map(ContainerNet::port)
        .toList();
  }

  @Override
  public List<GuestFirewall.Port> filtered(VmId vmid) throws IOException {
    return store
        .readOnAnyNode(vmid)
        .map(config -> FilteredPorts.of(config.type(), vmid, config.values()))
        .orElse(List.of());
  }

  @Override
  public boolean isChanging(VmId vmid) throws IOException {
    // A backup holds the lock for hours, and changes no interface.
    return store.readOnAnyNode(vmid).flatMap(config -> config.get("lock")).isEmpty();
  }

  @Override
  public void repaired(VmId vmid) throws IOException, InterruptedException {
    for (ContainerNet net : store.requireOnAnyNode(vmid).nets()) {
      launcher.network().write(processes.files(vmid), net);
    }
  }
}
