package org.quorate.health.incident;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/** What {@link Incidents} observes. It asks only for what it needs. */
public interface IncidentFacts {
  /** Why a configured node is, or is not, a member. */
  enum Presence {
    MEMBER,
    /** It was running, and left without notice. */
    LOST,
    /** It was shut down, or has not joined since the cluster started. */
    PLANNED
  }

  /**
   * The fencing ledger of a node's latest loss.
   *
   * @param proof empty text while there is none
   */
  record LedgerView(List<Incident.LedgerEntry> evidence, String proof, long provenMs) {}

  /**
   * A guest's present state.
   *
   * @param startedMs the latest time at which its QEMU can have started; 0 if it does not run
   * @param placedMs when HA chose a new node for it; 0 if that is not known
   * @param dataLoss empty text unless it failed over to a replica
   * @param unknown whether its node is a member that does not report if it runs
   */
  record GuestStatus(
      String node, long startedMs, boolean error, long placedMs, String dataLoss, boolean unknown) {
    /** Of a guest whose state is known. */
    public GuestStatus(String node, long startedMs, boolean error, long placedMs, String dataLoss) {
      this(node, startedMs, error, placedMs, dataLoss, false);
    }
  }

  /**
   * @param ongoing whether a guest is still held
   * @param ended the recent ones, which may be recorded already
   */
  record Holds(boolean ongoing, List<Incident.Hold> ended) {
    public Holds {
      ended = List.copyOf(ended);
    }
  }

  /** What the members report about their held guests. */
  Holds holds();

  /** By node name. */
  Map<String, Presence> nodes();

  /** How long Corosync's timeouts take to detect a failure. */
  long detectionMs();

  /** How long the last change of membership waited for a QDevice's vote; it is seen only then. */
  long voteWaitMs();

  /** The guests that ran on a lost node. */
  List<Incident.AffectedGuest> guestsOf(String node);

  /** Empty if the ledger has nothing about a loss that lasted until that time or later. */
  Optional<LedgerView> fencing(String node, long lostMs);

  /** Empty if the guest no longer exists. Decisions before the time are ignored. */
  Optional<GuestStatus> guest(int vmid, long lostMs);

  /** The guests that HA has shut down or left down for lack of memory since that time. */
  List<Incident.DisplacedGuest> displaced(long lostMs);
}
