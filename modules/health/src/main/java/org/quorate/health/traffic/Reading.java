package org.quorate.health.traffic;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.stream.Stream;
import org.quorate.firewall.required.Need;

/**
 * What one source of configuration needs.
 *
 * @param hosts the nodes' names or addresses that it knows
 * @param complete false if a part could not be read
 */
record Reading(List<Need> needs, List<String> hosts, boolean complete) {
  static final Reading NOTHING = of(List.of());
  static final Reading UNKNOWN = new Reading(List.of(), List.of(), false);

  Reading {
    needs = List.copyOf(new LinkedHashSet<>(needs));
    hosts = List.copyOf(new LinkedHashSet<>(hosts));
  }

  static Reading of(List<Need> needs) {
    return new Reading(needs, List.of(), true);
  }

  /** An incomplete reading only adds to the one before. */
  Reading after(Reading before) {
    return complete ? this : before.and(this);
  }

  Reading and(Reading other) {
    return new Reading(
        Stream.concat(needs.stream(), other.needs.stream()).toList(),
        Stream.concat(hosts.stream(), other.hosts.stream()).toList(),
        complete && other.complete);
  }
}
