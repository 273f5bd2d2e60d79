package org.quorate.api.storagemodel;

import java.util.Set;

/** What goes wrong during one command. */
enum Fault {
  NONE,
  /** The storage that the command writes to has little free space. */
  FULL_STORAGE,
  /** That storage reports free space, accepts writes, and fails to write them back. */
  WRITE_ERRORS,
  /** The daemon that runs the command is killed at a checkpoint, and restarted. */
  KILLED_DAEMON,
  /** The same for the daemon of the node that it calls. */
  KILLED_PEER,
  /** From a checkpoint on, some calls between nodes or their answers are lost. */
  UNREACHABLE_PEER,
  /** The nodes' clocks are days ahead during the command, and are then set back. */
  CLOCK_AHEAD,
  /** The running guest writes to a disk at a checkpoint. The command must cope with that. */
  CONCURRENT_WRITE,
  /** Another cluster removes the guest's backups and collects the garbage at a checkpoint. */
  CONCURRENT_COLLECTION,
  /** The command is held after one of its effects, while a second administrator gives another. */
  SECOND_ADMINISTRATOR,
  /** Somebody else has one of the cluster locks that the command needs, until it has ended. */
  LOCK_TIMEOUT,
  /** One node's clock is set wrong before the command, and is corrected after it or a later one. */
  WRONG_CLOCK;

  /** Those that only a run with two administrators has. */
  static final Set<Fault> OF_ADMINISTRATORS =
      Set.of(SECOND_ADMINISTRATOR, LOCK_TIMEOUT, WRONG_CLOCK);
}
