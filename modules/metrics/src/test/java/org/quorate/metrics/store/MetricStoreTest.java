package org.quorate.metrics.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.zip.CRC32;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.metrics.rrd.Archive;
import org.quorate.metrics.rrd.MetricKind;
import org.quorate.metrics.rrd.Timeframe;
import org.quorate.model.GuestType;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.model.json.JsonData;
import org.quorate.testing.Seeds;
import org.quorate.tree.identity.GuestIdentities;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.json.JsonMapper;

/** Samples are stored and returned as chart rows, across restarts and damaged files. */
class MetricStoreTest {
  private static final StorageId LOCAL = new StorageId("local");

  /** Midnight on a Thursday: all archives start a row. */
  private static final long START = 604_800L * 3000;

  @TempDir private Path directory;
  private final AtomicLong now = new AtomicLong(START);
  private final InstantSource clock = () -> Instant.ofEpochSecond(now.get());

  private MetricStore open() {
    return MetricStore.open(directory.resolve("rrd"), Set::of, clock);
  }

  /** A sample every 30 s. */
  private void fill(MetricStore history, long seconds, long used) {
    for (long end = now.get() + seconds; now.get() < end; now.addAndGet(30)) {
      history.storage(LOCAL, Map.of("total", 1000, "used", used));
    }
  }

  private static Map<String, Object> last(List<MetricRow> rows, int before) {
    return JsonMapper.shared()
        .convertValue(JsonData.of(rows.get(rows.size() - 1 - before)), new TypeReference<>() {});
  }

  @Test
  void anHourHasARowForEachMinuteAndUnknownOnesHaveOnlyTheirTime() throws IOException {
    try (MetricStore history = open()) {
      fill(history, 180, 250);
      var rows = history.ofStorage(LOCAL, Timeframe.HOUR, false);
      assertThat(rows).hasSize(60);
      assertThat(last(rows, 59)).isEqualTo(Map.of("time", START + 180 - 59 * 60));
      assertThat(last(rows, 1))
          .isEqualTo(Map.of("time", START + 120, "total", 1000L, "used", 250L));
      assertThat(last(rows, 0)).isEqualTo(Map.of("time", START + 180));
      assertThat(history.ofGuest(new VmId(100), Timeframe.DAY, true))
          .hasSize(1440)
          .allMatch(row -> row.values().isEmpty());
    }
  }

  @Test
  void longerArchivesHaveTheMeanAndThePeakAcrossARestart() throws IOException {
    try (MetricStore history = open()) {
      fill(history, 900, 100);
    }
    try (MetricStore history = open()) {
      fill(history, 900, 300);
      now.addAndGet(60);
      fill(history, 60, 0);
      assertThat(last(history.ofStorage(LOCAL, Timeframe.WEEK, false), 1))
          .containsEntry("used", 200L);
      assertThat(last(history.ofStorage(LOCAL, Timeframe.MONTH, true), 1))
          .containsEntry("used", 300L);
      assertThat(last(history.ofStorage(LOCAL, Timeframe.YEAR, true), 0))
          .containsEntry("used", 300L);
      assertThat(last(history.ofStorage(LOCAL, Timeframe.DECADE, true), 0))
          .containsEntry("used", 300L);
    }
  }

  @Test
  void aFileNeverGrowsPastItsSize() throws IOException {
    try (MetricStore history = open()) {
      for (int day = 0; day < 40; day++) {
        fill(history, 3600, day);
        now.addAndGet(23 * 3600);
      }
    }
    int rows = 0;
    for (Archive archive : Archive.values()) {
      rows += archive.rows();
    }
    assertThat(Files.size(directory.resolve("rrd/storage-local")))
        .isLessThanOrEqualTo(1024L + rows * 24L);
  }

  @Test
  void aDamagedRowIsUnknownAndADamagedFileIsPutAside() throws IOException {
    Path file = directory.resolve("rrd/storage-local");
    try (MetricStore history = open()) {
      fill(history, 300, 7);
    }
    byte[] bytes = Files.readAllBytes(file);
    int minute = Archive.MINUTES.slot(START + 60);
    bytes[1024 + minute * 24 + 20] ^= 1;
    Files.write(file, bytes);
    try (MetricStore history = open()) {
      assertThat(history.ofStorage(LOCAL, Timeframe.HOUR, false))
          .filteredOn(row -> row.values().containsKey("used"))
          .extracting(MetricRow::time)
          .containsExactly(START, START + 120, START + 180, START + 240);
    }
    Files.writeString(file, "not a history");
    try (MetricStore history = open()) {
      fill(history, 120, 8);
      assertThat(last(history.ofStorage(LOCAL, Timeframe.HOUR, false), 1))
          .containsEntry("used", 8L);
    }
    assertThat(directory.resolve("rrd/storage-local.unreadable")).hasContent("not a history");
  }

  /** Gives VMID 100 to a new guest. */
  private GuestIdentities nextGuest() throws IOException {
    Path pve = directory.resolve("pve");
    Path guests = Files.createDirectories(pve.resolve("nodes/a/qemu-server"));
    Files.writeString(guests.resolve("100.conf"), "smbios1: uuid=" + UUID.randomUUID() + "\n");
    return new GuestIdentities(pve);
  }

