package org.quorate.guest.monitor;

import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.quorate.guest.GuestStatus.DiskTraffic;
import org.quorate.guest.qmp.QmpClient;
import org.quorate.guest.qmp.QmpException;
import org.quorate.model.VmId;
import tools.jackson.databind.JsonNode;

/**
 * The disk traffic that each QEMU last reported. It is read on the connections of {@link
 * PauseTracker}, so that lists and the status publisher never wait for a QEMU.
 */
final class DiskCounters {
  private record Reading(long pid, DiskTraffic traffic) {}

  /** Replaced by every answer of a QEMU; removed when it exits or is not read. */
  private final Map<VmId, Reading> readings = new ConcurrentHashMap<>();

  /** The last reading of this process, without querying it. */
  Optional<DiskTraffic> known(VmId vmid, long pid) {
    return Optional.ofNullable(readings.get(vmid))
        .filter(last -> last.pid() == pid)
        .map(Reading::traffic);
  }

  void read(VmId vmid, long pid, QmpClient qmp, Duration limit)
      throws IOException, InterruptedException {
    try {
      record(vmid, pid, qmp.execute("query-blockstats", limit));
    } catch (QmpException refused) {
      forget(vmid);
    }
  }

  /** Records an answer to {@code query-blockstats}. */
  void record(VmId vmid, long pid, JsonNode blocks) {
    long read = 0;
    long written = 0;
    for (JsonNode block : blocks) {
      read += block.path("stats").path("rd_bytes").asLong(0);
      written += block.path("stats").path("wr_bytes").asLong(0);
    }
    readings.put(vmid, new Reading(pid, new DiskTraffic(read, written)));
  }

  void forget(VmId vmid) {
    readings.remove(vmid);
  }

  void retain(Set<VmId> running) {
    readings.keySet().retainAll(running);
  }
}
