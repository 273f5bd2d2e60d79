package org.quorate.validation.probe;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.quorate.linux.process.Program;
import org.quorate.model.Quoted;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.storage.DiskFormat;
import org.quorate.storage.DiskSize;
import org.quorate.storage.Volume;
import org.quorate.storage.VolumeId;
import org.quorate.storage.image.Image;
import org.quorate.storage.node.Storages;

/**
 * Reads and writes a run's volumes with QEMU's tools, past the host's cache as a guest does.
 *
 * @param scratch a directory in memory
 */
record TestDisks(Storages storages, Path scratch) {
  private static final Duration LIMIT = Duration.ofSeconds(20);

  /** Each node writes a region of its own. */
  private static final int REGION_BYTES = 64 << 10;

  private static final int WRITES = 8;

  /** The machine-readable report of qemu-io: bytes, requests, time, bytes and requests a second. */
  private static final Pattern RATE = Pattern.compile("(?m)^[0-9]+,1,[^,]+,[^,]+,([0-9.]+)$");

  VolumeId allocate(VmId run, StorageId storage) throws IOException, InterruptedException {
    VolumeId volume =
        storages.allocate(storage, run, DiskFormat.RAW, new DiskSize(TestRecords.DISK_BYTES)).id();
    var unused = io(volume, List.of("write -z 0 " + TestRecords.DISK_BYTES, "flush"));
    return volume;
  }

  /** Allocates the disk of the test VM. */
  VolumeId install(VmId run, StorageId storage) throws IOException, InterruptedException {
    VolumeId volume = allocate(run, storage);
    Path sector = Files.createDirectories(scratch).resolve(run + ".bin");
    try (InputStream program =
        Objects.requireNonNull(TestDisks.class.getResourceAsStream("records.bin"))) {
      Files.copy(program, sector, StandardCopyOption.REPLACE_EXISTING);
      var unused = io(volume, List.of("write -s " + sector + " 0 512", "flush"));
    } finally {
      Files.deleteIfExists(sector);
    }
    return volume;
  }

  /** Fills the region with flushed writes, and returns the median time of one in microseconds. */
  long write(VolumeId volume, int region) throws IOException, InterruptedException {
    int bytes = REGION_BYTES / WRITES;
    String output =
        io(
            volume,
            IntStream.range(0, WRITES)
                .mapToObj(part ->
                    "write -C -f -P %d %d %d"
                        .formatted(region + 1, region * REGION_BYTES + part * bytes, bytes))
                .toList());
    List<Long> micros =
        RATE.matcher(output)
            .results()
            .map(rate -> Math.round(1e6 / Math.max(0.001, Double.parseDouble(rate.group(1)))))
            .sorted()
            .toList();
    if (micros.size() != WRITES) {
      throw new IOException("qemu-io did not report its writes: " + Quoted.of(output));
    }
    return micros.get(WRITES / 2);
  }

  /** Those of the first regions that have been written. */
  List<Integer> written(VolumeId volume, int regions) throws IOException, InterruptedException {
    byte[] disk = content(volume, false);
    return IntStream.range(0, Math.min(regions, disk.length / REGION_BYTES))
        .filter(region ->
            IntStream.range(0, REGION_BYTES)
                .allMatch(at -> disk[region * REGION_BYTES + at] == (byte) (region + 1)))
        .boxed()
        .toList();
  }

  /**
   * @param inUse whether the test VM runs here, so that its volume must stay active
   */
  byte[] content(VolumeId volume, boolean inUse) throws IOException, InterruptedException {
    Path copy = Files.createTempFile(Files.createDirectories(scratch), "disk", ".raw");
    try {
      var unused =
          withImage(
              volume,
              inUse,
              (image, cache) ->
                  Stream.of(
                          List.of("qemu-img", "convert", "-U", "-T", cache, "-O", "raw"),
                          image.arguments(),
                          List.of(copy.toString()))
                      .flatMap(List::stream)
                      .toList());
      try (InputStream in = Files.newInputStream(copy)) {
        return in.readNBytes(TestRecords.DISK_BYTES);
      }
    } finally {
      Files.deleteIfExists(copy);
    }
  }

  private String io(VolumeId volume, List<String> commands)
      throws IOException, InterruptedException {
    return withImage(
        volume,
        false,
        (image, cache) -> {
          List<String> argv = new ArrayList<>(List.of("qemu-io", "-t", cache));
          commands.forEach(command -> argv.addAll(List.of("-c", command)));
          argv.addAll(image.arguments());
          return argv;
        });
  }

  /**
   * @param command the program's arguments, for the image and a cache mode
   */
  private String withImage(
      VolumeId volume, boolean inUse, BiFunction<Image, String, List<String>> command)
      throws IOException, InterruptedException {
    Image image = storages.open(volume);
    try {
      Program.Result result =
          Program.of(command.apply(image, "none")).mergeErrors().endWithDaemon().run(LIMIT);
      if (result.exitCode() != 0 && result.output().contains("O_DIRECT")) {
        result =
            Program.of(command.apply(image, "writeback")).mergeErrors().endWithDaemon().run(LIMIT);
      }
      if (result.exitCode() != 0) {
        throw new IOException(
            result
                .output()
                .strip()
                .lines()
                .reduce((_, last) -> last)
                .orElse("QEMU's tool has failed"));
      }
      return result.output();
    } finally {
      if (!inUse) {
        storages.deactivate(volume);
      }
    }
  }

  /** Frees all of the run's volumes there. */
  void free(VmId run, StorageId storage) throws IOException {
    if (storages.config().storage(storage).isEmpty()) {
      return;
    }
    for (Volume volume : storages.list(storage)) {
      if (volume.id().owner().equals(Optional.of(run))) {
        storages.free(volume.id());
      }
    }
  }
}
