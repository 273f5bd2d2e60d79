package org.quorate.api.qemu;

import java.util.Map;
import java.util.Optional;
import org.quorate.api.guests.StatusRow;
import org.quorate.guest.GuestStatus;
import org.quorate.model.GuestType;
import org.quorate.model.NodeName;
import org.quorate.model.VmId;

/** A guest's status in the shape that clients of Proxmox VE read. */
final class GuestRows {
  private GuestRows() {}

  /**
   * The row of a guest that runs on this node without a local configuration.
   *
   * @param owner the node that has its configuration; empty if none has
   */
  static Map<String, Object> misplaced(VmId vmid, Optional<NodeName> owner) {
    Map<String, Object> row = StatusRow.misplaced(GuestType.VM, vmid, owner);
    row.put("qmpstatus", "running");
    return row;
  }

  /** The row of {@code GET /nodes/{node}/qemu}. */
  static Map<String, Object> row(GuestStatus guest) {
    Map<String, Object> row = StatusRow.of(guest);
    row.put(
        "qmpstatus",
        guest
            .run()
            .map(GuestStatus.Run::runState)
            .filter(state -> !state.isEmpty())
            .orElse(guest.word()));
    return row;
  }
}
