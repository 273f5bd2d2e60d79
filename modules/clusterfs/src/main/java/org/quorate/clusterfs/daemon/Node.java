package org.quorate.clusterfs.daemon;

import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.quorate.clusterfs.Identity;
import org.quorate.clusterfs.fuse.FuseMount;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The node behind the mount. It runs one {@link ActiveDatabase}, and after a failed write a new
 * one, as if the daemon had been restarted. In between, the mount shows the last state read-only.
 */
final class Node implements Recovery.Work, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Node.class);

  private final ClusterFsSettings settings;
  private final Identity identity;
  private final Optional<byte[]> corosyncConf;
  private final Recovery recovery = new Recovery(this, Recovery.FIRST_PAUSE);
  private final EngineTree tree;
  private ActiveDatabase serving;
  private @Nullable FuseMount mount;
  private boolean closed;

  private Node(ClusterFsSettings settings, Identity identity, Optional<byte[]> corosyncConf)
      throws StartupFailure {
    this.settings = settings;
    this.identity = identity;
    this.corosyncConf = corosyncConf;
    this.serving = ActiveDatabase.of(settings, identity, corosyncConf, recovery::failed);
    this.tree = serving.tree();
  }

  /**
   * Opens and loads the database.
   *
   * @param corosyncConf goes into a new database
   */
  static Node load(ClusterFsSettings settings, Identity identity, Optional<byte[]> corosyncConf)
      throws StartupFailure {
    return new Node(settings, identity, corosyncConf);
  }

  /** What the mount shows. */
  EngineTree tree() {
    return tree;
  }

  synchronized void start(FuseMount behind) throws IOException {
    mount = behind;
    serving.start(behind);
    recovery.start();
  }

  /** Writes a warning to the cluster log. */
  synchronized void warnCluster(String sentence) {
    serving.warnCluster(sentence);
  }

  @Override
  public void stopped(String reason) {
    String sentence =
        reason + ": /etc/pve is read-only on this node until its disk is writable again";
    LOG.error(sentence);
    warnCluster(sentence);
  }

  /** Stops the old instance only once the new one has its database and enough free space. */
  @Override
  public synchronized void again() throws StartupFailure, IOException {
    FuseMount behind = mount;
    if (closed || behind == null) {
      return;
    }
    FreeSpace.require(settings.database());
    ActiveDatabase next =
        ActiveDatabase.of(settings, identity, corosyncConf, recovery::failed).proven();
    ActiveDatabase old = serving;
    serving = next;
    old.close();
    behind.publishAll(() -> tree.follow(next.tree()));
    next.start(behind);
    String sentence = "the database is writable again: this node resumes normal operation";
    LOG.info(sentence);
    warnCluster(sentence);
  }

  @Override
  public void close() {
    synchronized (this) {
      closed = true;
    }
    recovery.close();
    synchronized (this) {
      serving.close();
    }
  }
}
