package org.quorate.firewall.rules;

import java.util.List;
import java.util.Optional;

/**
 * All that one node enforces, in the order that docs/reference/firewall-order.md gives.
 *
 * @param host empty if the host is not filtered
 * @param logLimit for each logging rule; empty for none
 */
public record NodeRules(
    Optional<HostFilter> host,
    List<RequiredTraffic> required,
    List<GuestFilter> guests,
    AddressSet blacklist,
    Optional<RateLimit> logLimit) {
  public static final NodeRules NONE =
      new NodeRules(Optional.empty(), List.of(), List.of(), AddressSet.EMPTY, Optional.empty());

  public boolean filtersNothing() {
    return host.isEmpty() && guests.isEmpty();
  }

  /** The same rules without exemptions from connection tracking. */
  public NodeRules allTracked() {
    return new NodeRules(
        host,
        required.stream()
            .map(traffic ->
                new RequiredTraffic(
                    traffic.purpose(),
                    traffic.direction(),
                    traffic.peers(),
                    traffic.service(),
                    false))
            .toList(),
        guests,
        blacklist,
        logLimit);
  }
}
