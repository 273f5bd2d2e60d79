package org.quorate.simulator.ha.world;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.quorate.ha.HaEvent;
import org.quorate.ha.LockName;
import org.quorate.ha.fencing.Loss;
import org.quorate.ha.status.LrmStatus;
import org.quorate.ha.status.ManagerStatus;
import org.quorate.ha.status.RequestedState;
import org.quorate.ha.status.ServiceConfig;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/**
 * One node's copy of the replicated tree, as far as HA uses it.
 *
 * @param version counts the writes that led to it
 * @param proofs for nodes that the ledgers prove off and that have not returned
 * @param moves the version at which each guest last moved; empty for the real file system, whose
 *     entries have versions
 * @param removed the guests without a resource; {@code services} has them as ignored
 */
public record Tree(
    long version,
    ManagerStatus managerStatus,
    Map<NodeName, LrmStatus> lrmStatuses,
    Map<ServiceId, ServiceConfig> services,
    Commands commands,
    Map<LockName, Lock> locks,
    Map<NodeName, Loss.PastProof> proofs,
    Map<ServiceId, Long> moves,
    Set<ServiceId> removed) {

  /**
   * Administrators' commands.
   *
   * @param waiting in {@code ha/crm_commands}
   * @param batch id of those that a master has taken; empty if none
   */
  public record Commands(List<Line> waiting, String batch, List<Line> taken) {
    static final Commands NONE = new Commands(List.of(), "", List.of());
  }

  /**
   * A lock in the tree.
   *
   * @param digest changes with every refresh
   */
  public record Lock(NodeName holder, long digest) {}

  /** A write, applied by every node in the same order. */
  public sealed interface Write {
    /** The write without its condition. */
    default Write change() {
      return this;
    }

    /** The end of a master's round, with its actions. */
    record SetManagerStatus(ManagerStatus status, List<Line> orders, List<HaEvent> story)
        implements Write {}

    record SetLrmStatus(NodeName node, LrmStatus status) implements Write {}

    /** Moves a guest's configuration; refused when it is not where it is expected. */
    record MoveConfig(ServiceId service, NodeName from, NodeName to, boolean recovery)
        implements Write {}

    /** Adds the resource if there is none. */
    record SetRequested(ServiceId service, RequestedState state) implements Write {}

    record RemoveResource(ServiceId service) implements Write {}

    record AppendCommand(Line line) implements Write {}

    /** Renames the file, so that appending begins a new one; refused when one is taken already. */
    record TakeCommands(String batch) implements Write {}

    record ForgetCommands(String batch) implements Write {}

    /** Acquires or refreshes a lock; refused when another node holds it. */
    record TakeLock(LockName lock, NodeName by) implements Write {}

    /** Refreshes a lock; refused unless this node holds it. */
    record RefreshLock(LockName lock, NodeName by) implements Write {}

    /** Removes the lock, whoever holds it. */
    record ReleaseLock(LockName lock) implements Write {}

    /** Refused unless that node holds the lock at the write's place in the order. */
    record Holding(LockName lock, NodeName by, Write change) implements Write {}

    /** A ledger's proof; the first one of a loss stays, unless it is narrower. */
    record RecordProof(NodeName node, Loss.PastProof proof) implements Write {}

    /** The node has returned, which closes its ledger entry. */
    record CloseLoss(NodeName node) implements Write {}

    /** Removes the lock if its digest is still the same. */
    record BreakLock(LockName lock, long digest) implements Write {}
  }

  static Tree initial(Map<ServiceId, ServiceConfig> services) {
    return new Tree(
        0,
        ManagerStatus.empty(),
        Map.of(),
        services,
        Commands.NONE,
        Map.of(),
        Map.of(),
        Map.of(),
        Set.of());
  }

  /** The tree after the write; null when the write is refused. */
  @Nullable Tree after(Write write) {
    return switch (write) {
      case Write.SetManagerStatus round ->
          new Tree(
              version + 1,
              round.status(),
              lrmStatuses,
              services,
              commands,
              locks,
              proofs,
              moves,
              removed);
      case Write.SetLrmStatus(NodeName node, LrmStatus status) ->
          new Tree(
              version + 1,
              managerStatus,
              with(lrmStatuses, node, status),
              services,
              commands,
              locks,
              proofs,
              moves,
              removed);
      case Write.MoveConfig(ServiceId sid, NodeName from, NodeName to, boolean ignored) -> {
        ServiceConfig config = services.get(sid);
        yield config == null || !config.home().equals(from)
            ? null
            : withServices(with(services, sid, config.withHome(to)), with(moves, sid, version + 1));
      }
      case Write.SetRequested(ServiceId sid, RequestedState state) -> requested(sid, state, true);
      case Write.RemoveResource(ServiceId sid) -> requested(sid, RequestedState.IGNORED, false);
      case Write.AppendCommand(Line line) -> {
        List<Line> lines = new ArrayList<>(commands.waiting());
        lines.add(line);
        yield withCommands(new Commands(lines, commands.batch(), commands.taken()));
      }
      case Write.TakeCommands(String batch) ->
          commands.batch().isEmpty() && !commands.waiting().isEmpty()
              ? withCommands(new Commands(List.of(), batch, commands.waiting()))
              : null;
      case Write.ForgetCommands(String batch) ->
          commands.batch().equals(batch)
              ? withCommands(new Commands(commands.waiting(), "", List.of()))
              : null;
      case Write.TakeLock(LockName lock, NodeName by) -> {
        Lock held = locks.get(lock);
        yield held != null && !held.holder().equals(by)
            ? null
            : withLocks(with(locks, lock, new Lock(by, version + 1)));
      }
      case Write.RefreshLock(LockName lock, NodeName by) ->
          after(new Write.Holding(lock, by, new Write.TakeLock(lock, by)));
      case Write.ReleaseLock(LockName lock) -> withLocks(without(lock));
      case Write.Holding(LockName lock, NodeName by, Write inner) ->
          holder(lock).equals(Optional.of(by)) ? after(inner) : null;
      case Write.BreakLock(LockName lock, long digest) -> {
        Lock held = locks.get(lock);
        yield held == null || held.digest() != digest ? null : withLocks(without(lock));
      }
      case Write.RecordProof(NodeName node, Loss.PastProof proof) ->
          withProofs(
              proofs.get(node) instanceof Loss.PastProof known
                      && known.locks().containsAll(proof.locks())
                      && !proof.scope().isWiderThan(known.scope())
                  ? proofs
                  : with(proofs, node, proof));
      case Write.CloseLoss(NodeName node) -> {
        Map<NodeName, Loss.PastProof> fewer = new TreeMap<>(proofs);
        fewer.remove(node);
        yield withProofs(fewer);
      }
    };
  }

  private @Nullable Tree requested(ServiceId sid, RequestedState state, boolean listed) {
    ServiceConfig config = services.get(sid);
    if (config == null) {
      return null;
    }
    Set<ServiceId> others = new TreeSet<>(removed);
    others.remove(sid);
    if (!listed) {
      others.add(sid);
    }
    Map<ServiceId, ServiceConfig> changed = with(services, sid, config.withRequested(state));
    return new Tree(
        version + 1, managerStatus, lrmStatuses, changed, commands, locks, proofs, moves, others);
  }

  /** The guests in {@code ha/resources.cfg}. */
  Map<ServiceId, ServiceConfig> resources() {
    if (removed.isEmpty()) {
      return services;
    }
    Map<ServiceId, ServiceConfig> listed = new TreeMap<>(services);
    listed.keySet().removeAll(removed);
    return listed;
  }

  /** Whether the guest is left to its administrator. */
  public boolean isOutsideHa(ServiceId guest) {
    return services.get(guest) instanceof ServiceConfig config
        && config.requested() == RequestedState.IGNORED;
  }

  public Optional<NodeName> holder(LockName lock) {
    return Optional.ofNullable(locks.get(lock)).map(Lock::holder);
  }

  boolean hasCommands() {
    return !commands.waiting().isEmpty() || !commands.batch().isEmpty();
  }

  private Tree withCommands(Commands changed) {
    return new Tree(
        version + 1, managerStatus, lrmStatuses, services, changed, locks, proofs, moves, removed);
  }

  private Tree withServices(Map<ServiceId, ServiceConfig> changed, Map<ServiceId, Long> moved) {
    return new Tree(
        version + 1, managerStatus, lrmStatuses, changed, commands, locks, proofs, moved, removed);
  }

  private Tree withLocks(Map<LockName, Lock> changed) {
    return new Tree(
        version + 1,
        managerStatus,
        lrmStatuses,
        services,
        commands,
        changed,
        proofs,
        moves,
        removed);
  }

  private Tree withProofs(Map<NodeName, Loss.PastProof> changed) {
    return new Tree(
        version + 1,
        managerStatus,
        lrmStatuses,
        services,
        commands,
        locks,
        changed,
        moves,
        removed);
  }

  private Map<LockName, Lock> without(LockName lock) {
    Map<LockName, Lock> fewer = new TreeMap<>(locks);
    fewer.remove(lock);
    return fewer;
  }

  private static <K extends Comparable<K>, V> Map<K, V> with(Map<K, V> map, K key, V value) {
    Map<K, V> more = new TreeMap<>(map);
    more.put(key, value);
    return more;
  }
}
