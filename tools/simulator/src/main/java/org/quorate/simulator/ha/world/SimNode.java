package org.quorate.simulator.ha.world;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.quorate.ha.LockName;
import org.quorate.ha.NodeReading;
import org.quorate.ha.crm.CrmMemory;
import org.quorate.ha.lrm.LrmMemory;
import org.quorate.ha.lrm.ShutdownRequest;
import org.quorate.model.GuestType;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/** A host: power, watchdog, BMC, its copy of the tree, its guests and its HA daemon. */
public final class SimNode {
  private static final int BOOT_MIN_MS = 8_000;
  private static final int BOOT_MAX_MS = 25_000;
  private static final int CRASH_RESTART_MIN_MS = 200;
  private static final int CRASH_RESTART_MAX_MS = 4_000;

  /** Within this time all nodes have learned that a storage is back; they report every 5 s. */
  private static final long STORAGE_TOLD_MS = 20_000;

  final World world;
  public final NodeName name;
  public final int id;
  public final Bmc bmc;
  public final HostClock clock;
  public final Watchdog watchdog;
  public final HeldGuests held;
  public final Facilities facilities;
  public final ApiProcess api = new ApiProcess();
  final StatusValues values;

  /** Each node's report of its impairments. */
  final StatusValues impairmentValues;

  /** Which guests each node cannot start. */
  final StatusValues startValues;

  final Set<ServiceId> running = new TreeSet<>();

  final AttachedVolumes attached;

  /** The guests that the end of the lease concerns; set by the LRM, and emptied by a reboot. */
  final Set<ServiceId> guarded = new TreeSet<>();

  /** The guests that a backup has locked; a backup fails with its guest's process. */
  final Set<ServiceId> backups = new TreeSet<>();

  /** Guests with an API job in progress. */
  final Set<ServiceId> busy = new TreeSet<>();

  Tree tree;
  long quorateRing;

  /** Null while it is off, and until its cluster file system reports one. */
  @Nullable Membership membership;

  /** Counts the changes of quorum, members and synchronization. */
  long views;

  private final Map<LockName, Long> lockSeenMs = new HashMap<>();
  private boolean on;
  private boolean powered;
  private long powerCycles;
  private long lostPowerMs = -1;
  private long daemonSinceMs;
  private long ringSinceMs;
  private final Set<ServiceId> unstartable = new TreeSet<>();

  /** Whether the disks' storage is unreachable from this node; persists across a reboot. */
  private boolean storageAway;

  /** When the storage became reachable again; other nodes learn of it some seconds later. */
  private long storageBackMs = Long.MIN_VALUE / 2;

  /** It last reported the storage as offline or full; the others keep that across its reboot. */
  private boolean reportedAway;

  /** Guests whose process waits for the storage, and whether it was killed meanwhile. */
  private final Map<ServiceId, Boolean> stuck = new HashMap<>();

  private @Nullable HaProcess process;
  private long pausedUntilMs;

  /** The latest end of any pause; steps that it has delayed wait even if it is cut short. */
  private long delayedUntilMs;

  private Profile profile;
  private long filesSlowMs;
  private boolean filesFail;

  /** The writes that a fault holds up; null without that fault. A power loss empties it. */
  private @Nullable List<Runnable> heldWrites;

  /** Whether its database is unwritable; it still reads its old data and stays a member. */
  private boolean diskFull;

  /** Whether the storage has no free space for a start. */
  private boolean storageFull;

  private boolean refusesMigrations;

  /** When a file system fault was last injected or healed. */
  private long filesSinceMs;

  private boolean foreigners;
  private boolean foreignManagers;
  private Interruption interruption = Interruption.NONE;
  private Results results = Results.COME;

  /** What becomes of the results of jobs. */
  public enum Results {
    COME,
    /** The job succeeded but is reported as failed, because the connection broke. */
    LOST,
    TWICE,
    LATE
  }

