package org.quorate.ha.crm;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.quorate.fencing.ledger.ProofScope;
import org.quorate.ha.NodeReading;
import org.quorate.ha.PresenceHistory;
import org.quorate.ha.status.LrmStatus;
import org.quorate.ha.status.ManagerStatus;
import org.quorate.ha.status.ServiceConfig;
import org.quorate.ha.status.Values;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/**
 * The CRM's input for one round.
 *
 * @param nowMs monotonic clock of this node
 * @param wallSeconds wall clock, only for the timestamp in {@code manager_status}
 * @param entropy random seed for uids, new each round
 * @param fresh the cluster file system answered with current data
 * @param managerStatus null = unreadable; {@link ManagerStatus#empty()} when there is no file
 * @param lrmStatuses of the nodes whose {@code lrm_status} is readable
 * @param services resources whose guest exists; null = unreadable
 * @param commandsPending {@code ha/crm_commands} has lines
 * @param proofs the fencing ledger's proofs for the nodes' current absences
 * @param placement the inputs of service placement
 * @param shutdownRequested this daemon was asked to shut down
 * @param attendance this node's observations of the other nodes before this round
 * @param configLocked another task holds the lock of the HA configuration, so edits must wait
 */
public record CrmReading(
    long nowMs,
    long wallSeconds,
    long entropy,
    NodeName self,
    boolean quorate,
    boolean fresh,
    List<NodeReading> nodes,
    @Nullable ManagerStatus managerStatus,
    Map<NodeName, LrmStatus> lrmStatuses,
    @Nullable Map<ServiceId, ServiceConfig> services,
    boolean commandsPending,
    Map<NodeName, ProofScope> proofs,
    PlacementReading placement,
    boolean shutdownRequested,
    PresenceHistory attendance,
    boolean configLocked) {

  public CrmReading {
    nodes = List.copyOf(nodes);
    lrmStatuses = Map.copyOf(lrmStatuses);
    services = services == null ? null : Values.sorted(services);
    proofs = Map.copyOf(proofs);
  }

  /** For callers that make no observations between the master's rounds. */
  public CrmReading(
      long nowMs,
      long wallSeconds,
      long entropy,
      NodeName self,
      boolean quorate,
      boolean fresh,
      List<NodeReading> nodes,
      @Nullable ManagerStatus managerStatus,
      Map<NodeName, LrmStatus> lrmStatuses,
      @Nullable Map<ServiceId, ServiceConfig> services,
      boolean commandsPending,
      Map<NodeName, ProofScope> proofs,
      PlacementReading placement,
      boolean shutdownRequested) {
    this(
        nowMs,
        wallSeconds,
        entropy,
        self,
        quorate,
        fresh,
        nodes,
        managerStatus,
        lrmStatuses,
        services,
        commandsPending,
        proofs,
        placement,
        shutdownRequested,
        PresenceHistory.UNKNOWN,
        false);
  }

  /** The same reading, for a round that must not edit the HA configuration. */
  public CrmReading withConfigLocked() {
    return new CrmReading(
        nowMs,
        wallSeconds,
        entropy,
        self,
        quorate,
        fresh,
        nodes,
        managerStatus,
        lrmStatuses,
        services,
        commandsPending,
        proofs,
        placement,
        shutdownRequested,
        attendance,
        true);
  }
}
