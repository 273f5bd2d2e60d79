package org.quorate.migration.replication.source;

import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.ZoneId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.quorate.blocks.changes.SyncPoint;
import org.quorate.guest.GuestLocks;
import org.quorate.guest.LockWaiters;
import org.quorate.guest.files.ReplicaCatalogs;
import org.quorate.guest.settings.GuestSettings;
import org.quorate.linux.process.Deadline;
import org.quorate.linux.process.OperationGuard;
import org.quorate.migration.replication.Replica;
import org.quorate.migration.replication.SyncRound;
import org.quorate.migration.replication.SyncRound.Answer;
import org.quorate.migration.replication.files.ReplicatedGuests;
import org.quorate.migration.replication.files.SourceTokens;
import org.quorate.migration.replication.loss.LostDisks;
import org.quorate.migration.replication.nodes.ReplicaDisk;
import org.quorate.migration.replication.nodes.ReplicaHost;
import org.quorate.migration.replication.nodes.ReplicaInventory;
import org.quorate.migration.replication.nodes.SyncRequest;
import org.quorate.migration.replication.replica.IncompleteFailover;
import org.quorate.migration.replication.replica.LocalReplicas;
import org.quorate.model.GuestType;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.storage.VolumeId;
import org.quorate.storage.node.Storages;
import org.quorate.tree.replication.LocalDisks;
import org.quorate.tree.replication.ReplicaCatalog;
import org.quorate.tree.replication.SyncTiming;

/**
 * The source side of one replication round: executes the decisions of {@link SyncRound}. It holds
 * the guest's lock while the disks are open, and yields it to waiters quickly.
 */
public final class ReplicaSource {
  private static final Duration PAUSE = Duration.ofMillis(300);

  private static final SecureRandom RANDOM = new SecureRandom();

  private final GuestSettings settings;
  private final ReplicatedGuests store;
  private final Storages storages;
  private final LocalReplicas replicas;
  private final LockWaiters lockWaiters;
  private final SourceTokens tokens;
  private final LostDisks lostDisks;
  private final SourceDisks disks;
  private final Replication.Request request;
  private final VmId vmid;
  private final ReplicaHost host;
  private final Progress progress;

  /** Released when the disks are no longer needed. */
  private GuestLocks.@Nullable Held lock;

  private ReplicaInventory there = ReplicaInventory.NONE;
  private SyncPoint point = new SyncPoint("0000000000000000", 0);

  /** The copies of absent disks, which the new point takes over unchanged; set by {@link #open}. */
  private List<ReplicaDisk> kept = List.of();

  private final long beganNanos = System.nanoTime();

  /** Whether the other node waits for this round. */
  private boolean announced;

  /** Whether the catalog lists the disks here as the same point, once that is complete. */
  private boolean leaving;

  /** The wait for the other node; each stage has a new one. */
  private Deadline polling = Deadline.never();

  /**
   * @param lock of the guest
   */
  private ReplicaSource(
      Factory factory,
      Replication.Request request,
      SourceDisks disks,
      ReplicaHost host,
      GuestLocks.Held lock,
      Progress progress) {
    this.settings = factory.settings;
    this.store = factory.store;
    this.storages = factory.storages;
    this.replicas = factory.replicas;
    this.lockWaiters = factory.lockWaiters;
    this.tokens = factory.tokens;
    this.lostDisks = factory.lostDisks;
    this.disks = disks;

    this.request = request;
    this.vmid = request.guest();
    this.host = host;
    this.lock = lock;
    this.progress = progress;
  }

  /** The replica's current recovery point. */
  SyncPoint point() {
    return point;
  }

  /** The kept ones come last, because the position of a disk names its export. */
  private List<ReplicaDisk> listed() {
    return Stream.concat(copied().stream(), kept.stream()).toList();
  }

  /** The disks in the replica that this node has read. */
  List<ReplicaDisk> copied() {
    return disks.copies();
  }

