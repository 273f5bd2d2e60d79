package org.quorate.vm.cloudinit;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.quorate.blocks.DurableWrites;
import org.quorate.linux.process.Program;
import org.quorate.model.io.ErrorText;
import org.quorate.model.io.FileTree;
import org.quorate.storage.image.Image;
import org.quorate.vm.config.Drive;

/** Writes a {@link Seed} to a volume, as a CD. */
public final class SeedDrive {
  private static final Duration LIMIT = Duration.ofSeconds(30);
  private static final Path PROGRAM = Path.of("/usr/bin/genisoimage");

  private SeedDrive() {}

  /**
   * @param run a directory for temporary files; only root may read them, since the seed holds a
   *     password hash
   * @param volume of 4 MiB
   */
  public static void write(Seed seed, Path run, Image volume)
      throws IOException, InterruptedException {
    if (!Files.isExecutable(PROGRAM)) {
      throw new IOException("cannot create the cloud-init drive: install the package genisoimage");
    }
    Path work =
        Files.createTempDirectory(
            run,
            "cloudinit",
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    try {
      Path tree = work.resolve("tree");
      for (Map.Entry<String, String> file : seed.files().entrySet()) {
        Path path = tree.resolve(file.getKey());
        Files.createDirectories(path.getParent());
        Files.writeString(path, file.getValue());
      }
      Path image = work.resolve("seed.iso");
      run(
          List.of(
              PROGRAM.toString(),
              "-quiet",
              "-joliet",
              "-rock",
              "-volid",
              seed.label(),
              "-output",
              image.toString(),
              tree.toString()));
      // The rest of the volume may hold an earlier seed, even that of a former guest.
      try (RandomAccessFile padded = new RandomAccessFile(image.toFile(), "rw")) {
        padded.setLength(Math.max(padded.length(), Drive.SEED_SIZE.bytes()));
      }
      try (DurableWrites writes = DurableWrites.toExisting(volume.address())) {
        String target = volume.fileName();
        writes.run(
            "convert",
            List.of("-n", "-f", "raw", "-O", volume.format().word(), image.toString(), target),
            done -> {});
      } catch (IOException failed) {
        throw new IOException(
            "cannot create the cloud-init drive: " + ErrorText.describe(failed), failed);
      }
    } finally {
      FileTree.remove(work);
    }
  }

  private static void run(List<String> argv) throws IOException, InterruptedException {
    Program.Result result = Program.run(argv, LIMIT);
    if (result.exitCode() != 0) {
      throw new IOException("cannot create the cloud-init drive: " + result.errors().strip());
    }
  }
}
