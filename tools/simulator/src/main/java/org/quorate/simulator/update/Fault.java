package org.quorate.simulator.update;

import org.quorate.update.UpdateRun;
import org.quorate.update.UpdateRun.State;

/** What disturbs a run, including its administrator. */
enum Fault {
  LEADER_CRASH,
  LEADER_POWER_CUT,
  /** The leader's daemon ends after it has stored the state, with commands left to execute. */
  CRASH_BEFORE_COMMAND,
  POWER_CUT,
  /** A node does not return from its next shutdown until the faults are healed. */
  FAILED_BOOT,
  FAILED_DOWNLOAD,
  FAILED_INSTALL,
  /** Half of the migrations, shutdowns and starts fail. */
  FAILING_TASKS,
  QUORUM_LOSS,
  WITNESS_LOSS,
  CEPH_DEGRADED,
  CEPH_SILENT,
  HA_STALLED,
  BACKUP,
  /** A task delays the node's orders, and the cluster loses its redundancy meanwhile. */
  LATE_ORDER,
  /** Somebody migrates a guest, possibly to the emptied node. */
  MOVED_GUEST,
  PAUSE,
  RESUME,
  ABORT;

  void inject(World world) {
    UpdateRun run = world.run();
    Host host =
        run.current()
            .filter(_ -> world.random.nextBoolean())
            .map(node -> world.host(node.node()))
            .orElseGet(() -> world.any(world.hosts));
    world.log("fault " + this + " " + host.name);
    boolean accepted =
        world.isQuorate() && run.state() != State.DONE && run.state() != State.ABORTED;
    switch (this) {
      case LEADER_CRASH -> world.host(run.leader()).restartDaemon();
      case LEADER_POWER_CUT -> world.host(run.leader()).powerOff();
      case POWER_CUT -> host.powerOff();
      case FAILED_BOOT -> host.failsBoot = true;
      case FAILED_DOWNLOAD -> host.failsDownload = true;
      case FAILED_INSTALL -> host.failsInstall = true;
      case CRASH_BEFORE_COMMAND,
          FAILING_TASKS,
          QUORUM_LOSS,
          WITNESS_LOSS,
          CEPH_DEGRADED,
          CEPH_SILENT,
          HA_STALLED,
          BACKUP ->
          world.begin(this);
      case LATE_ORDER -> {
        world.begin(this);
        world.begin(world.hasCeph ? CEPH_DEGRADED : WITNESS_LOSS);
      }
      case MOVED_GUEST ->
          world.guests.stream()
              .filter(
                  guest -> guest.running && guest.movable && !guest.managed && guest.task == null)
              .findFirst()
              .ifPresent(guest -> world.begin(guest, Guest.Action.MIGRATE, host, 0));
      case PAUSE -> world.store(accepted && run.state() == State.RUNNING ? run.paused() : run);
      case RESUME ->
          world.store(
              accepted && (run.state() == State.PAUSED || run.state() == State.FAILED)
                  ? run.resumed(world.nowMs)
                  : run);
      case ABORT -> world.store(accepted ? run.aborted(world.nowMs) : run);
    }
  }
}
