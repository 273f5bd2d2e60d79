package org.quorate.health.incident;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.quorate.model.Message;

/**
 * An incident of any kind in the API. Times are seconds since 1970.
 *
 * @param open whether more may be recorded
 * @param settled whether the failover has ended
 * @param displaced the expendable guests that lacked memory
 * @param impairment of an evacuation or a quarantine, which has no nodes, phases or guests
 * @param text the whole report, in English
 */
public record IncidentReport(
    int number,
    long time,
    Message title,
    boolean open,
    double lost,
    boolean settled,
    @Nullable Double failoverSeconds,
    @Nullable IncidentQuorum quorum,
    IncidentCounts counts,
    List<IncidentNode> nodes,
    List<IncidentPhase> phases,
    List<IncidentGuest> guests,
    @Nullable IncidentHolds holds,
    @Nullable List<IncidentDisplacement> displaced,
    @Nullable IncidentImpairment impairment,
    String text) {

  /** A loss of quorum, and the node that saw it. */
  public record IncidentQuorum(double lost, double regained, String by) {}

  /** Includes the guests that the caller may not see. */
  public record IncidentCounts(int guests, long recovered, long unknown, long down) {}

  /** A node that was lost. */
  public record IncidentNode(
      String node,
      double lost,
      @Nullable String proof,
      @Nullable Double fenced,
      @Nullable Double returned,
      List<IncidentEvidence> evidence) {}

  /** An entry of a node's fencing ledger. */
  public record IncidentEvidence(double time, String kind, String by, Message detail) {}

  /** A phase of the failover that has ended. */
  public record IncidentPhase(String name, double seconds, boolean estimated) {}

  /** What became of a guest of a lost node. */
  public enum IncidentGuestOutcome {
    DOWN,
    ERROR,
    RESTARTED,
    KEPT_RUNNING,
    REMOVED,
    UNKNOWN
  }

  /**
   * @param downtime in seconds, with the estimated detection time
   */
  public record IncidentGuest(
      int vmid,
      String type,
      String name,
      boolean ha,
      String from,
      IncidentGuestOutcome outcome,
      @Nullable String to,
      @Nullable Double running,
      @Nullable Double downtime,
      @Nullable Message dataLoss) {}

  /**
   * @param seconds the longest hold of a guest that resumed
   * @param only whether no node or guest failed
   */
  public record IncidentHolds(
      List<String> nodes,
      long resumed,
      long stopped,
      double seconds,
      boolean only,
      List<IncidentHold> guests) {}

  /**
   * @param reason why the guest was stopped; empty if it resumed
   */
  public record IncidentHold(
      int vmid, String type, String node, double since, double seconds, Message reason) {}

  /**
   * @param what a phrase whose subject is the guest
   */
  public record IncidentDisplacement(String sid, int vmid, Message what) {}

  /**
   * @param kind {@code evacuation} or {@code quarantine}
   * @param moved the guests that run on other nodes, including those that are not shown
   * @param seconds from the first order until the last of them did
   * @param ended 0 while the incident is open
   */
  public record IncidentImpairment(
      String kind,
      String node,
      Message cause,
      Message detail,
      long moved,
      long seconds,
      long ended,
      List<IncidentMove> moves) {}

  /**
   * @param seconds from its order until it ran on the target; 0 without one
   */
  public record IncidentMove(
      int vmid, String type, ImpairmentIncident.Outcome outcome, String to, long seconds) {}
}
