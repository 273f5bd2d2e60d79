package org.quorate.ha.sensor;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.quorate.ha.impairment.Facility;
import org.quorate.ha.impairment.ImpairmentKind;
import org.quorate.ha.impairment.ImpairmentSettings;
import org.quorate.ha.impairment.SensorNote;
import org.quorate.ha.impairment.SensorReading;
import org.quorate.ha.impairment.SensorTexts;
import org.quorate.ha.impairment.UplinkProbe;
import org.quorate.linux.kernel.NetworkChanges;

/**
 * Reports the bridges that had an uplink and have none now. It remembers them across reboots too,
 * because nothing else tells a cable that was pulled before the boot from a spare port.
 */
final class UplinkSensor implements Sensor {
  private static final String FILE = "ha-uplinks";

  private record Result(
      SensorReading reading, ImpairmentSettings settings, ReloadWatch.State reload) {}

  private final Path root;
  private final LongSupplier monotonicMs;
  private final Executor diskWriter;
  private final ReloadWatch reloads;
  private final SeenWorking thisBoot;
  private final SeenWorking onDisk;
  private final BooleanSupplier mayHaveChanged;

  /** The interfaces of the last reading; null if that failed or found a fault. */
  private @Nullable BridgeUplinks last;

  /** Whether two readings agreed on {@link #last}: a failed read of sysfs looks like a value. */
  private boolean confirmed;

  /** The last reading; null before the first. */
  private @Nullable Result result;

  /** Set by the first complete reading. */
  private boolean started;

  /**
   * @param root normally {@code /}
   * @param run the daemon's state for the current boot
   * @param diskWriter runs writes in order, so that a hung system disk delays no reading
   * @param mayHaveChanged see {@link NetworkChanges#mayHaveChanged}
   */
  UplinkSensor(
      Path root,
      Path run,
      LongSupplier monotonicMs,
      Executor diskWriter,
      BooleanSupplier mayHaveChanged) {
    this.mayHaveChanged = mayHaveChanged;
    this.root = root;
    this.monotonicMs = monotonicMs;
    this.diskWriter = diskWriter;
    reloads = new ReloadWatch(root);
    thisBoot = new SeenWorking(run.resolve(FILE));
    onDisk = new SeenWorking(root.resolve("var/lib/quorate", FILE));
  }

  @Override
  public String name() {
    return "uplinks";
  }

  @Override
  public Duration period() {
    return Duration.ofSeconds(1);
  }

  @Override
  public Duration timeout() {
    return Duration.ofSeconds(5);
  }

  @Override
  public boolean measures(Facility facility) {
    return facility.kind() == ImpairmentKind.UPLINK;
  }

  @Override
  public SensorReading read(ImpairmentSettings settings) throws IOException {
    BridgeUplinks before = last;
    last = null;
    boolean unchanged =
        !mayHaveChanged.getAsBoolean() && before != null && confirmed && before.hasSameCarriers();
    if (unchanged
        && result != null
        && result.settings().values().equals(settings.values())
        && result.reload() == reloads.check(monotonicMs.getAsLong())) {
      last = before;
      return result.reading();
    }
    if (before != null) {
      before.closeCarriers();
    }
    BridgeUplinks host = new BridgeUplinks(root.resolve("sys/class/net"));
    Map<String, BridgeUplinks.Uplink> uplinks = new TreeMap<>();
    host.bridges().forEach(bridge -> uplinks.put(bridge, host.of(bridge)));
    ReloadWatch.State reload = reloads.check(monotonicMs.getAsLong());
    boolean reloading = reload == ReloadWatch.State.RELOADING;
    Set<Facility> working = new HashSet<>();
    Map<Facility, String> faults = new HashMap<>();
    for (String bridge : expected(host, uplinks, reloading)) {
      BridgeUplinks.Uplink uplink = uplinks.get(bridge);
      Facility facility = Facility.uplink(bridge);
      if (uplink == null) {
        faults.put(facility, SensorTexts.NO_BRIDGE.text());
      } else if (uplink.works()) {
        working.add(facility);
      } else {
        faults.put(
            facility,
            uplink.exists() ? String.join(", ", uplink.faults()) : SensorTexts.PORT_REMOVED.text());
      }
    }
    confirmed = before != null && host.agreesWith(before);
    last = faults.isEmpty() ? host : null;
    var reading =
        new SensorReading(
            faults, working, Set.of(), reloading, notes(host, uplinks, settings, reload));
    result = new Result(reading, settings, reload);
    return reading;
  }

  /** Updates and returns the bridges that should have an uplink. */
  private Set<String> expected(
      BridgeUplinks host, Map<String, BridgeUplinks.Uplink> uplinks, boolean reloading)
      throws IOException {
    boolean booted = !started && !thisBoot.exists();
    Set<String> expected = new HashSet<>(booted ? onDisk.get() : thisBoot.get());
    Set<String> portless = new HashSet<>(expected);
    uplinks.forEach((bridge, uplink) -> {
      if (uplink.works()) {
        expected.add(bridge);
      }
      if (uplink.exists()) {
        portless.remove(bridge);
      }
    });
    if (!reloading && !portless.isEmpty()) {
      Map<String, Set<String>> configured = ConfiguredPorts.read(root.resolve("etc/network"));
      // A bridge that another program manages is as intended after a boot.
      Predicate<String> asConfigured =
          bridge ->
              Optional.ofNullable(configured.get(bridge))
                  .map(ports -> host.ports(bridge).containsAll(ports))
                  .orElse(booted);
      for (String bridge : portless) {
        BridgeUplinks.Uplink uplink = uplinks.get(bridge);
        if (uplink == null
            ? configured.getOrDefault(bridge, Set.of()).isEmpty()
            : uplink.bridges().stream().allMatch(asConfigured)) {
          expected.remove(bridge);
        }
      }
    }
    if (!started || !expected.equals(thisBoot.get())) {
      diskWriter.execute(() -> onDisk.set(expected));
    }
    thisBoot.set(expected);
    started = true;
    return expected;
  }

  private static List<SensorNote> notes(
      BridgeUplinks host,
      Map<String, BridgeUplinks.Uplink> uplinks,
      ImpairmentSettings settings,
      ReloadWatch.State reload) {
    List<SensorNote> notes = new ArrayList<>();
    List<String> probed = settings.probes().stream().map(UplinkProbe::bridge).toList();
    List<String> tunneled =
        uplinks.entrySet().stream()
            .filter(one -> !one.getValue().exists() && !one.getValue().tunnels().isEmpty())
            .map(Map.Entry::getKey)
            .filter(bridge -> !probed.contains(bridge))
            .toList();
    if (!tunneled.isEmpty()) {
      notes.add(SensorNote.unmonitored(SensorTexts.TUNNELS.text(String.join(", ", tunneled))));
    }
    if (host.hasOpenVswitch() && uplinks.keySet().containsAll(probed)) {
      notes.add(SensorNote.unmonitored(SensorTexts.OPEN_VSWITCH.text()));
    }
    if (reload == ReloadWatch.State.OVERDUE) {
      notes.add(SensorNote.unmonitored(SensorTexts.RELOAD_STUCK.text()));
    }
    return notes;
  }
}
