package org.quorate.update;

import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.quorate.model.Message;
import org.quorate.model.io.OsRelease;

/**
 * What a node publishes about its part of a run.
 *
 * @param attemptId the attempt that the other fields refer to
 * @param done the last order that it completed
 * @param error why its order failed; empty text otherwise
 * @param packages what it has downloaded, by name; only in the answer to that order
 * @param kept the versions of the cluster's own packages before the run; likewise
 * @param rebootNeeded whether the host or its new packages need a reboot
 * @param release the host's distribution; empty if it is unknown, and from release 0.3.0
 */
public record AgentStatus(
    String bootId,
    String attemptId,
    NodeOrder done,
    Message error,
    Map<String, String> packages,
    Map<String, String> kept,
    boolean rebootNeeded,
    Optional<OsRelease> release) {
  /** The status key, whose value is compressed JSON. */
  public static final String KEY = "quorate-update";

  public AgentStatus {
    packages = Map.copyOf(packages);
    kept = Map.copyOf(kept);
    release = Objects.requireNonNullElse(release, Optional.empty());
  }

  /** An answer without the host's distribution. */
  public AgentStatus(
      String bootId,
      String attemptId,
      NodeOrder done,
      Message error,
      Map<String, String> packages,
      Map<String, String> kept,
      boolean rebootNeeded) {
    this(bootId, attemptId, done, error, packages, kept, rebootNeeded, Optional.empty());
  }

  /** An answer without the versions of unchanged packages. */
  public AgentStatus(
      String bootId,
      String attemptId,
      NodeOrder done,
      Message error,
      Map<String, String> packages,
      boolean rebootNeeded) {
    this(bootId, attemptId, done, error, packages, Map.of(), rebootNeeded);
  }

  SortedMap<String, String> resultingVersions() {
    SortedMap<String, String> versions = new TreeMap<>(kept);
    versions.putAll(packages);
    return versions;
  }
}
