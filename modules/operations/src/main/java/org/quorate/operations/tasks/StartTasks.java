package org.quorate.operations.tasks;

import java.util.Set;
import java.util.stream.Stream;

/** Recognizes a failover or a bulk start, during which a node's observers leave it the CPUs. */
public final class StartTasks {
  private static final Set<String> TYPES = Set.of("qmstart", "vzstart");

  private StartTasks() {}

  /**
   * @param running the type of each running task
   */
  public static boolean areSeveral(Stream<String> running) {
    return running.filter(TYPES::contains).count() > 1;
  }
}
