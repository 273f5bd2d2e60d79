package org.quorate.containment.container;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.quorate.linux.kernel.KernelException;
import org.quorate.linux.kernel.PathHandle;
import org.quorate.linux.kernel.Sysfs;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.io.ReadLimit;

/**
 * One attachment of a block device. The kernel reuses names and numbers, but not sequence numbers.
 *
 * @param number {@code MAJOR:MINOR}
 * @param sequence its {@code diskseq} in sysfs
 */
public record BlockDevice(Path path, String number, long sequence) {
  private static final Path SYSFS = Path.of("/sys/dev/block");

  public BlockDevice {
    if (!path.isAbsolute() || !number.matches("[0-9]{1,9}:[0-9]{1,9}")) {
      throw new InvalidInput(
          Message.of(
              "value.block-device", "'{path}' ({number}) is not a block device", path, number));
    }
  }

  /** The device that the path leads to now. */
  public static BlockDevice at(Path path) throws IOException {
    Path real = path.toRealPath();
    PathHandle.Status status = PathHandle.status(real);
    if (!status.isBlockDevice()) {
      throw new IOException("'" + path + "' is not a block device");
    }
    return new BlockDevice(real, status.device(), sequence(status.device()));
  }

  /**
   * The device that has this number now, without a look at its node.
   *
   * @throws NoSuchFileException if there is none
   */
  public static BlockDevice numbered(Path path, String number) throws IOException {
    return new BlockDevice(path, number, sequence(number));
  }

  private static long sequence(String number) throws IOException {
    Path device = SYSFS.resolve(number);
    Path file =
        device.resolve(Files.exists(device.resolve("partition")) ? "../diskseq" : "diskseq");
    try {
      return Long.parseLong(ReadLimit.DEFAULT.readString(file).strip());
    } catch (NumberFormatException malformed) {
      throw new IOException("'" + file + "' does not contain a number", malformed);
    }
  }

  /** Its directory in sysfs. */
  public Path attributes() {
    return SYSFS.resolve(number);
  }

  String attribute(String name) {
    return Sysfs.read(attributes(), name);
  }

  /** Whether it belongs to the device mapper, as a logical volume does. */
  public boolean isMapped() {
    return Files.isDirectory(attributes().resolve("dm"));
  }

  /** Whether another host may reach it. A ZFS pool and a thin pool are active on one host only. */
  public boolean isShared() {
    try {
      return stack().stream()
          .noneMatch(layer ->
              String.valueOf(layer.getFileName()).matches("zd[0-9].*")
                  || Sysfs.read(layer, "dm/uuid").matches("LVM-.*-tpool"));
    } catch (IOException unknown) {
      return true;
    }
  }

  /** The sysfs directories of the device and of all devices below it. */
  public List<Path> stack() throws IOException {
    List<Path> layers = new ArrayList<>(List.of(attributes().toRealPath()));
    for (int next = 0; next < layers.size(); next++) {
      Path slaves = layers.get(next).resolve("slaves");
      if (Files.isDirectory(slaves)) {
        try (DirectoryStream<Path> below = Files.newDirectoryStream(slaves)) {
          for (Path slave : below) {
            layers.add(slave.toRealPath());
          }
        }
      }
    }
    return layers;
  }

  /** Whether this attachment has ended; a detached loop device gets a new sequence number. */
  public boolean isGone() throws IOException {
    try {
      return sequence(number) != sequence;
    } catch (NoSuchFileException removed) {
      if (!Files.isDirectory(SYSFS)) {
        throw new IOException("cannot look up '" + path + "': /sys is not mounted", removed);
      }
      return true;
    }
  }

  /** Whether a file system in any mount namespace, or another exclusive user, has it open. */
  public boolean isClaimed() throws IOException {
    try (PathHandle exclusive = PathHandle.open(path, PathHandle.READ | PathHandle.EXCLUSIVE)) {
      if (!exclusive.status().device().equals(number)) {
        throw new IOException("'" + path + "' is no longer the device " + number);
      }
      return false;
    } catch (KernelException failed) {
      if (failed.is(KernelException.EBUSY)) {
        return true;
      }
      throw failed;
    }
  }
}
