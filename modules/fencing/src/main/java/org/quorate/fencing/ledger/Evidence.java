package org.quorate.fencing.ledger;

import org.quorate.model.NodeName;

/**
 * One entry of a ledger: what was observed about a lost node.
 *
 * @param at when the observer saw it
 * @param by the node that observed it
 * @param detail a few words for the administrator: device, count, reason
 */
public record Evidence(Kind kind, Timestamp at, NodeName by, String detail) {

  /** The kind of observation; {@link #label} is the value in files and in the API. */
  public enum Kind {
    /** Corosync's quorum membership no longer has the node. */
    MEMBERSHIP_LOST("membership-lost"),
    /** A fence agent executed "off" and reported success. This alone proves nothing. */
    FENCE_AGENT_OFF("fence-agent-off"),
    /**
     * The storage was asked to fence the node. Recorded before the request, because the node must
     * lift the fencing when it returns, whatever the request's outcome.
     */
    STORAGE_FENCE("storage-fence"),
    /** A subsequent status query reported "off"; the detail holds the count. */
    READ_BACK_OFF("read-back-off"),
    /**
     * A fence agent failed or timed out, or the device did not report "off". The counts restart.
     */
    FENCE_FAILED("fence-failed"),
    /** The node's lock expired, by which time its watchdog has fired. */
    LEASE_EXPIRED("lease-expired"),
    /** The node itself confirmed that its HA guests cannot write, so it was not powered off. */
    GUESTS_HELD("guests-held"),
    /** An operator confirmed that the node is off. */
    OPERATOR_CONFIRMED("operator-confirmed"),
    /** The node was switched on again after the proof, which stays valid while it boots. */
    POWER_ON("power-on"),
    /** The node is a member again: everything before is history. */
    RETURNED("returned");

    private final String label;

    Kind(String label) {
      this.label = label;
    }

    public String label() {
      return label;
    }
  }
}
