package org.quorate.lab.history;

/** The properties that every history must satisfy. */
public enum Check {
  /** A change that was acknowledged is in every node's tree, or was replaced by a later one. */
  NO_LOST_ACKNOWLEDGED_WRITE("no acknowledged write is lost"),
  /** A node returns what was acknowledged on it, or a later value. */
  OWN_WRITES_ARE_SEEN("no read is older than the node's own acknowledged writes"),
  /** No read returns a value that was refused, never written, or not yet written. */
  NOTHING_FROM_NOWHERE("no rejected or unwritten value is read"),
  /** Each list element appears once, in its client's order. */
  APPENDED_ONCE("appended elements appear exactly once and in order"),
  /** All nodes hold the same files with the same content. */
  SAME_TREES("all nodes hold the same tree");

  private final String promise;

  Check(String promise) {
    this.promise = promise;
  }

  /** The description for the user. */
  public String promise() {
    return promise;
  }
}
