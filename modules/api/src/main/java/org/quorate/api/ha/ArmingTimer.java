package org.quorate.api.ha;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.LocalDateTime;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.quorate.api.ApiException;
import org.quorate.ha.files.HaFiles;
import org.quorate.model.Refused;
import org.quorate.operations.schedule.JobSchedule;
import org.quorate.operations.schedule.Scheduler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * When HA arms itself again after it was disarmed for a while. The time lies in {@code /etc/pve},
 * so that it holds whichever node is there by then.
 */
public final class ArmingTimer {
  private static final Logger LOG = LoggerFactory.getLogger(ArmingTimer.class);

  /** Holds seconds since 1970. */
  private static final String FILE = "ha/quorate-arm-at";

  private final HaFiles files;
  private final InstantSource clock;

  ArmingTimer(HaFiles files, InstantSource clock) {
    this.files = files;
    this.clock = clock;
  }

  void set(Duration wait) throws IOException {
    files.tree().write(FILE, clock.instant().plus(wait).getEpochSecond() + "\n");
  }

  void clear() throws IOException {
    files.tree().remove(FILE);
  }

  /** Empty when nothing is planned; what cannot be read is overdue: HA is better armed. */
  static Optional<Instant> due(HaFiles files) throws IOException {
    return files
        .tree()
        .read(FILE)
        .map(text -> text.strip().matches("[0-9]{1,11}") ? Long.parseLong(text.strip()) : 0)
        .map(Instant::ofEpochSecond);
  }

  /**
   * Arms HA when it is time, until interrupted.
   *
   * @param mine whether it is this node that does it now; one suffices
   */
  public static void watch(Scheduler scheduler, CrmCommands commands, BooleanSupplier mine) {
    JobSchedule.watch(
        scheduler,
        "arming",
        LocalDateTime.MIN,
        seen -> {
          try {
            if (mine.getAsBoolean() && commands.armIfDue()) {
              LOG.info("HA is armed again: the time for which it was disarmed is over");
            }
          } catch (IOException | ApiException | Refused again) {
            LOG.warn("HA is to be armed again: {}", again.getMessage());
          }
          return seen;
        });
  }

  /** Whether the time has come. */
  boolean isOver() throws IOException {
    return due(files).filter(time -> !time.isAfter(clock.instant())).isPresent();
  }
}
