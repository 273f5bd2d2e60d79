package org.quorate.offsite.store;

import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.quorate.guest.GuestLocker;
import org.quorate.guest.GuestLocks;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.model.io.ErrorText;
import org.quorate.offsite.store.history.DamagedHistory;
import org.quorate.offsite.store.history.DiskLog;
import org.quorate.offsite.store.history.ReplicaHistory;
import org.quorate.offsite.store.history.ReplicaManifest;
import org.quorate.offsite.store.history.Segment;
import org.quorate.offsite.store.history.StoredPoint;
import org.quorate.tree.remote.RemoteName;
import org.quorate.tree.remote.ReplicaIndex;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings a replica's volumes, files and index in line with its manifest: after each sync, and at
 * intervals, which also completes what a crash interrupted.
 */
final class Upkeep {
  private static final Logger log = LoggerFactory.getLogger(Upkeep.class);

  private final StoreContext context;
  private final Keepers keepers;

  /** The replicas for which a run is waiting, so that a storage that hangs collects no threads. */
  private final Set<VmId> waiting = ConcurrentHashMap.newKeySet();

  Upkeep(StoreContext context, Keepers keepers) {
    this.context = context;
    this.keepers = keepers;
  }

  /** Follows a sync, in the background. */
  void later(VmId vmid) {
    if (waiting.add(vmid)) {
      context.background().execute(() -> run(vmid, false));
    }
  }

  /** Checks each replica of this node, in the background. */
  void survey() throws IOException {
    for (ReplicaIndex index : context.indexes().all()) {
      if (index.keeper().equals(context.node().name()) && waiting.add(index.id())) {
        context.background().execute(() -> run(index.id(), true));
      }
    }
  }

  private void run(VmId vmid, boolean check) {
    KeptReplica replica = keepers.of(vmid);
    try (KeptReplica.Held held = replica.lock()) {
      waiting.remove(vmid);
      if (replica.writer == null && context.indexes().read(vmid).isPresent()) {
        maintain(replica, check);
      }
    } catch (IOException | Refused | InvalidInput failed) {
      log.warn("cannot maintain the replica {}: {}", vmid, ErrorText.describe(failed));
    } catch (InterruptedException ending) {
      waiting.remove(vmid);
      Thread.currentThread().interrupt();
    }
  }

  private void maintain(KeptReplica replica, boolean check)
      throws IOException, InterruptedException {
    ReplicaIndex index = replica.index();
    ReplicaHistory history;
    try {
      history = replica.open();
    } catch (IOException | InvalidInput lost) {
      replica.requireKeeper();
      context
          .indexes()
          .write(
              index.withProblem(
                  new ReplicaIndex.Problem(ReplicaIndex.Kind.LOST, ErrorText.message(lost))));
      return;
    }
    Message wasBehind = replica.behind;
    if (check) {
      checkFiles(replica, history);
      replica.lowSpace = lowSpace(index);
      checkStart(replica, history);
    }
    try {
      updateVolumes(replica, history);
      replica.behind = null;
    } catch (IOException | Refused | InvalidInput failed) {
      log.warn(
          "cannot update the volumes of the replica {}: {}",
          replica.vmid,
          ErrorText.describe(failed));
      replica.behind = ErrorText.message(failed);
      history = replica.open();
    }
    if (check || !Objects.equals(wasBehind, replica.behind)) {
      replica.publish(history.manifest());
    }
    replica.compact(history);
  }

  private @Nullable Message lowSpace(ReplicaIndex index) throws IOException {
    try {
      return context.lackOfRoom(new RemoteName(index.remote()), index.storage(), 0).orElse(null);
    } catch (Refused unpaired) {
      return null; // nothing more arrives
    }
  }

  /** What the guest needs may have been added or removed since its point arrived. */
  private static void checkStart(KeptReplica replica, ReplicaHistory history)
      throws IOException, InterruptedException {
    Optional<StoredPoint> newest = history.manifest().newest();
    if (newest.isPresent() && history.manifest().activation() == null) {
      try {
        replica.outlook = replica.check(history.definition(newest.get()), history);
      } catch (DamagedHistory damage) {
        replica.outlook = new KeptReplica.Outlook(List.of(damage.message()), null, null);
      }
    }
  }

  private static void checkFiles(KeptReplica replica, ReplicaHistory history) throws IOException {
    for (DiskLog disk : history.manifest().logs()) {
      try {
        for (Segment segment : disk.damaged() ? List.<Segment>of() : disk.segments()) {
          history.blocks().requirePresent(segment);
        }
      } catch (DamagedHistory damage) {
        replica.record(history, damage);
      }
    }
  }

  /** Gives the volumes the newest point, unless the guest has them or is about to return. */
  void updateVolumes(KeptReplica replica, ReplicaHistory history)
      throws IOException, InterruptedException {
    ReplicaManifest manifest = history.manifest();
    ReplicaManifest.Activation activation = manifest.activation();
    StoredPoint newest = manifest.newest().orElse(null);
    Heads heads = new Heads(replica, history);
    GuestLocker locker = context.node().guests(replica.index().type()).locker();
    if (activation != null && !activation.done()) {
      try (GuestLocks.Held held = locker.lock(replica.vmid)) {
        new Activation(replica, history).finish(Progress.SILENT);
      }
    } else if (activation == null
        && newest != null
        && !manifest.awaitsReturn()
        && !heads.have(newest)) {
      try (GuestLocks.Held held = manifest.oldGuest() == null ? null : locker.lock(replica.vmid)) {
        heads.update(newest, true, Progress.SILENT);
      }
    }
    heads.freeObsolete();
  }
}
