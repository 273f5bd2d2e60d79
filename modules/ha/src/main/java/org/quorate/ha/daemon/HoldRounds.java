package org.quorate.ha.daemon;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.quorate.clusterfs.client.EntryVersions;
import org.quorate.containment.hold.HoldRecords;
import org.quorate.fencing.barrier.NfsLockRecovery;
import org.quorate.ha.LockName;
import org.quorate.ha.files.HaFiles;
import org.quorate.ha.guestcalls.GuestGuard;
import org.quorate.ha.hold.OwnerStamp;
import org.quorate.ha.hold.ResumeRule;
import org.quorate.ha.hold.driver.GuestHolds;
import org.quorate.ha.locks.ClusterLocks;
import org.quorate.ha.status.ManagerStatus;
import org.quorate.ha.status.ServiceRecord;
import org.quorate.ha.status.ServiceState;
import org.quorate.ha.watch.Rounds;
import org.quorate.linux.kernel.SystemCalls;
import org.quorate.model.GuestType;
import org.quorate.model.InvalidInput;
import org.quorate.model.ServiceId;
import org.quorate.model.VmId;
import org.quorate.model.io.ErrorText;
import org.quorate.tree.remote.StartPermit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Stamps this node's HA guests while it has a lease, and decides about those that it holds. */
final class HoldRounds implements Rounds.Round {
  private static final Logger LOG = LoggerFactory.getLogger("hold");

  /** While held guests wait for a decision that is possible, or for the end of its steps. */
  private static final Duration BUSY = Duration.ofMillis(100);

  private static final Duration IDLE = Duration.ofSeconds(1);

  /** The first hold wakes {@link #maintain}. */
  private static final Duration WITHOUT_HOLDS = Duration.ofSeconds(10);

  /** Events wake the rounds; this covers the inputs that have none. */
  private static final Duration STAMP_EVERY = Duration.ofSeconds(5);

  /** Stamps are read again after this time, even if no change was reported. */
  static final Duration STAMP_LIFETIME = Duration.ofSeconds(55);

  private final Node node;
  private final GuestGuard guard;
  private final GuestHolds holds;
  private final BooleanSupplier leasesCount;
  private final Runnable holdEnded;
  private final NfsLockRecovery nfsLocks;
  private final StartPermit permit;
  private final LogOnce once = new LogOnce(LOG);

  /** Whether the last {@link #maintain} found no hold. */
  private boolean slept;

  /** Counts the reported changes of the files that stamps describe. */
  private final AtomicLong changes = new AtomicLong();

  /** What the stored stamps were derived from; empty unless all of them are current. */
  private List<?> stampedInputs = List.of();

  /** When the stamps were last read. */
  private long stampedMs;

  /**
   * @param leasesCount whether only one partition can change {@code /etc/pve}
   */
  HoldRounds(
      Node node,
      HaSettings settings,
      GuestGuard guard,
      BooleanSupplier leasesCount,
      Runnable holdEnded) {
    this.node = node;
    this.guard = guard;
    this.holds = guard.holds();
    this.leasesCount = leasesCount;
    this.holdEnded = holdEnded;
    this.permit = new StartPermit(node.files().tree(), settings.run(), SystemCalls::bootMs);
    this.nfsLocks =
        new NfsLockRecovery(
            NfsLockRecovery.PARAMETER,
            settings.run().resolve("ha-nfs-locks"),
            node.monotonicMs().getAsLong());
  }

  @Override
  public Duration run() throws InterruptedException {
    try {
      decideOrReport();
      stamp();
      once.over("round");
    } catch (IOException | InvalidInput failed) {
      once.warn(
          "round", "cannot check which HA guests this node owns: " + ErrorText.describe(failed));
      return IDLE;
    }
    return node.hasQuorum() && !holds.undecided().isEmpty() ? BUSY : STAMP_EVERY;
  }

  /** Call for each reported change; returns whether it may outdate a stamp. */
  boolean changed(String path) {
    boolean concerns =
        path.isEmpty() || GuestType.isConfigOf(node.self(), path) || path.equals(lockPath());
    if (concerns) {
      changes.incrementAndGet();
    }
    return concerns;
  }

  /** Where a stamp would prove nothing, none is stored, and guests are killed instead of held. */
  private void stamp() throws IOException {
    OptionalLong lease = node.watchdog().lease();
    // A daemon that has started without quorum does not know yet whether leases count.
    boolean known =
        node.quorate() || (leasesCount.getAsBoolean() && node.cluster().info().isPresent());
    if (lease.isPresent() && known) {
      Set<ServiceId> guests = guard.guests();
      boolean counts = leasesCount.getAsBoolean();
      boolean noneHeld = holds.isEmpty();
      long nowMs = node.monotonicMs().getAsLong();
      List<?> inputs = List.of(changes.get(), lease, counts, node.cluster().info(), guests);
      if (noneHeld
          && nowMs - stampedMs < STAMP_LIFETIME.toMillis()
          && inputs.equals(stampedInputs)) {
        return;
      }
      stampedInputs = List.of();
      Map<ServiceId, OwnerStamp> stamps = new HashMap<>();
      Optional<EntryVersions> tree = counts ? read(guests) : Optional.empty();
      tree.ifPresent(read ->
          guests.forEach(sid -> stampOf(sid, read).ifPresent(stamp -> stamps.put(sid, stamp))));
      if (holds.stamp(stamps, () -> node.watchdog().lease().equals(lease))) {
        stampedInputs = inputs;
        stampedMs = nowMs;
      }
    }
  }