  /**
   * Does the work that can precede the recovery point, to shorten the guest's pause. Close this
   * object if it is not run afterwards.
   */
  void prepare() throws IOException, InterruptedException {
    while (ask() != Answer.DONE) {
      continue; // it waited
    }
    open();
  }

  /** Runs to completion. */
  SyncRound run() throws IOException, InterruptedException {
    try {
      return SyncStages.run(stage -> {
        Answer answer = carryOut(stage);
        if (answer == Answer.DONE) {
          polling = Deadline.never();
        }
        return answer;
      });
    } finally {
      close();
    }
  }

  void close() throws IOException {
    try (GuestLocks.Held held = lock;
        disks) {
      lock = null;
    }
  }

  private Answer carryOut(SyncRound.Stage stage) throws IOException, InterruptedException {
    return switch (stage) {
      case ASK -> ask();
      case TAKE -> take();
      case SEND -> send();
      case COMMIT -> commit();
      case KEEP -> keep();
      case WHOLE, FAILED -> throw new IllegalStateException("the sync has already finished");
    };
  }

  private Answer ask() throws IOException, InterruptedException {
    if (announced) {
      return Answer.DONE;
    }
    there = host.holding(vmid);
    if (there.replica().phase() != Replica.Phase.COMPLETE) {
      recordAnswer();
      return Answer.DONE;
    }
    if (isWanted()) {
      throw new Refused(Replication.PASSED);
    }
    polling.backOff(PAUSE);
    return Answer.GOING_ON;
  }

  private boolean isWanted() {
    return !request.migrating() && lockWaiters.isWanted(vmid);
  }

  private ReplicaCatalog change(UnaryOperator<ReplicaCatalog> change) throws IOException {
    return store
        .catalogs()
        .change(vmid, change)
        .orElseThrow(() ->
            new Refused(
                Message.of(
                    "replication.guest-left",
                    "{guest} is no longer on this node",
                    store.label(vmid))));
  }

  /** From now on the replica counts only as far as its node still has it. */
  private void recordAnswer() throws IOException {
    NodeName target = request.target();
    Set<String> present = volumes(there.disks());
    var unused =
        change(catalog -> {
          Optional<String> id =
              there.replica().whole().map(p -> catalog.listedId(target, p.id(), p.seconds()));
          for (String volume :
              catalog.replica(target).map(p -> p.disks().keySet()).orElse(Set.of())) {
            if (!present.contains(volume) && catalog.disks().containsKey(volume)) {
              progress.warn(
                  "node '%s' no longer has an intact replica of '%s': running a full sync"
                      .formatted(target, volume));
            }
          }
          return catalog.reported(target, id, present);
        });
  }

  private static Set<String> volumes(List<ReplicaDisk> disks) {
    return disks.stream().map(disk -> disk.volume().toString()).collect(Collectors.toSet());
  }

  /** Opens the disks, and has the other node allocate space and listen. */
  private void open() throws IOException, InterruptedException {
    if (replicas.has(vmid)) {
      throw new Refused(IncompleteFailover.advice(store.type(vmid), vmid));
    }
    ReplicatedDisks wanted =
        ReplicatedDisks.of(storages, vmid, store.require(vmid), request.target());
    if (!request.migrating() && !wanted.obstacles().isEmpty()) {
      throw new Refused(wanted.obstacles().getFirst());
    }
    // Before a sync in place, an earlier round has checked, outside the downtime.
    AbsentDisks absent =
        AbsentDisks.among(
            wanted,
            request.inPlace() ? List.of() : lostDisks.beforeSync(vmid, request.migrating()));
    wanted = absent.others();
    NodeName node = settings.node();
    List<String> volumes = wanted.disks().stream().map(LocalDisks.Disk::volume).toList();
    // A point that skips a disk may lack writes, so it is never current.
    ReplicaCatalog catalog =
        change(now ->
            (absent.disks().isEmpty() ? now : now.inUse())
                .identifying(volumes, ReplicaCatalogs::random)
                .without(node)
                .ownedBy(node));
    point = SyncPoint.of(RANDOM.nextLong(), System.currentTimeMillis() / 1000);
    kept = absent.keptCopies(there, catalog, request.target());
    absent.disks().forEach(disk -> progress.warn("skipping an unused disk: " + disk.problem()));
    disks.open(wanted, there, catalog, point);
    Map<String, Long> bytes = new HashMap<>();
    listed().forEach(disk -> bytes.put(disk.volume().toString(), disk.bytes()));
    // A configured size above the real one must not make the replica look too small.
    wanted
        .disks()
        .forEach(d -> bytes.computeIfPresent(d.volume(), (v, b) -> Math.max(b, d.bytes())));
    var listed =
        change(now ->
            now.sending(request.target(), request.job(), point.id(), point.seconds(), bytes));
    announce(new SyncRequest(vmid, settings.node(), request.job(), point, listed()));
  }

