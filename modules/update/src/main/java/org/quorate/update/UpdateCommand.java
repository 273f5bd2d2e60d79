package org.quorate.update;

/** A change to the cluster. The machine repeats it until it observes the effect. */
public sealed interface UpdateCommand {
  /** Migrates a running guest live. */
  record Migrate(int vmid, String from, String to) implements UpdateCommand {}

  /** Shuts a guest down. */
  record ShutDown(int vmid, String node) implements UpdateCommand {}

  /** Starts a guest. */
  record Start(int vmid, String node) implements UpdateCommand {}

  /** Enables or disables HA's maintenance mode. */
  record SetMaintenance(String node, boolean enabled) implements UpdateCommand {}

  /** Sets or clears Ceph's flag. */
  record SetNoout(boolean set) implements UpdateCommand {}
}
