package org.quorate.model;

import java.util.Optional;

/**
 * A cluster node's name: letters, digits and inner hyphens, 1 to 63 characters (RFC 1123 host
 * label).
 *
 * @throws InvalidInput when built from anything else
 */
public record NodeName(String value) implements Comparable<NodeName> {
  private static final int MAX = 63;

  public NodeName {
    if (!isLabel(value)) {
      throw new InvalidInput(
          Message.of(
              "value.node-name",
              "'{value}' is not a node name: use 1 to 63 letters, digits and inner hyphens",
              Quoted.of(value)));
    }
    value = value.intern(); // thousands of records name the same few nodes
  }

  /**
   * The node of that name; empty if the name is invalid, as that of a directory below nodes/ can
   * be.
   */
  public static Optional<NodeName> of(String text) {
    return isLabel(text) ? Optional.of(new NodeName(text)) : Optional.empty();
  }

  // No regular expression: a manager parses ten thousand names every ten seconds.
  private static boolean isLabel(String text) {
    int last = text.length() - 1;
    for (int i = 0; i <= last; i++) {
      char c = text.charAt(i);
      boolean letterOrDigit =
          (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9');
      boolean innerHyphen = c == '-' && i > 0 && i < last;
      if (!letterOrDigit && !innerHyphen) {
        return false;
      }
    }
    return last >= 0 && last < MAX;
  }

  @Override
  public int compareTo(NodeName other) {
    return value.compareTo(other.value);
  }

  // The generated methods use method handles, which are slow until C2 has compiled them.
  @Override
  @SuppressWarnings("ReferenceEquality") // the strings are interned
  public boolean equals(Object other) {
    return other instanceof NodeName that && value == that.value;
  }

  @Override
  public int hashCode() {
    return value.hashCode();
  }

  @Override
  public String toString() {
    return value;
  }
}
