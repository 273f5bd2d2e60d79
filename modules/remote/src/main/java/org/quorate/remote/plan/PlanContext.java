package org.quorate.remote.plan;

import java.io.IOException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.quorate.model.NodeName;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.tree.SectionFile;
import org.quorate.tree.remote.GuestIdentity;
import org.quorate.tree.remote.GuestOwnership;
import org.quorate.tree.remote.Peer;
import org.quorate.tree.remote.RemoteName;
import org.quorate.tree.remote.RemoteReplicas;
import org.quorate.tree.remote.RemoteSyncs;
import org.quorate.tree.remote.Remotes;

/**
 * What recovery plans are built on.
 *
 * @param members the working nodes; empty without quorum
 * @param definitions {@link PlanDefinition#FILE}
 */
public record PlanContext(
    InstantSource clock,
    Supplier<Set<NodeName>> members,
    SectionFile definitions,
    Remotes remotes,
    GuestOwnership ownership,
    RemoteSyncs syncs,
    RemoteReplicas replicas,
    PlanGuests guests,
    HaOrder ha,
    PeerRights rights) {
  /** What the administrator of this cluster allows the plans of another one. */
  public interface PeerRights {
    /** Refuses unless it could connect a guest to the bridge. */
    void requireBridge(Peer peer, String bridge) throws IOException;

    /** Whether the nodes may send its TCP and HTTP checks to real networks. */
    boolean allowsNetworkChecks(RemoteName remote) throws IOException;
  }

  /** A plan's guest with this cluster's claim on it. */
  public record Member(PlannedGuest guest, GuestOwnership.Claim claim) {
    public GuestIdentity identity() {
      return guest.identity();
    }

    public VmId vmid() {
      return claim.vmid();
    }

    public boolean isHere() {
      return claim.role() == GuestOwnership.Role.OWNER;
    }
  }

  public RecoveryFiles files() {
    return new RecoveryFiles(definitions.tree(), definitions.lock());
  }

  public StoredPlans plans() {
    return new StoredPlans(files());
  }

  public RunResults results() {
    return new RunResults(files());
  }

  public RunningPlans running() {
    return new RunningPlans(files(), members);
  }

  public PointsInUse pointsInUse() {
    return new PointsInUse(files(), running(), clock);
  }

  public ReleasedDisks released() {
    return new ReleasedDisks(this);
  }

  public TestEnvironments tests() {
    return new TestEnvironments(files());
  }

  public PendingActivations activations() {
    return new PendingActivations(files());
  }

  /** Only the guests that are shared with the plan's remote: it cannot name any other. */
  public List<Member> guestsOf(StoredPlan plan) throws IOException {
    Map<GuestIdentity, GuestOwnership.Claim> claims = new HashMap<>();
    ownership.claims().forEach(claim -> claims.put(claim.identity(), claim));
    List<Member> found = new ArrayList<>();
    for (PlannedGuest guest : plan.plan().guests()) {
      GuestOwnership.Claim claim = claims.get(guest.identity());
      if (claim != null && claim.remote().equals(plan.remote())) {
        found.add(new Member(guest, claim));
      }
    }
    return found;
  }

  /**
   * The plan's run whose node has failed, if that has left guests unfinished. It has only the goals
   * of the guests that the other cluster is not known to own.
   */
  public Optional<RunningPlans.Running> interrupted(StoredPlan plan) throws IOException {
    for (RunningPlans.Running run : running().ofFailedNodes()) {
      if (run.plan().equals(plan.name())) {
        Map<GuestIdentity, RunningPlans.Goal> open = new HashMap<>(run.goals());
        open.keySet()
            .retainAll(
                guestsOf(plan).stream()
                    .filter(member ->
                        member.isHere() || member.claim().role() == GuestOwnership.Role.RELEASED)
                    .map(Member::identity)
                    .toList());
        return open.isEmpty() ? Optional.empty() : Optional.of(run.with(open));
      }
    }
    return Optional.empty();
  }

  /** The names of the plan's other guests, of which this cluster has never received anything. */
  public List<String> missingGuestsOf(StoredPlan plan) throws IOException {
    List<PlannedGuest> missing = new ArrayList<>(plan.plan().guests());
    guestsOf(plan).forEach(member -> missing.remove(member.guest()));
    return missing.stream()
        .map(guest -> guest.name().isEmpty() ? guest.identity().toString() : guest.name())
        .toList();
  }

  /** The replicas of a remote that have a recovery point. */
  public Map<GuestIdentity, RemoteReplicas.Replica> replicasFrom(RemoteName remote)
      throws IOException {
    return replicas.all().stream()
        .filter(replica -> replica.from().equals(remote) && !replica.points().isEmpty())
        .collect(
            Collectors.toMap(
                RemoteReplicas.Replica::identity, replica -> replica, (first, _) -> first));
  }

  /** Whether this cluster can send guests to the remote. */
  public boolean canSendTo(RemoteName remote) throws IOException {
    try {
      var unused = remotes.api(remote);
      return true;
    } catch (Refused unpaired) {
      return false;
    }
  }
}
