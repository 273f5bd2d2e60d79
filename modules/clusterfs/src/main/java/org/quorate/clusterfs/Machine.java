package org.quorate.clusterfs;

import java.util.List;

/**
 * A pure state machine: one thread feeds it inputs and executes its commands in order. After
 * executing the commands of a step, the thread publishes {@link #view()} to the readers.
 */
public interface Machine {
  List<Command> step(Input input, Now now);

  /**
   * Whether a {@link Command.Complete} must wait until the changes before it are on this node's
   * disk. Otherwise the machine itself waits for {@link Input.Stored} where that matters, and can
   * go on during a transaction.
   */
  default boolean answersNeedOwnDisk() {
    return true;
  }

  /** Whether the next transaction may wait for a later step, because no writer needs it. */
  default boolean defersStoring() {
    return false;
  }

  /** What readers may see after the last step; immutable, so any thread may keep it. */
  View view();
}
