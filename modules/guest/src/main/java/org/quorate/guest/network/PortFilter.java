package org.quorate.guest.network;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.quorate.guest.GuestConfig;
import org.quorate.guest.StartObstacle;
import org.quorate.guest.config.Net;
import org.quorate.guest.firewall.FilteredPorts;
import org.quorate.guest.firewall.GuestFirewall;
import org.quorate.model.GuestType;
import org.quorate.model.Message;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.tree.reference.NamedObject;

/**
 * The guests' use of the firewall. {@link Taps} admits a port before it joins a bridge, and
 * releases it after its deletion. It does so outside its lock, so that other guests never wait for
 * the firewall.
 */
public final class PortFilter {
  private final GuestFirewall firewall;

  public PortFilter(GuestFirewall firewall) {
    this.firewall = firewall;
  }

  void admit(Tap port) throws IOException, InterruptedException {
    admit(port.guest(), port.filtered().stream().toList());
  }

  void admit(VmId vmid, List<GuestFirewall.Port> ports) throws IOException, InterruptedException {
    if (!ports.isEmpty()) {
      firewall.admit(vmid, ports);
    }
  }

  void readmit(VmId vmid, List<GuestFirewall.Port> ports) throws IOException, InterruptedException {
    if (!ports.isEmpty()) {
      firewall.readmit(vmid, ports);
    }
  }

  /** Applies the flag {@code firewall} of a running VM's network device. */
  public void update(VmId vmid, Net card) throws IOException, InterruptedException {
    requireBridged(vmid, Map.of("net" + card.index(), card.properties().toString()));
    update(
        vmid,
        Tap.name(vmid, card.index()),
        FilteredPorts.of(GuestType.VM, vmid, card.index(), card.properties()));
  }

  void update(VmId vmid, String name, Optional<GuestFirewall.Port> filtered)
      throws IOException, InterruptedException {
    if (filtered.isPresent()) {
      admit(vmid, List.of(filtered.get()));
    } else {
      release(vmid, name);
    }
  }

  void release(VmId vmid, String port) {
    firewall.release(vmid, port);
  }

  void release(VmId vmid) {
    firewall.release(vmid);
  }

  /** Why this node cannot filter a guest with these options now. */
  public Optional<StartObstacle> obstacle(GuestType type, VmId vmid, Map<String, String> options)
      throws IOException, InterruptedException {
    Optional<Message> reason = unbridged(vmid, options);
    if (reason.isEmpty() && !FilteredPorts.of(type, vmid, options).isEmpty()) {
      reason = firewall.obstacle(vmid);
    }
    return reason.map(why -> new StartObstacle(StartObstacle.Kind.FIREWALL, "firewall", why));
  }

  /** Why a device among these options would bypass rules that are enforced. */
  public Optional<Message> unbridged(VmId vmid, Map<String, String> options) throws IOException {
    Optional<Message> reason = FilteredPorts.unbridged(options);
    return reason.isPresent() && firewall.guards(vmid) ? reason : Optional.empty();
  }

  /** Refuses what {@link #unbridged} reports. */
  public void requireBridged(VmId vmid, Map<String, String> options) throws IOException {
    Optional<Message> reason = unbridged(vmid, options);
    if (reason.isPresent()) {
      throw new Refused(reason.get());
    }
  }

  /** Whether any interface of a guest of any node has to be filtered. */
  public boolean guards(VmId vmid, GuestConfig config) throws IOException {
    return hasPorts(vmid, config) && firewall.guards(vmid);
  }

  public GuestFirewall.Enforcement enforcement() throws IOException {
    return firewall.enforcement();
  }

  /** As {@link GuestFirewall#error}. */
  public Optional<Message> error(VmId vmid, String rules) throws IOException {
    return firewall.error(vmid, rules);
  }

  /** See {@link GuestFirewall#clusterNames}. */
  public List<NamedObject> clusterNames(VmId vmid, String rules) {
    return firewall.clusterNames(vmid, rules);
  }

  /** Call after a start. It logs a plain line: clients treat a task with warnings as failed. */
  public void logNotice(VmId vmid, GuestConfig config, Progress progress) {
    if (hasPorts(vmid, config)) {
      firewall.notice(vmid).ifPresent(notice -> progress.line("WARN: " + notice));
    }
  }

  private static boolean hasPorts(VmId vmid, GuestConfig config) {
    return !FilteredPorts.of(config.type(), vmid, config.values()).isEmpty();
  }
}
