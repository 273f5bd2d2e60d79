package org.quorate.cluster.membership;

import java.io.IOException;
import java.util.Optional;
import org.quorate.cluster.config.ClusterFiles;
import org.quorate.host.system.Services;
import org.quorate.model.Progress;
import org.quorate.operations.journal.Recovery;

/**
 * Recovers a cluster creation or join that a power failure or a daemon crash interrupted. If the
 * node is already a member, the remaining steps run; otherwise it becomes standalone again.
 */
public final class FormationRecovery {

  private final ClusterFiles files;
  private final Services services;
  private final FormationState formation;
  private final ClusterCreation creation;
  private final LocalMembership membership;

  FormationRecovery(
      ClusterFiles files,
      Services services,
      FormationState formation,
      ClusterCreation creation,
      LocalMembership membership) {
    this.files = files;
    this.services = services;
    this.formation = formation;
    this.creation = creation;
    this.membership = membership;
  }

  /** Performs the recovery steps that are possible now. */
  Recovery.Outcome recover(Progress log) throws IOException, InterruptedException {
    if (!formation.lock.tryLock()) {
      return Recovery.Outcome.RETRY; // a command is working on it
    }
    try {
      Optional<FormationState.Work> work = formation.work();
      return work.isEmpty() || resume(work.get(), log)
          ? Recovery.Outcome.DONE
          : Recovery.Outcome.RETRY;
    } finally {
      formation.lock.unlock();
    }
  }

  private boolean resume(FormationState.Work work, Progress log)
      throws IOException, InterruptedException {
    boolean here = files.localCluster().isPresent();
    switch (work.kind()) {
      case CREATE -> {
        if (!here) {
          formation.done(); // it had not started yet
          return true;
        }
        startServices();
        if (!creation.isMember()) {
          return false;
        }
        creation.complete(log);
      }
      case JOIN -> {
        if (work.backup().isEmpty()) {
          return true; // nothing changed here; a repeated command reuses the secret
        }
        if (!here) {
          return membership.undo(work, log);
        }
        startServices();
        if (!membership.isMember()) {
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
