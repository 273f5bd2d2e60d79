package org.quorate.ha;

import java.util.Set;
import org.quorate.ha.lrm.LrmCommand;
import org.quorate.model.NodeName;

/** An external input that a state machine needs before it can decide. */
public sealed interface Question {
  /**
   * Acquires the lock, or refreshes it if this node holds it. The answer is whether this node holds
   * it now; an unknown outcome counts as no.
   *
   * <p>To break the lock of a node that is proven off, read the holder and its digest
   * <em>before</em> checking that the ledger still holds the proof, then break the lock by that
   * digest. A node that has since returned refreshes its lock before it starts anything, so the
   * digest no longer matches.
   *
   * @param breakIfHeldBy nodes proven off: a lock held by one of them is broken first, atomically
   *     with the check of its holder. No other node's lock may be broken.
   */
  record TakeLock(LockName lock, Set<NodeName> breakIfHeldBy) implements Question {
    public TakeLock {
      breakIfHeldBy = Set.copyOf(breakIfHeldBy);
    }
  }

  /**
   * Takes all lines out of {@code ha/crm_commands}, or returns the batch that an earlier round took
   * but did not discard. The batch is discarded when the round completes.
   */
  record TakeCommandLines() implements Question {}

  /**
   * Executes the job synchronously and returns its result. Only an LRM whose reading specifies that
   * jobs run within the round asks this.
   */
  record DoJob(LrmCommand.Work work) implements Question {}
}
