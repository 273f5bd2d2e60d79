package org.quorate.api.replication;

import java.io.IOException;
import java.util.function.Predicate;
import org.quorate.model.config.Section;

/** Does on the caller's thread what the timer of {@link ReplicationJobs} does in the background. */
public record ManualScheduler(ReplicationJobs jobs) {
  /** Does the periodic work that starts no job. */
  public void maintain() throws IOException {}

  /** Runs those of the due jobs whose id is selected. */
  public void runDue(Predicate<String> selected) throws IOException {
    maintain();
    for (Section job : jobs.due()) {
      if (selected.test(job.id())) {
        jobs.run(job);
      }
    }
  }
}
