package org.quorate.ha.impairment;

import org.quorate.model.Message;

/** Why a guest stays on an impaired node. */
public enum StayReason {
  NOT_ENABLED,
  DISARMED,
  RELOADING,
  WIDESPREAD,
  GRACE_PERIOD,
  NO_RELOCATION,
  LOCAL_DISKS,
  BUSY,
  MOVED_TOO_OFTEN,
  NO_TARGET,
  NO_MEMORY,
  NODE_LIMIT;

  /** A clause whose subject "it" is the guest. */
  public Message message() {
    return switch (this) {
      case NOT_ENABLED ->
          Message.of("evacuation.not-enabled", "no action that moves it is enabled");
      case DISARMED -> Message.of("evacuation.disarmed", "HA is disarmed");
      case RELOADING -> Message.of("evacuation.reloading", "the node's network is being reloaded");
      case WIDESPREAD -> Message.of("evacuation.widespread", "most nodes have the same impairment");
      case GRACE_PERIOD ->
          Message.of("evacuation.in-grace-period", "the grace period has not ended");
      case NO_RELOCATION ->
          Message.of(
              "evacuation.no-relocation", "max_relocate is 0 for it or for an affinity partner");
      case LOCAL_DISKS -> Message.of("evacuation.local-disks", "it has local disks");
      case BUSY ->
          Message.of("evacuation.busy", "it or an affinity partner cannot migrate at the moment");
      case MOVED_TOO_OFTEN ->
          Message.of(
              "evacuation.moved-too-often",
              "it has left {count} impaired nodes within an hour, and may cause the fault itself",
              PastEvacuations.IN_A_ROW_MAX);
      case NO_TARGET -> Message.of("evacuation.no-target", "no other node is eligible");
      case NO_MEMORY -> Message.of("evacuation.no-memory", "no eligible node has enough memory");
      case NODE_LIMIT -> Message.of("evacuation.node-limit", "another node is evacuated first");
    };
  }
}
