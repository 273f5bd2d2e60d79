package org.quorate.metrics.store;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.quorate.linux.pressure.Pressure;
import org.quorate.metrics.rrd.MetricKind;
import org.quorate.metrics.rrd.RrdRow;
import org.quorate.metrics.rrd.Timeframe;
import org.quorate.model.GuestType;
import org.quorate.model.NodeName;
import org.quorate.model.Refused;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.model.io.ErrorText;
import org.quorate.operations.schedule.Scheduler;
import org.quorate.tree.identity.GuestIdentities;
import org.quorate.tree.identity.GuestStamps;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The metric history of this node, its guests and its storages. */
public final class MetricStore implements AutoCloseable {
  /**
   * A crash loses at most this much; writing hundreds of guests every minute would wear out a disk.
   */
  private static final Duration PERIOD = Duration.ofMinutes(5);

  /** How long the history of an object without new samples is kept. */
  private static final Duration KEPT_SILENT = Duration.ofDays(366);

  /** A deleted guest may be restored. */
  private static final Duration KEPT_GONE = Duration.ofDays(7);

  /** For containers too: a guest's series is found by its ID alone. */
  private static final String GUEST = "qemu-";

  private static final String STORAGE = "storage-";
  private static final Logger LOG = LoggerFactory.getLogger(MetricStore.class);

  /** The guests of the whole cluster. */
  public interface ExistingGuests {
    /**
     * Lists the guests.
     *
     * @throws IOException when they cannot be determined
     */
    Set<VmId> guests() throws IOException;
  }

  private final Path directory;
  private final ExistingGuests living;
  private final InstantSource clock;
  private final Map<String, Series> all = new ConcurrentHashMap<>();

  /** The type of each guest at its last sample, by the name of its series; removed with that. */
  private final Map<String, GuestType> types = new ConcurrentHashMap<>();

  /** Whose the series of the guests are; empty if nothing tells that. */
  private final Optional<GuestStamps> stamps;

  private MetricStore(
      Path directory, ExistingGuests living, InstantSource clock, Optional<GuestStamps> stamps) {
    this.stamps = stamps;
    this.directory = directory;
    this.living = living;
    this.clock = clock;
  }

  /**
   * Opens the history in a directory, which need not exist.
   *
   * @param directory /var/lib/quorate/rrd
   */
  public static MetricStore open(Path directory, ExistingGuests living, InstantSource clock) {
    return new MetricStore(directory, living, clock, Optional.empty());
  }

  /** As {@link #open(Path, ExistingGuests, InstantSource)}; no guest gets a former one's rows. */
  public static MetricStore open(
      Path directory, ExistingGuests living, InstantSource clock, GuestIdentities identities) {
    Path stamps = directory.resolveSibling(directory.getFileName() + "-guests");
    return new MetricStore(
        directory, living, clock, Optional.of(new GuestStamps(stamps, identities)));
  }

  /**
   * Periodically writes the samples to disk and removes old files; {@link #close} writes the rest.
   *
   * @param clockAgrees whether this node's clock may decide that a file is old
   */
  public void schedule(Scheduler scheduler, BooleanSupplier clockAgrees) {
    scheduler.after(
        "metric-store",
        PERIOD,
        PERIOD,
        () -> {
          attributeSampled();
          all.values().forEach(series -> write(series::write));
          if (clockAgrees.getAsBoolean()) {
            clean();
          }
        });
  }

  /** Records a sample of the node, with the metric names of {@link MetricKind#NODE}. */
  public void node(Map<String, ?> sample) {
    of(MetricKind.NODE, "node").add(clock.millis(), sample);
  }

  /** Records a sample of a running guest. */
  public void guest(GuestType type, VmId vmid, Map<String, ?> sample) {
    types.put(guestFile(vmid), type);
    of(MetricKind.GUEST, guestFile(vmid)).add(clock.millis(), sample);
  }

  /** Records a sample of an available storage. */
  public void storage(StorageId storage, Map<String, ?> sample) {
    of(MetricKind.STORAGE, storageFile(storage)).add(clock.millis(), sample);
  }

  /** The node's rows for {@code rrddata}. */
  public List<MetricRow> ofNode(Timeframe frame, boolean peaks) throws IOException {
    List<MetricRow> rows = rows(MetricKind.NODE, "node", frame, peaks);
    rows.forEach(row -> Pressure.addAliases(row.values()));
    return rows;
  }

  public List<MetricRow> ofGuest(VmId vmid, Timeframe frame, boolean peaks) throws IOException {
    attribute(vmid);
    return rows(MetricKind.GUEST, guestFile(vmid), frame, peaks);
  }

  private void attributeSampled() {
    for (String name : types.keySet()) {
      write(() -> attribute(VmId.parse(name.substring(GUEST.length()))));
    }
  }

