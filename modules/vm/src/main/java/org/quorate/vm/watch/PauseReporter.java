package org.quorate.vm.watch;

import java.time.Duration;
import java.util.function.Consumer;
import org.quorate.model.VmId;
import org.quorate.operations.schedule.Scheduler;
import org.quorate.vm.monitor.PauseState;
import org.quorate.vm.monitor.PauseTracker;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Watches for paused and halted guests, and reports them to the cluster log and all nodes. */
public final class PauseReporter implements PauseTracker.Listener {
  /**
   * Each round costs one short QMP connection for each guest that is paused or has sent an event.
   */
  private static final Duration PERIOD = Duration.ofSeconds(2);

  private static final Logger LOG = LoggerFactory.getLogger(PauseReporter.class);

  private final Consumer<String> errors;
  private final Consumer<String> notices;

  /**
   * @param errors writes to the cluster log, as does {@code notices}
   */
  public PauseReporter(Consumer<String> errors, Consumer<String> notices) {
    this.errors = errors;
    this.notices = notices;
  }

  /** * @param changed publishes this node's state */
  public void watch(Scheduler scheduler, PauseTracker pauses, Runnable changed) {
    scheduler
        .every(
            "paused-guests",
            PERIOD,
            () -> {
              if (pauses.poll(this)) {
                changed.run();
              }
            })
        .deferrable();
  }

  @Override
  public void failed(VmId vmid, PauseState standstill) {
    String text = "VM " + vmid + ": " + standstill.reason();
    LOG.error("{}", text);
    errors.accept(text);
  }

  @Override
  public void recovered(VmId vmid) {
    String text = "VM " + vmid + " is running again";
    LOG.info("{}", text);
    notices.accept(text);
  }
}