  private void announce(SyncRequest arrival) throws IOException, InterruptedException {
    List<VolumeId> volumes = copied().stream().map(ReplicaDisk::volume).toList();
    tokens.during(
        vmid,
        volumes,
        () -> {
          disks.announce(host, arrival);
          announced = true;
        });
  }

  private Answer take() throws IOException, InterruptedException {
    if (!announced) {
      open();
    }
    disks.take(point);
    return Answer.DONE;
  }

  private Answer send() throws IOException, InterruptedException {
    try {
      disks.send(() -> !isWanted() && request.there().getAsBoolean());
    } catch (IOException failed) {
      // The cleanup after an exit wants the lock too, but is not why the transfer failed.
      if (isWanted() && !OperationGuard.isRevoked() && !disks.hasLostItsProcess()) {
        throw new Refused(Replication.PASSED);
      }
      throw failed;
    }
    return Answer.DONE;
  }

  private Answer commit() throws IOException, InterruptedException {
    if (!request.migrating()) {
      close();
    }
    if (!host.complete(vmid, point).replica().has(point)) {
      polling.backOff(PAUSE);
      return Answer.GOING_ON;
    }
    var unused = store.catalogs().change(vmid, this::confirmed);
    disks.committed(point);
    return Answer.DONE;
  }

  private ReplicaCatalog confirmed(ReplicaCatalog catalog) {
    NodeName target = request.target();
    if (catalog.point(target, point.id()).isEmpty()) {
      return catalog;
    }
    long seconds = Duration.ofNanos(System.nanoTime() - beganNanos).toSeconds();
    ReplicaCatalog complete =
        catalog
            .reported(target, Optional.of(point.id()), volumes(listed()))
            .timed(point.id(), new SyncTiming(seconds, ZoneId.systemDefault()));
    return leaving ? complete.leaving(settings.node(), target) : complete;
  }

  private Answer keep() throws IOException, InterruptedException {
    try {
      disks.keep(point);
    } finally {
      close(); // waiters for the guest's lock need not wait for the other node
    }
    host.keep(vmid, point);
    return Answer.DONE;
  }

  /** Creates instances from the dependencies that they share. */
  public record Factory(
      GuestSettings settings,
      ReplicatedGuests store,
      Storages storages,
      LocalReplicas replicas,
      LockWaiters lockWaiters,
      SourceTokens tokens,
      LostDisks lostDisks,
      SourceDisks.Factory vms,
      SourceDisks.Factory containers) {
    SourceDisks.Factory disks(GuestType type) {
      return switch (type) {
        case VM -> vms;
        case CONTAINER -> containers;
      };
    }

    public ReplicaSource create(
        Replication.Request request, ReplicaHost host, GuestLocks.Held lock, Progress progress) {
      SourceDisks disks = disks(store.type(request.guest())).create(request, progress);
      return new ReplicaSource(this, request, disks, host, lock, progress);
    }

    /** For the last round of a live migration, which holds the guest's lock itself. */
    ReplicaSource create(
        Replication.Request request, MirroredDisks disks, ReplicaHost host, Progress progress) {
      ReplicaSource last = new ReplicaSource(this, request, disks, host, () -> {}, progress);
      last.leaving = true;
      return last;
    }
  }
}
