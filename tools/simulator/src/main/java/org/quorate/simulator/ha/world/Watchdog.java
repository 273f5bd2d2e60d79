package org.quorate.simulator.ha.world;

import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import org.quorate.fencing.lease.SelfFencing;
import org.quorate.ha.hold.HoldDeadlines;

/**
 * A host's watchdog and its feeder: either the daemon's keeper, which is part of the daemon and
 * feeds the device every second, or a multiplexer, which is a separate process. Both feed only
 * while every client sends keepalives.
 */
public final class Watchdog {
  /** The clients of the watchdog. */
  public enum Client {
    CRM,
    LRM
  }

  /** The device's own timeout, and the keeper's period. */
  private static final long DEVICE_MS = 11_000;

  /** From the last feed of the multiplexer: its client's 60 s, and the device's time. */
  private static final long MULTIPLEXER_MS = 71_000;

  /** From the command to stop the guests until their processes have exited. */
  private static final int KILL_MAX_MS = 300;

  private static final int STOP_AGAIN_MS = 100;

  private final World world;
  private final SimNode node;
  private final Map<Client, Long> shownMs = new HashMap<>();
  private boolean broken;

  /** When a daemon's exit closed the armed device, at which point the kernel feeds it once more. */
  private long closedMs = -DEVICE_MS;

  /** Until then a daemon has the device open; it closes the device, or the kernel kills it. */
  private long heldUntilMs = Long.MAX_VALUE;

  /** Those of the LRM's last keepalive. */
  private Terms lrmTerms = Terms.COMPATIBLE;

  /** Counts the LRM's leases; one that is renewed before the guests must stop remains the same. */
  private long leaseNumber;

  /**
   * Whether the last lease ended with the proof that no guest writes; reset by the next lease or
   * daemon.
   */
  private boolean guestsHeld;

  /** When another node was last told of that proof; an earlier refresh gives no lease. */
  private long confirmedMs = Long.MIN_VALUE;

  /** Whether the device is left to fire; reset by the power loss. */
  private boolean resetting;

  Watchdog(World world, SimNode node) {
    this.world = world;
    this.node = node;
  }

  public void setBroken(boolean now) {
    broken = now;
  }

  boolean isBroken() {
    return broken;
  }

  public boolean armedBy(Client client) {
    return shownMs.containsKey(client);
  }

  /**
   * Arms the watchdog or sends a client's keepalive.
   *
   * @param leaseMs the time since the client's lock was refreshed, from which its deadline counts
   * @return false when there is no device or the lease is too old to rely on
   */
  boolean show(Client client, long leaseMs, Terms terms) {
    long believedMs = world.brokenRules.leaseAge(leaseMs);
    if (broken && shownMs.isEmpty() || !terms.lease().mayFeed(believedMs)) {
      return world.brokenRules.ignoresTheWatchdog();
    }
    long now = world.schedule.nowMs();
    if (isOver() || now - believedMs <= confirmedMs) {
      return world.brokenRules.ignoresTheWatchdog();
    }
    if (client == Client.LRM) {
      if (lease().isEmpty()) {
        leaseNumber++;
        guestsHeld = false;
      }
      lrmTerms = terms;
    }
    boolean keeper = node.profile() == Profile.FAST;
    long sinceMs = keeper ? now - believedMs : now;
    long runsMs = keeper ? terms.lease().feedMs() + unfedMs() : terms.lease().grantMs();
    shownMs.put(client, sinceMs);
    long diesMs = sinceMs + runsMs + (keeper && !world.around.proxmoxVe() ? DEVICE_MS : 0);
    world.witnesses.shown(node, client, diesMs, now - leaseMs);
    at(sinceMs + node.clock.trueMs(runsMs), client, sinceMs, () -> silent(client, sinceMs));
    heldUntilMs = Long.MAX_VALUE;
    if (terms.lease().killMs().isPresent()) {
      long killMs = node.clock.trueMs(terms.lease().killMs().getAsLong());
      heldUntilMs = Collections.min(shownMs.values()) + killMs;
      at(sinceMs + killMs, client, sinceMs, this::killWhoStandsStill);
    }
    if (client == Client.CRM && keeper) {
      at(sinceMs + node.clock.trueMs(terms.lease().feedMs()), client, sinceMs, this::feedingEnds);
    }
    if (client == Client.LRM && terms.guestsFirst()) {
      long stopMs = sinceMs + node.clock.trueMs(terms.lease().stopGuestsMs());
      at(stopMs, client, sinceMs, () -> stopGuests(sinceMs));
    }
    return true;
  }

  /** How long the host keeps running after the keeper stops feeding. */
  private long unfedMs() {
    return world.around.proxmoxVe() ? MULTIPLEXER_MS : DEVICE_MS;
  }

  /** Runs at that time unless the client has sent another keepalive. */
  private void at(long atMs, Client client, long sinceMs, Runnable what) {
    world.schedule.after(
        atMs - world.schedule.nowMs(),
        () -> {
          Long last = shownMs.get(client);
          if (last != null && last <= sinceMs) {
            what.run();
          }
        });
  }

