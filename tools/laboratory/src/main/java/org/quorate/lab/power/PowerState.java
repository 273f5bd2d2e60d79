package org.quorate.lab.power;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.quorate.lab.plan.Pdu;

/**
 * The power faults of one node, stored as one empty file each, so that they outlive the supervisor.
 *
 * @param directory the node's directory
 */
record PowerState(Path directory) {
  private static final String CRASHED = "crashed";
  private static final String UNPLUGGED = "unplugged";

  /** Nothing runs, but the host has power. */
  boolean crashed() {
    return has(CRASHED);
  }

  void setCrashed(boolean crashed) {
    set(CRASHED, crashed);
  }

  void setUnplugged(boolean unplugged) {
    set(UNPLUGGED, unplugged);
  }

  boolean outletIsOn(Pdu pdu) {
    return !has(pdu.deviceName() + "-off");
  }

  void setOutlet(Pdu pdu, boolean on) {
    set(pdu.deviceName() + "-off", !on);
  }

  /** Whether a power supply has mains power; the BMC runs exactly then. */
  boolean hasMains() {
    return !has(UNPLUGGED) && Arrays.stream(Pdu.values()).anyMatch(this::outletIsOn);
  }

  private boolean has(String fault) {
    return Files.exists(directory.resolve(fault));
  }

  private void set(String fault, boolean present) {
    try {
      if (present) {
        Files.writeString(directory.resolve(fault), "");
      } else {
        Files.deleteIfExists(directory.resolve(fault));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
