package org.quorate.guest;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.quorate.guest.migration.Terms;
import org.quorate.guest.process.Polling;
import org.quorate.guest.replication.Point;
import org.quorate.guest.replication.Replica;
import org.quorate.guest.replication.Round;
import org.quorate.guest.replication.nodes.Holding;
import org.quorate.guest.replication.nodes.ReplicaHost;
import org.quorate.model.InvalidInput;
import org.quorate.model.VmId;

/**
 * A guest that goes to the node that keeps its replica: only what changed is sent, and its disks
 * here become the replica. Call with the guest's lock held.
 */
final class ReplicaHandOver {
  private static final Duration PAUSE = Duration.ofMillis(20);

  private final Workplace at;
  private final VmId vmid;
  private final Supplier<ReplicaHost> way;
  private final Terms terms;
  private final Progress progress;

  /** What the other node had when it was last asked. */
  private Holding there = Holding.NONE;

  /** The last round, prepared while the guest runs; null when there is none. */
  private @Nullable ReplicaSource prepared;

  ReplicaHandOver(
      Workplace at, VmId vmid, Supplier<ReplicaHost> way, Terms terms, Progress progress) {
    this.at = at;
    this.vmid = vmid;
    this.way = way;
    this.terms = terms;
    this.progress = progress;
  }

  /** Whether the other node has a replica. */
  boolean isPossible() throws IOException {
    try {
      there = way.get().holding(vmid);
      return there.replica().whole().isPresent();
    } catch (Refused | InvalidInput none) {
      return false; // an earlier release, which keeps no replicas
    }
  }

  /** Brings it up to date while the guest goes on, so that little is left to send. */
  void refresh(BooleanSupplier alive) throws IOException, InterruptedException {
    var shown = run(source(alive, false, false));
    ReplicaSource last = source(alive, true, true);
    prepared = last;
    last.prepare();
  }

  /** The guest stays: what was prepared is of no use. */
  void release() throws IOException {
    ReplicaSource last = prepared;
    prepared = null;
    if (last != null) {
      last.close();
      try {
        way.get().keep(vmid, last.point());
      } catch (IOException | Refused | InvalidInput silent) {
        progress.line("the other node forgets what was to come with the next round");
      }
    }
  }

  /**
   * Sends the last changes of a guest that stands still, or is stopped.
   *
   * @param open whether the other node has the replica's files open already
   */
  void finish(BooleanSupplier alive, boolean open) throws IOException, InterruptedException {
    try {
      send(alive, open);
    } catch (Refused | InvalidInput no) {
      throw new IOException(no.getMessage(), no);
    }
  }

  private void send(BooleanSupplier alive, boolean open) throws IOException, InterruptedException {
    ReplicaSource ready = prepared;
    prepared = null;
    ReplicaSource last = run(ready == null ? source(alive, true, open) : ready);
    Point point = last.point();
    ReplicaHost host = way.get();
    Holding now = host.holding(vmid);
    Polling polling = new Polling(PAUSE);
    while (!now.replica().equals(shows(point))) {
      if (!alive.getAsBoolean() || !now.replica().has(point)) {
        throw new IOException("the last changes did not come into the replica");
      }
      polling.pause();
      now = host.holding(vmid);
    }
    at.replicas().leave(vmid, new Holding(there.job(), shows(point), last.copied(), List.of()));
  }

  private static Replica shows(Point point) {
    return new Replica(Optional.of(point), Optional.empty(), Replica.Phase.NOTHING);
  }

  private ReplicaSource source(BooleanSupplier alive, boolean still, boolean inPlace) {
    Replication.Wish wish =
        new Replication.Wish(
            vmid,
            there.job(),
            terms.bytesPerSecond(),
            terms.network(),
            alive,
            false,
            still,
            inPlace);
    return new ReplicaSource(at, Optional.empty(), wish, way.get(), () -> {}, progress);
  }

  private static ReplicaSource run(ReplicaSource source) throws IOException, InterruptedException {
    Round end = source.run();
    if (end.stage() != Round.Stage.WHOLE) {
      throw new IOException("the VM's replica is not up to date: " + end.reason());
    }
    return source;
  }
}
