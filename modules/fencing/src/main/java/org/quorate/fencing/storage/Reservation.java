package org.quorate.fencing.storage;

import java.util.HashSet;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The hosts that may write to a disk, as reported by sg_persist(8) of sg3-utils (SPC-4, 5.13). With
 * a reservation of type "write exclusive, registrants only" these are the hosts whose keys are
 * registered.
 *
 * @param keys the registered keys, {@code 0x71756f7200000001}
 * @param type of the current reservation; empty if there is none
 */
public record Reservation(Set<String> keys, String type) {
  /** The reservation type's number in the commands. */
  static final String TYPE = "5";

  public static final String REGISTRANTS_ONLY = "write exclusive, registrants only";
  private static final Pattern KEY = Pattern.compile("(?m)^\\s+(0x[0-9a-fA-F]{1,16})\\s*$");
  private static final Pattern HELD = Pattern.compile("\\btype: (.+)");

  public Reservation {
    keys = Set.copyOf(keys);
  }

  /**
   * @param listed by {@code --read-keys}
   * @param held by {@code --read-reservation}
   */
  static Reservation parse(String listed, String held) {
    Set<String> keys = new HashSet<>();
    for (Matcher key = KEY.matcher(listed); key.find(); ) {
      keys.add(key(Long.parseUnsignedLong(key.group(1).substring(2), 16)));
    }
    Matcher type = HELD.matcher(held);
    return new Reservation(keys, type.find() ? type.group(1).strip().toLowerCase(Locale.ROOT) : "");
  }

  static String key(long number) {
    return String.format(Locale.ROOT, "0x%016x", number);
  }

  /** Whether only registered hosts write. */
  public boolean guards() {
    return type.equals(REGISTRANTS_ONLY);
  }

  /** Whether a third party holds a reservation with which the nodes cannot fence. */
  boolean foreign() {
    return !type.isEmpty() && !guards();
  }

  /** Without the reservation a missing key proves nothing, because every host can write. */
  public boolean refuses(String key) {
    return guards() && !keys.contains(key);
  }
}
