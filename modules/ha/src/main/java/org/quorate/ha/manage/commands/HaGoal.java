package org.quorate.ha.manage.commands;

import org.quorate.model.NodeName;

/** The state of a service that a request to the HA manager is meant to reach. */
public sealed interface HaGoal {
  /** The guest runs, on whichever node. */
  record Started() implements HaGoal {}

  /** The guest is stopped. */
  record Stopped() implements HaGoal {}

  /** The guest is on the target, and runs there if its requested state is started. */
  record Migrated(NodeName target) implements HaGoal {}

  /** No start or stop is about to change the service's state, which would drop a command. */
  record Settled() implements HaGoal {}
}
