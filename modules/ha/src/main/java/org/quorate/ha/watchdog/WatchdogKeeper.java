package org.quorate.ha.watchdog;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.quorate.fencing.lease.Lease;
import org.quorate.fencing.lease.WatchdogUse;
import org.quorate.fencing.lease.WatchdogUse.Duty;
import org.quorate.fencing.lease.WatchdogUse.Holder;
import org.quorate.fencing.watchdog.Watchdog;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Feeds the node's watchdog from a thread of its own for as long as everyone who relies on it has a
 * young enough lease: CRM and LRM tell when each successful refresh of their lock <em>began</em>.
 * The loop looks at the leases after waking and right before feeding. From the lease's stopping age
 * on it has the node's HA guests stopped, if so configured; when they are proven gone nothing is
 * left to protect and the watchdog is closed in order. When a lease is too old, feeding ends for
 * good: the loop lets go of the device, and the node is reset unless its guests are proven gone
 * before. A process that stands still then is killed by the kernel, which closes the device for it.
 *
 * <p>Leases are kept in a file, so that a daemon that was killed and started again feeds on at
 * once, but never longer than the old one would have: taking over grants nobody new time.
 */
public final class WatchdogKeeper implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(WatchdogKeeper.class);

  /** Well below the shortest time-out that a device may be set to, 3 s. */
  static final Duration FEED_PERIOD = Duration.ofSeconds(1);

  /** Between two looks at guests that are being stopped. */
  private static final Duration STOP_PERIOD = Duration.ofMillis(100);

  /** Makes the watchdog of that name; nothing is armed by it. */
  @FunctionalInterface
  public interface Drivers {
    Watchdog of(String name, int timeoutSeconds);
  }

  /** Stops the node's HA guests; true when it is proven that none runs and none is about to. */
  @FunctionalInterface
  public interface GuestStop {
    boolean stopAll();
  }

  /** Has the kernel kill this process at a moment of the keeper's clock; empty = never. */
  @FunctionalInterface
  public interface KillAt {
    void at(OptionalLong bootMs);
  }

  private final Drivers drivers;
  private final Path record;
  private final LongSupplier bootMs;
  private final Thread thread;

  /** The driver in use; changes with {@link #terms}, and only while nothing is armed. */
  private @Nullable Watchdog watchdog;

  /** What is in force; null until the others were told of a lease or one was taken over. */
  private @Nullable WatchdogSettings terms;

  /** Set once when the daemon is wired; null = guests are not stopped before the host. */
  private @Nullable GuestStop guests;

  /** Set once when the daemon is wired; null = nothing ends this process in time. */
  private @Nullable KillAt killer;

  /** What the killer was told last. */
  private OptionalLong killAtMs = OptionalLong.empty();

  /** Who relies on the watchdog, and whether feeding has ended for good. */
  private WatchdogUse use = WatchdogUse.idle();

  /**
   * Whether the device resets the host unless it is fed; from opening it to closing it in order.
   */
  private boolean armed;

  /**
   * Whether this process may have the device open, so that its end would feed it; from before it is
   * opened until it is closed or let go.
   */
  private boolean held;

  /** Whether a device that nobody needs is fed because its driver cannot be stopped. */
  private boolean fedOn;

  /** What a lease asks for that is to come into force; the greatest number = none is. */
  private long soonRenewMs = Long.MAX_VALUE;

  /** Whether a thread is stopping guests now; that thread clears it. */
  private boolean stopping;

  /** Whether the device is armed and left unfed on purpose; from a drill's beginning to its end. */
  private boolean drilling;

  /** Set once, by {@link #close}: the loop ends. */
  private volatile boolean closed;

  /**
   * @param record survives this process but not a reboot: {@code /run/quorate/ha-watchdog}
   * @param bootMs the same clock for all processes since boot, which counts while the host sleeps
   */
  public WatchdogKeeper(Drivers drivers, Path record, LongSupplier bootMs) {
    this.drivers = drivers;
    this.record = record;
    this.bootMs = bootMs;
    this.thread = Thread.ofPlatform().daemon().name("watchdog").unstarted(this::run);
  }

  /**
   * Takes over what a killed process left armed, and starts feeding. A CRM's share ends with its
   * process: a new CRM is not master. An LRM's does not, its guests run on.
   */
  public synchronized void start() {
    WatchdogRecord left = WatchdogRecord.read(record);
    Long agent = left.beganMs().get(Holder.LRM);
    if (agent != null && left.terms().isPresent()) {
      workBy(left.terms().get());
      use = use.renewed(Holder.LRM, agent);
      armed = true;
      LOG.info("taking over the watchdog that an earlier process left armed");
      attend();
    }
    thread.start();
  }

  /** How guests are stopped; without it they are not. */
  public synchronized void stopGuestsBy(GuestStop stop) {
    guests = stop;
  }

  /** Who ends this process before it could feed later than others count on. */
  public synchronized void killedBy(KillAt kill) {
    killer = kill;
  }

  /** Whether a lease may count on {@link #killedBy}. */
  public synchronized boolean isKilledInTime() {
    return killer != null;
  }

  /** What is in force; empty until {@link #adopt} was called or a watchdog was taken over. */
  public synchronized Optional<WatchdogSettings> terms() {
    return Optional.ofNullable(terms);
  }

  /**
   * Works by these terms from now on. Whoever calls it has told the other nodes before, if the new
   * lease lasts longer than the old one. Another driver is used when nobody relies on the old one.
   */
  public synchronized void adopt(WatchdogSettings wanted) {
    WatchdogSettings now = terms;
    if (wanted.equals(now)) {
      return;
    }
    boolean sameDriver =
        now != null
            && now.driver().equals(wanted.driver())
            && now.timeoutSeconds() == wanted.timeoutSeconds();
    if (sameDriver) {
      terms = wanted;
      setKiller(use);
    } else if (!armed) {
      workBy(wanted);
    }
  }

  /**
   * Whether this lease could come into force now: a switch to a short one must not find the last
   * refresh too old. Until it can, locks are refreshed as often as it asks for.
   */
  public synchronized boolean isReadyFor(Lease lease) {
    long now = bootMs.getAsLong();
    boolean ready = use.beganMs().values().stream().allMatch(began -> lease.mayStart(now - began));
    soonRenewMs = ready ? Long.MAX_VALUE : lease.renewMs();
    return ready;
  }

  /** Locks are to be refreshed so often. */
  public synchronized long renewMs() {
    WatchdogSettings now = terms;
    return now == null ? Long.MAX_VALUE : Math.min(now.lease().renewMs(), soonRenewMs);
  }

  private void workBy(WatchdogSettings chosen) {
    terms = chosen;
    watchdog = drivers.of(chosen.driver(), chosen.timeoutSeconds());
  }

  /**
   * The holder refreshed its lock: arms the watchdog for it, or shows that it lives.
   *
   * @param beganMs when that refresh began, by this object's clock
   * @throws IOException when there is no watchdog to rely on
   */
  public synchronized void renewed(Holder holder, long beganMs) throws IOException {
    if (look() == Duty.OVER) {
      throw new IOException("the watchdog is no longer fed: this node will be reset");
    }
    Watchdog device = watchdog;
    if (drilling) {
      throw new IOException("a watchdog drill is running: this node will be reset");
    }
    if (device == null) {
      throw new IOException("this node's lease has not been published to the other nodes yet");
    }
    WatchdogUse next = use.renewed(holder, beganMs);
    if (look(next).duty() == Duty.OVER) {
      throw new IOException("the lock was not renewed in time");
    }
    if (held) {
      setKiller(next);
    } else {
      arm(device, next);
    }
    boolean news = !use.armedBy(holder);
    use = next;
    write();
    if (news) {
      LOG.info("{} armed the watchdog {}", holder, device.driver());
    }
  }

  /**
   * The holder's lock was refreshed between its rounds. Who released the watchdog meanwhile does
   * not arm it by that.
   *
   * @param beganMs empty = the lock was given back meanwhile
   */
  public synchronized void refreshed(Holder holder, OptionalLong beganMs) throws IOException {
    if (use.armedBy(holder) && beganMs.isPresent()) {
      renewed(holder, beganMs.getAsLong());
    }
  }

  /** The killer is set before the first feed: this process may stand still at any moment. */
  private void arm(Watchdog device, WatchdogUse by) throws IOException {
    held = true;
    setKiller(by);
    try {
      device.open();
      armed = true;
      fedOn = false;
    } catch (IOException refused) {
      armed = false;
      disarm(device);
      throw refused;
    }
  }

  /** Closes the device in order. A driver that cannot be stopped is fed on, for nobody. */
  private void disarm(Watchdog device) throws IOException {
    fedOn = !device.close();
    held = false;
    setKiller(use);
  }

  /** When feeding has ended the moment stands, whoever is released, until the device is let go. */
  private void setKiller(WatchdogUse by) {
    KillAt kill = killer;
    WatchdogSettings now = terms;
    if (held && by.over()) {
      return;
    }
    OptionalLong wanted = held && now != null ? by.killAtMs(now.lease()) : OptionalLong.empty();
    if (kill != null && !wanted.equals(killAtMs)) {
      kill.at(wanted);
      killAtMs = wanted;
    }
  }

  /** This holder needs the watchdog no more. */
  public synchronized void release(Holder holder) throws IOException {
    if (use.armedBy(holder)) {
      use = use.released(holder);
      write();
      LOG.info("{} released the watchdog", holder);
    }
    closeUnlessNeeded();
  }

  private void closeUnlessNeeded() throws IOException {
    Watchdog device = watchdog;
    if (look() != Duty.IDLE || !armed || device == null || drilling) {
      setKiller(use);
      return;
    }
    if (!held) {
      device.open(); // it was let go, or an earlier process left it armed
    }
    armed = false;
    disarm(device);
    if (fedOn) {
      LOG.info("cannot stop {}: it is still fed, although HA no longer needs it", device.driver());
    }
  }

  /**
   * Arms the watchdog and feeds it no more.
   *
   * @throws IOException if a manager relies on it, or it cannot be armed
   */
  public synchronized DrillRequests.Armed beginDrill() throws IOException {
    Watchdog device = watchdog;
    if (device == null || look() != Duty.IDLE) {
      throw new IOException("the watchdog is in use by the HA manager");
    }
    arm(device, use);
    drilling = true;
    letGo(device);
    return new DrillRequests.Armed(device.driver(), device.grantMs());
  }

  /** Disarms a watchdog that has failed to fire. */
  public synchronized void endDrill() throws IOException {
    drilling = false;
    closeUnlessNeeded();
  }

  /** Whether this holder, or a killed process in its place, has the watchdog armed. */
  public synchronized boolean armedBy(Holder holder) {
    return use.armedBy(holder);
  }

  /** Whether a guest's start may begin now. */
  public synchronized boolean mayStart() {
    OptionalLong age = use.ageMs(Holder.LRM, bootMs.getAsLong());
    return terms != null && armed && age.isPresent() && terms.lease().mayStart(age.getAsLong());
  }

  /** For people. */
  public synchronized WatchdogState state() {
    WatchdogSettings now = terms;
    Watchdog device = watchdog;
    Set<Holder> holders = EnumSet.noneOf(Holder.class);
    holders.addAll(use.beganMs().keySet());
    return new WatchdogState(
        device == null ? "" : device.driver(),
        armed,
        use.over(),
        holders,
        now == null ? OptionalLong.empty() : use.leftMs(now.lease(), bootMs.getAsLong()));
  }

  private void run() {
    while (!closed) {
      attend();
      try {
        Thread.sleep(untilNextLook());
      } catch (InterruptedException stop) {
        return;
      }
    }
  }

  private synchronized Duration untilNextLook() {
    WatchdogSettings now = terms;
    return now == null
        ? FEED_PERIOD
        : Duration.ofMillis(
            use.lookAgainMs(now.lease(), bootMs.getAsLong(), FEED_PERIOD.toMillis()));
  }

  private synchronized void attend() {
    Watchdog device = watchdog;
    if (closed || device == null) {
      return;
    }
    try {
      switch (look()) {
        case IDLE -> {
          if (fedOn) {
            device.feed();
          }
        }
        case FEED -> feed(device);
        case FEED_AND_STOP_GUESTS -> {
          feed(device);
          stopGuests();
        }
        case OVER -> {
          letGo(device);
          if (mustStop()) {
            stopGuests();
          }
        }
      }
    } catch (IOException failed) {
      LOG.error("cannot feed the watchdog: {}", failed.getMessage());
    }
  }

  private void feed(Watchdog device) throws IOException {
    if (held) {
      device.feed();
    } else {
      arm(device, use);
    }
  }

  private void letGo(Watchdog device) throws IOException {
    if (held) {
      device.letGo();
      held = false;
      setKiller(use);
    }
  }

  /** Once a lease was too old, there is no way back: others may count on the reset. */
  private Duty look() {
    boolean was = use.over();
    WatchdogUse.Look look = look(use);
    use = look.use();
    WatchdogSettings now = terms;
    if (use.over() && !was && now != null) {
      LOG.error(
          "a lock could not be refreshed for {} s: the watchdog is no longer fed, this node"
              + " will be reset{}",
          now.lease().feedMs() / 1_000,
          mayBeSaved(now) ? " unless all its HA guests are confirmed stopped first" : "");
    }
    return look.duty();
  }

  private WatchdogUse.Look look(WatchdogUse at) {
    WatchdogSettings now = terms;
    return now == null
        ? new WatchdogUse.Look(at, Duty.IDLE)
        : at.look(now.lease(), now.guestsFirst() && guests != null, bootMs.getAsLong());
  }

  /** Whether the proof that no guest is left would keep the host from its reset. */
  private boolean mayBeSaved(WatchdogSettings now) {
    return now.guestsFirst() && guests != null && use.armedBy(Holder.LRM);
  }

  private void stopGuests() {
    GuestStop stop = guests;
    if (stop != null && !stopping) {
      stopping = true;
      LOG.warn(
          "this node's lock could not be refreshed: stopping its HA guests before the watchdog"
              + " resets the host");
      Thread.ofPlatform().daemon().name("guest-stop").start(() -> stopGuests(stop));
    }
  }

  private void stopGuests(GuestStop stop) {
    try {
      boolean done = false;
      while (!done && mustStop()) {
        done = stop.stopAll() && releaseIfStillNeeded();
        if (!done) {
          Thread.sleep(STOP_PERIOD);
        }
      }
    } catch (IOException failed) {
      LOG.error("cannot close the watchdog: {}", failed.getMessage());
    } catch (InterruptedException end) {
      Thread.currentThread().interrupt();
    } finally {
      stopped();
    }
  }

  private synchronized void stopped() {
    stopping = false;
  }

  private synchronized boolean mustStop() {
    WatchdogSettings now = terms;
    Duty duty = look();
    return !closed
        && (duty == Duty.FEED_AND_STOP_GUESTS
            || duty == Duty.OVER && now != null && mayBeSaved(now));
  }

  /**
   * A lease that was refreshed meanwhile goes on, and the LRM with it.
   *
   * @return false while another holder's lease is over: it may still be released
   */
  private synchronized boolean releaseIfStillNeeded() throws IOException {
    if (!mustStop()) {
      return true;
    }
    WatchdogUse rest = use.guestsGone();
    if (rest.over()) {
      return false;
    }
    use = rest;
    write();
    LOG.warn("no HA guest is running here any more: the watchdog is closed and the host stays up");
    closeUnlessNeeded();
    return true;
  }

  private void write() throws IOException {
    new WatchdogRecord(Optional.ofNullable(terms), use.beganMs()).write(record);
  }

  /** Stops feeding; what is armed stays armed. */
  @Override
  public void close() {
    closed = true;
    thread.interrupt();
  }
}
