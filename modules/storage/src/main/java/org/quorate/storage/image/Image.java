package org.quorate.storage.image;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.quorate.storage.DiskFormat;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/**
 * A disk image as it is passed to QEMU and its tools: every file with its format, so that they
 * neither probe a format nor follow the backing file in a header. For a volume, use {@code
 * Storages.image}, which finds and checks its backing files.
 *
 * @param address a path, or a network address from {@link org.quorate.storage.Storage#address}
 * @param locked whether QEMU takes the image lock, which stops a second QEMU from writing; false
 *     only when the former instance is proven dead and its stale lock remains
 * @param backing of a qcow2 image; without one, unallocated clusters read as zeros
 * @param device whether the address leads to a device, for which QEMU has another driver
 */
public record Image(
    String address, DiskFormat format, boolean locked, Optional<Image> backing, boolean device) {
  private static final String JSON = "json:";

  /** A locked image without a backing file. */
  public Image(String address, DiskFormat format) {
    this(address, format, true, Optional.empty());
  }

  /** Accesses no storage: only an address in {@code /dev} counts as a device. */
  public Image(String address, DiskFormat format, boolean locked, Optional<Image> backing) {
    this(address, format, locked, backing, namesDevice(address));
  }

  /** Whether the address alone shows a block device. */
  public static boolean namesDevice(String address) {
    return address.startsWith("/dev/") && !address.startsWith("/dev/shm/");
  }

  /**
   * With the actual type of its top file, which may be a link to a device. Blocks if the storage
   * stalls.
   */
  public Image inspected() {
    try {
      boolean special =
          isLocal() && Files.readAttributes(Path.of(address), BasicFileAttributes.class).isOther();
      return new Image(address, format, locked, backing, special);
    } catch (IOException absent) {
      return this; // an inactive volume, or a file that is yet to be created
    }
  }

  /** The same chain, with or without image locks. */
  public Image withLocks(boolean locks) {
    return new Image(address, format, locks, backing.map(next -> next.withLocks(locks)), device);
  }

  /** A byte-for-byte copy of the top file at another address. */
  public Image copiedTo(String copy) {
    return new Image(copy, format, locked, backing);
  }

  /** Whether it is a file or device of the host. */
  public boolean isLocal() {
    return address.startsWith("/");
  }

  /** Whether the block node that QEMU reports as {@code file} is the volume at that address. */
  public static boolean isShownAs(String address, String file) {
    if (NetworkDisk.isOne(address)) {
      return address.equals(file) || NetworkDisk.isShownAs(address, file);
    }
    if (!file.startsWith(JSON)) {
      return address.equals(file);
    }
    try { // QEMU reports the options of a node whose backing file was given explicitly
      var node = JsonMapper.shared().readTree(file.substring(JSON.length()));
      return node.path("file").path("filename").asString("").equals(address);
    } catch (JacksonException truncated) {
      return false;
    }
  }

  /**
   * The protocol node below the format, with dotted keys.
   *
   * @param cdrom whether a device is a CD drive
   */
  public Map<String, String> layer(boolean cdrom) {
    if (NetworkDisk.isOne(address)) {
      return NetworkDisk.layer(address);
    }
    Map<String, String> layer = new LinkedHashMap<>();
    String deviceDriver = cdrom ? "host_cdrom" : "host_device";
    layer.put("driver", device ? deviceDriver : "file");
    layer.put("locking", locked ? "on" : "off");
    layer.put("filename", address);
    return layer;
  }

  /** The whole chain as options with dotted keys; the caller may add more. */
  public Map<String, Object> options(boolean cdrom) {
    Map<String, Object> options = new LinkedHashMap<>();
    options.put("driver", format.word());
    layer(cdrom).forEach((key, value) -> options.put("file." + key, value));
    if (format == DiskFormat.QCOW2) {
      options.put("backing", backing.<Object>map(Image::node).orElse(BlockOptions.NO_BACKING));
    }
    return options;
  }

  /** The whole chain as arguments of {@code blockdev-add}; the caller may add more. */
  public Map<String, Object> node() {
    return BlockOptions.nested(options(false));
  }

  /** The file name for qemu-img and qemu-nbd. A raw image also needs its format given. */
  public String fileName() {
    return format == DiskFormat.RAW ? IscsiUrl.forQemuImg(address) : BlockOptions.fileName(node());
  }

  /**
   * The file name for commands that read or change only the top file's metadata, such as {@code
   * info}, {@code bitmap} and {@code snapshot}. Some of them reject options of a backing file.
   */
  public String topFileName() {
    return new Image(address, format, locked, Optional.empty(), device).fileName();
  }

  /** Format and file name, for qemu-img. */
  public List<String> arguments() {
    return List.of("-f", format.word(), fileName());
  }
}
