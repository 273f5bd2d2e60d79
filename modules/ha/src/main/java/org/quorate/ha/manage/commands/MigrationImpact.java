package org.quorate.ha.manage.commands;

import java.util.List;
import java.util.Optional;
import org.quorate.ha.rules.Compilation;
import org.quorate.ha.rules.CompiledRules;
import org.quorate.ha.rules.RulesFile;
import org.quorate.ha.status.ManagerStatus;
import org.quorate.ha.status.ServiceRecord;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/**
 * The effect of a service's migration on other services.
 *
 * @param followers services that migrate with it
 * @param blockers services on the target with negative affinity to it; any of them prevents the
 *     migration
 */
public record MigrationImpact(
    ServiceId sid, NodeName target, List<ServiceId> followers, List<ServiceId> blockers) {

  static MigrationImpact of(ServiceId sid, NodeName target, ManagerStatus status, RulesFile rules) {
    CompiledRules compiled = Compilation.of(rules.rules(), status.nodes().keySet()).compiled();
    return new MigrationImpact(
        sid,
        target,
        compiled.positive(sid).stream().filter(status.services()::containsKey).toList(),
        compiled.negative(sid).stream()
            .filter(other -> isInTheWay(status.services().get(other), target))
            .toList());
  }

  private static boolean isInTheWay(
      @org.jspecify.annotations.Nullable ServiceRecord other, NodeName target) {
    return other != null
        && other.node().equals(target)
        && (other.target() == null || target.equals(other.target()));
  }

  boolean isFree() {
    return blockers.isEmpty();
  }

  public HaMoveResult result(Optional<Message> warning) {
    return new HaMoveResult(
        sid,
        target,
        followers.isEmpty() ? null : followers,
        isFree()
            ? null
            : blockers.stream()
                .map(other -> new HaMoveResult.HaMoveBlocker(other, "resource-affinity"))
                .toList(),
        warning.orElse(null));
  }
}
