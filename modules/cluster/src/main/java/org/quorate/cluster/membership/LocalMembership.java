package org.quorate.cluster.membership;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.quorate.cluster.config.AppliedVotes;
import org.quorate.cluster.config.ClusterFiles;
import org.quorate.cluster.config.ClusterLock;
import org.quorate.cluster.config.ClusterState;
import org.quorate.cluster.config.QuorumGuard;
import org.quorate.cluster.config.ReloadRetry;
import org.quorate.cluster.qdevice.QDeviceStandby;
import org.quorate.corosync.conf.CorosyncConf;
import org.quorate.host.system.Services;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.io.ErrorText;
import org.quorate.model.io.ReadLimit;

/**
 * Makes this node a member of a cluster that has admitted it, or reverts that. Each step can be
 * repeated: after a crash {@link FormationState} causes them to run again.
 */
public final class LocalMembership {
  private static final Duration LIMIT = Duration.ofSeconds(60);

  /** The node has joined, but its vote does not count yet. A rollback could cost the quorum. */
  static final class VoteNotApplied extends IOException {
    private static final long serialVersionUID = 1;

    VoteNotApplied(String message) {
      super(message);
    }
  }

  private final ClusterFiles files;
  private final Services services;
  private final ClusterState state;
  private final NodeName self;
  private final CertificateIssuer certificate;
  private final PreJoinConfigs preJoinConfigs;
  private final FormationState formation;
  private final AppliedVotes applied;

  LocalMembership(
      ClusterFiles files,
      Services services,
      ClusterState state,
      NodeName self,
      CertificateIssuer certificate,
      FormationState formation) {
    this(files, services, state, self, certificate, formation, AppliedVotes.OF_THIS_NODE);
  }

  LocalMembership(
      ClusterFiles files,
      Services services,
      ClusterState state,
      NodeName self,
      CertificateIssuer certificate,
      FormationState formation,
      AppliedVotes applied) {
    this.applied = applied;
    this.files = files;
    this.services = services;
    this.state = state;
    this.self = self;
    this.certificate = certificate;
    this.preJoinConfigs = new PreJoinConfigs(files.etcPve(), self);
    this.formation = formation;
  }

  /** Joins with the data that the cluster sent, and records the progress for {@link #undo}. */
  void enter(FormationState.Work begun, byte[] conf, byte[] authKey, Progress log)
      throws IOException, InterruptedException {
    Path backup = files.backupFor(Instant.now());
    boolean removed = files.localCluster().isPresent();
    if (!removed) {
      preJoinConfigs.save(backup); // a removed node's database is an old copy of the cluster's
    }
    FormationState.Work work = begun.withBackup(backup);
    formation.begin(work);
    if (removed) {
      services.stop(Services.COROSYNC);
      files.moveMembershipToBackup(backup);
    }
    log.line("stopping quorate-clusterfs; this node's database is backed up to " + backup);
    services.stop(Services.CLUSTERFS);
    files.moveDatabaseToBackup(backup);
    log.line("starting Corosync with the cluster's configuration");
    files.writeLocal(conf, authKey);
    services.restart(Services.COROSYNC);
    services.start(Services.CLUSTERFS);
    state.awaitMember("this node is quorate and synchronized", LIMIT, log);
    complete(work, log);
  }

  /** Whether this node is a member and may change the cluster's files. */
  boolean isMember() {
    return state.isMember();
  }

  /** Runs the remaining steps once the node is a member. */
  void complete(FormationState.Work work, Progress log) throws IOException, InterruptedException {
    certificate.make();
    log.line("generated new node certificate");
    try (ClusterLock lock = ClusterLock.take(files.etcPve(), QuorumGuard.LOCK)) {
      CorosyncConf conf = CorosyncConf.parse(ReadLimit.DEFAULT.readBytes(files.sharedConf()));
      if (conf.node(self).filter(node -> node.votes() != work.votes()).isPresent()) {
        List<String> notes = new ArrayList<>();
        new QuorumGuard(files, state)
            .write(
                new QDeviceStandby(files.etcPve()).fit(conf.withVotes(self, work.votes()), notes))
            .ifPresent(notes::add);
        notes.forEach(log::line);
      }
    }
    Optional<String> late =
        applied.await(CorosyncConf.parse(ReadLimit.DEFAULT.readBytes(files.sharedConf())));
    if (late.isEmpty()) {
      log.line("this node is now a voting member");
    }
    var unused =
        ReloadRetry.run(
            state,
            "this node has joined, but cannot import its guests and storages without quorum",
            () -> {
              if (!work.backup().isEmpty()) {
                preJoinConfigs.restore(Path.of(work.backup()), log);
              }
              new PendingJoins(files.etcPve()).forget(self);
              return true;
            });
    formation.done();
    if (late.isPresent()) {
      throw new VoteNotApplied("node " + self + " has joined, but " + late.get());
    }
    log.line("successfully added node '" + self + "' to cluster.");
  }

  /**
   * Restores the node's former state, with its own files.
   *
   * @return whether that succeeded; if not, the log says what to do
   */
  boolean undo(FormationState.Work work, Progress log) throws InterruptedException {
    if (work.backup().isEmpty()) {
      return true;
    }
    Path backup = Path.of(work.backup());
    try {
      services.stop(Services.CLUSTERFS);
      services.stop(Services.COROSYNC);
      files.removeLocal();
      files.restoreDatabase(backup);
      boolean removed = files.restoreMembership(backup);
      services.start(Services.CLUSTERFS);
      state.await(
          "the cluster file system is available again",
          LIMIT,
          log,
          info -> removed || info.quorate());
      formation.begin(
          new FormationState.Work(work.kind(), work.target(), work.secret(), work.votes(), ""));
      log.line("rolled back: this node is in its previous state");
      return true;
    } catch (IOException stuck) {
      log.warn(
          "rollback failed ("
              + ErrorText.describe(stuck)
              + "): stop corosync and quorate-clusterfs, remove /etc/corosync/corosync.conf, move "
              + backup
              + "/* to "
              + files.database()
              + " and start quorate-clusterfs");
      return false;
    }
  }
}
