package org.quorate.ha.profile;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.quorate.fencing.lease.Lease;
import org.quorate.ha.text.Wording;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;
import org.quorate.model.config.Flag;

/**
 * The line {@code ha} of {@code /etc/pve/quorate.cfg}.
 *
 * @param profile {@code profile}: empty = {@code auto}, the fastest that the cluster allows
 * @param leaseSeconds {@code lease}: a node that cannot refresh its lock for this long stops
 *     feeding its watchdog; its guests are stopped a second earlier. A shorter lease recovers
 *     sooner, a longer one tolerates longer disturbances. {@value #LEASE_MIN} to {@value
 *     #LEASE_MAX}, by default 12
 * @param guestsFirst {@code guests-first}: a node that has lost the cluster stops its HA guests and
 *     then needs no reset; empty = on in the fast profile
 * @param watchdog {@code watchdog}: {@code auto}, a device, {@code multiplexer}, or {@code none}
 * @param watchdogSeconds {@code watchdog-timeout}: the device's timeout; {@value #WATCHDOG_MIN} to
 *     {@value #WATCHDOG_MAX}, by default 10
 * @param reservations {@code reservations}: storages, separated by semicolons, whose SCSI disks are
 *     reserved for the nodes, so that a lost node can be fenced at the storage; by default none
 */
public record ProfileSettings(
    Optional<Profile> profile,
    int leaseSeconds,
    Optional<Boolean> guestsFirst,
    String watchdog,
    int watchdogSeconds,
    Set<String> reservations) {
  public static final String WATCHDOG_AUTO = "auto";
  public static final String WATCHDOG_NONE = "none";
  public static final String WATCHDOG_MULTIPLEXER = "multiplexer";

  /**
   * With a shorter lease, the failure of another node would stop guests, however fast the ring is.
   */
  static final int LEASE_MIN = 10;

  /** With a longer lease, the compatible profile is just as fast. */
  static final int LEASE_MAX = 60;

  /** The loop feeds every second. */
  static final int WATCHDOG_MIN = 4;

  static final int WATCHDOG_MAX = Lease.WATCHDOG_MAX_SECONDS;

  public static final ProfileSettings DEFAULTS =
      new ProfileSettings(Optional.empty(), 12, Optional.empty(), WATCHDOG_AUTO, 10, Set.of());

  /**
   * Parses the line's properties; absent ones get their default, and unknown ones are ignored.
   *
   * @throws InvalidInput naming the invalid property
   */
  public static ProfileSettings of(Map<String, String> ha) {
    String watchdog = ha.getOrDefault("watchdog", DEFAULTS.watchdog);
    boolean known =
        watchdog.equals(WATCHDOG_AUTO)
            || watchdog.equals(WATCHDOG_NONE)
            || watchdog.equals(WATCHDOG_MULTIPLEXER)
            || watchdog.matches("/dev/[A-Za-z0-9_/-]{1,64}");
    if (!known) {
      throw wrong(
          "watchdog",
          watchdog,
          Message.of("ha.valid-watchdog", "auto, none, multiplexer or a device below /dev"));
    }
    return new ProfileSettings(
        profile(ha.getOrDefault("profile", "auto")),
        seconds(ha, "lease", DEFAULTS.leaseSeconds, LEASE_MIN, LEASE_MAX),
        guestsFirst(ha.get("guests-first")),
        watchdog,
        seconds(ha, "watchdog-timeout", DEFAULTS.watchdogSeconds, WATCHDOG_MIN, WATCHDOG_MAX),
        reservations(ha.getOrDefault("reservations", "")));
  }

  /** The same with another watchdog. */
  public ProfileSettings withWatchdog(String driver, int seconds) {
    return new ProfileSettings(profile, leaseSeconds, guestsFirst, driver, seconds, reservations);
  }

  private static Set<String> reservations(String text) {
    List<String> names = text.isEmpty() ? List.of() : List.of(text.split(";", -1));
    if (!names.stream().allMatch(name -> name.matches("[A-Za-z][A-Za-z0-9_.-]*"))) {
      throw wrong(
          "reservations",
          text,
          Message.of("ha.valid-reservations", "storage IDs, separated by semicolons"));
    }
    return Set.copyOf(names);
  }

  private static Optional<Profile> profile(String word) {
    return switch (word) {
      case "auto" -> Optional.empty();
      case "compatible" -> Optional.of(Profile.COMPATIBLE);
      case "fast" -> Optional.of(Profile.FAST);
      default -> throw wrong("profile", word, Wording.either("auto, compatible", "fast"));
    };
  }

  private static Optional<Boolean> guestsFirst(@org.jspecify.annotations.Nullable String text) {
    if (text == null) {
      return Optional.empty();
    }
    return Optional.of(
        Flag.parse(text).orElseThrow(() -> wrong("guests-first", text, Wording.either(0, 1))));
  }

  private static int seconds(Map<String, String> ha, String key, int fallback, int min, int max) {
    String text = ha.get(key);
    if (text == null) {
      return fallback;
    }
    int seconds = text.matches("[0-9]{1,4}") ? Integer.parseInt(text) : -1;
    if (seconds < min || seconds > max) {
      throw wrong(key, text, Message.of("ha.valid-seconds", "{min} to {max} seconds", min, max));
    }
    return seconds;
  }

  private static InvalidInput wrong(String key, String value, Message right) {
    return new InvalidInput(
        Message.of(
            "ha.invalid-setting",
            "option '{key}' of 'ha' in quorate.cfg has the invalid value '{value}': use {valid}",
            key,
            Quoted.of(value),
            right));
  }
}
