package org.quorate.vm.monitor;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.quorate.blocks.qmp.EventMonitor;
import org.quorate.blocks.qmp.QmpClient;
import org.quorate.blocks.qmp.QmpException;
import org.quorate.guest.GuestStatus.DiskTraffic;
import org.quorate.model.VmId;
import org.quorate.vm.process.QemuProcess;
import org.quorate.vm.runtime.QemuEvents;
import tools.jackson.databind.JsonNode;

/**
 * The disk traffic that each QEMU last reported. A QEMU that hangs delays one list briefly, and no
 * further ones.
 */
final class DiskCounters {
  private static final String QUERY = "query-blockstats";
  private static final Duration MAX_AGE = Duration.ofSeconds(2);
  private static final Duration WAIT_MAX = Duration.ofMillis(200);
  private static final Duration WAIT_STEP = Duration.ofMillis(5);

  private record Reading(long pid, DiskTraffic traffic, long askedNanos) {}

  /** When {@link #refresh} last asked. */
  private final AtomicLong refreshedNanos = new AtomicLong(System.nanoTime() - MAX_AGE.toNanos());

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
      record(vmid, pid, qmp.execute(QUERY, limit));
    } catch (QmpException refused) {
      forget(vmid);
    }
  }

  /** Asks all of these at once, unless that was done recently. */
  void refresh(Map<VmId, QemuProcess> guests, QemuEvents events) throws InterruptedException {
    long now = System.nanoTime();
    long last = refreshedNanos.get();
    if (guests.isEmpty()
        || now - last < MAX_AGE.toNanos()
        || !refreshedNanos.compareAndSet(last, now)) {
      return;
    }
    List<EventMonitor> asked = new ArrayList<>();
    guests.forEach((vmid, process) ->
        events
            .of(vmid)
            .filter(monitor ->
                monitor.ask(
                    QUERY, line -> record(vmid, process.pid(), BlockStatsLine.traffic(line), now)))
            .ifPresentOrElse(asked::add, () -> forget(vmid)));
    while (!asked.isEmpty()) {
      Thread.sleep(WAIT_STEP);
      boolean late = System.nanoTime() - now > WAIT_MAX.toNanos();
      asked.removeIf(monitor -> !monitor.isAsking() || late);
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
    record(vmid, pid, new DiskTraffic(read, written), System.nanoTime());
  }

  /** A late answer replaces no newer one. */
  private void record(VmId vmid, long pid, DiskTraffic traffic, long askedNanos) {
    readings.merge(
        vmid,
        new Reading(pid, traffic, askedNanos),
        (old, fresh) -> askedNanos - old.askedNanos() < 0 ? old : fresh);
  }

  void forget(VmId vmid) {
    readings.remove(vmid);
  }

  void retain(Set<VmId> running) {
    readings.keySet().retainAll(running);
  }
}
