package org.quorate.ha.hold.driver;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.quorate.containment.hold.GuestHold;
import org.quorate.containment.hold.HoldObstacle;
import org.quorate.containment.hold.HoldRecords;
import org.quorate.containment.hold.StorageBarrier;
import org.quorate.ha.hold.HoldDeadlines;
import org.quorate.ha.hold.HoldWait;
import org.quorate.ha.hold.OwnerStamp;
import org.quorate.ha.hold.ResumeRule;
import org.quorate.ha.impairment.Disturbances;
import org.quorate.model.GuestType;
import org.quorate.model.ServiceId;
import org.quorate.model.VmId;
import org.quorate.model.io.ErrorText;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The guests that this node holds (docs/internals/design/0024-held-guests.md). A release and the
 * check of its lease exclude {@link #hold}, so the watchdog is never closed on an outdated proof.
 * Needs neither {@code /etc/pve} nor quorate-api. Thread-safe.
 */
public final class GuestHolds {
  private static final Logger LOG = LoggerFactory.getLogger(GuestHolds.class);

  /** How long a discarded guest may take to end before only a reset can drop its queued writes. */
  static final long DISCARD_MAX_MS = 20_000;

  private static final long VERIFY_EVERY_MS = 1_000;

  /** A single failure may be a busy host. */
  static final int BARRIER_FAILURES_MAX = 3;

  /** For a hold that an earlier daemon has left incomplete. */
  private static final Duration PAUSE_LIMIT = Duration.ofSeconds(1);

  private final HoldRecords records;
  private final OwnerStamps stamps;
  private final Map<GuestType, GuestHold> types;
  private final StorageBarrier barrier;
  private final Predicate<Set<ServiceId>> kill;
  private final LongSupplier bootMs;

  /** The guests that have a record. Changed under this object's monitor. */
  private final Map<ServiceId, HeldGuest> held = new ConcurrentHashMap<>();

  /** When each was discarded; its queued writes must never be sent. */
  private final Map<ServiceId, Long> discardedMs = new ConcurrentHashMap<>();

  /** What each waits for under the current lease; removed when that ends. */
  private final Map<ServiceId, HoldWait> waits = new ConcurrentHashMap<>();

  /** Those that have ended, and whose records wait for a lease. */
  private final Set<ServiceId> endedWithoutLease = ConcurrentHashMap.newKeySet();

  /** The obstacle in each record; changed by {@link #maintain}. */
  private final Map<ServiceId, Optional<HoldObstacle>> shown = new HashMap<>();

  /** When a guest last waited for a lease, or resumed, and when a barrier was last closed. */
  private final AtomicReference<Disturbances> disturbances =
      new AtomicReference<>(Disturbances.NONE);

  /** Set once, when the node shuts down. */
  private volatile boolean shuttingDown;

  /** When {@link #verify} is next due. */
  private volatile long verifyAtMs = Long.MIN_VALUE;

  /** How often in a row the barrier could not be verified. */
  private int barrierFailures;

  /** Set once, when the daemon is wired. */
  private volatile Runnable onHold = () -> {};

  /**
   * Takes over the holds of an earlier daemon.
   *
   * @param types guests of other types are not held
   * @param kill kills guests, and returns whether they are proven to have ended
   */
  public GuestHolds(
      HoldRecords records,
      OwnerStamps stamps,
      Map<GuestType, GuestHold> types,
      StorageBarrier barrier,
      Predicate<Set<ServiceId>> kill,
      LongSupplier bootMs) {
    this.records = records;
    this.stamps = stamps;
    this.types = Map.copyOf(types);
    this.barrier = barrier;
    this.kill = kill;
    this.bootMs = bootMs;
    try {
      records.all().forEach(hold -> type(hold.guest()).ifPresent(type -> add(hold.guest(), type)));
    } catch (IOException unreadable) {
      LOG.error(
          "cannot take over the held guests, so they stay held: {}",
          ErrorText.describe(unreadable));
    }
  }

  /** Sets what is called when the first guest is held; it must not block. */
  public void onHold(Runnable wake) {
    onHold = wake;
  }

  private Optional<GuestHold> type(ServiceId sid) {
    return GuestType.of(sid).filter(_ -> VmId.isValid(sid.name())).map(types::get);
  }

  private void add(ServiceId sid, GuestHold type) {
    HeldGuest guest = new HeldGuest(sid, type, barrier, records);
    if (guest.isAbandoned()) {
      discardedMs.put(sid, bootMs.getAsLong());
    }
    held.put(sid, guest);
  }

  /**
   * The state of the guests at the end of a lease.
   *
   * @param proven those that are held and cannot write
   * @param toKill those that cannot be held, or do not run
   * @param complete whether every guest is one or the other
   */
  public record Progress(Set<ServiceId> proven, Set<ServiceId> toKill, boolean complete) {}

  /**
   * Begins or continues to hold these guests, and does not wait.
   *
   * @param overdueMs since the end of the lease
   */
  public synchronized Progress hold(
      Set<ServiceId> guests, HoldDeadlines deadlines, long overdueMs) {
    Set<ServiceId> toKill = new TreeSet<>(guests);
    toKill.removeIf(sid -> held.containsKey(sid) || begin(sid));
    Set<ServiceId> proven = new TreeSet<>();
    boolean complete = true;
    for (Map.Entry<ServiceId, HeldGuest> guest : held.entrySet()) {
      if (guest.getValue().hold(deadlines, overdueMs)) {
        proven.add(guest.getKey());
      } else if (guest.getValue().stopReason().isPresent()) {
        toKill.add(guest.getKey());
      } else {
        complete = false;
      }
    }
    waits.clear();
    disturbed();
    return new Progress(proven, toKill, complete);
  }

  /** A guest without a stamp could never resume. */
  private boolean begin(ServiceId sid) {
    GuestHold type = type(sid).orElse(null);
    if (shuttingDown
        || type == null
        || stamps.of(sid).isEmpty()
        || !type.runs(VmId.parse(sid.name()))) {
      return false;
    }
    try {
      type.requireHoldable(VmId.parse(sid.name()));
      records.begin(sid);
      add(sid, type);
      if (held.size() == 1) {
        onHold.run();
      }
      return true;
    } catch (IOException failed) {
      LOG.error("cannot hold {}: {}", sid, ErrorText.describe(failed));
      return false;
    }
  }

  /**
   * Stores the stamps of the guests that are not held, if the lease has lasted until now.
   *
   * @return whether all were stored
   */
  public synchronized boolean stamp(Map<ServiceId, OwnerStamp> read, BooleanSupplier leased)
      throws IOException {
    if (!leased.getAsBoolean()) {
      return false;
    }
    stamps.replace(read, held.keySet());
    return held.isEmpty();
  }

  /** The stamp with which the guest was held. */
  public Optional<OwnerStamp> stampOf(ServiceId sid) {
    return stamps.of(sid);
  }

  /** The guests that the LRM leaves alone, and for which it needs its lock. */
  public Set<ServiceId> guests() {
    return select((sid, guest) ->
        !shuttingDown && (endedWithoutLease.contains(sid) || !isOverdue(sid, guest)));
  }

  private boolean isOverdue(ServiceId sid, HeldGuest guest) {
    return guest.isAbandoned()
        || waitOf(sid).filter(wait -> wait.isOverdue(bootMs.getAsLong())).isPresent();
  }

  /** A discarded guest needs no lease to end. */
  private Optional<HoldWait> waitOf(ServiceId sid) {
    Long atMs = discardedMs.get(sid);
    return Optional.ofNullable(
        atMs == null ? waits.get(sid) : new HoldWait(0, atMs, HoldObstacle.END));
  }

  /** Whether the guest has a record, even if the LRM has taken it over. */
  public boolean contains(ServiceId sid) {
    return held.containsKey(sid);
  }

  /** Whether {@link #abandon} would succeed. */
  public boolean canAbandon(ServiceId sid) {
    HeldGuest guest = held.get(sid);
    return guest != null && !shuttingDown && isOverdue(sid, guest) && guest.canBeAbandoned();
  }

  /**
   * Kills an overdue guest whose writes have drained, and does not wait for its end. It never
   * writes again, so it may start elsewhere, as after a failover from its hold.
   *
   * @return whether it is abandoned now; otherwise it needs an ordinary stop
   */
  public boolean abandon(ServiceId sid) throws IOException, InterruptedException {
    if (!canAbandon(sid)) {
      return false;
    }
    synchronized (this) {
      HeldGuest guest = held.get(sid);
      if (guest == null || !guest.abandon()) {
        return false;
      }
      discardedMs.putIfAbsent(sid, bootMs.getAsLong());
    }
    var unused = kill.test(Set.of(sid));
    return true;
  }

  /** Whether what is left of the guest on this node no longer counts: see {@link #abandon}. */
  public boolean isAbandoned(ServiceId sid) {
    HeldGuest guest = held.get(sid);
    return guest != null && guest.isAbandoned();
  }

  /** What the holds have done to this node's readings, up to now. */
  public Disturbances disturbances() {
    if (held.keySet().stream().anyMatch(sid -> waitOf(sid).isEmpty())) {
      disturbed();
    }
    noteBarriers();
    return requireNonNull(disturbances.get());
  }

  private void disturbed() {
    long nowMs = bootMs.getAsLong();
    disturbances.updateAndGet(before -> before.at(nowMs));
  }

  /** Call before a barrier may open. */
  private void noteBarriers() {
    if (held.keySet().stream().anyMatch(barrier::blocks)) {
      long nowMs = bootMs.getAsLong();
      disturbances.updateAndGet(before -> before.barrierAt(nowMs));
    }
  }

  /** The guests that wait for {@link #decide}. */
  public Set<ServiceId> undecided() {
    return select((sid, guest) -> !discardedMs.containsKey(sid) && !guest.isReleased());
  }

  public boolean isEmpty() {
    return held.isEmpty();
  }

  private Set<ServiceId> select(BiPredicate<ServiceId, HeldGuest> wanted) {
    return held.entrySet().stream()
        .filter(guest -> wanted.test(guest.getKey(), guest.getValue()))
        .map(Map.Entry::getKey)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /**
   * Applies the {@link ResumeRule}; repeat it while the guest is undecided.
   *
   * @param lease the number of the lease under which the facts were read; 0 for none
   * @param fresh whether that lease is fresh enough for a start now
   */
  public synchronized void decide(
      ServiceId sid, ResumeRule.Facts facts, long lease, BooleanSupplier fresh)
      throws IOException, InterruptedException {
    HeldGuest guest = held.get(sid);
    if (guest == null || discardedMs.containsKey(sid)) {
      return;
    }
    await(sid, lease, facts.obstacle());
    ResumeRule.Verdict verdict = ResumeRule.decide(facts, Optional.empty());
    if (verdict instanceof ResumeRule.CheckDisks) {
      verdict = ResumeRule.decide(facts, guest.disks(lease));
    }
    switch (verdict) {
      case ResumeRule.Wait _, ResumeRule.CheckDisks _ -> {}
      case ResumeRule.Discard(String reason) -> discard(sid, guest, reason);
      case ResumeRule.Stop(String reason) -> {
        guest.stop(reason);
        release(guest, fresh);
      }
      case ResumeRule.Resume _ -> release(guest, fresh);
    }
  }

  /** Instead of {@link #decide}, if the facts cannot be read under this lease. */
  public synchronized void cannotDecide(long lease) {
    undecided().forEach(sid -> await(sid, lease, HoldObstacle.FAILURE));
  }

  private void await(ServiceId sid, long lease, HoldObstacle obstacle) {
    if (lease == 0) {
      waits.remove(sid);
      return;
    }
    if (!waits.containsKey(sid)) {
      disturbed();
    }
    waits.put(sid, HoldWait.after(waits.get(sid), lease, obstacle, bootMs.getAsLong()));
  }

  private void release(HeldGuest guest, BooleanSupplier fresh)
      throws IOException, InterruptedException {
    if (fresh.getAsBoolean()) {
      noteBarriers();
      guest.release();
      disturbed();
      verifyAtMs = Long.MIN_VALUE; // which opens its barrier
    }
  }

  private void discard(ServiceId sid, HeldGuest guest, String reason) {
    guest.stop(reason);
    discardedMs.putIfAbsent(sid, bootMs.getAsLong());
  }

  /** Decides that no held guest resumes, and returns them. */
  public synchronized Set<ServiceId> discardAll(String reason) {
    held.forEach((sid, guest) -> discard(sid, guest, reason));
    return Set.copyOf(held.keySet());
  }

  /** Discards the held guests, and holds no more. */
  public synchronized void shutDown() {
    shuttingDown = true;
    var unused = kill.test(discardAll("its node was shut down"));
  }

  /** Whether a barrier is needed, which a shutdown would remove. */
  public boolean hasQueuedWrites() {
    return held.values().stream().anyMatch(HeldGuest::hasQueuedWrites);
  }

  /**
   * Continues the steps of all holds, and kills the guests that do not resume. Call it often, from
   * one thread.
   *
   * @param leased whether the node has a lease. Until then, the record of a guest that has ended
   *     keeps an earlier request from starting it
   * @return the holds that have ended
   */
  public List<HoldRecords.Ended> maintain(BooleanSupplier leased)
      throws IOException, InterruptedException {
    noteBarriers();
    held.values().forEach(guest -> guest.advance(PAUSE_LIMIT));
    Set<ServiceId> gone = select((_, guest) -> guest.stopReason().isPresent());
    if (!gone.isEmpty() && !kill.test(gone)) {
      gone.removeIf(sid -> !kill.test(Set.of(sid)));
    }
    List<HoldRecords.Ended> ended = new ArrayList<>();
    for (ServiceId sid : Set.copyOf(held.keySet())) {
      end(sid, gone.contains(sid), leased).ifPresent(ended::add);
    }
    for (HeldGuest guest : held.values()) {
      guest.removeNeedlessBarrier();
    }
    held.forEach(this::showObstacle);
    return ended;
  }

  private void showObstacle(ServiceId sid, HeldGuest guest) {
    Optional<HoldObstacle> obstacle =
        waitOf(sid)
            .filter(_ -> !endedWithoutLease.contains(sid))
            .flatMap(wait -> wait.shown(bootMs.getAsLong()))
            .map(one -> one == HoldObstacle.STORAGE ? guest.obstacle() : one);
    if (!obstacle.equals(shown.put(sid, obstacle))) {
      obstacle.ifPresent(one -> LOG.warn("{} is still held: {}", sid, one.message().text()));
      try {
        records.setObstacle(sid, obstacle);
      } catch (IOException failed) {
        LOG.warn("cannot record what {} waits for: {}", sid, ErrorText.describe(failed));
      }
    }
  }

  private synchronized Optional<HoldRecords.Ended> end(
      ServiceId sid, boolean gone, BooleanSupplier leased)
      throws IOException, InterruptedException {
    HeldGuest guest = held.get(sid);
    if (guest == null || guest.isBusy() || !(gone || guest.hasResumed())) {
      return Optional.empty();
    }
    guest.unblock();
    if (gone && !leased.getAsBoolean()) {
      endedWithoutLease.add(sid); // so that the LRM takes its lock
      return Optional.empty();
    }
    if (!gone) {
      disturbed();
    }
    Optional<HoldRecords.Ended> ended = records.end(sid, guest.stopReason().orElse(""));
    held.remove(sid);
    discardedMs.remove(sid);
    waits.remove(sid);
    endedWithoutLease.remove(sid);
    shown.remove(sid);
    return ended;
  }

  /**
   * Verifies the suspensions and barriers, on the thread of {@link #maintain}.
   *
   * @return why the host must be reset, if it must
   */
  public Optional<String> verify() throws InterruptedException {
    long nowMs = bootMs.getAsLong();
    if (nowMs < verifyAtMs) {
      return Optional.empty();
    }
    verifyAtMs = nowMs + VERIFY_EVERY_MS;
    for (HeldGuest guest : held.values()) {
      guest.verify();
    }
    select((_, guest) -> guest.hasEscaped()).forEach(sid -> discardedMs.putIfAbsent(sid, nowMs));
    try {
      barrier.verify();
      barrierFailures = 0;
    } catch (IOException failed) {
      if (barrierFailures++ == 0) {
        LOG.warn("cannot update the storage barrier, will retry: {}", ErrorText.describe(failed));
      }
      if (barrierFailures >= BARRIER_FAILURES_MAX && hasQueuedWrites()) {
        return Optional.of(
            "the queued writes of held guests are no longer blocked: "
                + ErrorText.describe(failed));
      }
    }
    return select((sid, guest) ->
            guest.hasQueuedWrites()
                && nowMs - discardedMs.getOrDefault(sid, nowMs) >= DISCARD_MAX_MS)
        .stream()
        .findFirst()
        .map(sid -> "writes of " + sid + " are still queued, and it may have run on another node");
  }
}
