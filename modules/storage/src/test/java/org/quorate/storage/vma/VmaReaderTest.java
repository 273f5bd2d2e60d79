package org.quorate.storage.vma;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.quorate.testing.VmaSample.CLUSTER;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.quorate.model.InvalidInput;
import org.quorate.storage.DiskSize;
import org.quorate.testing.VmaSample;
import org.quorate.testing.VmaSample.Entry;
import org.quorate.testing.property.ForAll;
import org.quorate.testing.property.Property;

/** The reader returns exactly what an archive holds, or refuses it. */
class VmaReaderTest {
  private final VmaExtent extent = new VmaExtent(ByteBuffer.allocate(VmaExtent.MAX_DATA_BYTES));
  private final byte[] disk = VmaSample.content(2 * CLUSTER + 700, new Random(1));
  private final VmaSample small =
      new VmaSample().file("qemu-server.conf", "memory: 16\n").device(1, "drive-scsi0", disk);

  private static VmaReader open(byte[] archive) throws IOException {
    return new VmaReader("a.vma", Channels.newChannel(new ByteArrayInputStream(archive)));
  }

  /** The devices by name. They start as garbage, so that a range that is left out shows. */
  private Map<String, byte[]> read(byte[] archive) throws Exception {
    VmaReader reader = open(archive);
    Map<String, byte[]> devices = new HashMap<>();
    for (VmaDevice device : reader.header().devices()) {
      byte[] garbage = new byte[(int) device.bytes()];
      Arrays.fill(garbage, (byte) 0xee);
      devices.put(device.name(), garbage);
    }
    while (reader.next(extent)) {
      extent.writeTo(
          new VmaExtent.Sink() {
            @Override
            public void data(VmaDevice device, long offset, ByteBuffer bytes) {
              bytes.get(devices.get(device.name()), (int) offset, bytes.remaining());
            }

            @Override
            public void zeros(VmaDevice device, long offset, int length) {
              Arrays.fill(
                  devices.get(device.name()), (int) offset, (int) offset + length, (byte) 0);
            }
          });
    }
    return devices;
  }

  /** Reads without keeping anything, and returns the number of bytes that the sink got. */
  private long drain(byte[] archive) throws Exception {
    VmaReader reader = open(archive);
    long[] total = {0};
    while (reader.next(extent)) {
      extent.writeTo(
          new VmaExtent.Sink() {
            @Override
            public void data(VmaDevice device, long offset, ByteBuffer bytes) {
              zeros(device, offset, bytes.remaining());
            }

            @Override
            public void zeros(VmaDevice device, long offset, int length) {
              assertThat(offset).isBetween(0L, device.bytes() - length);
              total[0] += length;
            }
          });
    }
    return total[0];
  }

  private void assertRefused(byte[] archive, String why) {
    assertThatThrownBy(() -> drain(archive))
        .isInstanceOf(InvalidInput.class)
        .hasMessageStartingWith("backup 'a.vma' is damaged: ")
        .hasMessageContaining(why);
  }

  private byte[] archive(Entry... entries) {
    return VmaSample.joined(small.header(), List.of(small.extent(List.of(entries))));
  }

  private static Entry[] inOrder() {
    return new Entry[] {new Entry(1, 0), new Entry(1, 1), new Entry(1, 2)};
  }

  @Property(tries = 30, soakTries = 100)
  void devicesOfAnySizeAreReadInAnyOrder(@ForAll long seed) throws Exception {
    Random random = new Random(seed);
    VmaSample sample = new VmaSample();
    Map<String, byte[]> devices = new HashMap<>();
    for (int number : List.of(1, 2 + random.nextInt(200), 255)) {
      byte[] content =
          VmaSample.content(1 + random.nextInt(random.nextBoolean() ? 9000 : 30 * CLUSTER), random);
      devices.put("drive-" + number, content);
      sample.device(number, "drive-" + number, content);
    }
    Map<String, byte[]> found = read(sample.bytes(random));
    assertThat(found).containsOnlyKeys(devices.keySet());
    devices.forEach(
        (name, content) -> assertThat(Arrays.mismatch(found.get(name), content)).isEqualTo(-1));
  }