  private void decideOrReport() throws IOException, InterruptedException {
    try {
      decide();
    } catch (IOException | InvalidInput unreadable) {
      holds.cannotDecide(node.watchdog().lease().orElse(0));
      throw unreadable;
    }
  }

  /**
   * The order matters. Under the lease, no recovery of these guests can begin. One that began
   * earlier moves the configuration before it leaves the state recovery.
   */
  private void decide() throws IOException, InterruptedException {
    Set<ServiceId> guests = holds.undecided();
    if (guests.isEmpty() || !node.hasQuorum()) {
      return;
    }
    OptionalLong lease = node.watchdog().lease();
    BooleanSupplier fresh =
        () ->
            node.watchdog().mayStart()
                && lease.isPresent()
                && node.watchdog().lease().equals(lease);
    boolean leased = fresh.getAsBoolean();
    ManagerStatus status = node.files().managerStatus();
    EntryVersions tree = read(guests).filter(EntryVersions::synced).orElse(null);
    if (tree == null) {
      return;
    }
    for (ServiceId sid : guests) {
      Optional<ServiceState> state =
          Optional.ofNullable(status.services().get(sid)).map(ServiceRecord::state);
      StartPermit.Status claim = permit.status(VmId.parse(sid.name()));
      var facts =
          new ResumeRule.Facts(
              leased, tree.majority(), holds.stampOf(sid), stampOf(sid, tree), state, claim);
      try {
        holds.decide(sid, facts, lease.orElse(0), fresh);
        once.over(sid.toString());
      } catch (IOException failed) {
        once.warn(
            sid.toString(), "cannot resume " + sid + ", will retry: " + ErrorText.describe(failed));
      }
    }
  }

  private Optional<EntryVersions> read(Set<ServiceId> guests) throws IOException {
    return node.cluster()
        .versions(
            Stream.concat(
                    Stream.of(lockPath()), guests.stream().flatMap(sid -> configPath(sid).stream()))
                .toList());
  }

  private Optional<OwnerStamp> stampOf(ServiceId sid, EntryVersions tree) {
    EntryVersions.Entry lock = tree.entries().get(lockPath());
    long lockInode = lock != null && lock.writer() == tree.nodeid() ? lock.inode() : 0;
    return configPath(sid)
        .map(tree.entries()::get)
        .map(file ->
            new OwnerStamp(
                file.inode(), file.version(), file.writer() == tree.nodeid(), lockInode));
  }

  private Optional<String> configPath(ServiceId sid) {
    return GuestType.of(sid).map(_ -> HaFiles.guestPath(sid, node.self()));
  }

  private String lockPath() {
    return ClusterLocks.path(LockName.agent(node.self()));
  }

  /** Keeps the holds going. It has its own thread, since {@code /etc/pve} may hang. */
  Duration maintain() throws InterruptedException {
    try {
      nfsLocks.follow(!holds.isEmpty(), node.monotonicMs().getAsLong());
    } catch (IOException failed) {
      once.warn("locks", "cannot set nfs.recover_lost_locks: " + ErrorText.describe(failed));
    }
    if (holds.isEmpty()) {
      slept = true;
      return WITHOUT_HOLDS;
    }
    if (slept) {
      slept = false;
      return IDLE.dividedBy(2); // a verification would compete with the suspension of the guests
    }
    try {
      Optional<String> reset = holds.verify();
      if (reset.isPresent()) {
        node.watchdog().resetHost();
        String line = "the watchdog will reset " + node.self() + ": " + reset.get();
        if (once.warn("reset", line)) {
          logInCluster(line);
        }
      }
      holds.maintain(node.watchdog()::mayStart).forEach(this::report);
      once.over("holds");
    } catch (IOException failed) {
      once.warn(
          "holds", "cannot end the hold of a guest, will retry: " + ErrorText.describe(failed));
    }
    return node.hasQuorum() && !holds.guests().isEmpty() ? BUSY : IDLE;
  }

  private void report(HoldRecords.Ended ended) {
    holdEnded.run();
    String line =
        "%s was held on %s for %d s, and %s"
            .formatted(
                ended.hold().guest(),
                node.self(),
                ended.duration().toSeconds(),
                ended.resumed() ? "has resumed" : "was stopped: " + ended.reason());
    LOG.info("{}", line);
    logInCluster(line);
  }

  /** Does not wait, since a stalled quorate-clusterfs must not delay the next verification. */
  private void logInCluster(String line) {
    Thread.ofVirtual().name("hold-log").start(() -> node.cluster().log(line));
  }
}
