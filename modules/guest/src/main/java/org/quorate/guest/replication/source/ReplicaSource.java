package org.quorate.guest.replication.source;

import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.quorate.guest.GuestLocks;
import org.quorate.guest.LockWaiters;
import org.quorate.guest.blocks.Mirrors;
import org.quorate.guest.config.Drive;
import org.quorate.guest.files.ReplicaCatalogs;
import org.quorate.guest.process.PollBackoff;
import org.quorate.guest.replication.Replica;
import org.quorate.guest.replication.SyncBase;
import org.quorate.guest.replication.SyncPoint;
import org.quorate.guest.replication.SyncRound;
import org.quorate.guest.replication.SyncRound.Answer;
import org.quorate.guest.replication.files.ReplicaReceiver;
import org.quorate.guest.replication.files.SourceTokens;
import org.quorate.guest.replication.nodes.ReplicaDisk;
import org.quorate.guest.replication.nodes.ReplicaHost;
import org.quorate.guest.replication.nodes.ReplicaInventory;
import org.quorate.guest.replication.nodes.SyncRequest;
import org.quorate.guest.replication.replica.IncompleteFailover;
import org.quorate.guest.replication.replica.LocalReplicas;
import org.quorate.guest.runtime.GuestFreeze;
import org.quorate.guest.runtime.QemuProcesses;
import org.quorate.guest.vmfiles.GuestSettings;
import org.quorate.guest.vmfiles.VmConfigStore;
import org.quorate.guest.volume.DiskCopy;
import org.quorate.guest.volume.PointInTimeDisks;
import org.quorate.guest.volume.PointInTimeDisks.Disk;
import org.quorate.model.InvalidInput;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.model.process.Uninterruptible;
import org.quorate.model.replication.LocalDisks;
import org.quorate.model.replication.ReplicaCatalog;
import org.quorate.storage.Volume;
import org.quorate.storage.VolumeId;
import org.quorate.storage.node.Storages;
import org.quorate.storage.node.VolumeChains;

/**
 * The source side of one replication round: executes the decisions of {@link SyncRound}. It holds
 * the guest's lock while the disks are open, and yields it to waiters quickly.
 */
public final class ReplicaSource {
  private static final Duration PAUSE = Duration.ofMillis(300);

  private static final SecureRandom RANDOM = new SecureRandom();

  private final GuestSettings settings;
  private final VmConfigStore store;
  private final Storages storages;
  private final LocalReplicas replicas;
  private final LockWaiters lockWaiters;
  private final QemuProcesses processes;
  private final GuestFreeze guestFreeze;
  private final PointInTimeDisks.Factory pointInTimeDisksFactory;
  private final Replication.Request request;
  private final VmId vmid;
  private final ReplicaHost host;
  private final Progress progress;

  /** Released when the disks are no longer needed. */
  private GuestLocks.@Nullable Held lock;

  /** The guest's drives, then the disks that its QEMU does not have open; empty when closed. */
  private final List<PointInTimeDisks> open = new ArrayList<>();

  /** Set when the disks are opened. */
  private List<DiskSync> disks = List.of();

  private ReplicaInventory there = ReplicaInventory.NONE;
  private SyncPoint point = new SyncPoint("0000000000000000", 0);
  private Mirrors.@Nullable Peer peer;

  /** The wait for the other node; each stage has a new one. */
  private PollBackoff polling = new PollBackoff(PAUSE);

