package org.quorate.ha.fencing.driver;

import org.quorate.fencing.ledger.ProofScope;
import org.quorate.ha.files.LedgerFile;
import org.quorate.model.NodeName;

/**
 * Decides whether a ledger proves that a whole host is off, and not only its guests. A lease and
 * storage fencing leave the host's other daemons running. A proof stays valid for HA while the host
 * boots, but its Ceph daemons start without asking HA, so here it counts only briefly.
 */
public final class PowerProof {
  /** Longer than Ceph's monitors need to elect a leader, and shorter than a server's boot. */
  static final long FRESH_MS = 30_000;

  private PowerProof() {}

  /**
   * @param self only its own proofs count: their time is by its clock, and one node acts on each
   */
  public static boolean isFresh(LedgerFile ledger, NodeName self, long wallMs) {
    LedgerFile.Proven proven = ledger.proven();
    return proven != null
        && proven.scope().equals(ProofScope.HOST)
        && proven.by().equals(self.value())
        && wallMs >= proven.wallMs()
        && wallMs - proven.wallMs() < FRESH_MS;
  }
}