  /**
   * An interruption of the daemon in mid-operation.
   *
   * @param afterSteps of the daemon from now on
   * @param pauseMs 0 for a crash
   */
  private record Interruption(int afterSteps, long pauseMs) {
    static final Interruption NONE = new Interruption(-1, 0);
  }

  SimNode(World world, NodeName name, int id, boolean withBmc, Profile profile, Tree tree) {
    this.world = world;
    this.name = name;
    this.id = id;
    this.tree = tree;
    this.bmc = new Bmc(world, this, withBmc);
    this.clock = new HostClock(world);
    this.watchdog = new Watchdog(world, this);
    this.values = new StatusValues(world, this, node -> node.values);
    this.impairmentValues = new StatusValues(world, this, node -> node.impairmentValues);
    this.startValues = new StatusValues(world, this, node -> node.startValues);
    this.attached = new AttachedVolumes(world, this);
    this.held = new HeldGuests(world, this);
    this.facilities = new Facilities(world, this);
    this.profile = profile;
  }

  public boolean on() {
    return on;
  }

  /** Whether the power is on, booting or up. */
  public boolean powered() {
    return powered;
  }

  public void powerOn() {
    if (!powered) {
      powered = true;
      long cycle = ++powerCycles;
      world.schedule.after(
          world.between(BOOT_MIN_MS, BOOT_MAX_MS),
          () -> {
            if (powerCycles == cycle) {
              booted();
            }
          });
    }
  }

  private void booted() {
    world.tell(() -> name + " is up");
    on = true;
    values.booted();
    impairmentValues.booted();
    startValues.booted();
    lockSeenMs.clear();
    setTree(tree);
    world.cluster.powerChanged(this);
    startDaemon();
  }

  /** Counts power changes: an unchanged count means that the node ran without a break. */
  public long boots() {
    return powerCycles;
  }

  /** When it last lost power or was reset; -1 = never. */
  public long lostPowerMs() {
    return lostPowerMs;
  }

  /** When its daemon started. */
  public long daemonSinceMs() {
    return daemonSinceMs;
  }

  /** Cuts the power without a shutdown. */
  public void powerOff() {
    powerCycles++;
    powered = false;
    if (on) {
      world.tell(() -> name + " loses power");
      on = false;
      lostPowerMs = world.schedule.nowMs();
      membership = null;
      if (heldWrites != null) {
        heldWrites.clear();
      }
      process = null;
      pausedUntilMs = 0;
      interruption = Interruption.NONE;
      busy.clear();
      guarded.clear();
      watchdog.disarm();
      for (ServiceId guest : List.copyOf(running)) {
        closed(guest);
      }
      attached.powerLost();
      held.powerLost();
      world.cluster.powerChanged(this);
    }
  }

  /** The watchdog's reset: off, and on again. */
  void reset() {
    powerOff();
    powerOn();
  }

  private void startDaemon() {
    if (on) {
      watchdog.takenOver(profile);
      process = new HaProcess(this);
      daemonSinceMs = world.schedule.nowMs();
      process.start();
    }
  }

  @Nullable HaProcess process() {
    return process;
  }

  public Profile profile() {
    return profile;
  }

  /** Sets the profile of the next daemon that starts. */
  public void setProfile(Profile next) {
    profile = next;
  }

  /** The HA daemon crashes and its supervisor restarts it; guests and watchdog are unaffected. */
  public void crashDaemon() {
    if (process != null) {
      world.tell(() -> name + "'s HA daemon dies");
      process = null;
      pausedUntilMs = 0;
      watchdog.keeperStops();
      restartDaemon();
    }
  }

  private void restartDaemon() {
    world.schedule.after(
        world.between(CRASH_RESTART_MIN_MS, CRASH_RESTART_MAX_MS),
        () -> {
          if (process == null) {
            startDaemon();
          }
        });
  }

  /** The daemon crashes in mid-operation. */
  public void crashDaemonAfter(int steps) {
    interruption = new Interruption(steps, 0);
  }

  /** The daemon is paused in mid-operation. */
  public void pauseDaemonAfter(int steps, long ms) {
    interruption = new Interruption(steps, ms);
  }

