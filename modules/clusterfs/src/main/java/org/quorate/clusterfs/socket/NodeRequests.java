package org.quorate.clusterfs.socket;

import org.quorate.clusterfs.Digest;
import org.quorate.clusterfs.FsException;
import org.quorate.clusterfs.View;

/**
 * The sockets' interface to the node's engine. Methods that make a change block until it completes.
 */
public interface NodeRequests {
  View view();

  void statusSet(String key, byte[] value) throws FsException;

  /**
   * @param pid of the process that logs; 0 when unknown
   */
  void log(int priority, String ident, String tag, long pid, String message) throws FsException;

  /** Returns whether the lock still matched the digest and has been removed. */
  boolean lockBreak(String path, Digest digest) throws FsException;
}
