package org.quorate.api.cluster;

import java.util.List;
import org.quorate.api.Answering;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Verb;
import org.quorate.cluster.clock.ClockMonitor;
import org.quorate.cluster.clock.ClockReport;

/** The clock offsets between the nodes. */
public final class ClockMethods implements MethodSet {

  private final ClockMonitor clocks;

  public ClockMethods(ClockMonitor clocks) {
    this.clocks = clocks;
  }

  @Override
  public List<Method> methods() {
    return List.of(
        new Method(
            Verb.GET,
            "/nodes/{node}/quorate/clock",
            "Get a node's time and the clock offsets of the other nodes.",
            Parameters.none(),
            Permission.on("/nodes/{node}", "Sys.Audit"),
            Answering.with(
                ClockReport.class,
                call -> {
                  // Another node's measurement must neither wait nor cause one here.
                  if (!call.isFromPeer()) {
                    var unused = clocks.refresh();
                  }
                  return clocks.report();
                })));
  }
}
