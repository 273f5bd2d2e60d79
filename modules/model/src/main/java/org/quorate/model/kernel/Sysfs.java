package org.quorate.model.kernel;

import java.io.IOException;
import java.nio.file.Path;
import org.quorate.model.io.ReadLimit;

/** Reads the attributes of devices. */
public final class Sysfs {
  private Sysfs() {}

  /** Empty if the device lacks the attribute, or it has no value in the device's state. */
  public static String read(Path device, String attribute) {
    try {
      return ReadLimit.DEFAULT.readString(device.resolve(attribute)).strip();
    } catch (IOException none) {
      return "";
    }
  }
}
