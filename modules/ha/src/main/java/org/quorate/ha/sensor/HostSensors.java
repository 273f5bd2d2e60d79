package org.quorate.ha.sensor;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Executors;
import org.quorate.model.kernel.SystemCalls;

/** The sensors that read the host itself. */
public final class HostSensors {
  private HostSensors() {}

  /**
   * @param run the daemon's state for the current boot
   */
  public static List<Sensor> network(Path run) {
    Path root = Path.of("/");
    var diskWriter =
        Executors.newSingleThreadExecutor(
            Thread.ofPlatform().daemon().name("uplink-record").factory());
    return List.of(new UplinkSensor(root, run, SystemCalls::bootMs, diskWriter));
  }
}
