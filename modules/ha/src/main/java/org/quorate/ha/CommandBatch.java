package org.quorate.ha;

import java.util.List;

/**
 * Lines taken from {@code ha/crm_commands} as one batch. The master records the batch id in the
 * status that it writes for them, so a successor that finds the batch again knows whether it was
 * executed.
 *
 * @param id unique among batches; empty = the batch cannot be taken twice, so no id is recorded
 */
public record CommandBatch(String id, List<String> lines) {
  /** Top-level field of {@code manager_status} that names the last executed batch. */
  public static final String DONE = "quorate_commands_done";

  public static final CommandBatch NONE = new CommandBatch("", List.of());

  public CommandBatch {
    lines = List.copyOf(lines);
  }
}
