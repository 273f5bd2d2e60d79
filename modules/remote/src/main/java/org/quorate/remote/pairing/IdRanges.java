package org.quorate.remote.pairing;

import java.util.ArrayList;
import java.util.List;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;
import org.quorate.model.VmId;

/** The IDs that another cluster's guests may have here. */
record IdRanges(List<Range> ranges) {
  /** Both ends are included. */
  record Range(int first, int last) {}

  /** Parses {@code 5000-5999,7000}. */
  static IdRanges parse(String text) {
    List<Range> ranges = new ArrayList<>();
    for (String part : text.strip().split("[,;\\s]+", -1)) {
      List<String> ends = List.of(part.split("-", 2));
      Range range =
          new Range(VmId.parse(ends.getFirst()).value(), VmId.parse(ends.getLast()).value());
      if (range.first() > range.last()) {
        throw new InvalidInput(
            Message.of(
                "remote.invalid-id-range",
                "'{value}' is not a valid range of IDs: put the lower ID first",
                Quoted.of(part)));
      }
      ranges.add(range);
    }
    return new IdRanges(List.copyOf(ranges));
  }

  boolean contains(VmId guest) {
    return ranges.stream()
        .anyMatch(range -> range.first() <= guest.value() && guest.value() <= range.last());
  }
}