  @Test
  void aFullExtentIsOneWrite() throws Exception {
    byte[] full = new byte[59 * CLUSTER];
    Arrays.fill(full, (byte) 1);
    VmaSample sample = new VmaSample().device(1, "drive-scsi0", full);
    List<Entry> entries = new ArrayList<>();
    for (int cluster = 0; cluster < 59; cluster++) {
      entries.add(new Entry(1, cluster));
    }
    assertThat(
            open(VmaSample.joined(sample.header(), List.of(sample.extent(entries)))).next(extent))
        .isTrue();
    List<Integer> writes = new ArrayList<>();
    extent.writeTo(
        new VmaExtent.Sink() {
          @Override
          public void data(VmaDevice device, long offset, ByteBuffer bytes) {
            writes.add(bytes.remaining());
          }

          @Override
          public void zeros(VmaDevice device, long offset, int length) {
            writes.add(-length);
          }
        });
    assertThat(writes).containsExactly(full.length);
  }

  @Test
  void anArchiveThatIsCutAnywhereIsRefused() {
    List<byte[]> extents = Arrays.stream(inOrder()).map(one -> small.extent(List.of(one))).toList();
    byte[] whole = VmaSample.joined(small.header(), extents);
    for (int length = 0; length < whole.length; length += 256) { // includes each extent's start
      assertRefused(Arrays.copyOf(whole, length), "truncated");
    }
    assertRefused(Arrays.copyOf(whole, whole.length - 1), "truncated");
    assertRefused(
        VmaSample.joined(small.header(), extents.subList(0, 2)),
        "only 2 of the 3 clusters of 'drive-scsi0'");
  }

  @Test
  void aChangeOfAnyByteOfAHeaderIsRefused() {
    byte[] whole = archive(inOrder());
    for (int at = 0; at < small.header().length + 512; at += at > 64 && at < 12_200 ? 61 : 1) {
      whole[at] ^= 1;
      assertRefused(whole, "");
      whole[at] ^= 1;
    }
  }

  @Test
  void clustersMustBeKnownAndComeOnce() {
    assertRefused(
        archive(new Entry(1, 0), new Entry(1, 1), new Entry(1, 1)),
        "cluster 1 of 'drive-scsi0' twice");
    assertRefused(
        archive(new Entry(1, 0), new Entry(1, 1), new Entry(1, 2), new Entry(1, 0)), "twice");
    assertRefused(archive(new Entry(1, 3)), "beyond the device's size");
    assertRefused(archive(new Entry(1, -1)), "cluster 4294967295");
    assertRefused(archive(new Entry(2, 0)), "unknown device 2");
  }

  @Test
  void nothingButItsOwnExtentsMayFollow() {
    byte[] whole = archive(inOrder());
    assertRefused(Arrays.copyOf(whole, whole.length + 512), "has no valid header");
    byte[] foreign = small.extent(List.of());
    foreign[8]++;
    assertRefused(
        VmaSample.joined(whole, List.of(VmaSample.sealed(foreign, 24))), "another archive");
    assertRefused(
        VmaSample.joined(whole, Collections.nCopies(1025, small.extent(List.of()))),
        "limit of 1024 empty extents");
  }

  @Test
  void whatAHeaderClaimsIsLimited() {
    assertRefused(new VmaSample().claim(1, "a", DiskSize.MAX_BYTES + 1).header(), "128 TiB");
    assertRefused(new VmaSample().claim(1, "a", -1).header(), "128 TiB");
    assertRefused(new VmaSample().claim(1, "a", 1).claim(2, "a", 1).header(), "'a' twice");
    assertRefused(ByteBuffer.wrap(small.header()).putInt(56, 1 << 30).array(), "invalid length");
    VmaSample huge = new VmaSample();
    for (int number = 1; number < 256; number++) {
      huge.claim(number, "d" + number, DiskSize.MAX_BYTES);
    }
    assertRefused(huge.header(), "only 0 of the 2147483648 clusters");
    List<byte[]> scattered = new ArrayList<>();
    for (int region = 0; region <= SeenClusters.MAX_OPEN_REGIONS; region++) {
      scattered.add(huge.extent(List.of(new Entry(1, region << 15))));
    }
    assertRefused(VmaSample.joined(huge.header(), scattered), "scattered");
  }

