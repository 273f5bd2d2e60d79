package org.quorate.guest;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.quorate.model.Message;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.tree.remote.StartGate;

/** Applies the {@link StartGate} to starts, to their checks and to resuming a paused guest. */
public final class ClusterClaims {
  /**
   * A claim opens for all nodes at once. The guest's own node must notice that first, or HA would
   * move the guest to one that offers to start it.
   */
  private static final Duration HEAD_START = Duration.ofSeconds(10);

  private record Seen(StartObstacle obstacle, long nanos) {}

  /** The last obstacle of other nodes' guests; removed when it has expired. */
  private final Map<VmId, Seen> elsewhere = new ConcurrentHashMap<>();

  private final StartGate gate;

  public ClusterClaims(StartGate gate) {
    this.gate = gate;
  }

  /**
   * No option overrides it.
   *
   * @param undone the consequence of a refusal: {@code cannot start VM 100}
   */
  public void require(VmId vmid, Message undone) throws IOException {
    Optional<StartGate.Closed> closed = gate.check(vmid);
    if (closed.isPresent()) {
      throw new Refused(undone.then(": ", closed.get().why()));
    }
  }

  /** As {@link GuestDriver#requireMayRestart}. */
  public void requireMayRestart(VmId vmid) throws IOException {
    require(
        vmid,
        Message.of(
            "ownership.cannot-restart",
            "cannot stop guest {vmid}, because it could not start again",
            vmid));
  }

  public void requireMayResume(VmId vmid) throws IOException {
    require(vmid, notResumed(vmid));
  }

  /** Why a paused guest must stay paused, even for a shutdown; empty if it may run. */
  public Optional<String> whyNotResumed(VmId vmid) throws IOException {
    return gate.check(vmid).map(closed -> notResumed(vmid).then(": ", closed.why()).text());
  }

  private static Message notResumed(VmId vmid) {
    return Message.of("ownership.cannot-resume", "cannot resume guest {vmid}", vmid);
  }

  /**
   * Whether the guest is the other cluster's.
   *
   * @throws Refused while it is unknown which cluster may run it
   */
  public boolean isAway(VmId vmid) throws IOException {
    Optional<StartGate.Closed> closed = gate.check(vmid);
    if (closed.isPresent() && !closed.get().away()) {
      throw new Refused(closed.get().why());
    }
    return closed.isPresent();
  }

  void started(VmId vmid) {
    gate.started(vmid);
  }

  /**
   * @param local whether the guest is on this node
   */
  public Optional<StartObstacle> obstacle(VmId vmid, boolean local) throws IOException {
    Optional<StartObstacle> found = gate.check(vmid).map(ClusterClaims::obstacle);
    if (local) {
      return found;
    }
    long now = System.nanoTime();
    found.ifPresent(obstacle -> elsewhere.put(vmid, new Seen(obstacle, now)));
    elsewhere.values().removeIf(seen -> now - seen.nanos() >= HEAD_START.toNanos());
    return Optional.ofNullable(elsewhere.get(vmid)).map(Seen::obstacle);
  }

  /** The obstacle of a guest of this node, followed by the others. */
  public List<StartObstacle> before(List<StartObstacle> others, VmId vmid) throws IOException {
    return Stream.concat(obstacle(vmid, true).stream(), others.stream()).toList();
  }

  private static StartObstacle obstacle(StartGate.Closed closed) {
    return new StartObstacle(
        closed.away() ? StartObstacle.Kind.REMOTE : StartObstacle.Kind.CLAIM,
        "claim",
        closed.why());
  }
}