  /** Whether the daemon's next step is cancelled or delayed. */
  boolean isInterrupted() {
    if (interruption.afterSteps < 0) {
      return false;
    }
    Interruption now = interruption;
    interruption =
        now.afterSteps > 0 ? new Interruption(now.afterSteps - 1, now.pauseMs) : Interruption.NONE;
    if (now.afterSteps > 0) {
      return false;
    }
    if (now.pauseMs > 0) {
      pauseDaemon(now.pauseMs);
    } else {
      crashDaemon();
    }
    return true;
  }

  /** The HA daemon gets no CPU time for a while. */
  public void pauseDaemon(long ms) {
    world.tell(() -> name + "'s HA daemon hangs for " + ms + " ms");
    pausedUntilMs = world.schedule.nowMs() + ms;
    delayedUntilMs = Math.max(delayedUntilMs, pausedUntilMs);
    watchdog.keeperStops();
  }

  /** The pause is over. */
  public void resumeDaemon() {
    pausedUntilMs = 0;
  }

  /** The HA daemon is asked to stop, on its own or because the node shuts down. */
  public void shutDown(ShutdownRequest request) {
    if (process != null) {
      world.tell(() -> name + " is asked to end: " + request);
      process.shutDown(request);
    }
  }

  /** The daemon exited, gracefully or at its supervisor's timeout. */
  void daemonEnded(ShutdownRequest request) {
    process = null;
    watchdog.keeperStops();
    switch (request.kind()) {
      case RESTART_DAEMON -> restartDaemon();
      case REBOOT_NODE -> reset();
      case POWER_OFF_NODE -> powerOff();
    }
  }

  public void setResults(Results next) {
    results = next;
  }

  public boolean disturbsResults() {
    return results != Results.COME;
  }

  Results results() {
    return results;
  }

  /** Delays each file access by this much; accesses that take too long time out. */
  public void slowFiles(long ms) {
    filesSlowMs = ms;
    filesSinceMs = world.schedule.nowMs();
  }

  /**
   * Holds up the HA daemon's writes from its next status on, or lets them continue in their order.
   */
  public void holdWrites(boolean now) {
    List<Runnable> held = heldWrites == null ? new ArrayList<>() : heldWrites;
    heldWrites = now ? held : null;
    filesSinceMs = world.schedule.nowMs();
    if (!now) {
      held.forEach(Runnable::run);
    }
  }

  /** Whether a fault holds this write up, and sends it later. */
  boolean holdsUp(Tree.Write write, Runnable send) {
    Tree.Write change = write.change();
    boolean status =
        isMaster()
            ? change instanceof Tree.Write.SetManagerStatus
            : change instanceof Tree.Write.SetLrmStatus;
    return heldWrites != null && (status || !heldWrites.isEmpty()) && heldWrites.add(send);
  }

  public void failFiles(boolean now) {
    filesFail = now;
    filesSinceMs = world.schedule.nowMs();
  }

  /** Fills its root disk, or frees it again. */
  public void fillDisk(boolean full) {
    diskFull = full;
    filesSinceMs = world.schedule.nowMs();
  }

  boolean isDiskFull() {
    return diskFull;
  }

  /** While the storage is full, nothing starts here and running guests fail. */
  public void fillStorage(boolean full) {
    storageFull = full;
    reportedAway |= !full && !(on && quorate());
    storageBackMs = world.schedule.nowMs();
    if (full) {
      List.copyOf(running).forEach(this::killGuest);
    }
  }

  /** Migrations to this node fail, as while its API is starting. */
  public void refuseMigrations(boolean now) {
    refusesMigrations = now;
  }

  public boolean refusesMigrations() {
    return refusesMigrations;
  }

  boolean hasDisksOf(ServiceId guest) {
    return name.equals(world.demands.localDisks().getOrDefault(guest, name));
  }

  /** Whether a start here would fail for a reason that a check finds. */
  public boolean hasObstacle(ServiceId guest) {
    return storageAway || storageFull || !hasDisksOf(guest);
  }

