package org.quorate.simulator.ha.world;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.quorate.ha.impairment.Facility;
import org.quorate.ha.impairment.ImpairmentKind;
import org.quorate.ha.impairment.SensorReading;
import org.quorate.model.ServiceId;

/** What a host really provides, whatever its daemon reports. Faults persist across a reboot. */
public final class Facilities {
  public static final List<String> BRIDGES = List.of("vmbr0", "vmbr1");
  public static final Facility STORAGE = Facility.storage("disks");
  public static final Facility HARDWARE = new Facility(ImpairmentKind.HARDWARE, "sda");
  public static final Facility PRESSURE = new Facility(ImpairmentKind.PRESSURE, "memory");

  /** Between undisturbed nodes, a decision takes effect within this time of its measurement. */
  public static final long LAG_MS = 2_500;

  /** The documented hold-down times. They are repeated here, so that a change is noticed. */
  private static final long HOLD_DOWN_MS = 60_000;

  private static final long RECONNECT_MS = 180_000;

  private static final int DOUBLINGS_MAX = 5;
  public static final long HOLD_DOWN_MAX_MS = HOLD_DOWN_MS << DOUBLINGS_MAX;

  private static final long LOOK_EVERY_MS = 500;

  /** When the network was being reconfigured. */
  public final Outages reloads;

  /** When the node did not trust its own reading of a fault, which it then confirms again. */
  final Outages doubts;

  private final World world;
  private final SimNode self;
  private final Map<Facility, Outages> outages = new TreeMap<>();

  /** The guests that take a bridge's uplink down while they run here; faults change it. */
  private final Map<ServiceId, String> disruptive = new TreeMap<>();

  /** When the daemon was last seen disturbed, new, or in a changing membership. */
  private long disturbedMs;

  /** When the published report was last known to be current. */
  private long reportedMs;

  /** How old the storage sensor's measurements are; set and reset by a fault. */
  private long lateMs;

  /** When {@link #lateMs} was last set; no measurement is older. */
  private long lateSinceMs;

  Facilities(World world, SimNode self) {
    this.world = world;
    this.self = self;
    this.reloads = new Outages(world.schedule);
    this.doubts = new Outages(world.schedule);
    Stream.concat(Stream.of(STORAGE, HARDWARE, PRESSURE), BRIDGES.stream().map(Facility::uplink))
        .forEach(facility -> outages.put(facility, new Outages(world.schedule)));
    if (world.demands.monitoring().isEnabled()) {
      world.schedule.after(LOOK_EVERY_MS, this::look);
    }
  }

  public Outages of(Facility facility) {
    return Objects.requireNonNull(outages.get(facility));
  }

  public Outages uplink(String bridge) {
    return of(Facility.uplink(bridge));
  }

  /** From now on, the bridge has no uplink while the guest runs here. */
  public void addDisruptive(ServiceId guest, String bridge) {
    removeDisruptive(guest);
    disruptive.put(guest, bridge);
  }

  public void removeDisruptive(ServiceId guest) {
    disruptive.remove(guest);
    BRIDGES.forEach(bridge -> uplink(bridge).set(guest, false));
  }

  /** From now on, the storage sensor returns what it has measured this long ago. */
  public void delaySensor(long ms) {
    lateMs = ms;
    lateSinceMs = self.nowMs();
    disturbed();
  }

  /** The age of a reading that is taken now. */
  long readingAgeMs() {
    return Math.min(lateMs, self.nowMs() - lateSinceMs);
  }

  /** For a disturbance that is too short to be seen. */
  void disturbed() {
    disturbedMs = self.nowMs();
  }

  private void look() {
    disruptive.forEach((guest, bridge) -> uplink(bridge).set(guest, self.runs(guest)));
    if (isDisturbed()) {
      disturbedMs = self.nowMs();
    }
    world.schedule.after(LOOK_EVERY_MS, this::look);
  }

  private boolean isDisturbed() {
    return !self.isSound()
        || lateMs > 0
        || self.held.barriers.isPresent()
        || self.profile() != Profile.FAST
        || !self.hasOpenEpoch()
        || !self.isPrompt(LOOK_EVERY_MS)
        || !self.hears(self, LOOK_EVERY_MS)
        || self.nowMs() - self.daemonSinceMs() <= LOOK_EVERY_MS;
  }

  /** Whether one daemon of Quorate has run undisturbed for this long, in one quorate membership. */
  public boolean isSteady(long forMs) {
    return self.nowMs() - disturbedMs > forMs && !isDisturbed();
  }

  /** Whether the node lacks the facility, and has had the time to report that. */
  public boolean evidentlyLacks(Facility facility) {
    return of(facility).hasLasted(LAG_MS) && isSteady(LAG_MS);
  }

  /** Whether the hold-down time of an outage that the node must have noticed has not passed. */
  public boolean isEvidentlyRecovering(Facility facility) {
    List<Long> noticed = of(facility).ends(disturbedMs, LAG_MS);
    long graceMs = world.demands.monitoring().graceMs(facility);
    int confirmed =
        reloads.count() > 0 ? 0 : of(facility).ends(disturbedMs, graceMs + LAG_MS).size();
    return isSteady(LAG_MS)
        && !noticed.isEmpty()
        && self.nowMs() - noticed.getLast() < holdDownMs(confirmed) - LAG_MS;
  }

  /**
   * Whether the node's last report may name the facility: the longest hold-down time that its
   * outages justify had not passed.
   */
  public boolean mayBeImpaired(Facility facility) {
    Outages its = of(facility);
    long longestMs =
        Math.max(
            holdDownMs(its.count() + reloads.count() + doubts.count()),
            facility.equals(STORAGE) ? RECONNECT_MS : 0);
    return !its.endWasReportedBy(reportedMs - longestMs - LAG_MS);
  }

  /** Whether the quorate nodes have a current report of this one. */
  public boolean hasJustReported() {
    return self.quorate() && self.nowMs() - reportedMs < LAG_MS;
  }

  private static long holdDownMs(int outages) {
    return HOLD_DOWN_MS << Math.clamp(outages - 1L, 0, DOUBLINGS_MAX);
  }

  /**
   * What the sensors return now. That of the storage may be late, and sees a barrier as a fault.
   */
  SensorReading read() {
    Map<Facility, String> faults = new HashMap<>();
    Set<Facility> working = new HashSet<>();
    long measuredMs = self.nowMs() - readingAgeMs();
    outages.forEach((facility, its) -> {
      if (facility.equals(STORAGE)
          ? its.wasPresentAt(measuredMs) || self.held.barriers.wasPresentAt(measuredMs)
          : its.isPresent()) {
        faults.put(facility, "");
      } else if (!facility.kind().concernsAllGuests()) {
        working.add(facility);
      }
    });
    return new SensorReading(faults, working, Set.of(), reloads.isPresent(), List.of());
  }

  /** The other nodes have a report of the present state. */
  void reported() {
    boolean exact = lateMs == 0 && !self.held.barriers.isPresent();
    self.reportedStorage(self.lacksStorage() || !exact);
    if (exact && !reloads.isPresent()) {
      reportedMs = self.nowMs();
      outages.values().forEach(Outages::reported);
    }
  }
}