  @Test
  void aGuestDoesNotGetTheRowsOfAFormerOne() throws IOException {
    VmId vmid = new VmId(100);
    GuestIdentities identities = nextGuest();
    try (MetricStore history =
        MetricStore.open(directory.resolve("rrd"), Set::of, clock, identities)) {
      for (int cpu : List.of(1, 2, 3)) {
        now.addAndGet(60);
        history.guest(GuestType.VM, vmid, Map.of("cpu", cpu));
      }
      assertThat(loads(history, vmid)).containsExactly(1L, 2L, 3L);
      nextGuest();
      assertThat(loads(history, vmid)).isEmpty();
      history.guest(GuestType.VM, vmid, Map.of("cpu", 4));
      assertThat(loads(history, vmid)).containsExactly(4L);
    }
  }

  private static List<Number> loads(MetricStore history, VmId vmid) throws IOException {
    return history.ofGuest(vmid, Timeframe.HOUR, false).stream()
        .flatMap(row -> row.values().values().stream())
        .toList();
  }

  @Test
  void onlyTheFilesOfGoneGuestsAreRemovedWhateverTheClockSays() throws IOException {
    now.set(Instant.now().getEpochSecond());
    Path files = directory.resolve("rrd");
    MetricStore.ExistingGuests living = () -> Set.of(new VmId(101));
    try (MetricStore history = MetricStore.open(files, living, clock)) {
      List.of(100, 101).forEach(id -> history.guest(GuestType.VM, new VmId(id), Map.of("cpu", 1)));
    }
    try (MetricStore history = MetricStore.open(files, living, clock)) {
      history.removeOld();
      assertThat(files.resolve("qemu-100")).exists();
      now.addAndGet(8 * 86_400);
      history.removeOld();
      assertThat(files.resolve("qemu-100")).doesNotExist();
      assertThat(files.resolve("qemu-101")).exists();
      now.addAndGet(366 * 86_400);
      history.removeOld();
      assertThat(files.resolve("qemu-101")).exists();
    }
  }

  /**
   * Partly written or overwritten files yield a result or one error message, and no unexpected
   * exception.
   */
  @Test
  void anyBytesAreRead() throws IOException {
    Path file = directory.resolve("storage-local");
    try (RingFile made = RingFile.make(file, MetricKind.STORAGE)) {
      made.add(List.of());
    }
    byte[] header = Files.readAllBytes(file);
    Random random = new Random(Seeds.ofRun());
    for (int i = 0; i < 40; i++) {
      byte[] bytes = new byte[random.nextInt(60_000)];
      random.nextBytes(bytes);
      System.arraycopy(header, 0, bytes, 0, Math.min(bytes.length, header.length));
      if (random.nextInt(4) == 0 && bytes.length > 0) {
        bytes[random.nextInt(Math.min(bytes.length, 40))]++;
      }
      Files.write(file, bytes);
      for (Archive archive : Archive.values()) {
        try (RingFile ring = RingFile.open(file, MetricKind.STORAGE)) {
          assertThat(ring.rows(archive, START, archive.rows()))
              .as(Seeds.replay(getClass()))
              .isEmpty();
        } catch (RingFile.Unreadable refused) {
          assertThat(refused)
              .as(Seeds.replay(getClass()))
              .hasMessageContaining("not a metrics file that this version can read");
        }
      }
    }
  }

  @Test
  void aFileWithoutPressureValuesKeepsItsRowsWhenItGetsThem() throws IOException {
    List<String> released = MetricKind.NODE.metrics().subList(0, 12);
    ByteBuffer row = ByteBuffer.allocate(8 + 8 * released.size()).putInt((int) START).putInt(0);
    for (int i = 0; row.hasRemaining(); i++) {
      row.putFloat(i + 1);
    }
    CRC32 crc = new CRC32();
    crc.update(row.array(), 0, 4);
    crc.update(row.array(), 8, row.capacity() - 8);
    row.putInt(4, (int) crc.getValue());
    int position = 1024 + Archive.MINUTES.slot(START) * row.capacity();
    ByteBuffer old = ByteBuffer.allocate(position + row.capacity()).put(position, row.array());
    old.put(
        ("quorate-rrd 1\n" + String.join(" ", released) + "\n")
            .getBytes(StandardCharsets.US_ASCII));
    Files.write(Files.createDirectories(directory.resolve("rrd")).resolve("node"), old.array());

    now.addAndGet(60);
    Map<String, Object> before;
    try (MetricStore history = open()) {
      before = last(history.ofNode(Timeframe.HOUR, true), 1);
      history.node(Map.of("cpu", 1, "pressureiosome", 7));
    }

    assertThat(before).hasSize(13).containsEntry("cpu", 13L).containsEntry("netout", 24L);
    try (MetricStore history = open()) {
      var rows = history.ofNode(Timeframe.HOUR, true);
      assertThat(last(rows, 1)).isEqualTo(before);
      assertThat(last(rows, 0))
          .isEqualTo(
              Map.of("time", START + 60, "cpu", 1L, "pressureiosome", 7L, "pressuredisksome", 7L));
    }
    assertThat(directory.resolve("rrd/node.unreadable")).doesNotExist();
  }
}
