package org.quorate.simulator.ha.world;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.quorate.fencing.lease.SelfFencing;
import org.quorate.fencing.ledger.ProofScope;
import org.quorate.fencing.storage.Reservation;
import org.quorate.ha.CommandBatch;
import org.quorate.ha.PresenceHistory;
import org.quorate.ha.fencing.FencingDuty;
import org.quorate.ha.fencing.Loss;
import org.quorate.ha.hold.ResumeRule;
import org.quorate.ha.impairment.Disturbances;
import org.quorate.ha.impairment.Impairments;
import org.quorate.ha.impairment.SensorReading;
import org.quorate.ha.placement.StartConstraints;
import org.quorate.ha.probe.HealthAction;
import org.quorate.ha.rules.RulesFile;
import org.quorate.ha.status.LrmStatus;
import org.quorate.ha.status.ManagerStatus;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.quorate.model.config.Sites;

/**
 * The rules that a daemon's adapters follow when they answer the machines; {@link #NONE} breaks
 * none of them. A test breaks one by overriding its method, to show that the invariants detect it.
 */
public interface BrokenRules {
  BrokenRules NONE = new BrokenRules() {};

  /** Whether a foreign lock may be broken. */
  default boolean mayBreak(boolean holderProvenOff, boolean expired) {
    return holderProvenOff || expired;
  }

  /** The proofs that are reported to the machines. */
  default Map<NodeName, ProofScope> provenOff(
      Map<NodeName, ProofScope> byLedger, Set<NodeName> notMembers) {
    return byLedger;
  }

  /** Whether the master is told of a guest that returns to HA before it has seen it leave. */
  default boolean announcesReturns() {
    return true;
  }

  /** Whether the master is told before a guest starts by hand that it has not seen leave HA. */
  default boolean announcesStarts() {
    return true;
  }

  /** Whether the master removes the lock of a guest that it recovers to the same node. */
  default boolean unlocksInPlace() {
    return false;
  }

  /** Whether a fence device has passed its check. */
  default boolean deviceVerified(boolean really) {
    return really;
  }

  /** The ledgers' proofs about lost nodes. */
  default Map<NodeName, Loss.PastProof> proofs(Map<NodeName, Loss.PastProof> really) {
    return really;
  }

  /** The service placement used to decide whether to power off a lost node. */
  default ManagerStatus placesOfServices(ManagerStatus really, Set<NodeName> notMembers) {
    return really;
  }

  /** Whether an LRM sees its node as quorate. */
  default boolean lrmSeesQuorum(boolean really) {
    return really;
  }

  /** Whether an LRM sees itself as the holder of its agent lock. */
  default boolean holdsAgentLock(boolean really) {
    return really;
  }

  /** Whether a daemon continues although the watchdog could not be armed. */
  default boolean ignoresTheWatchdog() {
    return false;
  }

  /** Whether guests count as stopped although a start is in progress. */
  default boolean forgetsStarts() {
    return false;
  }

  /** Whether a guest's configuration moves although its process could not be killed. */
  default boolean movesWhatStillRuns() {
    return false;
  }

  /** Whether an empty cgroup counts as proof that a container no longer writes. */
  default boolean provesWithoutRelease() {
    return false;
  }

  /** Whether a VM counts as running until the host holds no request of it. */
  default boolean seesQueuedWrites() {
    return true;
  }

  /** Whether a master's changes and the release of a lock depend on that lock. */
  default boolean writesDependOnLocks() {
    return true;
  }

  /** Whether a refresh of an absent node's lock voids what is known about its absence. */
  default boolean tiesProofsToLocks() {
    return true;
  }

  /** Whether a node knows that its quorum does not show that its tree is current. */
  default boolean mayBeOutdated(boolean really) {
    return really;
  }

  /** Whether a master relies on the watchdog. */
  default boolean masterNeedsWatchdog(boolean really) {
    return really;
  }

  /** Whether a container counts as stopped, and moves, before its volumes are released. */
  default boolean stopsWithoutRelease() {
    return false;
  }

  /** How long others wait for a lost node that published this lease time. */
  default long promise(long reallyMs) {
    return reallyMs;
  }

  /** Whether an LRM takes its lock and arms the watchdog before its frozen services resume. */
  default boolean armsFirst() {
    return true;
  }

  /** Whether a node reports that it runs guests without lock and watchdog. */
  default boolean tellsUnguarded(boolean really) {
    return really;
  }

