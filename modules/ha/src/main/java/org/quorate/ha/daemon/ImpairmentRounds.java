package org.quorate.ha.daemon;

import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.quorate.ha.files.ImpairmentFiles;
import org.quorate.ha.files.ImpairmentJson;
import org.quorate.ha.impairment.Facility;
import org.quorate.ha.impairment.Impairment;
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
  private static final Duration PERIOD = Duration.ofSeconds(1);

  /** Status values are lost when the cluster file system daemon restarts. */
  private static final long SHOWN_AGAIN_MS = 30_000;

  /** The same while the report contains durations. */
  private static final long IMPAIRED_AGAIN_MS = 5_000;

  private final Node node;
  private final List<SensorRounds> sensors;
  private final List<Rounds> rounds;
  private final Supplier<SensorReading> notes;

  /** As last read; kept while the file cannot be read. */
  private volatile ImpairmentSettings settings = ImpairmentSettings.REPORT_ONLY;

  /** Set when the settings or the membership may have changed; cleared by the next round. */
  private final AtomicBoolean outdated = new AtomicBoolean(true);

  /** Replaced by each round. */
  private ImpairmentWatch watch = ImpairmentWatch.INITIAL;

  /** The last published report without its durations; null = nothing yet. */
  private @Nullable ImpairmentReport shown;

  /** When {@link #shown} was published. */
  private long shownMs;

  /** The impairments that the cluster log has announced; removed when their fault ends. */
  private final Set<Facility> announced = new HashSet<>();

  ImpairmentRounds(Node node, List<Sensor> sensors, Supplier<SensorReading> notes) {
    this.node = node;
    this.notes = notes;
    this.sensors =
        sensors.stream()
            .map(sensor -> new SensorRounds(sensor, () -> settings, node.monotonicMs()))
            .toList();
    this.rounds =
        sensors.isEmpty()
            ? List.of()
            : Stream.concat(
                    this.sensors.stream().map(SensorRounds::rounds),
                    Stream.of(new Rounds("impairments", PERIOD, this)))
                .toList();
  }

  /** The threads, which the caller starts. A node without sensors publishes nothing. */
  List<Rounds> rounds() {
    return rounds;
  }

  /** Makes the next round read the settings and publish. */
  void refresh() {
    outdated.set(true);
  }

  @Override
  public Duration run() {
    boolean refreshes = outdated.getAndSet(false);
    if (refreshes) {
      readSettings();
    }
    SensorReading reading =
        sensors.stream().map(SensorRounds::latest).reduce(notes.get(), SensorReading::and);
    long nowMs = node.monotonicMs().getAsLong();
    watch = watch.step(reading, settings, nowMs);
    ImpairmentReport report = watch.report(reading, nowMs);
    long againMs = report.impairments().isEmpty() ? SHOWN_AGAIN_MS : IMPAIRED_AGAIN_MS;
    if (refreshes || !report.undated().equals(shown) || nowMs - shownMs >= againMs) {
      shown =
          node.cluster().publish(ImpairmentJson.KEY, ImpairmentJson.text(report))
              ? report.undated()
              : null;
      shownMs = nowMs;
      report.impairments().forEach(this::announce);
    }
    return PERIOD;
  }

  private void readSettings() {
    try {
      settings = new ImpairmentFiles(node.files()).settings();
    } catch (IOException | InvalidInput unreadable) {
      refresh();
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
