package org.quorate.ha.crm;

import org.quorate.ha.impairment.Impairment;
import org.quorate.ha.impairment.PastEvacuations;
import org.quorate.model.NodeName;

/** What happens to a running guest on an impaired node. */
public sealed interface EvacuationVerdict {
  /** The impairment that decides; it may concern only an affinity partner. */
  Impairment cause();

  /**
   * The guest leaves. The master orders that, unless the cause is a storage: only the guest's node
   * can tell whether its end could be proven.
   */
  record Leave(Impairment cause, NodeName target) implements EvacuationVerdict {}

  /** The guest stays for now. */
  record Stay(Impairment cause, Reason reason) implements EvacuationVerdict {}

  /** Why a guest stays. */
  enum Reason {
    NOT_ENABLED("no action that moves it is enabled"),
    DISARMED("HA is disarmed"),
    RELOADING("the node's network is being reloaded"),
    WIDESPREAD("most nodes have the same impairment"),
    GRACE_PERIOD("the grace period has not ended"),
    NO_RELOCATION("max_relocate is 0 for it or for an affinity partner"),
    LOCAL_DISKS("it has local disks"),
    BUSY("it or an affinity partner cannot migrate at the moment"),
    MOVED_TOO_OFTEN(
        "it has left "
            + PastEvacuations.IN_A_ROW_MAX
            + " impaired nodes within an hour, and may cause the fault itself"),
    NO_TARGET("no other node is eligible"),
    NO_MEMORY("no eligible node has enough memory"),
    NODE_LIMIT("another node is evacuated first");

    private final String text;

    Reason(String text) {
      this.text = text;
    }

    /** A clause whose subject "it" is the guest. */
    public String text() {
      return text;
    }
  }
}
