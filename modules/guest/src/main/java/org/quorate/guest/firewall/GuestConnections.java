package org.quorate.guest.firewall;

import java.io.IOException;
import java.util.List;
import org.quorate.model.VmId;

/** The firewall's state of a VM's connections, which a live migration copies to its target. */
public interface GuestConnections {
  /** For guests outside a daemon. */
  GuestConnections NONE =
      new GuestConnections() {
        @Override
        public boolean areTracked(VmId vmid) {
          return false;
        }

        @Override
        public Exported export(VmId vmid) {
          return new Exported(List.of(), 0);
        }

        @Override
        public void adopt(VmId vmid, List<String> connections) {}
      };

  /**
   * @param connections one line of at most 150 characters each
   * @param omitted how many exceed the limit
   */
  record Exported(List<String> connections, int omitted) {}

  /** Whether this node filters the VM. Does not block. */
  boolean areTracked(VmId vmid);

  Exported export(VmId vmid) throws IOException, InterruptedException;

  /** Adds or updates connections that another node has exported. */
  void adopt(VmId vmid, List<String> connections) throws IOException, InterruptedException;
}
