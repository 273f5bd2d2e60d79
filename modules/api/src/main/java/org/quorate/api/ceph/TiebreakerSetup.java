package org.quorate.api.ceph;

import com.fasterxml.jackson.annotation.JsonValue;

/** The answer to the creation of a tiebreaker. */
public sealed interface TiebreakerSetup {
  /** What the administrator runs on its host. It contains the monitors' key. */
  record TiebreakerCommand(String paste) implements TiebreakerSetup {
    @Override
    public String toString() {
      return "TiebreakerCommand";
    }
  }

  /** The task that creates it over SSH. */
  record TiebreakerTask(@JsonValue String upid) implements TiebreakerSetup {}
}
