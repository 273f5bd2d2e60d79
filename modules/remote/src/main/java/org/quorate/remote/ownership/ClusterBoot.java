package org.quorate.remote.ownership;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Refused;
import org.quorate.remote.ownership.machine.ClaimInput;
import org.quorate.tree.remote.StartPermit;

/**
 * Tells a boot of the whole cluster from that of some nodes. A node is a witness while it has had
 * quorum without a long gap since the confirmations were last discarded. A node that is none
 * becomes one if another member is, and otherwise discards the confirmations first.
 */
public final class ClusterBoot {
  /** Well below {@link StartPermit#GAP_MAX}. */
  private static final Duration HEARTBEAT = Duration.ofSeconds(20);

  private static final Duration RETRY = Duration.ofSeconds(1);

  /** How long a member that does not answer may still turn out to be a witness. */
  static final Duration ANSWER_LIMIT = Duration.ofSeconds(30);

  private final ClaimStore store;
  private final ThisCluster cluster;
  private final StartPermit permit;

  /** When a member first failed to answer; reset when this node is a witness or loses quorum. */
  private OptionalLong askedSinceMs = OptionalLong.empty();

  public ClusterBoot(ClaimStore store, ThisCluster cluster, StartPermit permit) {
    this.store = store;
    this.cluster = cluster;
    this.permit = permit;
  }

  /** One run of a job of its own, which no remote can delay. Returns the delay before the next. */
  public Duration beat() throws IOException {
    if (store.isEmpty()) {
      return Reconciler.IDLE;
    }
    return refresh() ? HEARTBEAT : RETRY;
  }

  /** A node without quorum may have old claims, and one that is no witness old confirmations. */
  void requireWitness() throws IOException {
    if (!refresh()) {
      throw new Refused(
          Message.of(
              "ownership.not-ready",
              "the claims of guests cannot be used yet: this node has no quorum, or has just joined the cluster. Try again"));
    }
  }

  /** Makes or keeps this node a witness; false if that is not possible yet. */
  synchronized boolean refresh() throws IOException {
    if (!cluster.isQuorate()) {
      askedSinceMs = OptionalLong.empty();
      return false;
    }
    long now = permit.uptimeMs().getAsLong();
    if (!permit.isWitness() && !store.isEmpty() && !join(now)) {
      return false;
    }
    askedSinceMs = OptionalLong.empty();
    permit.witnessed(now);
    return true;
  }

  private boolean join(long now) throws IOException {
    boolean allAnswered = true;
    for (NodeName other : cluster.others()) {
      Optional<Boolean> witness = cluster.isWitness(other);
      if (witness.orElse(false)) {
        return true;
      }
      allAnswered &= witness.isPresent();
    }
    askedSinceMs = OptionalLong.of(askedSinceMs.orElse(now));
    if (!allAnswered && now - askedSinceMs.getAsLong() < ANSWER_LIMIT.toMillis()) {
      return false;
    }
    return store.edit(table -> {
      table.live().replaceAll((_, claim) -> booted(claim));
      return true;
    });
  }

  static StoredClaim booted(StoredClaim claim) {
    return Steps.after(claim, new ClaimInput.Boot(Steps.challenge()), 0);
  }
}
