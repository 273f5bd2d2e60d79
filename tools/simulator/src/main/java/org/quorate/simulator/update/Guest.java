package org.quorate.simulator.update;

import org.jspecify.annotations.Nullable;

/** A simulated guest. */
final class Guest {
  /** What a task does to its guest. */
  enum Action {
    MIGRATE,
    SHUT_DOWN,
    START
  }

  /** A task, or a request to HA. It takes effect at its end. */
  static final class Task {
    final Action action;
    final Host target;
    final long beginMs;
    final long endMs;

    /** Set by the world when the task ends; empty text for success. */
    @Nullable String error;

    Task(Action action, Host target, long beginMs, long endMs) {
      this.action = action;
      this.target = target;
      this.beginMs = beginMs;
      this.endMs = endMs;
    }
  }

  final int vmid;
  final Host home;
  final boolean managed;
  final boolean movable;

  Host host;
  boolean running;
  @Nullable Task task;

  /** Whether a fault stopped it; reset when it starts. */
  boolean lost;

  /** Where HA returns it when the maintenance mode ends. */
  @Nullable Host returnTo;

  Guest(int vmid, Host home, boolean managed, boolean movable) {
    this.vmid = vmid;
    this.home = home;
    this.managed = managed;
    this.movable = movable;
    host = home;
  }

  /** The resource list shows a migration's lock and HA's state, but no other task. */
  boolean showsBusy(long nowMs) {
    return task != null && nowMs >= task.beginMs && (managed || task.action == Action.MIGRATE);
  }
}
