package org.quorate.lab.demo;

import java.util.List;
import org.quorate.lab.plan.LabNode;

/**
 * How a guest came back after its node failed. All times are milliseconds since the fault, each up
 * to 20 ms late.
 *
 * @param host the node that runs it now
 * @param lostMs a survivor no longer had the node among its members
 * @param provenMs the node was proven off
 * @param startedMs the new QEMU was there
 * @param aliveMs the new instance had written to its disk
 * @param timeline what was seen, a line each
 */
public record Recovery(
    LabNode host, long lostMs, long provenMs, long startedMs, long aliveMs, List<String> timeline) {
  /** Keeps its own copy of the lines. */
  public Recovery {
    timeline = List.copyOf(timeline);
  }
}
