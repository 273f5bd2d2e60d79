package org.quorate.api.guests;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.quorate.clusterfs.client.status.GuestState;
import org.quorate.guest.GuestStatus;
import org.quorate.guest.lifecycle.StartCheck;
import org.quorate.model.GuestType;
import org.quorate.model.NodeName;
import org.quorate.model.VmId;
import org.quorate.model.config.Tags;

/** The status fields of any guest, in the shape that clients of Proxmox VE read. */
public final class StatusRow {
  private StatusRow() {}

  /** The keys and units of the guest lists: bytes, seconds, fractions. */
  public static Map<String, Object> of(GuestStatus guest) {
    Map<String, Object> row = new LinkedHashMap<>();
    row.put("vmid", guest.vmid().value());
    row.put("name", guest.name());
    row.put("status", guest.word());
    row.put("cpus", guest.cpus());
    row.put("maxmem", guest.maxMemoryBytes());
    row.put("maxdisk", guest.maxDiskBytes());
    row.put("disk", 0);
    GuestStatus.Run stopped =
        new GuestStatus.Run(0, Duration.ZERO, "stopped", 0, 0, 0, 0, Optional.empty());
    GuestStatus.Run run = guest.run().orElse(stopped);
    row.put("uptime", run.uptime().toSeconds());
    row.put("cpu", run.cpu());
    row.put("mem", Math.min(run.memoryBytes(), guest.maxMemoryBytes()));
    row.put("netin", run.netInBytes());
    row.put("netout", run.netOutBytes());
    // Clients expect both keys in every row.
    row.put("diskread", run.disks().map(GuestStatus.DiskTraffic::readBytes).orElse(0L));
    row.put("diskwrite", run.disks().map(GuestStatus.DiskTraffic::writtenBytes).orElse(0L));
    row.putAll(run.pressure().percentages());
    guest.reason().ifPresent(reason -> row.put("status-reason", reason));
    if (guest.held().isPresent()) {
      row.put(GuestState.HELD, guest.held().get().toSeconds());
      row.put(GuestState.QMP_STATUS, run.runState());
    }
    if (guest.run().isPresent()) {
      row.put("pid", run.pid());
    }
    guest.lock().ifPresent(lock -> row.put("lock", lock));
    Tags.shown(guest.tags()).ifPresent(tags -> row.put("tags", tags));
    if (guest.template()) {
      row.put("template", 1);
    }
    return row;
  }

  /**
   * The row of a guest that runs on this node without a local configuration.
   *
   * @param owner the node that has its configuration; empty if none has
   */
  public static Map<String, Object> misplaced(GuestType type, VmId vmid, Optional<NodeName> owner) {
    GuestStatus.Run run = new GuestStatus.Run(0, Duration.ZERO, "", 0, 0, 0, 0, Optional.empty());
    Map<String, Object> row =
        of(
            new GuestStatus(
                vmid,
                type.label(vmid),
                Optional.of(run),
                Optional.empty(),
                Optional.empty(),
                false,
                false,
                1,
                0,
                0,
                Optional.empty()));
    row.remove("pid");
    row.put(
        "misplaced",
        "%s is running on this node, but its configuration is %s: stop it here with '%s'"
            .formatted(
                type.label(vmid),
                owner.map(node -> "on node '" + node + "'").orElse("gone"),
                type.command("stop", vmid)));
    return row;
  }

  /** The answer of {@code …/start-check}. */
  public static Map<String, Object> of(StartCheck.Result result) {
    List<Map<String, String>> obstacles =
        result.obstacles().stream()
            .map(one -> Map.of("kind", one.kind().word(), "name", one.name(), "text", one.text()))
            .toList();
    return Map.of("obstacles", obstacles, "timeout", result.timeout().toSeconds());
  }
}
