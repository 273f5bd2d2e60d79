package org.quorate.guest.process;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.quorate.guest.qemu.HugePages;
import org.quorate.guest.qemu.MediatedDevice;
import org.quorate.model.io.ReadLimit;

/**
 * What a guest takes of its host's memory and devices and gives back when it ended. Noted in a
 * file, so that a daemon that began meanwhile knows of it.
 */
public final class HostReservations {
  /** Where the kernel tells of memory in large pages. */
  public static final Path PAGES = Path.of("/sys/kernel/mm/hugepages");

  private static final String LARGE = "pages";
  private static final String FILE = "file";
  private static final String SETTING = "setting";

  /** Where NVIDIA's driver is told what a part of a card shall be; 0 for nothing. */
  static final String PART_TYPE = "nvidia/current_vgpu_type";

  /** Guests that start at the same time count the same pages. */
  private static final Object COUNTING = new Object();

  private final Path note;
  private final Path pages;

  /**
   * @param note the file; nothing was taken where there is none
   * @param pages normally {@link #PAGES}
   */
  public HostReservations(Path note, Path pages) {
    this.note = note;
    this.pages = pages;
  }

  /**
   * Makes large pages ready.
   *
   * @throws IOException when the host has no room for them; then it has what it had
   */
  public void take(HugePages wanted) throws IOException {
    Path kind = kind(wanted.kibibytes());
    synchronized (COUNTING) {
      long missing = wanted.count() - number(kind, "free_hugepages");
      if (missing <= 0) {
        return;
      }
      long before = number(kind, "nr_hugepages");
      set(kind, before + missing);
      long free = number(kind, "free_hugepages");
      if (free < wanted.count()) {
        set(kind, before);
        throw new IOException(
            "hugepages: this host can make "
                + free
                + " pages of "
                + wanted.kibibytes() / 1024
                + " MiB ready and the VM needs "
                + wanted.count()
                + ": free some memory, or use smaller pages");
      }
      if (!wanted.kept()) {
        write(LARGE + " " + wanted.kibibytes() + " " + missing);
      }
    }
  }

  /** The unused pages of this size in the host's pool; 0 if it has no such pages. */
  public static long freePages(HugePages pages) throws IOException {
    Path kind = PAGES.resolve("hugepages-" + pages.kibibytes() + "kB");
    return Files.isDirectory(kind) ? number(kind, "free_hugepages") : 0;
  }

  /** Notes a file in memory that this guest shares with others. */
  public void share(String file) throws IOException {
    write(FILE + " " + file);
  }

  /**
   * Has a device give a part of itself.
   *
   * @param bus normally {@code /sys/bus/pci}
   * @throws IOException when it has none of this type left
   */
  public void divide(MediatedDevice part, Path bus) throws IOException {
    Path device = bus.resolve("devices").resolve(part.address());
    boolean named = !part.id().isEmpty();
    if (named && Files.exists(device.resolve(part.id()))) {
      return; // left by an earlier run
    }
    Path setting =
        named
            ? device.resolve("mdev_supported_types").resolve(part.type()).resolve("create")
            : device.resolve(PART_TYPE);
    if (!Files.exists(setting)) {
      throw new IOException(
          "PCI device "
              + part.address()
              + " gives no part '"
              + part.type()
              + "': see 'pvesh get /nodes/NODE/hardware/pci/"
              + part.address()
              + "/mdev'");
    }
    // Noted first: what was not made is not missed when it is given back.
    write(
        SETTING
            + " "
            + (named ? device.resolve(part.id()).resolve("remove") + " 1" : setting + " 0"));
    try {
      set(setting, named ? part.id() : part.type().replaceFirst("^nvidia-", ""));
    } catch (IOException full) {
      throw new IOException(
          "PCI device " + part.address() + " has no part '" + part.type() + "' left", full);
    }
  }

  /** Gives everything back; shared memory goes with the last guest that has it. */
  public void release() throws IOException {
    if (!Files.exists(note)) {
      return;
    }
    for (String line : ReadLimit.DEFAULT.readLines(note)) {
      String[] words = line.split(" ");
      if (words[0].equals(LARGE)) {
        synchronized (COUNTING) {
          Path kind = kind(Integer.parseInt(words[1]));
          set(kind, Math.max(0, number(kind, "nr_hugepages") - Long.parseLong(words[2])));
        }
      } else if (words[0].equals(SETTING)) {
        Path setting = Path.of(words[1]);
        if (Files.exists(setting)) {
          set(setting, words[2]);
        }
      } else if (!isShared(line)) {
        Files.deleteIfExists(Path.of(words[1]));
      }
    }
    Files.delete(note);
  }

  private boolean isShared(String line) throws IOException {
    try (DirectoryStream<Path> notes =
        Files.newDirectoryStream(note.toAbsolutePath().getParent(), "*.loans")) {
      for (Path other : notes) {
        if (!other.getFileName().equals(note.getFileName())
            && ReadLimit.DEFAULT.readLines(other).contains(line)) {
          return true;
        }
      }
      return false;
    }
  }

  private Path kind(int kibibytes) {
    return pages.resolve("hugepages-" + kibibytes + "kB");
  }

  private void write(String line) throws IOException {
    Files.writeString(note, line + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
  }

  private static long number(Path kind, String file) throws IOException {
    return Long.parseLong(ReadLimit.DEFAULT.readString(kind.resolve(file)).strip());
  }

  private static void set(Path kind, long count) throws IOException {
    set(kind.resolve("nr_hugepages"), Long.toString(count));
  }

  private static void set(Path setting, String value) throws IOException {
    Files.writeString(
        setting, value, StandardOpenOption.WRITE, StandardOpenOption.TRUNCATE_EXISTING);
  }
}
