package org.quorate.clusterfs.sync;

import org.quorate.clusterfs.Errno;
import org.quorate.clusterfs.Outcome;

/** Receives the outcome of each local request, to answer its caller. */
public interface RequestOutcomes {
  /** The request's message was delivered, with this local result. */
  void answer(long id, Outcome outcome);

  /** The request definitely had no effect on any node. */
  void refused(long id, Errno errno);

  /**
   * Its message was delivered, and the membership changed before its order was known here: others
   * may have applied it.
   */
  void unordered(SentRequest sent);

  /** The request's outcome is unknown. */
  void unknown(long id);
}
