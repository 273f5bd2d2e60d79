package org.quorate.guest.replication.job;

import java.io.IOException;
import java.util.Optional;
import org.quorate.model.Progress;
import org.quorate.model.replication.ReplicationJob;

/** Does what a job asks for. */
public interface Replicator {
  /**
   * Brings the guest's copies on the job's target up to this moment.
   *
   * @return the moment, in seconds since 1970; empty when something else is done with the guest
   * @throws IOException when the copies there are still of an earlier one
   */
  Optional<Long> copy(ReplicationJob job, Progress progress)
      throws IOException, InterruptedException;

  /** Removes the copies. */
  void remove(ReplicationJob job, Progress progress) throws IOException, InterruptedException;
}
