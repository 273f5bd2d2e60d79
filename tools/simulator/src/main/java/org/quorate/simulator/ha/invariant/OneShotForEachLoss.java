package org.quorate.simulator.ha.invariant;

import java.util.HashMap;
import java.util.Map;
import org.quorate.ha.status.ManagerStatus;
import org.quorate.model.NodeName;
import org.quorate.simulator.ha.world.SimNode;
import org.quorate.simulator.ha.world.World;

/**
 * A node that was proven off is not powered off again until it has rejoined the cluster, since it
 * is booting until then. The node that proved it knows immediately, the others as soon as they can
 * read the proof, or should have been able to. For a node without locks, only nodes that were
 * quorate members at the time of the proof can know. A guest that the proof does not cover
 * justifies another power-off.
 */
public final class OneShotForEachLoss extends Invariant {
  /** Within this time a node has read what its file system received. */
  private static final long READ_WITHIN_MS = 200;

  /** Within this time what one healthy node knows has reached the others. */
  private static final long TOLD_WITHIN_MS = 5_000;

  /**
   * A proof of the current node loss.
   *
   * @param daemonSinceMs identifies the daemon instance that knows it
   * @param ring the lost node's last quorate ring
   */
  private record Proof(SimNode by, long daemonSinceMs, long atMs, long ring) {
    boolean isReadBy(SimNode other, SimNode lost) {
      return other.knows().proofs().containsKey(lost.name)
          && (other == by || other.nowMs() - atMs > READ_WITHIN_MS);
    }

    boolean isKnownTo(SimNode other, long nowMs) {
      boolean lives = by.on() && by.daemonSinceMs() == daemonSinceMs;
      boolean told =
          other.hears(by, TOLD_WITHIN_MS)
              && by.writes(TOLD_WITHIN_MS)
              && nowMs - atMs > 2 * TOLD_WITHIN_MS;
      return lives && (other == by || told);
    }
  }

  private final Map<NodeName, Proof> proofs = new HashMap<>();

  @Override
  public void provenOff(SimNode by, SimNode lost) {
    Proof before = proofs.get(lost.name);
    if (before == null || before.ring() != lost.lastQuorateRing()) {
      proofs.put(lost.name, new Proof(by, by.daemonSinceMs(), by.nowMs(), lost.lastQuorateRing()));
    }
  }

  private static boolean hasLocks(SimNode lost, SimNode by) {
    return by.knows().locks().values().stream().anyMatch(held -> held.holder().equals(lost.name));
  }

  private static boolean hasUncoveredGuest(SimNode lost, SimNode by) {
    ManagerStatus status = by.knows().managerStatus();
    return status.servicesOn(lost.name).stream()
        .anyMatch(service -> status.uncovered().contains(service.getKey()));
  }

  @Override
  public void switchedOff(World world, SimNode by, SimNode lost) {
    Proof proof = proofs.get(lost.name);
    boolean again =
        proof != null
            && !hasUncoveredGuest(lost, by)
            && proof.ring() == lost.lastQuorateRing()
            && (proof.isReadBy(by, lost) || proof.isKnownTo(by, by.nowMs()))
            && (hasLocks(lost, by) || by.hears(proof.by(), by.nowMs() - proof.atMs()));
    check(
        !again,
        () -> by.name + " powered off " + lost.name + " again, although it was already proven off");
  }
}