  /** Whether Quorate's daemon runs here undisturbed. */
  public boolean isSound() {
    return on
        && process != null
        && process.profile == Profile.FAST
        && process.shutdown() == null
        && writes(0)
        && !watchdog.isBroken()
        && !attached.isHanging()
        && results == Results.COME;
  }

  long filesSlowMs() {
    return filesSlowMs;
  }

  boolean filesFail() {
    return filesFail;
  }

  /** The guest's start fails here. */
  public void setStartable(ServiceId guest, boolean now) {
    if (now) {
      unstartable.remove(guest);
    } else {
      unstartable.add(guest);
    }
  }

  public boolean isStartable(ServiceId guest) {
    return !unstartable.contains(guest) && !hasObstacle(guest);
  }

  /** Kills the other HA guests' processes; false while one may still write, or be about to run. */
  boolean stopGuestsExcept(Set<ServiceId> others) {
    Set<ServiceId> spared = new TreeSet<>(tree.services().keySet());
    spared.removeAll(guarded);
    spared.removeAll(held.guests());
    spared.addAll(others);
    List.copyOf(running).stream().filter(guest -> !spared.contains(guest)).forEach(this::giveUp);
    boolean ended =
        spared.containsAll(world.brokenRules.provesWithoutRelease() ? running : activeGuests());
    return ended && spared.containsAll(busy) || world.brokenRules.forgetsStarts();
  }

  /** The HA daemon kills a guest that nobody asked to stop. */
  void giveUp(ServiceId guest) {
    if (running.contains(guest) && !stuck.getOrDefault(guest, false)) {
      world.witnesses.givenUp(world, this, guest, false);
      end(guest);
    }
  }

  /** The guests that have processes, attached volumes or queued writes here. */
  Set<ServiceId> activeGuests() {
    Set<ServiceId> active = new TreeSet<>(running);
    active.addAll(attached.known());
    held.guests().stream().filter(held::hasQueuedWrites).forEach(active::add);
    return active;
  }

  /** Whether the guest has processes here that are not suspended. */
  public boolean runs(ServiceId guest) {
    return running.contains(guest) && !held.isSuspended(guest);
  }

  /**
   * Whether a guest without a hold has a job in progress, or one was killed and can still write.
   */
  public boolean hasUnfinishedWork() {
    return !held.guests().containsAll(busy)
        || !attached.guests().isEmpty()
        || stuck.containsValue(true);
  }

  /** Whether the API is starting, stopping or migrating the guest. */
  public boolean hasJob(ServiceId guest) {
    return busy.contains(guest);
  }

  /** Whether any HA guest runs here without a proven hold, or has volumes attached. */
  public boolean runsGuests() {
    return !running.stream().filter(guarded::contains).allMatch(held::isProven)
        || attached.known().stream().anyMatch(guarded::contains);
  }

  /** Whether the guest's processes have ended here, and the release of its volumes hangs. */
  public boolean cannotRelease(ServiceId guest) {
    return attached.guests().contains(guest) && attached.isHeld(guest);
  }

  /** While this is set, no container's volumes are released. */
  public void hangReleases(boolean now) {
    attached.setHanging(now);
  }

  /** While this is set, a VM's write requests outlive its process. */
  public void queueWrites(boolean now) {
    attached.setQueuing(now);
  }

  /** An administrator stops the guest here, and moves its configuration without HA. */
  public void moveManually(ServiceId guest, NodeName target) {
    new GuestJobs(this).moveManually(guest, target);
  }

  /** An administrator starts a guest that is outside HA, if it is on this node. */
  public void startManually(ServiceId guest) {
    new GuestJobs(this).startManually(guest);
  }

  /** Locks a guest that runs here, until {@link #endBackup}. */
  public void beginBackup(ServiceId guest) {
    if (runs(guest) && quorate() && !busy.contains(guest)) {
      backups.add(guest);
    }
  }

  public boolean isBackedUp(ServiceId guest) {
    return backups.contains(guest);
  }

