package org.quorate.ha.daemon;

import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.quorate.ha.files.ImpairmentFiles;
import org.quorate.ha.files.ImpairmentJson;
import org.quorate.ha.impairment.Disturbances;
import org.quorate.ha.impairment.Facility;
import org.quorate.ha.impairment.Impairment;
import org.quorate.ha.impairment.ImpairmentKind;
import org.quorate.ha.impairment.ImpairmentReport;
import org.quorate.ha.impairment.ImpairmentSettings;
import org.quorate.ha.impairment.ImpairmentWatch;
import org.quorate.ha.impairment.SensorReading;
import org.quorate.ha.sensor.Sensor;
import org.quorate.ha.watch.Rounds;
import org.quorate.model.InvalidInput;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs {@link ImpairmentWatch} on the sensors' readings, and publishes its report. */
final class ImpairmentRounds implements Rounds.Round {
  private static final Logger LOG = LoggerFactory.getLogger("impairments");

  /** While something is impaired, unknown or unpublished. Otherwise a change starts a round. */
  private static final Duration PERIOD = Duration.ofSeconds(1);

  private static final Duration IDLE = Duration.ofSeconds(10);

  /** Status values are lost when the cluster file system daemon restarts. */
  private static final long SHOWN_AGAIN_MS = 30_000;

  /** The same while the report contains durations. */
  private static final long IMPAIRED_AGAIN_MS = 5_000;

  /** How long failback waits for a sensor's first reading. */
  private static final long STARTING_MAX_MS = 60_000;

  private final Node node;
  private final List<SensorRounds> sensors;
  private final Rounds own = new Rounds("impairments", IDLE, this);
  private final List<Rounds> rounds;
  private final Supplier<SensorReading> notes;
  private final Supplier<Disturbances> disturbances;

  /** Those before the last round, if it has confirmed a storage fault; replaced by each round. */
  private volatile Optional<Disturbances> storageConfirmedAfter = Optional.empty();

  /** As last read; kept while the file cannot be read. */
  private volatile Optional<ImpairmentSettings> settings = Optional.empty();

  /** Set once the previous daemon's report has been taken over, or overwritten. */
  private boolean resumed;

  /** The uplinks with a fault in the last round. */
  private List<Facility> lostUplinks = List.of();

  /** Set when the settings or the membership may have changed; cleared by the next round. */
  private final AtomicBoolean outdated = new AtomicBoolean(true);

  /** Until when the report says that readings are missing; lowered when all are there. */
  private long startingUntilMs;

  /** Replaced by each round. */
  private ImpairmentWatch watch = ImpairmentWatch.INITIAL;

  /** The last published report without its durations; null = nothing yet. */
  private @Nullable ImpairmentReport shown;

  /** When {@link #shown} was published. */
  private long shownMs;

  /** The impairments that the cluster log has announced; removed when their fault ends. */
  private final Set<Facility> announced = new HashSet<>();

  ImpairmentRounds(
      Node node,
      List<Sensor> sensors,
      Supplier<SensorReading> notes,
      Supplier<Disturbances> disturbances) {
    this.disturbances = disturbances;
    this.node = node;
    this.notes = notes;
    this.startingUntilMs = node.monotonicMs().getAsLong() + STARTING_MAX_MS;
    this.sensors =
        sensors.stream()
            .map(sensor -> new SensorRounds(sensor, () -> settings, node.monotonicMs(), own::wake))
            .toList();
    this.rounds =
        sensors.isEmpty()
            ? List.of()
            : Stream.concat(this.sensors.stream().map(SensorRounds::rounds), Stream.of(own))
                .toList();
  }

  /** The threads, which the caller starts. A node without sensors publishes nothing. */
  List<Rounds> rounds() {
    return rounds;
  }

  List<SensorRounds> sensors() {
    return sensors;
  }

  /** Whether a storage fault is confirmed, by readings that no disturbance has followed. */
  boolean confirmsStorageFault() {
    return storageConfirmedAfter.filter(then -> then.equals(disturbances.get())).isPresent();
  }

  /** Starts a round that reads the settings and publishes. */
  void refresh() {
    outdated.set(true);
    own.wake();
  }

