package org.quorate.fencing.ledger;

/** The power state that an agent run reported. */
public enum AgentOutcome {
  /** The power is off: "off" reported success, or the status read "off". */
  OFF,
  /** The status read "on". */
  ON,
  /** Anything else: failure, timeout or unparsable output. Never treated as off. */
  UNKNOWN
}
