package org.quorate.cluster.membership;

import java.io.IOException;
import java.util.Optional;
import org.quorate.cluster.config.ClusterFiles;
import org.quorate.host.system.Services;
import org.quorate.model.Progress;
import org.quorate.operations.journal.Recovery;

/**
 * Ends what a power cut or the daemon's death interrupted while this node made or joined a cluster:
 * once it is a member, the rest is done; where it had not got so far, it stands alone again.
 */
public final class FormationRecovery {

  private final ClusterFiles files;
  private final Services services;
  private final FormationState unfinished;
  private final ClusterCreation creation;
  private final LocalMembership membership;

  FormationRecovery(
      ClusterFiles files,
      Services services,
      FormationState unfinished,
      ClusterCreation creation,
      LocalMembership membership) {
    this.files = files;
    this.services = services;
    this.unfinished = unfinished;
    this.creation = creation;
    this.membership = membership;
  }

  /** Does what can be done now. */
  Recovery.Outcome recover(Progress log) throws IOException, InterruptedException {
    if (!unfinished.turn.tryLock()) {
      return Recovery.Outcome.RETRY; // a command works on it
    }
    try {
      Optional<FormationState.Work> work = unfinished.work();
      return work.isEmpty() || resume(work.get(), log)
          ? Recovery.Outcome.DONE
          : Recovery.Outcome.RETRY;
    } finally {
      unfinished.turn.unlock();
    }
  }

  private boolean resume(FormationState.Work work, Progress log)
      throws IOException, InterruptedException {
    boolean here = files.localCluster().isPresent();
    switch (work.kind()) {
      case CREATE -> {
        if (!here) {
          unfinished.done(); // it had only been about to begin
          return true;
        }
        startServices();
        if (!creation.isThere()) {
          return false;
        }
        creation.complete(log);
      }
      case JOIN -> {
        if (work.backup().isEmpty()) {
          return true; // nothing changed here; the same command will know its secret
        }
        if (!here) {
          return membership.undo(work, log);
        }
        startServices();
        if (!membership.isThere()) {
          return false;
        }
        membership.complete(work, log);
      }
    }
    return true;
  }

  private void startServices() throws IOException, InterruptedException {
    services.start(Services.COROSYNC);
    services.start(Services.CLUSTERFS);
  }
}
