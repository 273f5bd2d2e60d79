package org.quorate.simulator.ha.world;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.quorate.fencing.storage.Reservation;
import org.quorate.ha.CommandBatch;
import org.quorate.ha.PresenceHistory;
import org.quorate.ha.placement.StartConstraints;
import org.quorate.ha.probe.HealthAction;
import org.quorate.ha.rules.RulesFile;
import org.quorate.ha.status.LrmStatus;
import org.quorate.ha.status.ManagerStatus;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.quorate.model.config.Sites;

/**
 * Rules that a daemon's adapters keep when they answer the machines, each kept here: {@link #NONE}
 * is broken. A test breaks one by overriding its method, to show that the invariants notice.
 */
public interface BrokenRules {
  BrokenRules NONE = new BrokenRules() {};

  /** Whether a foreign lock may be broken. */
  default boolean mayBreak(boolean holderProvenOff, boolean expired) {
    return holderProvenOff || expired;
  }

  /** The nodes the machines are told to be proven off. */
  default Set<NodeName> provenOff(Set<NodeName> byLedger, Set<NodeName> notMembers) {
    return byLedger;
  }

  /** Whether a fence device has passed its check. */
  default boolean deviceVerified(boolean really) {
    return really;
  }

  /** What the ledgers say of lost nodes. */
  default Map<NodeName, Set<String>> proofs(Map<NodeName, Set<String>> really) {
    return really;
  }

  /** Where services are, for whoever decides whether a lost node's power is cut. */
  default ManagerStatus placesOfServices(ManagerStatus really, Set<NodeName> notMembers) {
    return really;
  }

  /** Whether an LRM is told that its node has quorum. */
  default boolean lrmSeesQuorum(boolean really) {
    return really;
  }

  /** Whether an LRM is told that it holds its agent lock. */
  default boolean holdsAgentLock(boolean really) {
    return really;
  }

  /** Whether a daemon goes on although the watchdog could not be armed. */
  default boolean ignoresTheWatchdog() {
    return false;
  }

  /** Whether guests count as gone although a start is under way. */
  default boolean forgetsStarts() {
    return false;
  }

  /** Whether a guest's configuration moves although its process could not be ended. */
  default boolean movesWhatStillRuns() {
    return false;
  }

  /** How long others wait for a lost node that promised so much. */
  default long promise(long reallyMs) {
    return reallyMs;
  }

  /** Whether an LRM arms lock and watchdog before services frozen there go on. */
  default boolean armsFirst() {
    return true;
  }

  /** Whether a node tells that it runs guests without lock and watchdog. */
  default boolean tellsUnguarded(boolean really) {
    return really;
  }

  /** How long ago a lock was touched, by what a daemon remembers. */
  default long leaseAge(long reallyMs) {
    return reallyMs;
  }

  /** The starts an LRM lets wait for others. */
  default Set<ServiceId> waiting(Set<ServiceId> really) {
    return really;
  }

  /** When another node last said which of its guests are ready. */
  default long saidSeconds(long really) {
    return really;
  }

  /** What a node remembers of its restarts and relocations of silent guests. */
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

  /** Where the nodes stand, as the manager reads it. */
  default Sites sites(Sites really) {
    return really;
  }

  /** Whether the witness has a vote for a part of the cluster while another one has it. */
  default boolean witnessSidesWithAll() {
    return false;
  }

  /** Whether nodes may have missed what others did with the witness's votes. */
  default boolean mayHaveMissed(boolean really) {
    return really;
  }

  /** Whether all disks of a lost node's guest are in the storage that may refuse the node. */
  default boolean isInStorage(boolean really) {
    return really;
  }

  /** Who may write to the guests' disks, as their server tells it. */
  default Reservation reservation(Reservation really) {
    return really;
  }

  /** Whether a node ends its guests before the storage takes it again. */
  default boolean endsGuestsBeforeReadmission() {
    return true;
  }

  /** What a node has observed of the others' absences and locks. */
  default PresenceHistory attendance(PresenceHistory really) {
    return really;
  }

  /** How long a member that promised so much may go without a refresh. */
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

  /** Whether nodes that are a majority without the witness have quorum while it is away. */
  default boolean goesOnWithoutWitness() {
    return true;
  }

  /** The batch of commands a master is given. */
  default CommandBatch commands(CommandBatch really) {
    return really;
  }
}
