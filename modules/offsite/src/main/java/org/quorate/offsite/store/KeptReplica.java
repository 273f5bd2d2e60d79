package org.quorate.offsite.store;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.ZoneId;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.quorate.model.GuestType;
import org.quorate.model.Message;
import org.quorate.model.Quoted;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.model.io.ErrorText;
import org.quorate.model.io.ExplainedIOException;
import org.quorate.offsite.store.history.Compaction;
import org.quorate.offsite.store.history.DamagedHistory;
import org.quorate.offsite.store.history.DiskLog;
import org.quorate.offsite.store.history.ReplicaHistory;
import org.quorate.offsite.store.history.ReplicaManifest;
import org.quorate.offsite.store.history.Segment;
import org.quorate.offsite.store.history.StoredPoint;
import org.quorate.tree.reference.RequiredObject;
import org.quorate.tree.remote.GuestDefinition;
import org.quorate.tree.remote.RemoteName;
import org.quorate.tree.remote.ReplicaIndex;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One replica on the node that keeps it. Its lock guards the history, the heads, the index and the
 * fields here, and is taken before the guest's lock.
 */
final class KeptReplica {
  private static final Logger log = LoggerFactory.getLogger(KeptReplica.class);

  /** Below the directory of the history's storage. */
  private static final String DIRECTORY = "remote-replicas";

  /** Ends an operation's hold on the replica. */
  interface Held extends AutoCloseable {
    @Override
    void close();
  }

  /** A sync that writes to the history. */
  interface Writer {
    /** Keeps what has arrived, and makes its later calls fail. */
    void end();
  }

  final StoreContext context;
  final VmId vmid;

  /** Fair, so that the writes of a sync do not starve others. */
  private final ReentrantLock lock = new ReentrantLock(true);

  /** The segments that each copy and verification is reading, without the lock. */
  private final List<List<Segment>> readers = new CopyOnWriteArrayList<>();

  /** The activations that wait for the lock. */
  private final AtomicInteger urgent = new AtomicInteger();

  /** Set while a sync is open. */
  @Nullable Writer writer;

  /** Why the heads could not be updated; reset when they were. */
  @Nullable Message behind;

  /** The limit that refused a sync; reset when a point is complete, or points were removed. */
  @Nullable Message full;

  /** Why the history's storage is too full; set and reset by each survey. */
  @Nullable Message lowSpace;

  /** The newest point as it was last checked; null until a sync or survey has done that. */
  @Nullable Outlook outlook;

  /** As in {@link ReplicaIndex}. */
  record Outlook(
      List<Message> warnings,
      @Nullable Long intervalSeconds,
      @Nullable List<RequiredObject> needs) {
    static final Outlook NONE = new Outlook(List.of(), null, List.of());
  }

  KeptReplica(StoreContext context, VmId vmid) {
    this.context = context;
    this.vmid = vmid;
  }

  Held lock() throws InterruptedException {
    lock.lockInterruptibly();
    return lock::unlock;
  }

  /** For a failover, which does not wait for the end of a compaction. */
  Held lockUrgently() throws InterruptedException {
    urgent.incrementAndGet();
    try {
      return lock();
    } finally {
      urgent.decrementAndGet();
    }
  }

  Held lock(Duration limit) throws InterruptedException {
    if (!lock.tryLock(limit.toNanos(), TimeUnit.NANOSECONDS)) {
      throw new Refused(
          Message.of(
              "remote-replica.busy",
              "the replica {vmid} is busy writing its volumes or recovery points: try again later",
              vmid));
    }
    return lock::unlock;
  }

  /** For a sync, which has the lock as long as nobody is about to end it. */
  Held lockUninterruptibly() {
    lock.lock();
    return lock::unlock;
  }

  /** Keeps these segments from being removed. */
  Held read(List<Segment> segments) {
    readers.add(segments);
    return () -> readers.remove(segments);
  }

  Outlook check(GuestDefinition guest, ReplicaHistory history)
      throws IOException, InterruptedException {
    long interval = guest.sender().intervalSeconds();
    return new Outlook(
        context.arrivals().risks(guest).all(),
        interval == 0 ? null : interval,
        ReplicaNeeds.of(guest, history, context.arrivals()));
  }

  void endSync() {
    if (writer != null) {
      writer.end();
    }
  }

  GuestType type() throws IOException {
    return context.indexes().require(vmid).type();
  }

  /** Refused unless this node keeps the replica. */
  ReplicaIndex index() throws IOException {
    ReplicaIndex index = context.indexes().require(vmid);
    if (!index.keeper().equals(context.node().name())) {
      throw new Refused(
          Message.of(
              "remote-replica.other-node",
              "the replica {vmid} is on node '{keeper}', not on '{node}'",
              vmid,
              index.keeper(),
              context.node().name()));
    }
    return index;
  }

  /** Another node takes a replica on shared storage over when this one has left the cluster. */
  void requireKeeper() throws IOException {
    if (!context.node().cluster().quorate()
        || !context
            .indexes()
            .read(vmid)
            .map(ReplicaIndex::keeper)
            .equals(Optional.of(context.node().name()))) {
      throw new ExplainedIOException(
          Message.of(
              "remote-replica.not-keeper",
              "node '{node}' cannot change the replica {vmid}: it has no quorum, or another node has taken the replica over",
              context.node().name(),
              vmid));
    }
  }

