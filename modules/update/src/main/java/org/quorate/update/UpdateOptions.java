package org.quorate.update;

import java.util.Set;
import org.quorate.model.Message;

/**
 * What the administrator asked for.
 *
 * @param packages false for a rolling reboot
 * @param file a package file to install instead of the available upgrades; empty text for none
 * @param stopGuests whether guests that cannot migrate are shut down; otherwise they stop the run
 * @param ignoredChecks health checks that do not hold the run up
 * @param timeoutMinutes the limit of each wait; migrations get four times as long
 */
public record UpdateOptions(
    boolean packages,
    String file,
    Reboot reboot,
    boolean stopGuests,
    Set<String> ignoredChecks,
    int timeoutMinutes) {
  /** When a node is rebooted. */
  public enum Reboot {
    /** If its packages need that. */
    AUTO,
    ALWAYS,
    NEVER
  }

  public UpdateOptions {
    ignoredChecks = Set.copyOf(ignoredChecks);
  }

  public Message noun() {
    return packages
        ? Message.of("update.kind.update", "rolling update")
        : Message.of("update.kind.reboot", "rolling reboot");
  }

  public boolean reboots(boolean needed) {
    return reboot == Reboot.ALWAYS || (reboot == Reboot.AUTO && needed);
  }
}
