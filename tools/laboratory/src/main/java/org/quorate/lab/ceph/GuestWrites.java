package org.quorate.lab.ceph;

import java.time.Duration;
import java.util.Optional;
import org.quorate.lab.heartbeat.BootBeats;
import org.quorate.lab.plan.LabPaths;
import org.quorate.lab.process.Waiting;
import org.quorate.lab.supervisor.SupervisorClient;

/** Learns of the heartbeat guest's writes from its datagrams, so that no client disturbs Ceph. */
public record GuestWrites(LabPaths paths) {
  private static final Duration LIMIT = Duration.ofMinutes(3);

  /**
   * Waits for an instance that boots after that time to write to its disk.
   *
   * @return when its first write had ended; both times are milliseconds since 1970
   */
  public long firstAfter(long sinceMs) {
    return new Waiting("the guest's first write", paths.nodes().toString(), LIMIT)
        .forValue(() -> seenAfter(sinceMs));
  }

  private Optional<Long> seenAfter(long sinceMs) {
    return new SupervisorClient(paths)
        .heartbeats().beats().stream()
            .filter(boot -> boot.firstMs() > sinceMs && boot.wroteMs() > 0)
            .map(BootBeats::wroteMs)
            .findFirst();
  }
}
