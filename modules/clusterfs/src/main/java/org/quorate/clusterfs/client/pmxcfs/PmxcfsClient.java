package org.quorate.clusterfs.client.pmxcfs;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.quorate.clusterfs.client.ClusterDaemon;
import org.quorate.clusterfs.client.ClusterEvent;
import org.quorate.clusterfs.client.ClusterInfo;
import org.quorate.clusterfs.client.ClusterNode;
import org.quorate.clusterfs.client.LockHolder;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.io.ErrorText;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Queries a node's {@code pmxcfs} through its public interfaces, and Corosync directly. */
public final class PmxcfsClient implements ClusterDaemon {
  /** Where the file system keeps its tree. */
  public static final Path DATABASE = Path.of("/var/lib/pve-cluster/config.db");

  private static final Logger LOG = LoggerFactory.getLogger(PmxcfsClient.class);

  private final Path etcPve;
  private final List<String> watched;
  private final boolean acts;
  private final Consumer<String> say;
  private final StatusService status = new StatusService();
  private final LockTable locks;

  /**
   * Files whose changes {@code .version} counts are always watched.
   *
   * @param etcPve where the tree is mounted
   * @param database {@link #DATABASE}
   * @param watched further files to watch, below the tree; {@code *} stands for the name of each
   *     node
   * @param acts this process acts for its node, which is recorded in case the node returns alone
   * @param say receives the reason why this node may not act although it has quorum
   */
  public PmxcfsClient(
      Path etcPve, Path database, List<String> watched, boolean acts, Consumer<String> say) {
    this.etcPve = etcPve;
    this.watched = List.copyOf(watched);
    this.acts = acts;
    this.say = say;
    this.locks = new LockTable(etcPve, database);
  }

  /**
   * Warms up the lock query, so that the first one is as fast as later ones; takes about a second.
   */
  public void prepare() {
    try {
      locks.prepare();
    } catch (IOException later) {
      LOG.debug(
          "cannot open the database of the cluster file system yet: {}", ErrorText.describe(later));
    }
  }

  /**
   * Declares a node off, so that returning nodes do not wait for it.
   *
   * @throws InvalidInput if it is present, or no node waits for it
   */
  public void withoutNode(NodeName off, ClusterInfo info) throws IOException {
    if (info.node(off).filter(ClusterNode::member).isPresent()) {
      throw new InvalidInput(
          Message.of(
              "clusterfs.node-online",
              "'{node}' is online, so it cannot be confirmed as powered off",
              off));
    }
    LastActiveNodes last = new FilePoller(etcPve, List.of()).look().lastActed();
    Set<NodeName> rest =
        new TreeSet<>(last.nodes().isEmpty() ? last.votes().keySet() : last.nodes());
    if (!rest.remove(off)) {
      throw new InvalidInput(
          Message.of("clusterfs.node-not-awaited", "this node is not waiting for '{node}'", off));
    }
    rest.add(info.node());
    GuardedMembership.write(etcPve.resolve(LastActiveNodes.PATH), rest);
  }

  @Override
  public Events watch(Consumer<ClusterEvent> listener) {
    return new PmxcfsEvents(
            new FilePoller(etcPve, watched), new GuardedMembership(etcPve, acts, say), listener)
        .start();
  }

  @Override
  public void statusSet(String key, byte[] value) throws IOException {
    status.set(key, value);
  }

  @Override
  public Optional<byte[]> statusGet(NodeName node, String key) throws IOException {
    return status.get(node, key);
  }

  @Override
  public void log(int priority, String ident, String tag, String message) throws IOException {
    status.log(priority, ident, tag, message);
  }

  @Override
  public Optional<LockHolder> lockHolder(String path) throws IOException {
    return locks.holder(path);
  }

  @Override
  public boolean lockBreak(String path, String digest) throws IOException {
    return locks.breakLock(path, digest);
  }
}
