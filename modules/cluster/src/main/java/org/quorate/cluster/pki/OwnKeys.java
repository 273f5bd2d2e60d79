package org.quorate.cluster.pki;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.quorate.cluster.clock.ClusterClock;
import org.quorate.clusterfs.client.ClusterInfo;
import org.quorate.clusterfs.client.ClusterView;
import org.quorate.model.NodeName;
import org.quorate.model.Refused;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates this node's keys and certificate, and the cluster's keys if there are none. */
public final class OwnKeys {
  private static final Logger LOG = LoggerFactory.getLogger(OwnKeys.class);

  private final ClusterKeys keys;
  private final ClusterView cluster;
  private final NodeName node;
  private final ClusterClock clock;

  /** Replaced when a certificate is requested: an address that comes and goes must not renew it. */
  private List<String> addresses;

  /**
   * @param addresses the addresses for which the certificate is valid
   */
  public OwnKeys(
      ClusterKeys keys,
      ClusterView cluster,
      NodeName node,
      List<String> addresses,
      ClusterClock clock) {
    this.clock = clock;
    this.keys = keys;
    this.cluster = cluster;
    this.node = node;
    this.addresses = List.copyOf(addresses);
  }

  public synchronized void useAddresses(List<String> current) {
    addresses = List.copyOf(current);
  }

  /** As {@link #ensure}, unless the files are not in sync: they must not get their own CA then. */
  public void ensureIfSynced() throws IOException {
    if (isSynced()) {
      ensure();
    }
  }

  /**
   * Creates what is missing.
   *
   * @throws IOException if /etc/pve cannot be written
   */
  public synchronized void ensure() throws IOException {
    log(keys.ensure(node, addresses, clock));
  }

  /**
   * Creates what is missing, and reissues this node's certificate.
   *
   * @return the written files
   */
  public synchronized List<Path> replaceCertificate() throws IOException {
    List<Path> written = keys.replace(node, addresses, clock.agreed().orElseGet(clock::own));
    log(written);
    return written;
  }

  private boolean isSynced() {
    try {
      ClusterInfo info = cluster.info();
      return info.quorate() && info.synced();
    } catch (Refused noDaemon) {
      // On top of another /etc/pve (a pmxcfs) the files themselves say whether they are writable.
      return true;
    }
  }

  private static void log(List<Path> written) {
    written.forEach(file -> LOG.info("wrote {}", file));
  }
}
