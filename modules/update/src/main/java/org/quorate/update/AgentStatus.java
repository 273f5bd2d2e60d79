package org.quorate.update;

import java.util.Map;

/**
 * What a node publishes about its part of a run.
 *
 * @param attemptId the attempt that the other fields refer to
 * @param done the last order that it completed
 * @param error why its order failed; empty text otherwise
 * @param packages what it has downloaded, by name; only in the answer to that order
 * @param rebootNeeded whether the host or its new packages need a reboot
 */
public record AgentStatus(
    String bootId,
    String attemptId,
    NodeOrder done,
    String error,
    Map<String, String> packages,
    boolean rebootNeeded) {
  /** The status key, whose value is compressed JSON. */
  public static final String KEY = "quorate-update";

  public AgentStatus {
    packages = Map.copyOf(packages);
  }
}
