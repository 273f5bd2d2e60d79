package org.quorate.cli.output;

import java.math.BigInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Orders values for display: numbers by value, also within text, so node2 precedes node10. */
final class NaturalOrder {
  private static final Pattern PART = Pattern.compile("([0-9]+)|[^0-9]");

  private NaturalOrder() {}

  /** Missing values come first, then numbers, then text. */
  static int compare(@Nullable Object a, @Nullable Object b) {
    if (a == null || b == null) {
      return Boolean.compare(a != null, b != null);
    }
    if (a instanceof Number first) {
      return b instanceof Number second
          ? Double.compare(first.doubleValue(), second.doubleValue())
          : -1;
    }
    return b instanceof Number ? 1 : compareText(a.toString(), b.toString());
  }

  private static int compareText(String a, String b) {
    Matcher first = PART.matcher(a);
    Matcher second = PART.matcher(b);
    while (first.find()) {
      if (!second.find()) {
        return 1;
      }
      int order =
          first.group(1) != null && second.group(1) != null
              ? new BigInteger(first.group()).compareTo(new BigInteger(second.group()))
              : first.group().compareTo(second.group());
      if (order != 0) {
        return order;
      }
    }
    return second.find() ? -1 : a.compareTo(b);
  }
}
