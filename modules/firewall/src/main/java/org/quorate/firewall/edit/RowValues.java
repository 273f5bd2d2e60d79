package org.quorate.firewall.edit;

import java.util.Optional;
import org.quorate.firewall.rules.Family;

/** The spelling of values in answers. */
final class RowValues {
  private RowValues() {}

  static Optional<String> text(String value) {
    return value.isEmpty() ? Optional.empty() : Optional.of(value);
  }

  static int version(Family family) {
    return family == Family.IPV4 ? 4 : 6;
  }
}
