package org.quorate.vm.watch;

import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;
import org.quorate.linux.kernel.ChangeWatch;
import org.quorate.model.Progress;
import org.quorate.operations.schedule.Scheduler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reconnects guests after changes of the host's network that were made by hand. */
public final class NicWatch implements Progress {
  /** How long such a change disconnects a guest. */
  private static final Duration PERIOD = Duration.ofSeconds(1);

  private static final Logger LOG = LoggerFactory.getLogger(NicWatch.class);

  private final Consumer<String> clusterLog;

  /** The warnings since a NIC was last reconnected: each is logged once. */
  private final Set<String> warned = new HashSet<>();

  /** Whether the last run ended with a wait for a change. */
  private boolean slept;

  public NicWatch(Consumer<String> clusterLog) {
    this.clusterLog = clusterLog;
  }

  public void watch(Scheduler scheduler, NicReconnect cables) {
    scheduler.watching("guest-network", PERIOD, PERIOD, watch -> poll(cables, watch)).deferrable();
  }

  private Duration poll(NicReconnect cables, ChangeWatch watch)
      throws IOException, InterruptedException {
    if (slept) {
      slept = false;
      return PERIOD.dividedBy(2); // the first notification is rarely the whole change
    }
    var unused = cables.poll(this);
    Duration delay = cables.nextPoll(watch, PERIOD);
    slept = delay.equals(ChangeWatch.IDLE);
    return delay;
  }

  @Override
  public void line(String text) {
    warned.clear();
    LOG.info("{}", text);
  }

  @Override
  public void warn(String text) {
    if (warned.add(text)) {
      LOG.error("{}", text);
      clusterLog.accept(text);
    }
  }
}
