package org.quorate.ha.fencing.device;

import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.quorate.clusterfs.client.ClusterNode;
import org.quorate.fencing.ledger.Evidence;
import org.quorate.fencing.ledger.Proof;
import org.quorate.fencing.ledger.ProofScope;
import org.quorate.ha.LockName;
import org.quorate.ha.files.HaFiles;
import org.quorate.ha.files.LedgerFile;
import org.quorate.ha.locks.ClusterLocks;
import org.quorate.ha.locks.LockStore;
import org.quorate.model.InvalidInput;
import org.quorate.model.NodeName;

/**
 * Adds events from outside the fencer to a lost node's ledger file. Every node's fencer accepts a
 * proof from that file as long as the lost node's locks are unchanged.
 */
public final class LedgerNotes {
  /** Longer than another writer takes from reading the file to replacing it. */
  private static final Duration OTHER_WRITERS = Duration.ofMillis(300);

  /** Fencers write a few times a second at most. */
  private static final int WRITES_MAX = 5;

  private final HaFiles files;
  private final LockStore locks;
  private final Membership membership;

  LedgerNotes(HaFiles files, LockStore locks, Membership membership) {
    this.files = files;
    this.locks = locks;
    this.membership = membership;
  }

  /** A damaged file counts as empty. */
  public LedgerFile read(NodeName node) throws IOException {
    try {
      return files.ledger(node);
    } catch (InvalidInput damaged) {
      return LedgerFile.empty(node);
    }
  }

  /** The digests of the manager lock and the node's agent lock, if the node holds them. */
  public Set<String> locksOf(NodeName node) throws IOException {
    int id =
        membership
            .info()
            .flatMap(info -> info.node(node))
            .map(ClusterNode::nodeid)
            .orElseThrow(() ->
                new IOException(
                    "node " + node + " is not in the member list of the cluster file system"));
    Set<String> digests = new HashSet<>();
    for (LockName lock : List.of(LockName.agent(node), LockName.MANAGER)) {
      locks
          .owner(ClusterLocks.path(lock))
          .filter(owner -> owner.nodeid() == id)
          .ifPresent(owner -> digests.add(owner.digest()));
    }
    return digests;
  }

  /** Adds an entry to a loss that is open; does nothing otherwise. */
  public void add(NodeName node, Evidence.Kind kind, String detail) throws IOException {
    LedgerFile file = read(node);
    if (membership.isAbsent(node) && !file.open().isEmpty()) {
      files.write(file.with(kind, System.currentTimeMillis(), membership.self(), detail));
    }
  }

  /**
   * Records that the node is off.
   *
   * @throws IOException when the node is not absent, or the proof could not be written
   */
  void prove(NodeName node, Proof proof, Evidence.Kind kind, String detail)
      throws IOException, InterruptedException {
    Set<String> held =
        locksOf(node); // read before the membership check, so that these values predate it
    long wallMs = System.currentTimeMillis();
    for (int i = 0; i < WRITES_MAX; i++) {
      requireAbsent(node);
      files.write(
          read(node)
              .with(kind, wallMs, membership.self(), detail)
              .proven(proof, wallMs, membership.self(), held));
      Thread.sleep(OTHER_WRITERS);
      if (membership.isMember(node)) {
        files.write(read(node).closed(List.of()));
      }
      requireAbsent(node);
      LedgerFile.Proven written = read(node).proven();
      if (written != null
          && written.scope().equals(ProofScope.HOST)
          && written.locks().containsAll(held)) {
        return;
      }
    }
    throw new IOException(
        LedgerFile.path(node) + " keeps being modified by other nodes: try again");
  }

  private void requireAbsent(NodeName node) throws IOException {
    if (!membership.isAbsent(node)) {
      throw new IOException(node + " is a cluster member again, or this node has lost quorum");
    }
  }
}
