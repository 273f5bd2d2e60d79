package org.quorate.cluster.clock;

import java.util.List;
import java.util.Objects;
import org.quorate.model.NodeName;

/** A node's time, and its last measurements of the other nodes' clocks. */
public record ClockReport(long timeMs, List<PeerClock> others, List<ClockProblem> findings) {
  public record PeerClock(NodeName node, long aheadMs, long errorMs) {}

  public record ClockProblem(NodeName node, String level, String text) {}

  public ClockReport {
    findings = Objects.requireNonNullElse(findings, List.of());
  }
}
