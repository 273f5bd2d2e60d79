package org.quorate.simulator.cluster.world;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.quorate.clusterfs.Digest;
import org.quorate.clusterfs.FsException;
import org.quorate.clusterfs.LockHolder;
import org.quorate.clusterfs.View;
import org.quorate.ha.LockName;
import org.quorate.ha.fencing.Loss;
import org.quorate.ha.locks.ClusterLocks;
import org.quorate.ha.status.LrmStatus;
import org.quorate.ha.status.ManagerStatus;
import org.quorate.ha.status.RequestedState;
import org.quorate.ha.status.ServiceConfig;
import org.quorate.model.GuestType;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.quorate.simulator.ha.world.Line;
import org.quorate.simulator.ha.world.Tree;
import org.quorate.tree.batch.BatchStep;
import org.quorate.tree.batch.Steps;

/**
 * Where HA's data is in the real tree. Locks and guests' configurations are as in the product. A
 * file holds only the number of the write that made it: formats have their own tests.
 */
final class TreeFiles {
  static final String MANAGER_STATUS = "ha/manager_status";
  static final String COMMANDS = "ha/crm_commands";
  private static final String TAKEN = "ha/taken";
  private static final String PROOFS = "ha/proofs";
  private static final String REQUESTED = "ha/requested";
  private static final String LOCKS = "priv/lock";
  private static final String LRM_STATUS = "/lrm_status";

  /** A part of a {@link Tree} that is read as a whole. */
  enum Part {
    MANAGER,
    LRMS,
    SERVICES,
    COMMANDS,
    LOCKS,
    PROOFS;

    static Part of(String path) {
      if (path.startsWith(TreeFiles.LOCKS)) {
        return LOCKS;
      }
      if (path.endsWith(LRM_STATUS)) {
        return LRMS;
      }
      if (path.equals(MANAGER_STATUS)) {
        return MANAGER;
      }
      if (path.startsWith(TreeFiles.PROOFS)) {
        return PROOFS;
      }
      return path.equals(TreeFiles.COMMANDS) || path.startsWith(TAKEN) ? COMMANDS : SERVICES;
    }
  }

  private final List<NodeName> nodes;
  private final Map<ServiceId, ServiceConfig> services;

  /** All writes that were given a content, by their number. */
  private final List<Tree.Write> writes = new ArrayList<>();

  /** The digests that were read, by their first bytes. */
  private final Map<Long, Digest> digests = new HashMap<>();

  /**
   * @param nodes by their id
   */
  TreeFiles(List<NodeName> nodes, Map<ServiceId, ServiceConfig> services) {
    this.nodes = nodes;
    this.services = new TreeMap<>(services);
  }

  /** Creates the directories and the guests. */
  List<BatchStep> installation() {
    List<BatchStep> steps = new ArrayList<>();
    List.of(LOCKS, TAKEN, PROOFS, REQUESTED)
        .forEach(path -> steps.add(new BatchStep.Directories(path)));
    for (NodeName node : nodes) {
      steps.add(new BatchStep.Directories("nodes/" + node + "/qemu-server"));
      steps.add(new BatchStep.Directories("nodes/" + node + "/lxc"));
    }
    services.forEach(
        (sid, config) -> steps.add(new BatchStep.Replace(config(sid, config.home()), new byte[0])));
    return steps;
  }

  /** A write that the product sends as a batch. */
  Steps batch(Tree.Write write) {
    return write instanceof Tree.Write.Holding(LockName lock, NodeName _, Tree.Write inner)
        ? new Steps(Optional.of(ClusterLocks.path(lock)), steps(inner))
        : Steps.of(steps(write));
  }

  private List<BatchStep> steps(Tree.Write write) {
    return switch (write) {
      case Tree.Write.SetManagerStatus _ -> replace(MANAGER_STATUS, write);
      case Tree.Write.SetLrmStatus lrm -> replace("nodes/" + lrm.node() + LRM_STATUS, write);
      case Tree.Write.SetRequested set -> replace(REQUESTED + "/" + set.service(), write);
      case Tree.Write.RemoveResource gone -> replace(REQUESTED + "/" + gone.service(), write);
      case Tree.Write.RecordProof proof -> replace(PROOFS + "/" + proof.node(), write);
      case Tree.Write.CloseLoss(NodeName node) ->
          List.of(new BatchStep.Remove(PROOFS + "/" + node));
      case Tree.Write.MoveConfig(ServiceId sid, NodeName from, NodeName to, boolean _) ->
          List.of(
              from.equals(to)
                  ? new BatchStep.Replace(config(sid, from), new byte[0])
                  : new BatchStep.Move(config(sid, from), config(sid, to)));
      case Tree.Write.TakeCommands(String batch) ->
          List.of(new BatchStep.Move(COMMANDS, TAKEN + "/" + batch));
      case Tree.Write.ForgetCommands(String batch) ->
          List.of(new BatchStep.Remove(TAKEN + "/" + batch));
      case Tree.Write.ReleaseLock(LockName lock) ->
          List.of(new BatchStep.Remove(ClusterLocks.path(lock)));
      case Tree.Write.Holding _,
          Tree.Write.AppendCommand _,
          Tree.Write.TakeLock _,
          Tree.Write.RefreshLock _,
          Tree.Write.BreakLock _ ->
          throw new IllegalArgumentException(write + " is no batch");
    };
  }

