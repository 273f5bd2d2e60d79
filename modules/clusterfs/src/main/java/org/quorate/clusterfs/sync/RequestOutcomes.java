package org.quorate.clusterfs.sync;

import org.quorate.clusterfs.Errno;
import org.quorate.clusterfs.Outcome;

/** Told how each request of this node ended, to answer its caller. */
public interface RequestOutcomes {
  /** The request's message was delivered, and this is what it did here. */
  void answer(long id, Outcome outcome);

  /** It was surely not done anywhere. */
  void refused(long id, Errno errno);

  /**
   * Its message was delivered, and the membership changed before its order was known here: others
   * may have applied it.
   */
  void unordered(SentRequest sent);

  /** It may have happened. */
  void unknown(long id);
}
