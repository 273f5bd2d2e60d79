package org.quorate.lab.demo;

import java.util.Locale;

/**
 * An event after the fault.
 *
 * @param atMs milliseconds since 1970 on the host's clock, which all nodes share
 * @param what its description
 */
record Mark(long atMs, String what) {
  private static final double MS_PER_S = 1000.0;

  /** One line of the timeline. */
  String line(long cutMs) {
    return String.format(Locale.ROOT, "  %7.2f s  %s", (atMs - cutMs) / MS_PER_S, what);
  }
}
