package org.quorate.fencing.watchdog;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.quorate.model.io.ReadLimit;

/**
 * Chooses among a host's watchdogs when no device is configured: that of the named module, or else
 * softdog. A hardware driver that udev happened to load is used only if there is neither, because
 * there is no way to know whether its board really resets. Source: sysfs-class-watchdog in the
 * kernel's ABI documentation.
 *
 * @param sys {@code /sys}
 * @param dev {@code /dev}
 * @param module {@code WATCHDOG_MODULE} of {@code /etc/default/pve-ha-manager}; may be empty
 */
public record WatchdogChoice(Path sys, Path dev, String module) {
  private static final String SOFTDOG = "softdog";
  private static final String SOFTDOG_IDENTITY = "Software Watchdog";

  /** It is not in the class, and registers as /dev/watchdog or not at all. */
  private static final String IPMI = "ipmi_watchdog";

  private static final String FIRST = "watchdog0";

  /**
   * The choice.
   *
   * @param warning what the administrator should know about it
   */
  public record Chosen(Path device, Optional<String> warning) {}

  /**
   * The choice on this host.
   *
   * @param device {@code /dev/watchdog}
   */
  public static WatchdogChoice ofThisHost(Path device) {
    return new WatchdogChoice(
        Path.of("/sys"),
        device.resolveSibling(""),
        System.getenv().getOrDefault("WATCHDOG_MODULE", "").strip());
  }

  /** Chooses among the currently loaded drivers. */
  public Chosen choose() {
    Path legacy = dev.resolve("watchdog");
    Path first = sys.resolve("class/watchdog").resolve(FIRST);
    if (shows(first, "nowayout", "1") && shows(first, "state", "active")) {
      return new Chosen(legacy, Optional.empty()); // it resets the host unless feeding continues
    }
    if (normal(module).equals(IPMI) && hasIpmi() && !Files.exists(first) && Files.exists(legacy)) {
      return new Chosen(legacy, Optional.empty());
    }
    Optional<Path> named = module.isEmpty() ? Optional.empty() : find(this::isNamed);
    if (named.isPresent()) {
      return new Chosen(named.get(), Optional.empty());
    }
    Optional<Path> softdog = find(entry -> shows(entry, "identity", SOFTDOG_IDENTITY));
    Path device = softdog.orElse(legacy);
    if (!module.isEmpty()) {
      return new Chosen(
          device,
          Optional.of(
              ("WATCHDOG_MODULE in /etc/default/pve-ha-manager is '%s', which provides no watchdog"
                      + " here: %s is used instead. See 'dmesg' and 'wdctl'")
                  .formatted(module, softdog.isPresent() ? SOFTDOG : legacy)));
    }
    boolean unchosen = softdog.isEmpty() && find(entry -> true).isPresent();
    return new Chosen(
        device,
        unchosen
            ? Optional.of(
                "softdog is not loaded: using %s, whose driver was not configured explicitly. Set it as"
                        .formatted(legacy)
                    + " WATCHDOG_MODULE in /etc/default/pve-ha-manager")
            : Optional.empty());
  }

  private boolean isNamed(Path entry) {
    if (normal(module).equals(SOFTDOG)) {
      return shows(entry, "identity", SOFTDOG_IDENTITY);
    }
    if (isNamedWithoutParent(entry)) {
      return true;
    }
    return Stream.of(
            read(entry.resolve("identity")),
            target(entry.resolve("device/driver/module")),
            target(entry.resolve("device/driver")))
        .flatMap(Optional::stream)
        .anyMatch(name -> normal(name).equals(normal(module)));
  }

  /**
   * Some drivers register their watchdog without a parent device, so nothing links it to their
   * module. Then its identity is the name of the module's bus driver (i6300esb), or the module has
   * no bus driver (Super I/O chips) and it is the only such watchdog.
   */
  private boolean isNamedWithoutParent(Path entry) {
    List<Path> withoutParent =
        entries().stream()
            .filter(one -> !Files.exists(one.resolve("device")))
            .filter(one -> !shows(one, "identity", SOFTDOG_IDENTITY))
            .toList();
    Optional<Path> loaded =
        list(sys.resolve("module")).stream()
            .filter(one -> normal(String.valueOf(one.getFileName())).equals(normal(module)))
            .findFirst();
    if (loaded.isEmpty() || !withoutParent.contains(entry)) {
      return false;
    }
    List<Path> drivers = list(loaded.get().resolve("drivers")); // each is called BUS:NAME
    if (drivers.isEmpty()) {
      return withoutParent.size() == 1;
    }
    return drivers.stream()
        .map(driver -> String.valueOf(driver.getFileName()))
        .anyMatch(name -> shows(entry, "identity", name.substring(name.indexOf(':') + 1)));
  }

  private Optional<Path> find(Predicate<Path> wanted) {
    return entries().stream()
        .filter(wanted)
        .map(entry -> String.valueOf(entry.getFileName()))
        .filter(name -> Files.exists(dev.resolve(name)))
        // Use the name that 0.2.0 armed, so that an upgrade does not count as a driver change.
        .map(name -> dev.resolve(name.equals(FIRST) && !hasIpmi() ? "watchdog" : name))
        .findFirst();
  }

  private List<Path> entries() {
    return list(sys.resolve("class/watchdog"));
  }

  private static List<Path> list(Path directory) {
    try (Stream<Path> all = Files.list(directory)) {
      return all.sorted().toList();
    } catch (IOException notShown) {
      return List.of();
    }
  }

  private boolean hasIpmi() {
    return Files.exists(sys.resolve("module").resolve(IPMI));
  }

  /** The kernel makes no difference between '-' and '_' in a module's name. */
  private static String normal(String name) {
    return name.replace('-', '_').toLowerCase(Locale.ROOT);
  }

  private static boolean shows(Path entry, String file, String value) {
    return read(entry.resolve(file)).filter(value::equals).isPresent();
  }

  private static Optional<String> read(Path file) {
    try {
      return Optional.of(ReadLimit.DEFAULT.readString(file).strip());
    } catch (IOException notShown) {
      return Optional.empty();
    }
  }

  private static Optional<String> target(Path link) {
    try {
      return Optional.of(String.valueOf(Files.readSymbolicLink(link).getFileName()));
    } catch (IOException none) {
      return Optional.empty();
    }
  }
}
