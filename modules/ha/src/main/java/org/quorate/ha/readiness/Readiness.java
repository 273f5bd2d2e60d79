package org.quorate.ha.readiness;

import org.quorate.model.ServiceId;

/** Probes whether a guest responds. */
@FunctionalInterface
public interface Readiness {
  /**
   * Probes once; takes a few seconds at most.
   *
   * @return false if the response is missing, wrong or unknown
   */
  boolean answers(ServiceId guest, Probe probe);
}
