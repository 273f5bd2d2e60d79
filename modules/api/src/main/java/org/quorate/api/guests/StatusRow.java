package org.quorate.api.guests;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.quorate.guest.GuestStatus;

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
    guest.reason().ifPresent(reason -> row.put("status-reason", reason));
    if (guest.run().isPresent()) {
      row.put("pid", run.pid());
    }
    guest.lock().ifPresent(lock -> row.put("lock", lock));
    guest.tags().ifPresent(tags -> row.put("tags", tags));
    if (guest.template()) {
      row.put("template", 1);
    }
    return row;
  }
}