  public void endBackup(ServiceId guest) {
    backups.remove(guest);
  }

  /** Kills the guest's process. */
  public void killGuest(ServiceId guest) {
    end(guest);
  }

  /**
   * Kills the guest's process; false if it is blocked on its storage, and exits only when that
   * returns.
   */
  boolean end(ServiceId guest) {
    if (running.contains(guest) && isStuck(guest) && !held.isProven(guest)) {
      stuck.put(guest, true);
      return false;
    }
    closed(guest);
    return true;
  }

  /** Whether the guest is blocked in a write, so that it cannot be ended. */
  public boolean isStuck(ServiceId guest) {
    return stuck.containsKey(guest);
  }

  /** Makes the disks' storage unreachable from this node. */
  public void loseStorage() {
    storageAway = true;
    facilities.of(Facilities.STORAGE).set(this, true);
    for (ServiceId guest : running) {
      if (world.between(0, 1) == 1) {
        stuck.put(guest, false);
      }
    }
  }

  /** Restores the storage; processes that were killed meanwhile exit now. */
  public void regainStorage() {
    storageAway = false;
    facilities.of(Facilities.STORAGE).set(this, false);
    storageBackMs = world.schedule.nowMs();
    Map<ServiceId, Boolean> waited = Map.copyOf(stuck);
    stuck.clear();
    new TreeMap<>(waited)
        .forEach((guest, killed) -> {
          if (killed) {
            closed(guest);
          }
        });
  }

  boolean lacksStorage() {
    return storageAway;
  }

  /** The node published the state of its storage, which it cannot do while off or inquorate. */
  void reportedStorage(boolean away) {
    if (reportedAway && !away) {
      storageBackMs = world.schedule.nowMs();
    }
    reportedAway = away;
  }

  /** Whether others may think that the storage is unreachable from here, or full. */
  public boolean mayLackStorage() {
    return storageAway
        || storageFull
        || reportedAway
        || world.schedule.nowMs() - storageBackMs < STORAGE_TOLD_MS;
  }

  boolean runs(HaProcess one) {
    return on && process == one;
  }

  /** Whether its HA daemon runs and is not paused. */
  public boolean isResponsive() {
    return process != null && pausedForMs() == 0;
  }

  /** Whether it is about to reboot or power off. */
  public boolean isShuttingDown() {
    return process != null
        && process.shutdown() instanceof ShutdownRequest request
        && request.kind() != ShutdownRequest.Kind.RESTART_DAEMON;
  }

  long pausedForMs() {
    return Math.max(0, pausedUntilMs - world.schedule.nowMs());
  }

  /** Whether its CRM is master, or acts as one for the first time. */
  public boolean isMaster() {
    return on && process != null && process.actsAsMaster();
  }

  /** The LRM's state, if it is between two rounds. */
  public Optional<LrmMemory> lrm() {
    return on && process != null ? process.lrmMemory() : Optional.empty();
  }

  /** The LRM's state, if it is between two rounds. */
  public Optional<CrmMemory> crm() {
    return on && process != null ? process.crmMemory() : Optional.empty();
  }

  /** Whether the last change of its master did not depend on the manager lock. */
  public boolean managesUnchecked() {
    return process != null && process.managesUnchecked();
  }

  /** Whether a QDevice or a foreign daemon takes part, as far as this node knows. */
  boolean seesForeigners() {
    if (quorate()) {
      foreigners = world.mixed();
    }
    return foreigners;
  }

  /** Whether foreign HA managers take part, as far as this node knows. */
  boolean seesForeignManagers() {
    if (quorate()) {
      foreignManagers = world.hasForeignManagers();
    }
    return foreignManagers;
  }

  public boolean quorate() {
    return membership != null && membership.quorate();
  }

  boolean synced() {
    return membership != null && membership.synced();
  }

  /** Whether its tree is the cluster's, and open for changes. */
  public boolean hasOpenEpoch() {
    return membership != null && quorate() && synced() && membership.epoch() != 0;
  }

