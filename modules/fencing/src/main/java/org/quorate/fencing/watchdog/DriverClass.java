package org.quorate.fencing.watchdog;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.quorate.model.io.ReadLimit;

/**
 * Reads the kernel's watchdog attributes from sysfs
 * (Documentation/ABI/testing/sysfs-class-watchdog). Drivers that predate that class do not appear
 * there, and a kernel may be built without it; a missing attribute counts as unknown.
 */
final class DriverClass {
  /** The BMC watchdog driver, which is not in the class. */
  static final String IPMI = "IPMI";

  private final Path sys;
  private final Path device;

  /**
   * @param sys {@code /sys}
   */
  DriverClass(Path sys, Path device) {
    this.sys = sys;
    this.device = device;
  }

  /**
   * Whether the driver ignores a clean close.
   *
   * @param identity as reported by the driver
   */
  boolean noWayOut(String identity) {
    Path parameter = sys.resolve("module/ipmi_watchdog/parameters/nowayout");
    Optional<String> set = identity.equals(IPMI) ? read(parameter) : shown(identity, "nowayout");
    return set.filter(value -> value.equals("1") || value.equals("Y")).isPresent();
  }

  /** Whether the driver is configured to take no action on timeout. */
  boolean doesNothing(String identity) {
    return identity.equals(IPMI)
        && read(sys.resolve("module/ipmi_watchdog/parameters/action"))
            .filter("none"::equals)
            .isPresent();
  }

  /** Whether the watchdog is known to be active. */
  boolean isActive(String identity) {
    return shown(identity, "state").filter("active"::equals).isPresent();
  }

  /** Other watchdogs of this host: {@code /dev/watchdog1 (iTCO_wdt)}. */
  List<String> others() {
    List<String> others = new ArrayList<>();
    try (Stream<Path> all = Files.list(sys.resolve("class/watchdog"))) {
      for (Path one : all.sorted().toList()) {
        if (!one.equals(directory())) {
          others.add(
              "/dev/"
                  + one.getFileName()
                  + read(one.resolve("identity")).map(" (%s)"::formatted).orElse(""));
        }
      }
    } catch (IOException notShown) {
      return List.of();
    }
    return others;
  }

  /**
   * Reads an attribute of exactly this driver: {@code /dev/watchdog} may belong to a driver outside
   * the class.
   */
  private Optional<String> shown(String identity, String file) {
    Path directory = directory();
    boolean another =
        read(directory.resolve("identity")).filter(name -> !name.equals(identity)).isPresent();
    return another ? Optional.empty() : read(directory.resolve(file));
  }

  /** The sysfs directory of {@code /dev/watchdogN}; {@code /dev/watchdog} is the first one. */
  private Path directory() {
    String name = String.valueOf(device.getFileName());
    return sys.resolve("class/watchdog").resolve(name.equals("watchdog") ? "watchdog0" : name);
  }

  private static Optional<String> read(Path file) {
    try {
      return Optional.of(ReadLimit.DEFAULT.readString(file).strip());
    } catch (IOException notShown) {
      return Optional.empty();
    }
  }
}