  private List<BatchStep> replace(String path, Tree.Write write) {
    return List.of(new BatchStep.Replace(path, content(write)));
  }

  /** A line that stands for this write. */
  byte[] content(Tree.Write write) {
    writes.add(write);
    return (writes.size() - 1 + "\n").getBytes(StandardCharsets.UTF_8);
  }

  /** The writes that a file's lines stand for. */
  <W extends Tree.Write> List<W> parse(byte[] content, Class<W> kind) {
    return new String(content, StandardCharsets.UTF_8)
        .lines()
        .map(line -> kind.cast(writes.get(Integer.parseInt(line))))
        .toList();
  }

  static String config(ServiceId sid, NodeName node) {
    return "nodes/"
        + node
        + (GuestType.CONTAINER.matches(sid) ? "/lxc/" : "/qemu-server/")
        + sid.name()
        + ".conf";
  }

  /** The digest of a {@link Tree.Lock}. */
  Digest digest(long read) {
    return Objects.requireNonNull(digests.get(read));
  }

  /** The tree with these parts read again. */
  Tree read(View view, Tree before, Set<Part> changed) {
    return new Tree(
        view.version(),
        changed.contains(Part.MANAGER) ? managerStatus(view) : before.managerStatus(),
        changed.contains(Part.LRMS) ? lrmStatuses(view) : before.lrmStatuses(),
        changed.contains(Part.SERVICES) ? services(view) : before.services(),
        changed.contains(Part.COMMANDS) ? commands(view) : before.commands(),
        changed.contains(Part.LOCKS) ? locks(view) : before.locks(),
        changed.contains(Part.PROOFS) ? proofs(view) : before.proofs(),
        Map.of(),
        changed.contains(Part.SERVICES) ? removed(view) : before.removed());
  }

  private ManagerStatus managerStatus(View view) {
    List<Tree.Write.SetManagerStatus> last =
        file(view, MANAGER_STATUS, Tree.Write.SetManagerStatus.class);
    return last.isEmpty() ? ManagerStatus.empty() : last.getFirst().status();
  }

  private Map<NodeName, LrmStatus> lrmStatuses(View view) {
    Map<NodeName, LrmStatus> all = new TreeMap<>();
    for (NodeName node : nodes) {
      file(view, "nodes/" + node + LRM_STATUS, Tree.Write.SetLrmStatus.class)
          .forEach(write -> all.put(node, write.status()));
    }
    return all;
  }

  private Map<ServiceId, ServiceConfig> services(View view) {
    Map<ServiceId, ServiceConfig> all = new TreeMap<>();
    services.forEach((sid, first) -> {
      ServiceConfig config =
          request(view, sid)
              .map(write ->
                  write instanceof Tree.Write.SetRequested set
                      ? set.state()
                      : RequestedState.IGNORED)
              .map(first::withRequested)
              .orElse(first);
      nodes.stream()
          .filter(node -> bytes(view, config(sid, node)).isPresent())
          .forEach(node -> all.put(sid, config.withHome(node)));
    });
    return all;
  }

  private Set<ServiceId> removed(View view) {
    Set<ServiceId> removed = new TreeSet<>(services.keySet());
    removed.removeIf(
        sid -> request(view, sid).filter(Tree.Write.RemoveResource.class::isInstance).isEmpty());
    return removed;
  }

  /** The last edit of the guest's resource. */
  private Optional<Tree.Write> request(View view, ServiceId sid) {
    return file(view, REQUESTED + "/" + sid, Tree.Write.class).stream().findFirst();
  }

  private Tree.Commands commands(View view) {
    List<String> taken = names(view, TAKEN);
    return taken.isEmpty()
        ? new Tree.Commands(lines(view, COMMANDS), "", List.of())
        : new Tree.Commands(
            lines(view, COMMANDS), taken.getFirst(), lines(view, TAKEN + "/" + taken.getFirst()));
  }

  private List<Line> lines(View view, String path) {
    return file(view, path, Tree.Write.AppendCommand.class).stream()
        .map(Tree.Write.AppendCommand::line)
        .toList();
  }

  private Map<LockName, Tree.Lock> locks(View view) {
    Map<LockName, Tree.Lock> all = new TreeMap<>();
    for (String name : names(view, LOCKS)) {
      LockHolder holder = view.lockHolder(LOCKS + "/" + name).orElseThrow();
      long digest = ByteBuffer.wrap(holder.digest().toBytes()).getLong();
      digests.put(digest, holder.digest());
      all.put(new LockName(name), new Tree.Lock(nodes.get(holder.nodeid() - 1), digest));
    }
    return all;
  }

  private Map<NodeName, Loss.PastProof> proofs(View view) {
    Map<NodeName, Loss.PastProof> all = new TreeMap<>();
    for (String name : names(view, PROOFS)) {
      file(view, PROOFS + "/" + name, Tree.Write.RecordProof.class)
          .forEach(proof -> all.put(proof.node(), proof.proof()));
    }
    return all;
  }

  private <W extends Tree.Write> List<W> file(View view, String path, Class<W> kind) {
    return bytes(view, path).map(content -> parse(content, kind)).orElse(List.of());
  }

  private static Optional<byte[]> bytes(View view, String path) {
    try {
      return Optional.of(view.read(path));
    } catch (FsException absent) {
      return Optional.empty();
    }
  }

  private static List<String> names(View view, String directory) {
    try {
      return view.list(directory);
    } catch (FsException absent) {
      return List.of();
    }
  }
}