  @Test
  void offsetsBeyondFourGibibytesAreKept() throws Exception {
    long bytes = (5L << 30) + 512;
    VmaDevice device = new VmaDevice(1, "drive-scsi0", bytes);
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    VmaWriter writer =
        new VmaWriter(
            new VmaHeader(new UUID(1, 2), 3, new LinkedHashMap<>(), List.of(device)), out);
    for (long cluster = 0; cluster < device.clusters(); cluster++) {
      writer.zeroCluster(device, cluster);
    }
    writer.finish();
    assertThat(drain(out.toByteArray())).isEqualTo(bytes);
  }

  /** The checksums are renewed after the damage, so that it reaches the code behind them. */
  @Property
  void anyFieldsAreReadOrRefused(@ForAll long seed) throws Exception {
    Random random = new Random(seed);
    byte[] header = small.header();
    byte[] whole = small.extent(List.of(inOrder()));
    byte[] fields = Arrays.copyOf(whole, 512);
    int[][] used = {{0, 60}, {2044, 8}, {3068, 8}, {4096, 96}, {12_288, 50}};
    for (int count = 1 + random.nextInt(3); count > 0; count--) {
      byte value = (byte) (random.nextBoolean() ? random.nextInt(256) : random.nextInt(4) - 1);
      if (random.nextBoolean()) {
        int[] range = used[random.nextInt(used.length)];
        header[range[0] + random.nextInt(range[1])] = value;
      } else {
        fields[random.nextInt(80)] = value;
      }
    }
    System.arraycopy(VmaSample.sealed(fields, 24), 0, whole, 0, 512);
    byte[] archive = VmaSample.joined(VmaSample.sealed(header, 32), List.of(whole));
    try {
      assertThat(drain(archive))
          .isEqualTo(open(archive).header().devices().stream().mapToLong(VmaDevice::bytes).sum());
    } catch (InvalidInput refused) {
      assertThat(refused).hasMessageContaining("is damaged");
    }
  }

  @Test
  void theWriterProducesTheBytesThatTheFormatDescribes() throws Exception {
    ByteBuffer id = ByteBuffer.wrap(small.header(), 8, 16);
    var files =
        new LinkedHashMap<>(
            Map.of("qemu-server.conf", "memory: 16\n".getBytes(StandardCharsets.UTF_8)));
    VmaDevice device = new VmaDevice(1, "drive-scsi0", disk.length);
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    VmaWriter writer =
        new VmaWriter(
            new VmaHeader(
                new UUID(id.getLong(), id.getLong()), 1_600_000_000, files, List.of(device)),
            out);
    for (int cluster = 0; cluster < 3; cluster++) {
      assertThatThrownBy(writer::finish).hasMessageContaining("would lack clusters");
      writer.cluster(
          device, cluster, Arrays.copyOfRange(disk, cluster * CLUSTER, (cluster + 1) * CLUSTER));
    }
    assertThatThrownBy(() -> writer.zeroCluster(device, 1)).hasMessageContaining("twice");
    writer.finish();
    // Like Proxmox VE, it states the bytes of the blob buffer that are in use.
    byte[] header = ByteBuffer.wrap(small.header()).putInt(52, 1 + 19 + 13 + 14).array();
    assertThat(out.toByteArray())
        .isEqualTo(
            VmaSample.joined(
                VmaSample.sealed(header, 32), List.of(small.extent(List.of(inOrder())))));
    assertThat(read(out.toByteArray()).get("drive-scsi0")).isEqualTo(disk);
  }
}
