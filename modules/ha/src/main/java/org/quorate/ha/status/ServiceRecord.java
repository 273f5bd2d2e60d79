package org.quorate.ha.status;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.quorate.model.NodeName;

/**
 * One service in {@code manager_status}.
 *
 * @param node where the master believes the service to be
 * @param uid changes with every state change, so that results of older jobs can be recognized
 * @param target where a migrate, relocate or request_start_balance goes
 * @param timeout seconds a stop may take, as the text given in the command; null = the usual
 * @param command queued user command: {@code [migrate|relocate, NODE]} or {@code [stop, SECONDS]};
 *     empty = none (JSON {@code cmd})
 * @param running the start was confirmed while in state started
 * @param failedNodes where starting failed since the last success (JSON {@code failed_nodes})
 * @param maintenanceNode where the service returns after that node's maintenance
 * @param extra fields of a newer or foreign manager, kept as they are
 */
public record ServiceRecord(
    ServiceState state,
    NodeName node,
    String uid,
    @Nullable NodeName target,
    @Nullable String timeout,
    List<String> command,
    boolean running,
    List<NodeName> failedNodes,
    @Nullable NodeName maintenanceNode,
    Map<String, Object> extra) {

  /**
   * Marks a service whose node was proven off at recovery, until it has started once: stale state
   * from that node, such as image locks, does not prevent its start.
   */
  public static final String RECOVERED = "quorate_recovered";

  /**
   * Beside {@link #RECOVERED}, for a container: the node that its last recovery had proof about.
   * Only that node's multi-mount protection may be cleared.
   */
  private static final String FENCED_NODE = "quorate_fenced_node";

  /**
   * Marks a service that is not confirmed as running, and whose guest can run only under its node's
   * lease: that node has {@linkplain LrmStatus#knows acknowledged} it, or HA has brought it there.
   * A guest that was added to HA or moved by hand lacks the mark until then.
   */
  public static final String GUARDED = "quorate_guarded";

  public ServiceRecord {
    command = List.copyOf(command);
    failedNodes = List.copyOf(failedNodes);
    extra = Map.copyOf(extra);
  }

  /** A record with nothing but its state, place and uid. */
  public static ServiceRecord of(ServiceState state, NodeName node, String uid) {
    return new ServiceRecord(
        state, node, uid, null, null, List.of(), false, List.of(), null, Map.of());
  }

  /** The state change of every transition: keeps node, failed nodes and maintenance node only. */
  public ServiceRecord changedTo(ServiceState next, String newUid) {
    return new ServiceRecord(
        next, node, newUid, null, null, List.of(), false, failedNodes, maintenanceNode, Map.of());
  }

  /** The record after disarming in mode ignore: only node, uid and maintenance node remain. */
  public ServiceRecord atRest() {
    return new ServiceRecord(
        state, node, uid, null, null, List.of(), false, List.of(), maintenanceNode, Map.of());
  }

  /** The record after disarming in mode freeze. */
  public ServiceRecord frozen(String newUid) {
    return new ServiceRecord(
        ServiceState.FREEZE,
        node,
        newUid,
        null,
        null,
        List.of(),
        false,
        List.of(),
        maintenanceNode,
        Map.of());
  }

  public ServiceRecord withNode(NodeName newNode) {
    return new ServiceRecord(
        state,
        newNode,
        uid,
        target,
        timeout,
        command,
        running,
        failedNodes,
        maintenanceNode,
        extra);
  }

  public ServiceRecord withUid(String newUid) {
    return new ServiceRecord(
        state,
        node,
        newUid,
        target,
        timeout,
        command,
        running,
        failedNodes,
        maintenanceNode,
        extra);
  }

  public ServiceRecord withTarget(@Nullable NodeName newTarget) {
    return Objects.equals(target, newTarget)
        ? this
        : new ServiceRecord(
            state,
            node,
            uid,
            newTarget,
            timeout,
            command,
            running,
            failedNodes,
            maintenanceNode,
            extra);
  }

  public ServiceRecord withTimeout(@Nullable String newTimeout) {
    return Objects.equals(timeout, newTimeout)
        ? this
        : new ServiceRecord(
            state,
            node,
            uid,
            target,
            newTimeout,
            command,
            running,
            failedNodes,
            maintenanceNode,
            extra);
  }

  public ServiceRecord withCommand(List<String> newCommand) {
    return new ServiceRecord(
        state,
        node,
        uid,
        target,
        timeout,
        newCommand,
        running,
        failedNodes,
        maintenanceNode,
        extra);
  }

  public ServiceRecord withRunning(boolean nowRunning) {
    return new ServiceRecord(
        state,
        node,
        uid,
        target,
        timeout,
        command,
        nowRunning,
        failedNodes,
        maintenanceNode,
        extra);
  }

  public ServiceRecord withFailedNodes(List<NodeName> nodes) {
    return new ServiceRecord(
        state, node, uid, target, timeout, command, running, nodes, maintenanceNode, extra);
  }

  public ServiceRecord withMaintenanceNode(@Nullable NodeName newNode) {
    return new ServiceRecord(
        state, node, uid, target, timeout, command, running, failedNodes, newNode, extra);
  }

  /** Returns a copy with this extra field, which lasts until the next state change. */
  public ServiceRecord marked(String field) {
    if (extra.isEmpty()) {
      return withExtra(Map.of(field, 1));
    }
    Map<String, Object> more = new HashMap<>(extra);
    more.put(field, 1);
    return withExtra(more);
  }

  public ServiceRecord unmarked(String field) {
    if (!isMarked(field)) {
      return this;
    }
    if (extra.size() == 1) {
      return withExtra(Map.of());
    }
    Map<String, Object> fewer = new HashMap<>(extra);
    fewer.remove(field);
    return withExtra(fewer);
  }

  public boolean isMarked(String field) {
    return extra.containsKey(field);
  }

  /** Whether this record alone shows what {@link #GUARDED} stands for. */
  public boolean isGuarded() {
    return running || isMarked(GUARDED);
  }

  /** The proof that lets the guest ignore what its former node left on its disks. */
  public Optional<RecoveryProof> proof() {
    Optional<NodeName> fenced =
        extra.get(FENCED_NODE) instanceof String name ? NodeName.of(name) : Optional.empty();
    return isMarked(RECOVERED) ? Optional.of(new RecoveryProof(fenced)) : Optional.empty();
  }

  /** Returns a copy with this proof in place of an earlier one. */
  public ServiceRecord withProof(RecoveryProof proof) {
    Map<String, Object> more = new HashMap<>(withoutProof().marked(RECOVERED).extra);
    proof.fencedNode().ifPresent(fenced -> more.put(FENCED_NODE, fenced.value()));
    return withExtra(more);
  }

  public ServiceRecord withoutProof() {
    return unmarked(RECOVERED).unmarked(FENCED_NODE);
  }

  private ServiceRecord withExtra(Map<String, Object> fields) {
    return new ServiceRecord(
        state, node, uid, target, timeout, command, running, failedNodes, maintenanceNode, fields);
  }

  /**
   * Whether the service is active on its node, that is, in a state that keeps an LRM from idling.
   */
  public boolean isActive() {
    return switch (state) {
      case STOPPED, FREEZE, ERROR, REQUEST_START -> false;
      case REQUEST_START_BALANCE, STARTED, REQUEST_STOP, MIGRATE, RELOCATE, FENCE, RECOVERY -> true;
    };
  }

  /** Whether its start is confirmed, and nothing is pending for it. */
  public boolean isPlainlyRunning() {
    return state == ServiceState.STARTED
        && running
        && maintenanceNode == null
        && command.isEmpty()
        && failedNodes.isEmpty()
        && extra.isEmpty();
  }

  /** Whether the records differ at most in what confirms a start. */
  boolean isSameOrderAs(ServiceRecord other) {
    return equals(other.withUid(uid).withRunning(running));
  }

  // The generated methods use method handles, which are slow until C2 has compiled them.
  @Override
  public boolean equals(Object other) {
    return other
            instanceof
            ServiceRecord(
                var itsState,
                var itsNode,
                var itsUid,
                var itsTarget,
                var itsTimeout,
                var itsCommand,
                var itsRunning,
                var itsFailedNodes,
                var itsMaintenanceNode,
                var itsExtra)
        && state == itsState
        && Objects.equals(node, itsNode)
        && Objects.equals(uid, itsUid)
        && Objects.equals(target, itsTarget)
        && Objects.equals(timeout, itsTimeout)
        && Objects.equals(command, itsCommand)
        && running == itsRunning
        && Objects.equals(failedNodes, itsFailedNodes)
        && Objects.equals(maintenanceNode, itsMaintenanceNode)
        && Objects.equals(extra, itsExtra);
  }

  @Override
  public int hashCode() {
    return uid.hashCode();
  }
}
