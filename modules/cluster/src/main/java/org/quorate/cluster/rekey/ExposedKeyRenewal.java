package org.quorate.cluster.rekey;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.quorate.cluster.config.ClusterState;
import org.quorate.cluster.config.ExposedKey;
import org.quorate.cluster.pki.CertificateAuthorityRenewer;
import org.quorate.clusterfs.client.ClusterInfo;
import org.quorate.clusterfs.client.ClusterNode;
import org.quorate.clusterfs.client.ClusterView;
import org.quorate.model.Progress;
import org.quorate.model.io.ErrorText;
import org.quorate.operations.schedule.Scheduler;
import org.quorate.operations.schedule.UnchangedInputs;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces the keys that a removed or replaced host has: at once, or as soon as all nodes can take
 * part.
 */
public final class ExposedKeyRenewal {
  private static final Logger LOG = LoggerFactory.getLogger(ExposedKeyRenewal.class);
  private static final Duration INTERVAL = Duration.ofSeconds(5);

  /** In rounds. The first attempt leaves time for that of the command which removed the node. */
  private static final int FIRST_ATTEMPT = 4;

  private static final int BETWEEN_ATTEMPTS = 12;

  private final Path etcPve;
  private final ClusterState state;
  private final CorosyncKeyRenewal corosync;
  private final CertificateAuthorityRenewer authority;

  /** The rounds in a row that have found an exposed key; only the job uses it. */
  private int exposedRounds;

  /** Whether the last round has found an unconfirmed key; only the job uses it. */
  private boolean wasSwitching;

  /** The last reason for waiting that was logged; only the job uses it. */
  private String obstacle = "";

  public ExposedKeyRenewal(
      Path etcPve,
      ClusterState state,
      CorosyncKeyRenewal corosync,
      CertificateAuthorityRenewer authority) {
    this.etcPve = etcPve;
    this.state = state;
    this.corosync = corosync;
    this.authority = authority;
  }

  /** As a task. What cannot be done now stays due, and the health check reports it. */
  public void renew(Progress log) throws InterruptedException {
    try {
      corosync.renewIfExposed(log);
      authority.renewIfDue(log);
    } catch (IOException notNow) {
      log.warn(
          "the removed node still has keys of the cluster, which are replaced as soon as possible: "
              + ErrorText.describe(notNow));
    }
  }

  /**
   * Replaces the keys whether or not they are known to be exposed: 0.4.0 has recorded no removals.
   *
   * @throws IOException if a node cannot take part
   */
  public void renewAll(Progress log) throws IOException, InterruptedException {
    corosync.renew(log);
    authority.renew(log);
  }

  public void schedule(Scheduler scheduler, ClusterView view) {
    UnchangedInputs unchanged =
        new UnchangedInputs(System::nanoTime, UnchangedInputs.LONG_LIFETIME);
    var unused =
        scheduler.after(
            "exposed-keys",
            INTERVAL,
            INTERVAL,
            () -> {
              try {
                resumeSwitch();
                unchanged.run(view.settingsVersion(), this::renewInBackground);
              } catch (IOException notNow) {
                if (!obstacle.equals(ErrorText.describe(notNow))) {
                  obstacle = ErrorText.describe(notNow);
                  LOG.warn("cannot replace the keys of a removed node yet: {}", obstacle);
                }
              }
            });
  }

  /** The node that began the switch gets one round to complete it. */
  private void resumeSwitch() throws IOException, InterruptedException {
    boolean waited = wasSwitching;
    wasSwitching = corosync.isSwitching();
    if (waited && wasSwitching) {
      corosync.resume();
    }
  }

  /** Returns whether no key is exposed. */
  private boolean renewInBackground() throws IOException, InterruptedException {
    if (ExposedKey.AUTHORITY.removal(etcPve).isEmpty()
        && ExposedKey.COROSYNC.removal(etcPve).isEmpty()) {
      exposedRounds = 0;
      return true;
    }
    exposedRounds++;
    if (exposedRounds % BETWEEN_ATTEMPTS == FIRST_ATTEMPT
        && state.isMember()
        && isFirst(state.now())) {
      corosync.renewIfExposed(Progress.SILENT);
      authority.check();
    }
    return false;
  }

  private static boolean isFirst(ClusterInfo info) {
    return info.nodes().stream()
        .filter(ClusterNode::member)
        .allMatch(node -> node.name().compareTo(info.node()) >= 0);
  }
}
