package org.quorate.ha.crm;

import org.quorate.ha.impairment.Impairment;
import org.quorate.ha.impairment.StayReason;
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
  record Stay(Impairment cause, StayReason reason) implements EvacuationVerdict {}
}