  @Override
  public Duration run() {
    boolean refreshes = outdated.getAndSet(false);
    if (refreshes) {
      readSettings();
    }
    if (!resumed) {
      node.cluster()
          .published(node.self(), ImpairmentJson.KEY)
          .flatMap(ImpairmentJson::parse)
          .ifPresent(this::resume);
    }
    boolean allHaveRun = sensors.stream().allMatch(SensorRounds::hasRun);
    Disturbances past = disturbances.get();
    SensorReading reading = read(past);
    long nowMs = node.monotonicMs().getAsLong();
    watch = watch.step(reading, settings.orElse(ImpairmentSettings.REPORT_ONLY), nowMs);
    ImpairmentReport report = watch.report(reading, nowMs);
    if (allHaveRun && reading.unknown().isEmpty()) {
      startingUntilMs = Long.MIN_VALUE;
    } else if (nowMs < startingUntilMs) {
      report = report.asStarting();
    }
    long againMs = report.impairments().isEmpty() ? SHOWN_AGAIN_MS : IMPAIRED_AGAIN_MS;
    if (refreshes || !report.undated().equals(shown) || nowMs - shownMs >= againMs) {
      shown =
          node.cluster().publish(ImpairmentJson.KEY, ImpairmentJson.text(report, nowMs))
              ? report.undated()
              : null;
      shownMs = nowMs;
      resumed |= shown != null;
      report.impairments().forEach(this::announce);
    }
    storageConfirmedAfter = Optional.of(past).filter(_ -> watch.confirms(ImpairmentKind.STORAGE));
    boolean healthy =
        reading.faults().isEmpty() && reading.unknown().isEmpty() && report.impairments().isEmpty();
    return healthy && allHaveRun && shown != null && !outdated.get()
        ? untilDeadline(nowMs)
        : PERIOD;
  }

  /** Until the report must be repeated, or a sensor may have stalled. */
  private Duration untilDeadline(long nowMs) {
    long dueMs = shownMs + SHOWN_AGAIN_MS;
    for (SensorRounds sensor : sensors) {
      dueMs = Math.min(dueMs, sensor.validUntilMs() + 1);
    }
    return Duration.ofMillis(Math.clamp(dueMs - nowMs, PERIOD.toMillis(), IDLE.toMillis()));
  }

  private void resume(ImpairmentReport previous) {
    resumed = true;
    List<Impairment> lasting =
        previous.impairments().stream().filter(Impairment::isActive).toList();
    watch = watch.resumed(lasting, node.monotonicMs().getAsLong());
    sensors.forEach(sensor -> sensor.inherit(lasting));
    lasting.stream()
        .filter(one -> one.stage() == Impairment.Stage.CONFIRMED)
        .forEach(one -> announced.add(one.facility()));
  }

  /** Never has a new uplink fault beside a storage that was verified before it. */
  private SensorReading read(Disturbances past) {
    while (true) {
      SensorReading reading =
          sensors.stream()
              .map(sensor -> sensor.latest(past))
              .reduce(notes.get(), SensorReading::and);
      List<Facility> before = lostUplinks;
      lostUplinks =
          reading.faults().keySet().stream()
              .filter(one -> one.kind() == ImpairmentKind.UPLINK)
              .toList();
      if (before.containsAll(lostUplinks)) {
        return reading;
      }
      sensors.forEach(SensorRounds::uplinkLost);
    }
  }

  private void readSettings() {
    try {
      ImpairmentSettings former = settings.orElse(ImpairmentSettings.REPORT_ONLY);
      settings = Optional.of(new ImpairmentFiles(node.files()).settings());
      sensors.forEach(sensor -> sensor.settingsReplaced(former));
    } catch (IOException | InvalidInput unreadable) {
      outdated.set(true);
    }
  }

  private void announce(Impairment one) {
    String line;
    if (one.stage() == Impairment.Stage.CONFIRMED && announced.add(one.facility())) {
      line = node.self() + " " + one.phrase();
    } else if (!one.isActive() && announced.remove(one.facility())) {
      line = "resolved: " + node.self() + " " + one.fault();
    } else {
      return;
    }
    LOG.warn("{}", line);
    node.cluster().log(line);
  }
}
