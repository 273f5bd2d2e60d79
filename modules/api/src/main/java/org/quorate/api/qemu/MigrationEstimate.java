package org.quorate.api.qemu;

import java.util.List;
import java.util.OptionalLong;
import org.quorate.model.Message;

/**
 * How long a live migration would take.
 *
 * @param memory in bytes
 * @param dirtied in bytes per second
 */
public record MigrationEstimate(long memory, long dirtied, List<MigrationTime> times) {
  /** Without seconds, the VM dirties its memory faster than it is sent. */
  public record MigrationTime(Message speed, OptionalLong seconds) {}
}
