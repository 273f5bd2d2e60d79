package org.quorate.api.daemon;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.quorate.firewall.connections.ConnectionState;
import org.quorate.firewall.rules.NodeRules;
import org.quorate.guest.firewall.GuestConnections;
import org.quorate.model.VmId;
import org.quorate.operations.schedule.Job;
import org.quorate.operations.schedule.Scheduler;

/** Gives live migrations the connection state of the node's firewall. */
final class MigratedConnections implements GuestConnections {
  private static final Duration RETRY = Duration.ofSeconds(10);
  private static final Duration ASLEEP = Duration.ofDays(1);

  private final ConnectionState state = new ConnectionState();
  private final Scheduler scheduler;

  /** Started when the first VM is filtered; guarded by this object. */
  private @Nullable Job job;

  MigratedConnections(Scheduler scheduler) {
    this.scheduler = scheduler;
  }

  /** Returns at once, so that no start waits for it. */
  synchronized void follow(NodeRules loaded) {
    if (!state.follow(loaded)) {
      return;
    }
    if (job == null) {
      job =
          scheduler.paced(
              "firewall-addresses",
              Duration.ZERO,
              RETRY,
              () -> {
                state.apply();
                return ASLEEP;
              });
    } else {
      job.wake();
    }
  }

  @Override
  public boolean areTracked(VmId vmid) {
    return state.isTracked(vmid);
  }

  @Override
  public Exported export(VmId vmid) throws IOException, InterruptedException {
    ConnectionState.Export all = state.export(vmid);
    return new Exported(all.lines(), all.omitted());
  }

  @Override
  public void adopt(VmId vmid, List<String> connections) throws IOException, InterruptedException {
    state.adopt(vmid, connections);
  }
}
