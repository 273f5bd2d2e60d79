package org.quorate.fencing.ledger;

/** The complete set of evidence that proved a node off; {@link #label} is the value in files. */
public enum Proof {
  /** An agent reported "off", and the device then read "off" as often as the policy requires. */
  FENCE_AGENT("fence-agent"),
  /**
   * The storage that holds all its guests' disks has fenced the node, which may keep running
   * without them.
   */
  STORAGE("storage"),
  LEASE("lease"),
  OPERATOR("operator");

  private final String label;

  Proof(String label) {
    this.label = label;
  }

  public String label() {
    return label;
  }
}
