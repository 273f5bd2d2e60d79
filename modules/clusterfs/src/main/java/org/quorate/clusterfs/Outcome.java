package org.quorate.clusterfs;

/** The result of a local request. */
public sealed interface Outcome {
  /**
   * The request succeeded.
   *
   * @param value bytes written by a write; 1 or 0 for a lock break that did or did not remove the
   *     lock; the number of a batch's steps; otherwise 0
   */
  record Done(int value) implements Outcome {}

  /**
   * A step of a batch was refused. The steps before it are done, and the others had no effect.
   *
   * @param done the index of that step
   */
  record Partial(int done, Errno errno) implements Outcome {}

  /**
   * The request had no effect, except that the outcome is unknown with EIO. With members that lack
   * epoch support, it is also unknown with EBUSY.
   */
  record Failed(Errno errno) implements Outcome {}
}
