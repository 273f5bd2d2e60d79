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
 * What the kernel shows of its watchdogs in files (Documentation/ABI/testing/sysfs-class-watchdog).
 * Drivers older than that class are not there, and a kernel may be built without it: whatever is
 * missing is unknown.
 */
final class DriverClass {
  /** The driver of BMCs, which is no member of the class. */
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
   * Whether the driver ignores an orderly close.
   *
   * @param identity by which the driver itself answers
   */
  boolean noWayOut(String identity) {
    Path parameter = sys.resolve("module/ipmi_watchdog/parameters/nowayout");
    Optional<String> set = identity.equals(IPMI) ? read(parameter) : shown(identity, "nowayout");
    return set.filter(value -> value.equals("1") || value.equals("Y")).isPresent();
  }

  /** Whether the driver was told to do nothing when its time is over. */
  boolean doesNothing(String identity) {
    return identity.equals(IPMI)
        && read(sys.resolve("module/ipmi_watchdog/parameters/action"))
            .filter("none"::equals)
            .isPresent();
  }

  /** Whether it runs, as far as that is known. */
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

  /** Of this very driver: behind {@code /dev/watchdog} may be one that the class does not have. */
  private Optional<String> shown(String identity, String file) {
    Path directory = directory();
    boolean another =
        read(directory.resolve("identity")).filter(name -> !name.equals(identity)).isPresent();
    return another ? Optional.empty() : read(directory.resolve(file));
  }

  /** Shown for {@code /dev/watchdogN}; {@code /dev/watchdog} is the first one. */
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
