package org.quorate.guest.watch;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import org.quorate.guest.monitor.MachineControl;
import org.quorate.model.config.FileText;
import org.quorate.model.config.GuestConfig;
import org.quorate.model.io.ReadLimit;
import org.quorate.operations.schedule.Scheduler;

/** Looks whether this node is short of memory that its guests could lend. */
public final class AutoBallooning {
  private static final Duration LOOK_EVERY = Duration.ofSeconds(10);
  private static final String TARGET = "ballooning-target";
  private static final String USUAL = "80";

  private AutoBallooning() {}

  /** * @param nodeConfig the node's options in /etc/pve */
  public static void watch(Scheduler scheduler, MachineControl machines, Path nodeConfig) {
    scheduler.after(
        "auto-ballooning",
        LOOK_EVERY,
        LOOK_EVERY,
        () -> machines.rebalanceMemory(target(nodeConfig)));
  }

  /** Percent of the node's memory that are to be in use. */
  static int target(Path nodeConfig) throws IOException {
    try {
      String text =
          GuestConfig.parse(FileText.of(ReadLimit.DEFAULT.readBytes(nodeConfig)).text())
              .get(TARGET, USUAL);
      return Integer.parseInt(text.matches("[0-9]{1,2}|100") ? text : USUAL);
    } catch (NoSuchFileException none) {
      return Integer.parseInt(USUAL);
    }
  }
}
