package org.quorate.api.daemon;

import java.io.IOException;
import java.time.Duration;
import java.util.function.Consumer;
import org.quorate.guest.monitor.PauseState;
import org.quorate.guest.monitor.PauseTracker;
import org.quorate.model.VmId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Watches for paused and halted guests, and reports them to the cluster log and all nodes. */
final class PausedGuests implements PauseTracker.Listener {
  /** Each round costs one short QMP connection for each running guest. */
  private static final Duration PERIOD = Duration.ofSeconds(2);

  private static final Logger LOG = LoggerFactory.getLogger(PausedGuests.class);

  private final Consumer<String> errors;
  private final Consumer<String> notices;

  /**
   * @param errors writes to the cluster log, as does {@code notices}
   */
  PausedGuests(Consumer<String> errors, Consumer<String> notices) {
    this.errors = errors;
    this.notices = notices;
  }

  /**
   * Polls until the thread is interrupted.
   *
   * @param changed publishes this node's state
   */
  Thread watch(PauseTracker standstills, Runnable changed) {
    return Thread.ofPlatform()
        .daemon()
        .name("paused-guests")
        .start(() -> run(standstills, changed));
  }

  private void run(PauseTracker standstills, Runnable changed) {
    try {
      while (true) {
        try {
          if (standstills.poll(this)) {
            changed.run();
          }
        } catch (IOException | RuntimeException again) {
          LOG.debug("cannot check for paused guests", again);
        }
        Thread.sleep(PERIOD);
      }
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
    }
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
