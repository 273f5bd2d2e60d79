package org.quorate.lab.demo;

import java.util.List;
import org.quorate.lab.plan.LabNode;

/**
 * The timing of a guest's failover. All times are milliseconds since the fault, each up to 20 ms
 * late.
 *
 * @param host the node that runs it now
 * @param lostMs a survivor no longer had the node among its members
 * @param provenMs the node was proven off
 * @param startedMs the new QEMU had started
 * @param aliveMs the new instance had written to its disk
 * @param timeline the observed events, one per line
 */
public record Recovery(
    LabNode host, long lostMs, long provenMs, long startedMs, long aliveMs, List<String> timeline) {
  /** Keeps its own copy of the lines. */
  public Recovery {
    timeline = List.copyOf(timeline);
  }
}
