package org.quorate.guest.firewall;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.quorate.model.Message;
import org.quorate.model.VmId;
import org.quorate.tree.reference.NamedObject;

/** The node's packet filter. It is asked only about network devices with {@code firewall=1}. */
public interface GuestFirewall {
  /** For guests outside a daemon. */
  GuestFirewall NONE =
      new GuestFirewall() {
        @Override
        public void admit(VmId vmid, List<Port> ports) {}

        @Override
        public void release(VmId vmid, String port) {}

        @Override
        public void release(VmId vmid) {}

        @Override
        public Optional<Message> obstacle(VmId vmid) {
          return Optional.empty();
        }

        @Override
        public boolean guards(VmId vmid) {
          return false;
        }
      };

  /**
   * A network device with {@code firewall=1}.
   *
   * @param index the N of {@code netN}
   * @param name the host's end, such as {@code tap100i0}
   * @param mac the guest's
   * @param addresses a container's static addresses, without their prefix lengths
   * @param segment its bridge and VLAN, as {@code vmbr0} or {@code vmbr0.20}
   */
  record Port(int index, String name, String mac, List<String> addresses, String segment) {
    public Port {
      addresses = List.copyOf(addresses);
    }
  }

  /**
   * Returns when the kernel filters these ports as the firewall files demand now. Until its {@link
   * #release}, a port stays filtered by these values: while its interface does not exist, whatever
   * the guest's configuration says, whichever node has that, and after a restart of the daemon.
   *
   * @throws IOException if the rules are not known to be loaded
   */
  void admit(VmId vmid, List<Port> ports) throws IOException, InterruptedException;

  /** As {@link #admit}, to reconnect a running guest: the rules that are loaded suffice. */
  default void readmit(VmId vmid, List<Port> ports) throws IOException, InterruptedException {
    admit(vmid, ports);
  }

  /** The port is gone or has lost its flag. Neither waits nor fails, also for an unknown port. */
  void release(VmId vmid, String port);

  /** The same for all ports of the guest. */
  void release(VmId vmid);

  /** Why {@link #admit} would fail now for a guest of any node. Changes nothing. */
  Optional<Message> obstacle(VmId vmid) throws IOException, InterruptedException;

  /** Whether the cluster enforces its firewall, and that of this guest of any node is enabled. */
  boolean guards(VmId vmid) throws IOException;

  /** What becomes of the rules of a guest that is not in the cluster yet. */
  enum Enforcement {
    ENFORCED,
    /** The cluster's firewall is disabled, or waits for {@code pve-firewall enforce}. */
    OFF,
    /** This node has stopped its firewall, so the guest would not start. */
    STOPPED
  }

  default Enforcement enforcement() throws IOException {
    return Enforcement.OFF;
  }

  /** The first error of such a guest's rules, with this cluster's groups, aliases and IP sets. */
  default Optional<Message> error(VmId vmid, String rules) throws IOException {
    return Optional.empty();
  }

  /** The cluster's groups, aliases and IP sets that such a guest's rules refer to. */
  default List<NamedObject> clusterNames(VmId vmid, String rules) {
    return List.of();
  }

  /** Why an admitted guest is not filtered as its file says, for the log of its start. */
  default Optional<Message> notice(VmId vmid) {
    return Optional.empty();
  }
}