  /** The time since a lock was refreshed, as a daemon remembers it. */
  default long leaseAge(long reallyMs) {
    return reallyMs;
  }

  /** The starts that an LRM delays for their dependencies. */
  default Set<ServiceId> waiting(Set<ServiceId> really) {
    return really;
  }

  /** When another node last reported which of its guests are ready. */
  default long saidSeconds(long really) {
    return really;
  }

  /** A node's record of its restarts and relocations of unresponsive guests. */
  default List<HealthAction> ownActions(List<HealthAction> really) {
    return really;
  }

  /** What a node knows of the others' restarts and relocations. */
  default List<HealthAction> actionsElsewhere(List<HealthAction> really) {
    return really;
  }

  /** The rules as the manager reads them. */
  default RulesFile rules(RulesFile really, long round) {
    return really;
  }

  /** The nodes' sites, as the manager reads them. */
  default Sites sites(Sites really) {
    return really;
  }

  /** Whether the witness votes for several partitions at once. */
  default boolean witnessSidesWithAll() {
    return false;
  }

  /** Whether leases are extended for the wait for the witness's vote. */
  default boolean outlastsTheWitness() {
    return true;
  }

  /** How long before a membership was quorate its members were known. */
  default long formingMs(long reallyMs) {
    return reallyMs;
  }

  /** Whether nodes may have missed what others did with the witness's votes. */
  default boolean mayHaveMissed(boolean really) {
    return really;
  }

  /** Whether all disks of a lost node's guest are on the storage that can fence the node. */
  default boolean isInStorage(boolean really) {
    return really;
  }

  /** Who may write to the guests' disks, as their server reports it. */
  default Reservation reservation(Reservation really) {
    return really;
  }

  /** Whether a node stops its guests before the storage readmits it. */
  default boolean endsGuestsBeforeReadmission() {
    return true;
  }

  /** What a node has observed of the others' absences and locks. */
  default PresenceHistory attendance(PresenceHistory really) {
    return really;
  }

  /** How long a member that published this lease time may go without a refresh. */
  default LrmStatus promiseOfAMember(LrmStatus really) {
    return really;
  }

  /** Whether a node finds an obstacle before it starts a guest. */
  default boolean findsObstacle(boolean really) {
    return really;
  }

  /** Whether a node checks guests again that could not start. */
  default boolean checksAgain() {
    return true;
  }

  /** Where guests cannot start, as the manager reads it. */
  default StartConstraints starts(StartConstraints really) {
    return really;
  }

  /** Whether nodes that are a majority without the witness stay quorate while it is unreachable. */
  default boolean goesOnWithoutWitness() {
    return true;
  }

  /** The batch of commands a master is given. */
  default CommandBatch commands(CommandBatch really) {
    return really;
  }

  /** Whether guests are held at the end of the lease, instead of killed. */
  default boolean holdsGuests() {
    return true;
  }

  /** Whether a held guest counts as unable to write. */
  default boolean holdIsProven(boolean drainedOrBlocked, boolean suspended) {
    return drainedOrBlocked;
  }

  /** Whether a node has a lease under which a held guest may resume. */
  default boolean leasedForResume(boolean really) {
    return really;
  }

  /** Whether the LRM takes over a held guest that has waited too long under a lease. */
  default boolean holdIsOverdue(boolean really) {
    return really;
  }

  /** Whether a node finds that the storage takes a held guest's writes. */
  default boolean drainMakesProgress(boolean really) {
    return really;
  }

  /** What a node remembers of its holds, barriers and losses of quorum. */
  default Disturbances disturbances(Disturbances really) {
    return really;
  }

  /** What a node has read about a held guest. */
  default ResumeRule.Facts resumeFacts(ResumeRule.Facts really) {
    return really;
  }

  /** What a node answers on the second network. */
  default SelfFencing selfFencing(SelfFencing really) {
    return really;
  }

  /** What a node remembers of its last decision about fencing. */
  default FencingDuty.Memory fencingMemory(FencingDuty.Memory really) {
    return really;
  }

  /** What a node's sensors measure. */
  default SensorReading sensorReading(SensorReading really) {
    return really;
  }

  /** The impairments and their settings, as a node reads them. */
  default Impairments impairments(Impairments really) {
    return really;
  }

  /** The stored status, as the master reads it. */
  default ManagerStatus managerStatus(ManagerStatus really) {
    return really;
  }

  /** Whether a VM keeps running during its move. */
  default boolean migratesLive(boolean really) {
    return really;
  }
}