  Path directory(ReplicaIndex index) throws IOException {
    var mounted = context.storages().files(index.storage());
    return context
        .storages()
        .definition(index.storage())
        .directory()
        .resolve(DIRECTORY)
        .resolve(vmid + "-" + index.identity());
  }

  /** Reads the manifest; it creates one only for a replica without points. */
  ReplicaHistory open() throws IOException {
    ReplicaIndex index = index();
    if (index.points().isEmpty()) {
      ReplicaHistory.create(directory(index), this::requireKeeper);
    }
    return ReplicaHistory.open(directory(index), context.segmentBytes(), this::requireKeeper);
  }

  StoredPoint point(ReplicaHistory history, String id) {
    return history
        .manifest()
        .point(id)
        .orElseThrow(() ->
            Refused.missing(
                Message.of(
                    "remote-replica.no-point",
                    "the replica {vmid} has no recovery point '{point}': see 'quorate remote points {vmid}'",
                    vmid,
                    Quoted.of(id))));
  }

  /**
   * Lists the points for the cluster. A point is listed after it exists, and only while it does.
   */
  void publish(ReplicaManifest manifest) throws IOException {
    requireKeeper();
    ReplicaIndex old = index();
    Outlook next =
        manifest.activation() != null
            ? Outlook.NONE
            : Objects.requireNonNullElse(
                outlook, new Outlook(old.warnings(), old.intervalSeconds(), old.needs()));
    context
        .indexes()
        .write(
            new ReplicaIndex(
                ReplicaIndex.FORMAT,
                old.identity(),
                old.remote(),
                old.type(),
                manifest.newest().map(StoredPoint::sourceId).orElse(old.sourceId()),
                old.vmid(),
                manifest.newest().map(StoredPoint::name).orElse(old.name()),
                old.node(),
                old.history(),
                manifest.bytes(),
                manifest.activation() != null,
                manifest.points().reversed().stream()
                    .map(point ->
                        new ReplicaIndex.Point(
                            point.id(),
                            point.takenMillis(),
                            point.last(),
                            manifest.bytes(point),
                            point.suspect()))
                    .toList(),
                problem(manifest),
                next.warnings(),
                next.intervalSeconds(),
                next.needs()));
  }

  private ReplicaIndex.@Nullable Problem problem(ReplicaManifest manifest) {
    List<String> damaged =
        manifest.logs().stream().filter(DiskLog::damaged).map(DiskLog::key).toList();
    Message noRoom = full != null ? full : lowSpace;
    if (!damaged.isEmpty()) {
      return new ReplicaIndex.Problem(
          ReplicaIndex.Kind.DAMAGED,
          Message.of(
              "remote-replica.disks-damaged",
              "the stored data of {disks} is damaged; the next sync sends it in full",
              String.join(", ", damaged)));
    } else if (behind != null) {
      return new ReplicaIndex.Problem(ReplicaIndex.Kind.BEHIND, behind);
    }
    return noRoom == null ? null : new ReplicaIndex.Problem(ReplicaIndex.Kind.FULL, noRoom);
  }

  /** Removes all other points; {@link #compact} frees their space. */
  void keepOnly(ReplicaHistory history, List<StoredPoint> points) throws IOException {
    ReplicaManifest next = history.manifest().withPoints(points);
    publish(next);
    history.update(next);
  }

  /** The points that the retention keeps now, and those that are in use. */
  List<StoredPoint> retained(ReplicaHistory history) throws IOException {
    List<StoredPoint> all = history.manifest().points();
    List<StoredPoint> kept =
        context
            .policy(new RemoteName(index().remote()))
            .kept(all, context.clock().instant(), ZoneId.systemDefault());
    Set<String> used = context.usedPoints().ids();
    return all.stream().filter(point -> kept.contains(point) || used.contains(point.id())).toList();
  }

  /** As {@link #retained}; all if it is unknown which are in use. */
  List<StoredPoint> retainedOrAll(ReplicaHistory history) {
    try {
      return retained(history);
    } catch (IOException unknown) {
      log.warn("replica {} keeps all recovery points: {}", vmid, ErrorText.describe(unknown));
      return history.manifest().points();
    }
  }

  /** No sync may be open. */
  void compact(ReplicaHistory history) throws IOException {
    try {
      new Compaction(
              history,
              () -> readers.stream().flatMap(List::stream).toList(),
              () -> urgent.get() > 0)
          .run();
    } catch (DamagedHistory damage) {
      record(history, damage);
    }
  }

  /** Marks the disk that has the damaged file, so that no later point builds on it. */
  void record(ReplicaHistory history, DamagedHistory damage) throws IOException {
    log.warn("replica {}: {}", vmid, ErrorText.describe(damage));
    ReplicaManifest manifest = history.manifest();
    history.update(
        manifest.withLogs(
            manifest.logs().stream()
                .map(disk -> damage.concerns(disk) ? disk.asDamaged() : disk)
                .toList()));
    publish(history.manifest());
  }

  /** Refuses a sync because of a limit, which the health check then reports. */
  Refused refuse(ReplicaHistory history, Message limit) throws IOException {
    full = limit;
    publish(history.manifest());
    return new Refused(limit);
  }
}