  public Set<NodeName> members() {
    return membership == null ? Set.of() : membership.members();
  }

  boolean isMemberWith(SimNode other) {
    return membership != null
        && other.membership != null
        && membership.id() == other.membership.id();
  }

  List<NodeReading> readNodes() {
    List<NodeReading> readings = new ArrayList<>();
    for (SimNode node : world.nodes()) {
      if (membership == null || membership.nodes().contains(node.name)) {
        boolean online = membership != null && membership.online().contains(node.name);
        readings.add(new NodeReading(node.name, node.id, online, members().contains(node.name)));
      }
    }
    return readings;
  }

  /** The tree that it can read now. */
  public Tree knows() {
    return tree;
  }

  /** The last membership with quorum that it took part in. */
  public long lastQuorateRing() {
    return quorateRing;
  }

  /** Whether its daemon has run for this long, and its writes have arrived. */
  public boolean writes(long forMs) {
    long sinceMs = Math.max(filesSinceMs, pausedUntilMs);
    return !filesFail
        && !diskFull
        && heldWrites == null
        && filesSlowMs == 0
        && world.schedule.nowMs() - sinceMs > forMs;
  }

  /** The same, and none of its steps was still delayed by a pause. */
  public boolean isPrompt(long forMs) {
    return writes(forMs) && world.schedule.nowMs() - delayedUntilMs > forMs;
  }

  public long nowMs() {
    return world.schedule.nowMs();
  }

  /** Whether that node has been in this node's membership for this long. */
  public boolean hears(SimNode other, long forMs) {
    return isMemberWith(other) && world.schedule.nowMs() - ringSinceMs > forMs;
  }

  /** Its cluster file system reports this membership; null if that daemon has ended. */
  public void see(@Nullable Membership next) {
    if (!Objects.equals(next, membership)) {
      enter(next);
      membershipChanged();
    }
  }

  void enter(@Nullable Membership next) {
    if (next == null || membership == null || !next.isSameView(membership)) {
      views++;
      ringSinceMs = world.schedule.nowMs();
    }
    membership = next;
    if (next != null && next.epoch() != 0) {
      quorateRing = next.epoch();
    }
  }

  void membershipChanged() {
    values.sayAgain();
    impairmentValues.sayAgain();
    startValues.sayAgain();
    HaProcess now = process;
    if (now != null) {
      now.membershipChanged();
    }
  }

  /** Its copy of the tree has changed. */
  public void setTree(Tree next) {
    next.locks()
        .forEach((lock, held) -> {
          Tree.Lock before = tree.locks().get(lock);
          if (before == null || before.digest() != held.digest()) {
            lockSeenMs.put(lock, clock.monotonicMs());
          } else {
            lockSeenMs.putIfAbsent(lock, clock.monotonicMs());
          }
        });
    Tree before = tree;
    tree = next;
    HaProcess now = process;
    if (now != null) {
      now.treeChanged(before, next);
    }
  }

  /** Whether the lock was not refreshed within its lifetime, by this node's clock. */
  boolean expired(LockName lock) {
    long now = clock.monotonicMs();
    return now - lockSeenMs.getOrDefault(lock, now) > World.LOCK_LIFETIME_MS;
  }

  void opened(ServiceId guest) {
    running.add(guest);
    world.storage.open(guest, name);
    world.lives.began(guest, name);
  }

  /** The guest's instance continues here after a live migration. */
  void arrived(ServiceId guest, Lives.Life life) {
    running.add(guest);
    world.storage.open(guest, name);
    world.lives.goesOn(life, name);
  }

  void closed(ServiceId guest) {
    stuck.remove(guest);
    backups.remove(guest);
    if (running.remove(guest)) {
      world.witnesses.ending(world, this, guest);
      if (!held.isProven(guest) && (GuestType.CONTAINER.matches(guest) || attached.isQueuing())) {
        attached.processesEnded(guest);
      } else {
        world.storage.close(guest, name);
      }
      world.lives.ended(guest, name);
    }
  }
}
