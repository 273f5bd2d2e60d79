package org.quorate.corosync.conf;

import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Quoted;

/** A {@code node} section as written in the file; each value is validated on access. */
record ListedNode(ConfItem.Section section) {
  private static final long UNSIGNED_MAX = 0xffff_ffffL;
  private static final Pattern RING = Pattern.compile("ring([0-7])_addr");

  /** Its name in the file, or else its first address; empty if it has neither. */
  String called() {
    return section.value("name").or(() -> section.value("ring0_addr")).orElse("");
  }

  boolean isNamed() {
    return section.value("name").isPresent();
  }

  NodeName name() {
    return ListedName.of(called());
  }

  /** Its node id, unsigned; empty where Corosync makes one from the address (udp and udpu). */
  Optional<Integer> nodeId() {
    return section.key("nodeid").map(key -> number(key, UNSIGNED_MAX));
  }

  /** Link number to address. */
  SortedMap<Integer, LinkAddress> links() {
    SortedMap<Integer, LinkAddress> links = new TreeMap<>();
    section
        .keys()
        .forEach(key -> {
          Matcher ring = RING.matcher(key.name());
          if (ring.matches()) {
            links.put(
                Integer.valueOf(ring.group(1)),
                at(key.lineNumber(), () -> new LinkAddress(key.value())));
          }
        });
    return links;
  }

  /**
   * Reads all its values.
   *
   * @throws InvalidInput naming the line of a missing or invalid value
   */
  ConfNode read() {
    int votes = section.key("quorum_votes").map(key -> number(key, Integer.MAX_VALUE)).orElse(1);
    return at(
        section.lineNumber(),
        () ->
            new ConfNode(
                name(),
                nodeId()
                    .orElseThrow(() ->
                        new InvalidInput(
                            Message.of(
                                "corosync.node-id-missing",
                                "The node has no id: add a line 'nodeid: NUMBER'"))),
                votes,
                links()));
  }

  static int number(ConfItem.Key key, long max) {
    if (key.value().matches("[0-9]{1,10}") && Long.parseLong(key.value()) <= max) {
      return Integer.parseUnsignedInt(key.value());
    }
    throw at(
        key.lineNumber(),
        new InvalidInput(
            Message.of(
                "corosync.invalid-number",
                "'{setting}' is not a number from 0 to {max}",
                Quoted.of(key.name() + ": " + key.value()),
                max)));
  }

  private static <T> T at(int line, Supplier<T> reading) {
    try {
      return reading.get();
    } catch (InvalidInput refused) {
      throw at(line, refused);
    }
  }

  /** Adds the line number to an error, unless it already names the innermost line. */
  static InvalidInput at(int line, InvalidInput refused) {
    Message why = refused.message();
    return why.code().equals("corosync.line")
        ? refused
        : new InvalidInput(
            Message.of("corosync.line", "corosync.conf line {line}: {reason}", line, why));
  }
}
