package org.quorate.guest;

import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.quorate.containment.hold.HoldRecords.Hold;
import org.quorate.linux.process.Uninterruptible;
import org.quorate.model.GuestType;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.model.io.ErrorText;
import org.quorate.model.io.ExplainedIOException;
import org.quorate.storage.VolumeId;
import org.quorate.tree.replication.RecoveryPoint;

/**
 * The sequence of every start of a guest: only in the cluster and on the node that own it, and
 * under HA's rules.
 */
public final class GuardedStart {
  /** Refuses the starts that HA forbids on this node now. */
  @FunctionalInterface
  public interface HaRule {
    /** For guests that no HA manager knows. */
    HaRule NONE = (_, _) -> {};

    void require(GuestType type, VmId vmid) throws IOException;
  }

  /** Refuses a guest whose volumes a migration has not brought here. */
  @FunctionalInterface
  public interface CopyRule {
    /**
     * It runs with the guest's lock held, and may change the configuration.
     *
     * @param undone the consequence of a refusal: {@code cannot start VM 100}
     */
    void require(VmId vmid, Message undone) throws IOException, InterruptedException;
  }

  /** What differs between the types of guest. It runs with the guest's lock held. */
  @FunctionalInterface
  public interface Launch {
    /**
     * A launch that fails leaves nothing behind.
     *
     * @param permitted to be run right before the guest's volumes are written
     */
    Launched run(Uninterruptible.Action permitted) throws IOException, InterruptedException;
  }

  /** The two ways to go on with a guest that was launched. */
  public record Launched(Uninterruptible.Action complete, Uninterruptible.Action undo) {}

  private final ConfigStore<?> store;
  private final GuestLocker locker;
  private final BootQueue bootQueue;
  private final Ownership ownership;
  private final MisplacedGuests misplaced;
  private final CopyRule copies;

  private final HaRule ha;

  public GuardedStart(
      ConfigStore<?> store,
      GuestLocker locker,
      BootQueue bootQueue,
      Ownership ownership,
      MisplacedGuests misplaced,
      CopyRule copies,
      HaRule ha) {
    this.ha = ha;
    this.store = store;
    this.locker = locker;
    this.bootQueue = bootQueue;
    this.ownership = ownership;
    this.misplaced = misplaced;
    this.copies = copies;
  }

  /** As {@link GuestDriver#start}. */
  public void start(VmId vmid, StartOptions options, Launch launch, Progress progress)
      throws IOException, InterruptedException {
    requireNotHeld(vmid);
    ownership.await(vmid, ownership.notStarted(vmid), options.waitForQuorum(), progress);
    try (GuestLocks.Held held = locker.lock(vmid)) {
      startLocked(vmid, options, launch);
    }
  }

  /** As {@link GuestDriver#startQueued}. */
  public boolean startQueued(VmId vmid, Launch launch, Progress progress)
      throws IOException, InterruptedException {
    requireNotHeld(vmid);
    ownership.await(vmid, ownership.notStarted(vmid), false, progress);
    try (GuestLocks.Held held = locker.lock(vmid)) {
      boolean queued = bootQueue.reason(vmid).isPresent();
      if (queued) {
        startLocked(vmid, StartOptions.DEFAULT, launch);
      }
      return queued;
    }
  }

  /** Refuses the reboot of a guest that would not start again. */
  public void requireMayReboot(
      VmId vmid, Uninterruptible.Work<List<Message>> obstacles, Progress progress)
      throws IOException, InterruptedException {
    locker.holds().requireNotHeld(vmid);
    Message undone =
        Message.of("guest.cannot-reboot", "cannot reboot {guest}", store.type().label(vmid));
    ownership.await(vmid, undone, false, progress);
    ownership.claims().require(vmid, undone);
    ha.require(store.type(), vmid);
    List<Message> found = obstacles.run();
    if (!found.isEmpty()) {
      throw new Refused(
          Message.of(
              "start.would-fail",
              "{failure}, because it would fail to start again: {obstacles}",
              undone,
              Message.joined("; ", found)));
    }
  }

  public static void requireNoTemplate(VmId vmid, GuestConfig config) {
    if (config.isTemplate()) {
      throw new Refused(
          Message.of(
              "start.template",
              "{guest} is a template: clone it and start the clone",
              config.type().label(vmid)));
    }
  }

