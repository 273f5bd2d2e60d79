package org.quorate.ha.lrm;

/**
 * A job of this LRM ended.
 *
 * @param ok the guest is as the job wanted it; an outcome that is not known counts as false
 * @param deferred a start that could only fail: it is no try, and is asked for again
 */
public record FinishedJob(Job job, boolean ok, boolean deferred) {
  /** A job that was carried out. */
  public FinishedJob(Job job, boolean ok) {
    this(job, ok, false);
  }

  /** A start that has to wait. */
  public static FinishedJob deferred(Job job) {
    return new FinishedJob(job, false, true);
  }
}
