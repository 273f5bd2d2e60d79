package org.quorate.ha.sensor;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.quorate.ha.impairment.Facility;
import org.quorate.ha.impairment.ImpairmentKind;
import org.quorate.ha.impairment.ImpairmentSettings;
import org.quorate.ha.impairment.SensorNote;
import org.quorate.ha.impairment.SensorReading;
import org.quorate.ha.impairment.SensorTexts;
import org.quorate.ha.impairment.UplinkProbe;
import org.quorate.model.io.ErrorText;

/** Reports the bridges on which the configured addresses have all stopped answering. */
final class UplinkProbeSensor implements Sensor {
  private static final String FILE = "ha-uplink-probes";

  private final NeighborQuery query;
  private final SeenWorking answered;
  private final SeenWorking onDisk;
  private final Executor diskWriter;

  /** Set by the first reading with probes. */
  private boolean started;

  /** The uplinks whose last conclusive reading was a fault; replaced by each reading. */
  private Set<Facility> failing = Set.of();

  UplinkProbeSensor(Path root, Path run, Executor diskWriter) {
    this.diskWriter = diskWriter;
    query = new NeighborQuery(root);
    answered = new SeenWorking(run.resolve(FILE));
    onDisk = new SeenWorking(root.resolve("var/lib/quorate", FILE));
  }

  @Override
  public String name() {
    return SensorTexts.UPLINK_PROBES.text();
  }

  @Override
  public Duration period() {
    return Duration.ofSeconds(3);
  }

  @Override
  public Duration timeout() {
    return Duration.ofSeconds(15);
  }

  @Override
  public boolean measures(Facility facility) {
    return facility.kind() == ImpairmentKind.UPLINK;
  }

  @Override
  public boolean isEnabled(ImpairmentSettings settings) {
    return !settings.probes().isEmpty();
  }

  @Override
  public void resume(Set<Facility> faults) {
    failing = faults;
  }

  @Override
  public SensorReading read(ImpairmentSettings settings) throws InterruptedException {
    List<UplinkProbe> probes = settings.probes().stream().distinct().toList();
    if (probes.isEmpty()) {
      failing = Set.of();
      return SensorReading.NOTHING; // keeps the file: the settings may not have been read yet
    }
    Set<String> known = new HashSet<>(started || answered.exists() ? answered.get() : onDisk.get());
    known.retainAll(probes.stream().map(UplinkProbe::text).toList());
    Map<Facility, String> faults = new HashMap<>();
    Set<Facility> working = new HashSet<>();
    Set<Facility> unknown = new HashSet<>();
    List<SensorNote> notes = new ArrayList<>();
    Iterator<Future<Boolean>> answers = ask(probes).iterator();
    for (UplinkProbe probe : probes) {
      Facility uplink = Facility.uplink(probe.bridge());
      try {
        if (answers.next().get()) {
          known.add(probe.text());
          working.add(uplink);
        } else if (known.contains(probe.text())) {
          faults.compute(
              uplink,
              (_, text) ->
                  (text == null ? SensorTexts.NO_ANSWER.text("") : text + ", ") + probe.address());
        } else {
          notes.add(
              SensorNote.unmonitored(withoutEffect(probe, SensorTexts.NEVER_ANSWERED.text())));
        }
      } catch (ExecutionException failed) {
        notes.add(
            SensorNote.unmonitored(
                withoutEffect(
                    probe,
                    String.valueOf(
                        ErrorText.describe(
                            Objects.requireNonNullElse(failed.getCause(), failed))))));
        if (known.contains(probe.text())) {
          unknown.add(uplink);
        }
      }
    }
    if (!started || !known.equals(answered.get())) {
      diskWriter.execute(() -> onDisk.set(known));
    }
    answered.set(known);
    started = true;
    faults.keySet().removeIf(uplink -> working.contains(uplink) || unknown.contains(uplink));
    // A probe that cannot run keeps its own fault open, but does not overrule the carrier.
    unknown.removeIf(uplink -> working.contains(uplink) || !failing.contains(uplink));
    failing = new HashSet<>(faults.keySet());
    failing.addAll(unknown);
    return new SensorReading(faults, working, unknown, false, notes);
  }

  private List<Future<Boolean>> ask(List<UplinkProbe> probes) throws InterruptedException {
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      return threads.invokeAll(
          probes.stream().<Callable<Boolean>>map(probe -> () -> query.answers(probe)).toList());
    }
  }

  private static String withoutEffect(UplinkProbe probe, String why) {
    return SensorTexts.PROBE_WITHOUT_EFFECT.text(probe.text(), why);
  }
}
