package org.quorate.model;

import java.util.regex.Pattern;

/**
 * A resource under HA management, {@code type:name}: {@code vm:100}, {@code ct:101}. Ordered as
 * text, as the HA manager walks its services.
 *
 * @throws InvalidInput when built from anything else
 */
public record ServiceId(String type, String name) implements Comparable<ServiceId> {
  private static final int TYPE_MAX = 8;
  private static final int NAME_MAX = 64;
  private static final int GOLDEN_RATIO = 0x9e3779b9;
  private static final Pattern NUMBER = Pattern.compile("[0-9]{3,9}");

  public ServiceId {
    if (!isType(type) || !isName(name)) {
      throw new InvalidInput(
          Message.of(
              "value.service-id",
              "'{value}' is not a service id: use vm:ID or ct:ID",
              Quoted.of(type + ":" + name)));
    }
    // The same ID comes from several files, and each round compares thousands of them.
    type = type.intern();
    name = name.intern();
  }

  // No regular expression: a manager parses ten thousand ids every ten seconds.
  private static boolean isType(String text) {
    for (int i = 0; i < text.length(); i++) {
      if (text.charAt(i) < 'a' || text.charAt(i) > 'z') {
        return false;
      }
    }
    return !text.isEmpty() && text.length() <= TYPE_MAX;
  }

  private static boolean isName(String text) {
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      boolean inner = c == '_' || c == '.' || c == '-';
      if (!isLetterOrDigit(c) && (!inner || i == 0)) {
        return false;
      }
    }
    return !text.isEmpty() && text.length() <= NAME_MAX;
  }

  private static boolean isLetterOrDigit(char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9');
  }

  /** Reads {@code vm:100}; a bare guest number is read as a VM's. */
  public static ServiceId parse(String text) {
    if (NUMBER.matcher(text).matches()) {
      return new ServiceId(GuestType.VM.serviceType(), text);
    }
    int colon = text.indexOf(':');
    if (colon < 1) {
      throw new InvalidInput(
          Message.of(
              "value.service-id",
              "'{value}' is not a service id: use vm:ID or ct:ID",
              Quoted.of(text)));
    }
    return new ServiceId(text.substring(0, colon), text.substring(colon + 1));
  }

  @Override
  public int compareTo(ServiceId other) {
    // ':' sorts before letters, so this is the text's order.
    return type.equals(other.type) ? name.compareTo(other.name) : type.compareTo(other.type);
  }

  @Override
  @SuppressWarnings("ReferenceEquality") // the strings are interned
  public boolean equals(Object other) {
    return other instanceof ServiceId that && name == that.name && type == that.type;
  }

  /**
   * Consecutive IDs must not have adjacent hash codes: {@code Map.copyOf} and {@code Set.copyOf}
   * probe linearly, and would search thousands of entries for each.
   */
  @Override
  public int hashCode() {
    return (31 * type.hashCode() + name.hashCode()) * GOLDEN_RATIO;
  }

  @Override
  public String toString() {
    return type + ":" + name;
  }
}
