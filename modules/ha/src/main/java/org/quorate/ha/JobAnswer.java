package org.quorate.ha;

import java.util.List;

/**
 * The result of a job that was executed within the round.
 *
 * @param ok the guest is in the job's target state
 * @param story the events that occurred during the job, in order
 */
public record JobAnswer(boolean ok, List<HaEvent> story) {
  public JobAnswer {
    story = List.copyOf(story);
  }
}