  /** A held guest that has its processes counts as running, which callers see from the ending. */
  private void requireNotHeld(VmId vmid) throws IOException {
    Optional<Hold> hold = locker.holds().of(vmid);
    if (hold.isPresent() && misplaced.running().test(vmid)) {
      throw new Refused(
          HeldGuests.refusal(hold.get())
              .then(". ", GuestDriver.alreadyRunning(store.type(), vmid)));
    }
    HeldGuests.refuse(hold);
  }

  private void startLocked(VmId vmid, StartOptions options, Launch launch)
      throws IOException, InterruptedException {
    copies.require(vmid, ownership.notStarted(vmid));
    GuestConfig config = store.require(vmid);
    ownership.claims().require(vmid, ownership.notStarted(vmid));
    boolean skips = options.ignoreLock() && !ConfigLock.isKeptSource(config);
    ConfigLock.requireNoLock(vmid, config, skips || ConfigLock.isHibernated(config));
    ConfigLock.requireNoUnfinishedRollback(vmid, config);
    requireNoTemplate(vmid, config);
    HaRule rule = options.fromHa() ? HaRule.NONE : ha;
    rule.require(store.type(), vmid);
    store.noteStart(vmid, config);
    Launched launched;
    try {
      launched =
          launch.run(() -> {
            requireOurs(vmid);
            rule.require(store.type(), vmid);
          });
    } catch (IOException | Refused | InvalidInput failed) {
      Optional<Message> replica = replicaOfNamedVolume(vmid, failed);
      if (replica.isPresent()) {
        throw new ExplainedIOException(ErrorText.message(failed).then(". ", replica.get()), failed);
      }
      throw failed;
    }
    boolean ours = false;
    try {
      requireStillOurs(vmid);
      ours = true;
    } finally {
      if (!ours) {
        launched.undo().run();
      }
    }
    ownership.claims().started(vmid);
    bootQueue.settle(vmid);
    launched.complete().run();
  }

  /** Empty unless a failure names a volume, or its storage, of which another node has a replica. */
  private Optional<Message> replicaOfNamedVolume(VmId vmid, Exception failure) {
    try {
      return store.catalogs().read(vmid).stream()
          .flatMap(catalog -> catalog.points().stream())
          .filter(point -> point.complete() && !point.node().equals(store.catalogs().node()))
          .filter(point ->
              point.disks().keySet().stream()
                  .map(VolumeId::parse)
                  .anyMatch(volume -> names(failure, volume)))
          .max(Comparator.comparingLong(RecoveryPoint::seconds))
          .map(point ->
              Message.of(
                  "start.has-replica",
                  "Node '{node}' has a replica of the guest: if its disk is lost, run 'pvesr recover {vmid}'",
                  point.node(),
                  vmid));
    } catch (IOException | Refused | InvalidInput unknown) {
      return Optional.empty();
    }
  }

  private void requireOurs(VmId vmid) throws IOException {
    ownership.requirePresent(ownership.notStarted(vmid));
    ownership.claims().require(vmid, ownership.notStarted(vmid));
    if (store.read(vmid).isEmpty()) {
      throw new Refused(
          Message.of(
              "start.moved",
              "{guest} moved to another node while it was being started here",
              store.type().label(vmid)));
    }
  }

  /** A launch may take long; another node may have taken over the guest meanwhile. */
  private void requireStillOurs(VmId vmid) throws IOException {
    boolean lost = ownership.isLost();
    if (lost || misplaced.isElsewhere(vmid)) {
      throw new Refused(
          Message.of(
              "start.undone",
              "{guest} was stopped right after its start, because {reason}",
              store.type().label(vmid),
              lost
                  ? Message.of("start.undone.quorum", "this node lost quorum, see 'pvecm status'")
                  : Message.of("start.undone.moved", "it moved to another node")));
    }
  }

  private static boolean names(Exception failure, VolumeId volume) {
    return ErrorText.describe(failure).contains(volume.name().replaceFirst(".*/", ""))
        || Stream.<Throwable>iterate(failure, Objects::nonNull, Throwable::getCause)
            .anyMatch(
                one -> ErrorText.message(one).mentions("storage", volume.storage().toString()));
  }
}
