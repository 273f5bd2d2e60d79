package org.quorate.storage.directory;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.quorate.model.process.Program;
import org.quorate.model.process.Uninterruptible;
import org.quorate.storage.DiskFormat;
import org.quorate.storage.DiskSize;
import org.quorate.storage.Volume;
import org.quorate.storage.VolumeId;
import org.quorate.storage.image.Image;

/**
 * Writes into the file that was made for a disk.
 *
 * @param id named in what goes wrong
 */
record DiskFile(VolumeId id, Path path) {
  /** Makes it an empty disk, which takes no room yet. */
  void makeEmpty(DiskFormat format, DiskSize size) throws IOException {
    switch (format) {
      case RAW -> {
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
          file.setLength(size.bytes());
        }
      }
      case QCOW2 -> qemuImg("make", "create", "-q", "-f", "qcow2", path.toString(), bytes(size));
    }
  }

  /** Makes it a disk that begins as the base does, and takes room only for what is written. */
  void makeClone(String name, Volume base) throws IOException {
    // With -u, qemu-img does not open the base, and so none of the files that its header names.
    String format = base.format().word();
    qemuImg(
        "clone",
        "create",
        "-q",
        "-f",
        "qcow2",
        "-u",
        "-F",
        format,
        "-b",
        name,
        path.toString(),
        bytes(base.size()));
  }

  /** Has it begin as another file; the file system keeps once what both have in common. */
  void share(Path other) throws IOException, InterruptedException {
    List<String> argv = List.of("cp", "--reflink=auto", other.toString(), path.toString());
    require("clone", argv, Program.run(argv, Program.NO_LIMIT));
    Fsync.sync(path);
  }

  /** Makes it larger; it takes the image's lock, so that nothing changes below a running QEMU. */
  void grow(Image image, DiskSize size) throws IOException {
    qemuImg("enlarge", "resize", "-q", "-f", image.format().word(), image.fileName(), bytes(size));
  }

  private static String bytes(DiskSize size) {
    return Long.toString(size.bytes());
  }

  private void qemuImg(String what, String... arguments) throws IOException {
    List<String> argv = new ArrayList<>(List.of("qemu-img"));
    argv.addAll(List.of(arguments));
    require(what, argv, Uninterruptible.get(() -> Program.run(argv, Program.NO_LIMIT)));
  }

  private void require(String what, List<String> argv, Program.Result result) throws IOException {
    if (result.exitCode() != 0) {
      throw new IOException(
          argv.getFirst() + " could not " + what + " '" + id + "': " + result.errors());
    }
  }
}