  /** A master's lease has expired, and neither a refresh nor its release resumes the feeding. */
  private void feedingEnds() {
    HaProcess keeper = node.process();
    world.schedule.after(
        node.clock.trueMs(unfedMs()),
        () -> {
          if (keeper != null && node.runs(keeper)) {
            fire("the master's lease has expired");
          }
        });
  }

  /** A running daemon has closed the device by then. */
  private void killWhoStandsStill() {
    if (node.pausedForMs() > 0) {
      node.crashDaemon();
    }
  }

  private void silent(Client client, long sinceMs) {
    long runsOutMs = closedMs + node.clock.trueMs(DEVICE_MS);
    if (runsOutMs > world.schedule.nowMs()) {
      at(runsOutMs, client, sinceMs, () -> silent(client, sinceMs));
    } else {

      fire(client + " was silent");
    }
  }

  /** The keeper holds or stops the guests; when none can write, nothing has to be protected. */
  private void stopGuests(long sinceMs) {
    world.tell(() -> node.name + "'s lease has ended");
    node.running.forEach(guest -> world.witnesses.ending(world, node, guest));
    long stepMs = world.schedule.nowMs() + world.between(1, KILL_MAX_MS);
    at(stepMs, Client.LRM, sinceMs, () -> closeWhenNoneWrites(sinceMs));
  }

  /** A daemon that continues or restarts before the device fires carries on. */
  private void closeWhenNoneWrites(long sinceMs) {
    long overdueMs = world.schedule.nowMs() - sinceMs - lrmTerms.lease().stopGuestsMs();
    if (node.process() instanceof HaProcess keeper
        && node.isResponsive()
        && keeper.holds.holdAll(HoldDeadlines.of(lrmTerms.lease()), overdueMs)) {
      close(Client.LRM);
      guestsHeld = true;
    } else {
      long again = world.schedule.nowMs() + STOP_AGAIN_MS;
      at(again, Client.LRM, sinceMs, () -> closeWhenNoneWrites(sinceMs));
    }
  }

  /** Whether the LRM has a lease below that age, by the host's clock. */
  private boolean isYoungerThan(long ageMs) {
    Long sinceMs = shownMs.get(Client.LRM);
    return !resetting && sinceMs != null && node.nowMs() - sinceMs < node.clock.trueMs(ageMs);
  }

  /** The number of the LRM's lease; empty without one, and once its guests must stop. */
  public OptionalLong lease() {
    return isYoungerThan(lrmTerms.lease().stopGuestsMs())
        ? OptionalLong.of(leaseNumber)
        : OptionalLong.empty();
  }

  boolean mayStart() {
    return isYoungerThan(lrmTerms.lease().startMs());
  }

  /** Whether feeding has ended, so that no refresh counts until the guests are held or stopped. */
  boolean isOver() {
    return resetting
        || lrmTerms.guestsFirst()
            && armedBy(Client.LRM)
            && !isYoungerThan(lrmTerms.lease().feedMs());
  }

  /** Answers a node that misses this one. */
  SelfFencing answer() {
    if (guestsHeld && shownMs.isEmpty() && !resetting) {
      confirmedMs = node.nowMs();
      return SelfFencing.DONE;
    }
    return lrmTerms.guestsFirst()
            && isYoungerThan(lrmTerms.lease().feedMs() + lrmTerms.lease().grantMs())
        ? SelfFencing.PENDING
        : SelfFencing.NONE;
  }

  /** Arms the device, if there is one, and never feeds it again. */
  void resetHost(String why) {
    if (!resetting && !(broken && shownMs.isEmpty())) {
      resetting = true;
      long boot = node.boots();
      world.schedule.after(
          node.clock.trueMs(DEVICE_MS),
          () -> {
            if (node.boots() == boot) {
              fire(why);
            }
          });
    }
  }

  void close(Client client) {
    shownMs.remove(client);
  }

  void disarm() {
    shownMs.clear();
    resetting = false;
  }

  /** The daemon is paused or dead, so the device is not fed; a multiplexer would still feed it. */
  void keeperStops() {
    if (node.profile() == Profile.COMPATIBLE) {
      return;
    }
    HaProcess dead = node.process();
    boolean held = !shownMs.isEmpty() && world.schedule.nowMs() <= heldUntilMs;
    if (dead == null && held && !world.around.proxmoxVe()) {
      closedMs = world.schedule.nowMs();
    }
    long boot = node.boots();
    world.schedule.after(
        node.clock.trueMs(unfedMs()),
        () -> {
          boolean same = node.process() == null || node.process() == dead && node.pausedForMs() > 0;
          if (node.boots() == boot && same && !shownMs.isEmpty()) {
            fire("nobody fed it");
          }
        });
  }

  /**
   * A CRM's hold on the watchdog ends with its process, since a new CRM is not master. An LRM's
   * guests keep running.
   */
  void takenOver(@Nullable Profile by) {
    guestsHeld = false;
    if (by == Profile.FAST) {
      shownMs.remove(Client.CRM);
    }
  }

  private void fire(String why) {
    if (node.on()) {
      world.tell(() -> node.name + "'s watchdog resets it: " + why);
      node.running.forEach(guest -> world.witnesses.givenUp(world, node, guest, true));
      node.reset();
    }
  }
}
