package org.quorate.simulator.cluster.world;

import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.quorate.clusterfs.FileChange;
import org.quorate.clusterfs.FileState;
import org.quorate.ha.LockName;
import org.quorate.ha.locks.ClusterLocks;
import org.quorate.ha.status.ManagerStatus;
import org.quorate.model.NodeName;
import org.quorate.simulator.ha.world.Tree;
import org.quorate.simulator.ha.world.World;

/** Tells the HA world which statuses and moves the real trees apply, and under whose lock. */
final class Effects {
  static final String MANAGER_LOCK = ClusterLocks.path(LockName.MANAGER);

  private record Move(NodeName by, String from, String to) {}

  private record Applied(NodeName by, Optional<Tree.Write.SetManagerStatus> before) {}

  private final World world;
  private final TreeFiles files;
  private final List<NodeName> nodes;

  /** The manager lock's holder in each node's tree, after the last change that it applied. */
  private final Map<Integer, Integer> holders = new HashMap<>();

  /** The last move that was sent with these paths. */
  private final Map<Move, Tree.Write.MoveConfig> moves = new HashMap<>();

  /** The moves that a node has applied, with the versions that they made. */
  private final Set<Map.Entry<Move, Long>> moved = new HashSet<>();

  /** The statuses that were applied and are not known to be durable yet. */
  private final IdentityHashMap<Tree.Write.SetManagerStatus, Applied> statuses =
      new IdentityHashMap<>();

  /** Those that are. */
  private final Set<Tree.Write.SetManagerStatus> durable =
      Collections.newSetFromMap(new IdentityHashMap<>());

  Effects(World world, TreeFiles files, List<NodeName> nodes) {
    this.world = world;
    this.files = files;
    this.nodes = nodes;
  }

  /**
   * A host's daemon has started.
   *
   * @param holder the node id in the manager lock of its database; 0 for none
   */
  void started(int host, int holder) {
    holders.put(host, holder);
  }

  void sent(NodeName by, Tree.Write write) {
    if (write instanceof Tree.Write.MoveConfig move) {
      moves.put(
          new Move(
              by,
              TreeFiles.config(move.service(), move.from()),
              TreeFiles.config(move.service(), move.to())),
          move);
    }
  }

  void applied(int host, FileChange change) {
    FileState after = change.after();
    if (change.path().equals(MANAGER_LOCK)) {
      holders.put(host, after == null ? 0 : after.writer());
    } else if (after != null && change.cause() instanceof FileChange.Renamed(String from)) {
      Move paths = new Move(nodes.get(change.writer() - 1), from, change.path());
      Tree.Write.MoveConfig move = moves.get(paths);
      if (move != null) {
        world.applied(paths.by(), move, holder(host));
        if (moved.add(Map.entry(paths, change.version()))) {
          world.configMoved(move);
        }
      }
    } else if (after != null
        && change.cause() instanceof FileChange.Ordered
        && change.path().equals(TreeFiles.MANAGER_STATUS)) {
      NodeName by = nodes.get(change.writer() - 1);
      Tree.Write.SetManagerStatus round = status(after);
      world.applied(by, round, holder(host));
      if (!durable.contains(round)) {
        statuses.put(
            round, new Applied(by, Optional.ofNullable(change.before()).map(this::status)));
      }
    }
  }

  /**
   * A minority may apply a status that the cluster then discards, so a round counts only when it or
   * one of its successors is acknowledged.
   */
  void acknowledged(Tree.Write write) {
    if (write instanceof Tree.Write.SetManagerStatus round
        && statuses.remove(round) instanceof Applied applied) {
      durable.add(round);
      applied.before().ifPresent(this::acknowledged);
      world.managed(
          applied.by(),
          applied.before().map(Tree.Write.SetManagerStatus::status).orElse(ManagerStatus.empty()),
          round);
    }
  }

  private Tree.Write.SetManagerStatus status(FileState file) {
    return files.parse(file.data(), Tree.Write.SetManagerStatus.class).getFirst();
  }

  private Optional<NodeName> holder(int host) {
    int id = holders.getOrDefault(host, 0);
    return id == 0 ? Optional.empty() : Optional.of(nodes.get(id - 1));
  }
}
