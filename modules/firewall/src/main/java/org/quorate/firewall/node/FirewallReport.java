package org.quorate.firewall.node;

import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.quorate.firewall.rules.AddressRange;
import org.quorate.firewall.rules.AddressSet;
import org.quorate.model.Message;

/**
 * What a node publishes. Proxmox VE and releases up to 0.3.0 publish none.
 *
 * @param upgraded whether the node has run a release up to 0.3.0
 * @param network the network of the node's address; empty while the firewall is off
 * @param omitted the number of less serious problems that the status leaves out
 * @param blocked the connections of other features that its rules block
 */
public record FirewallReport(
    FirewallStatus status,
    boolean upgraded,
    List<String> network,
    int omitted,
    List<Message> blocked) {
  /** The status key. */
  public static final String KEY = "quorate-firewall";

  /** With {@link #TEXT_MAX}, this keeps a report within a status value. */
  static final int PROBLEMS_MAX = 50;

  private static final int TEXT_MAX = 400;

  private static final int BLOCKED_MAX = 10;

  public FirewallReport {
    blocked = List.copyOf(Objects.requireNonNullElse(blocked, List.of()));
  }

  static FirewallReport of(
      FirewallStatus status, boolean upgraded, AddressSet network, List<Message> blocked) {
    List<FirewallProblem> worst =
        status.problems().stream()
            .sorted(Comparator.comparing(FirewallProblem::kind))
            .limit(PROBLEMS_MAX)
            .map(one ->
                new FirewallProblem(
                    one.kind(), one.subject(), one.line(), one.text().shortened(TEXT_MAX)))
            .toList();
    return new FirewallReport(
        new FirewallStatus(status.state(), status.hostFiltered(), status.guests(), worst),
        upgraded,
        network.included().stream().map(AddressRange::toString).toList(),
        status.problems().size() - worst.size(),
        blocked.stream().limit(BLOCKED_MAX).map(one -> one.shortened(TEXT_MAX)).toList());
  }
}
