package org.quorate.ha.crm;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.quorate.fencing.ledger.ProofScope;
import org.quorate.fencing.ledger.ProofScope.Guard;
import org.quorate.ha.status.LrmStatus;
import org.quorate.ha.status.ManagerStatus;
import org.quorate.ha.status.ServiceRecord;
import org.quorate.ha.status.ServiceState;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/** Decides which guests of a lost node a proof applies to. No other guest may fail over. */
record Coverage(ManagerRound round) {
  /** Whether the ledger proves that this guest can no longer write on its node. */
  boolean isProven(ServiceId sid, ServiceRecord service) {
    return round
        .proof(service.node())
        .filter(scope -> scope.covers(sid, guard(service)))
        .isPresent();
  }

  /**
   * Whether taking the node's agent lock would prove the same. After another proof it does not: the
   * lock was broken, and has not expired.
   */
  boolean lockProves(ServiceId sid, ServiceRecord service) {
    return round.proof(service.node()).isEmpty() && ProofScope.LEASE.covers(sid, guard(service));
  }

  private Guard guard(ServiceRecord service) {
    if (!round.isGuarded(service)) {
      return Guard.NONE;
    }
    LrmStatus lrm = round.reading.lrmStatuses().get(service.node());
    return lrm == null || lrm.stopsByItself() || lrm.switchedOff() ? Guard.LEASED : Guard.KNOWN;
  }

  /** Stores the nodes' acknowledgements, which they publish only while they have a lease. */
  void keepAcknowledgements() {
    if (round.reading.lrmStatuses().values().stream().anyMatch(LrmStatus::isGuarding)) {
      for (ServiceId sid : List.copyOf(round.services.keySet())) {
        ServiceRecord service = round.record(sid);
        if (!service.isGuarded()) {
          round.put(sid, round.keepingGuard(service, service));
        }
      }
    }
  }

  /** Stores the {@link ManagerStatus#uncovered} services. */
  void listUncovered() {
    Set<NodeName> away =
        round.nodes.keySet().stream()
            .filter(node -> !round.isOperational(node) || !round.isMember(node))
            .collect(Collectors.toSet());
    List<String> names = new ArrayList<>();
    if (!away.isEmpty()) {
      round.services.forEach((sid, service) -> {
        if (away.contains(service.node()) && isUncovered(sid, service)) {
          names.add(sid.toString());
        }
      });
    }
    if (names.isEmpty()) {
      round.extra.remove(ManagerStatus.UNCOVERED);
    } else {
      round.extra.put(ManagerStatus.UNCOVERED, List.copyOf(names));
    }
  }

  private boolean isUncovered(ServiceId sid, ServiceRecord service) {
    Optional<ProofScope> proof = round.proof(service.node());
    return mayFailOver(service.state())
        && (proof.isPresent() ? !isProven(sid, service) : guard(service) == Guard.NONE);
  }

  private static boolean mayFailOver(ServiceState state) {
    return switch (state) {
      case REQUEST_START,
          REQUEST_START_BALANCE,
          STARTED,
          REQUEST_STOP,
          STOPPED,
          MIGRATE,
          RELOCATE ->
          true;
      case FENCE, RECOVERY, FREEZE, ERROR -> false;
    };
  }
}