  /**
   * Gives a VMID's series to its guest, after setting aside that of a former guest. The samples
   * since the last write may be of either, and are dropped.
   */
  private synchronized void attribute(VmId vmid) throws IOException {
    String name = guestFile(vmid);
    Path file = directory.resolve(name);
    if (stamps.isEmpty() || (!all.containsKey(name) && !Files.exists(file))) {
      return;
    }
    Optional<GuestStamps.Stamp> stamp = stamps.get().read(vmid);
    if (stamp.filter(GuestStamps.Stamp::present).isPresent()
        || stamps.get().identities().owners(vmid).present().isEmpty()) {
      return;
    }
    if (stamp.isPresent()) {
      all.remove(name);
      if (Files.exists(file)) {
        Files.move(file, directory.resolve(name + ".former"), StandardCopyOption.REPLACE_EXISTING);
      }
    }
    write(() -> stamps.get().write(vmid, ""));
  }

  public List<MetricRow> ofStorage(StorageId storage, Timeframe frame, boolean peaks)
      throws IOException {
    return rows(MetricKind.STORAGE, storageFile(storage), frame, peaks);
  }

  /** The last hour of every object sampled here, by its ID in {@code /cluster/resources}. */
  public Map<String, List<MetricRow>> lastHour(NodeName node) throws IOException {
    Map<String, List<MetricRow>> hours = new TreeMap<>();
    for (String name : all.keySet()) {
      if (name.startsWith(GUEST)) {
        hours.put(
            types.getOrDefault(name, GuestType.VM).apiName() + "/" + name.substring(GUEST.length()),
            rows(MetricKind.GUEST, name, Timeframe.HOUR, false));
      } else if (name.startsWith(STORAGE)) {
        hours.put(
            "storage/" + node + "/" + name.substring(STORAGE.length()),
            rows(MetricKind.STORAGE, name, Timeframe.HOUR, false));
      } else {
        hours.put("node/" + node, rows(MetricKind.NODE, name, Timeframe.HOUR, false));
      }
    }
    return hours;
  }

  private static String guestFile(VmId vmid) {
    return GUEST + vmid;
  }

  private static String storageFile(StorageId storage) {
    return STORAGE + storage;
  }

  private Series of(MetricKind kind, String name) {
    return all.computeIfAbsent(name, one -> new Series(directory.resolve(one), kind));
  }

  /** One row for each step of the time frame; unknown values have no key. */
  private List<MetricRow> rows(MetricKind kind, String name, Timeframe frame, boolean peaks)
      throws IOException {
    Series kept = all.getOrDefault(name, new Series(directory.resolve(name), kind));
    write(kept::write);
    int step = frame.archive().seconds();
    long last = frame.archive().start(clock.instant().getEpochSecond());
    long first = last - (frame.rows() - 1L) * step;
    Map<Long, RrdRow> known = kept.rows(frame, first);
    List<MetricRow> rows = new ArrayList<>();
    for (long time = first; time <= last; time += step) {
      Map<String, Number> row = new LinkedHashMap<>();

      RrdRow metrics = known.get(time);
      for (int i = 0; metrics != null && i < kind.metrics().size(); i++) {
        float value = peaks ? metrics.peak(i) : metrics.mean(i);
        if (Float.isFinite(value)) {
          row.put(kind.metrics().get(i), number(value));
        }
      }
      rows.add(new MetricRow(time, row));
    }
    return rows;
  }

  /** Byte values are reported as integers. */
  private static Number number(float value) {
    boolean whole = value == Math.rint(value) || Math.abs(value) >= 1 << 20;
    return whole ? (Number) (long) value : (Number) value;
  }

  private void clean() {
    try {
      removeOld();
    } catch (IOException later) {
      LOG.debug("cannot remove old metrics: {}", ErrorText.describe(later));
    }
  }

  /** Removes the files of deleted guests, and of storages without samples for a year. */
  void removeOld() throws IOException {
    Set<String> guests =
        living.guests().stream().map(MetricStore::guestFile).collect(Collectors.toSet());
    try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
      for (Path file : files) {
        String name = String.valueOf(file.getFileName());
        Duration silent =
            Duration.between(Files.getLastModifiedTime(file).toInstant(), clock.instant());
        boolean gone = name.startsWith(GUEST) && !guests.contains(name);
        if (!guests.contains(name) && silent.compareTo(gone ? KEPT_GONE : KEPT_SILENT) > 0) {
          all.remove(name);
          types.remove(name);
          Files.deleteIfExists(file);
        }
      }
    }
  }

  /** Writes one object's rows. */
  private interface Writing {
    void run() throws IOException;
  }

  private void write(Writing one) {
    try {
      Files.createDirectories(directory);
      one.run();
    } catch (IOException | Refused full) {
      LOG.info("cannot write metrics, will retry: {}", ErrorText.describe(full));
    }
  }

  @Override
  public void close() {

    all.values().forEach(kept -> write(kept::end));
  }
}