  /**
   * @param lock of the guest
   */
  private ReplicaSource(
      Factory factory,
      Replication.Request request,
      ReplicaHost host,
      GuestLocks.Held lock,
      Progress progress) {
    this.settings = factory.settings;
    this.store = factory.store;
    this.storages = factory.storages;
    this.replicas = factory.replicas;
    this.lockWaiters = factory.lockWaiters;
    this.processes = factory.processes;
    this.guestFreeze = factory.guestFreeze;
    this.pointInTimeDisksFactory = factory.pointInTimeDisksFactory;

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

  /** The disks in the replica. */
  List<ReplicaDisk> copied() {
    return disks.stream().map(DiskSync::copy).toList();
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
    SyncRound round = SyncRound.begin(now());
    try {
      while (!round.over()) {
        Answer answer;
        String why = "";
        try {
          answer = carryOut(round.stage());
        } catch (IOException | Refused | InvalidInput failed) {
          boolean unknown =
              round.stage() == SyncRound.Stage.COMMIT && failed instanceof IOException;
          answer = unknown ? Answer.UNKNOWN : Answer.NOT_DONE;
          why = String.valueOf(failed.getMessage());
          if (unknown) {
            Thread.sleep(PAUSE);
          }
        }
        if (answer == Answer.DONE) {
          polling = new PollBackoff(PAUSE);
        }
        round = round.answered(answer, why, now());
      }
    } finally {
      close();
    }
    return round;
  }

  private static long now() {
    return System.nanoTime() / 1_000_000;
  }

  void close() throws IOException {
    try (GuestLocks.Held held = lock;
        PointInTimeDisks drives = open.isEmpty() ? null : open.removeFirst();
        PointInTimeDisks detached = open.isEmpty() ? null : open.removeFirst()) {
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
    if (peer != null) {
      return Answer.DONE; // the other node waits for this round
    }
    there = host.holding(vmid);
    if (there.replica().phase() != Replica.Phase.COMPLETE) {
      recordAnswer();
      return Answer.DONE;
    }
    if (isWanted()) {
      throw new Refused(Replication.PASSED);
    }
    polling.pause();
    return Answer.GOING_ON;
  }

  private boolean isWanted() {
    return !request.migrating() && lockWaiters.isWanted(vmid);
  }

  private ReplicaCatalog change(UnaryOperator<ReplicaCatalog> change) throws IOException {
    return store
        .catalogs()
        .change(vmid, change)
        .orElseThrow(() -> new Refused("VM " + vmid + " is no longer on this node"));
  }

  /** From now on the replica counts only as far as its node still has it. */
  private void recordAnswer() throws IOException {
    NodeName target = request.target();
    Set<String> present = volumes(there.disks());
    var unused =
        change(
            catalog -> {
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
      throw new Refused(IncompleteFailover.advice(vmid));
    }
    ReplicatedDisks wanted = ReplicatedDisks.of(storages, store.require(vmid), request.target());
    if (!request.migrating() && !wanted.obstacles().isEmpty()) {
      throw new Refused(wanted.obstacles().getFirst());
    }
    NodeName node = settings.node();
    List<String> volumes = wanted.disks().stream().map(LocalDisks.Disk::volume).toList();
    ReplicaCatalog catalog =
        change(
            now -> now.identifying(volumes, ReplicaCatalogs::random).without(node).ownedBy(node));
    disks = openDisks(wanted, catalog);
    point = SyncPoint.of(RANDOM.nextLong(), System.currentTimeMillis() / 1000);
    Map<String, Long> bytes = new HashMap<>();
    for (DiskSync disk : disks) {
      disk.plan(there, catalog, request.target(), request.inPlace());
      if (request.inPlace() && disk.copy().basis() == SyncBase.NOTHING) {
        throw new Refused(disk.key() + " has not been replicated to the target node yet");
      }
      disk.markOnStorage(point);
      bytes.put(disk.copy().volume().toString(), disk.copy().bytes());
    }
    // A configured size above the real one must not make the replica look too small.
    wanted
        .disks()
        .forEach(d -> bytes.computeIfPresent(d.volume(), (v, b) -> Math.max(b, d.bytes())));
    var listed =
        change(
            now ->
                now.sending(request.target(), request.job(), point.id(), point.seconds(), bytes));
    announce(new SyncRequest(vmid, settings.node(), request.job(), point, copied()));
  }

  private List<DiskSync> openDisks(ReplicatedDisks wanted, ReplicaCatalog catalog)
      throws IOException, InterruptedException {
    List<Disk> drives = new ArrayList<>();
    List<Disk> detached = new ArrayList<>();
    for (LocalDisks.Disk disk : wanted.disks()) {
      Optional<Volume> volume = storages.find(VolumeId.parse(disk.volume()));
      if (volume.isEmpty() && disk.use() != LocalDisks.Use.UNUSED) {
        throw new Refused(disk.key() + ": '" + disk.volume() + "' does not exist");
      }
      new VolumeChains(storages)
          .require(VolumeChains.Operation.REPLICATE, VolumeId.parse(disk.volume()));
      boolean seen = !Drive.isFirmwareKey(disk.key());
      String key = disk.use() == LocalDisks.Use.PENDING ? "pending-" + disk.key() : disk.key();
      volume.ifPresent(
          found ->
              (disk.use() == LocalDisks.Use.DRIVE ? drives : detached)
                  .add(new Disk(key, found, seen)));
    }
    if (drives.isEmpty() && detached.isEmpty()) {
      throw new Refused("VM " + vmid + " has no local disks to replicate");
    }
    boolean stopped = processes.find(vmid).isEmpty();
    List<DiskSync> all = new ArrayList<>();
    for (List<Disk> group : List.of(drives, detached)) {
      if (group.isEmpty()) {
        continue;
      }
      boolean attached = drives.contains(group.getFirst());
      PointInTimeDisks now =
          attached
              ? pointInTimeDisksFactory.create(vmid, group, request.still())
              : pointInTimeDisksFactory.detached(vmid, group);
      open.add(now);
      for (Disk disk : group) {
        String identity =
            Objects.requireNonNull(catalog.disks().get(disk.volume().id().own().toString()));
        all.add(
            new DiskSync(
                settings,
                storages,
                replicas,
                request,
                disk,
                now,
                stopped || !attached,
                identity,
                progress));
      }
    }
    return all;
  }

  private void announce(SyncRequest arrival) throws IOException, InterruptedException {
    List<VolumeId> volumes = arrival.disks().stream().map(ReplicaDisk::volume).toList();
    try (SourceTokens tokens = SourceTokens.place(storages, arrival.source(), volumes)) {
      FutureTask<Mirrors.Peer> listening =
          new FutureTask<>(() -> host.open(arrival, request.network()));
      Thread.ofVirtual().name("replica-open-" + vmid).start(listening);
      try {
        for (PointInTimeDisks group : open) {
          group.prepare();
        }
      } finally { // the next request to the other node must not overtake this one
        peer = Uninterruptible.resultOf(listening);
      }
    }
  }

  private Answer take() throws IOException, InterruptedException {
    if (peer == null) {
      open();
    }
    Map<String, String> bitmaps = new HashMap<>();
    disks.forEach(disk -> disk.bitmap().ifPresent(name -> bitmaps.put(disk.key(), name)));
    PointInTimeDisks first = open.getFirst(); // the others do not change
    if (first.isRunning() && !request.migrating()) {
      guestFreeze.during(
          vmid, store.require(vmid), progress, () -> first.take(this::mark, bitmaps));
    } else {
      first.take(this::mark, bitmaps);
    }
    if (disks.stream().anyMatch(disk -> Drive.isFirmwareKey(disk.key()))) {
      first.identify(); // the process that has only just opened them
    }
    for (DiskSync disk : disks) {
      disk.prepareTransfer();
    }
    return Answer.DONE;
  }

  private void mark() throws IOException, InterruptedException {
    for (DiskSync disk : disks) {
      disk.mark(point);
    }
  }

  private Answer send() throws IOException, InterruptedException {
    Mirrors.Peer to = Objects.requireNonNull(peer, "the target node did not report an NBD address");
    for (int i = 0; i < disks.size(); i++) {
      DiskSync disk = disks.get(i);
      try {
        disk.send(
            to,
            ReplicaReceiver.name(i),
            request.bytesPerSecond(),
            () -> !isWanted() && request.there().getAsBoolean(),
            DiskCopy.percent(disk.key(), progress));
      } catch (IOException failed) {
        if (isWanted()) {
          throw new Refused(Replication.PASSED);
        }
        throw new IOException(
            "cannot copy %s to node '%s': %s"
                .formatted(disk.key(), request.target(), failed.getMessage()),
            failed);
      }
    }
    open.getFirst().confirm();
    return Answer.DONE;
  }

  private Answer commit() throws IOException, InterruptedException {
    if (!request.migrating()) {
      close();
    }
    if (!host.complete(vmid, point).replica().has(point)) {
      polling.pause();
      return Answer.GOING_ON;
    }
    var unused =
        store
            .catalogs()
            .change(
                vmid,
                now ->
                    now.point(request.target(), point.id()).isPresent()
                        ? now.reported(request.target(), Optional.of(point.id()), volumes(copied()))
                        : now);
    return Answer.DONE;
  }

  private Answer keep() throws IOException, InterruptedException {
    try {
      open.getFirst().confirm();
      for (DiskSync disk : disks) {
        disk.keep(point);
      }
    } finally {
      close(); // waiters for the guest's lock need not wait for the other node
    }
    host.keep(vmid, point);
    return Answer.DONE;
  }

  /** Creates instances from the dependencies that they share. */
  public record Factory(
      GuestSettings settings,
      VmConfigStore store,
      Storages storages,
      LocalReplicas replicas,
      LockWaiters lockWaiters,
      QemuProcesses processes,
      GuestFreeze guestFreeze,
      PointInTimeDisks.Factory pointInTimeDisksFactory) {
    public ReplicaSource create(
        Replication.Request request, ReplicaHost host, GuestLocks.Held lock, Progress progress) {
      return new ReplicaSource(this, request, host, lock, progress);
    }
  }
}
