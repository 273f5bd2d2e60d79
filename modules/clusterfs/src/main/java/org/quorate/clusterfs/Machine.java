package org.quorate.clusterfs;

import java.util.List;

/**
 * A pure state machine: one thread feeds it inputs and executes its commands in order. After
 * executing the commands of a step, the thread publishes {@link #view()} to the readers.
 */
public interface Machine {
  List<Command> step(Input input, Now now);

  /** What readers may see after the last step; immutable, so any thread may keep it. */
  View view();
}
