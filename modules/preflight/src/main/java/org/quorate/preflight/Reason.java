package org.quorate.preflight;

import java.util.Locale;

/**
 * Why an object does not work as it is.
 *
 * @param text the problem and its remedy
 */
public record Reason(Verdict verdict, Topic topic, String text) {
  /** What a reason is about. */
  public enum Topic {
    ACME,
    BACKUP_SERVER,
    FILE,
    FIREWALL,
    FIRMWARE,
    HARDWARE,
    MACHINE_VERSION,
    NETWORK,
    OPEN_VSWITCH,
    OPTION,
    SDN,
    SECOND_FACTOR,
    STATE,
    STORAGE;

    /** Its stable name, for scripts: {@code machine-version}. */
    public String word() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  static Reason change(Topic topic, String text) {
    return new Reason(Verdict.NEEDS_CHANGE, topic, text);
  }

  static Reason stay(Topic topic, String text) {
    return new Reason(Verdict.MUST_STAY, topic, text);
  }

  static Reason unreadable(String text) {
    return new Reason(Verdict.UNREADABLE, Topic.FILE, text);
  }
}
