package org.quorate.api.cluster;

import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import org.quorate.host.system.Services;
import org.quorate.model.Progress;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends what a power cut or the daemon's death interrupted while this node made or joined a cluster:
 * once it is a member, the rest is done; where it had not got so far, it stands alone again.
 */
final class Resumption implements Closeable {
  private static final Duration LOOK_EVERY = Duration.ofSeconds(2);
  private static final Logger LOG = LoggerFactory.getLogger(Resumption.class);

  private final ClusterFiles files;
  private final Services services;
  private final Unfinished unfinished;
  private final ClusterCreation creation;
  private final Membership membership;
  private final Progress log;
  private final Thread thread =
      Thread.ofPlatform().daemon().name("unfinished").unstarted(this::run);

  /**
   * @param told hears what is done
   */
  Resumption(
      ClusterFiles files,
      Services services,
      Unfinished unfinished,
      ClusterCreation creation,
      Membership membership,
      Consumer<String> told) {
    this.files = files;
    this.services = services;
    this.unfinished = unfinished;
    this.creation = creation;
    this.membership = membership;
    this.log = new LoggedWork(LOG, told);
  }

  void start() {
    thread.start();
  }

  private void run() {
    try {
      while (!look()) {
        Thread.sleep(LOOK_EVERY);
      }
    } catch (InterruptedException closed) {
      LOG.debug("no longer looking after unfinished work");
    }
  }

  /** Does what can be done now; returns whether nothing is left. */
  boolean look() throws InterruptedException {
    if (!unfinished.turn.tryLock()) {
      return false; // a command works on it
    }
    try {
      Optional<Unfinished.Work> work = unfinished.work();
      return work.isEmpty() || resume(work.get());
    } catch (IOException | RuntimeException failed) {
      LOG.warn("what this node began is not ended yet: {}", failed.getMessage());
      return false;
    } finally {
      unfinished.turn.unlock();
    }
  }

  private boolean resume(Unfinished.Work work) throws IOException, InterruptedException {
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

  @Override
  public void close() {
    thread.interrupt();
  }
}
