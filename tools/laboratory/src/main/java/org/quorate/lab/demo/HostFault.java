package org.quorate.lab.demo;

import org.quorate.lab.supervisor.Request.Operation;

/** How a host fails. It decides which fence device can prove that the host is off. */
public enum HostFault {
  /** The host hangs with its power on. Its BMC answers. */
  CRASH(Operation.CRASH, "%s crashes; its BMC still responds."),
  /** Host and BMC lose power. Only the PDUs answer. */
  POWER_CUT(Operation.UNPLUG, "%s and its BMC lose power.");

  final Operation operation;
  private final String sentence;

  HostFault(Operation operation, String sentence) {
    this.operation = operation;
    this.sentence = sentence;
  }

  String describe(String node) {
    return sentence.formatted(node);
  }
}
