package org.quorate.simulator.clusterfs.invariant;

import org.quorate.simulator.clusterfs.world.Engine;
import org.quorate.simulator.clusterfs.world.Host;
import org.quorate.simulator.clusterfs.world.World;

/** No queue grows without bound while users wait for their responses. */
public final class BoundedQueues extends Invariant {
  /**
   * For a paused process: in three minutes the others send it about 4,000 messages, since each
   * change needs an additional ordering message. The engine's queue holds 8,192.
   */
  static final int INBOX_MAX = 6000;

  /**
   * For a host whose ring is broken: its users wait, so only a sync round's messages accumulate.
   */
  static final int OUTBOX_MAX = 1000;

  /** Below the 100,000 messages at which the state machine leaves its group. */
  static final int QUEUED_MAX = 90_000;

  /** The users of one host, and the workload's own requests. */
  static final int REQUESTS_MAX = 12;

  @Override
  public void passing(World world) {
    // Every host writes, and every host acknowledges each change to all others. The real engine
    // leaves what exceeds its queue with Corosync.
    int scale = Math.ceilDiv(world.hosts().size(), World.DRAWN_HOSTS_MAX);
    int inboxMax = INBOX_MAX * scale * scale;
    for (Host host : world.hosts()) {
      check(
          host.messagesToSend() <= OUTBOX_MAX * scale,
          () -> "host %d has %d messages to send".formatted(host.id, host.messagesToSend()));
      for (Engine process : host.process().stream().toList()) {
        check(
            process.inboxSize() <= inboxMax
                && process.machine().queued() <= Math.min(inboxMax, QUEUED_MAX)
                && process.requestsWaiting() <= REQUESTS_MAX,
            () ->
                "host %d has %d inputs, %d messages and %d requests waiting"
                    .formatted(
                        host.id,
                        process.inboxSize(),
                        process.machine().queued(),
                        process.requestsWaiting()));
      }
    }
  }
}
