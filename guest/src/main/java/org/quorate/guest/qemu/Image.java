package org.quorate.guest.qemu;

import java.util.LinkedHashMap;
import java.util.Map;
import org.quorate.storage.DiskFormat;

/**
 * Where a drive's volume lies and how it is laid out.
 *
 * @param address a path, or a place on the network as {@link org.quorate.storage.Storage#address}
 *     gives it
 * @param locked whether QEMU takes the image's lock, which stops a second QEMU from writing to it;
 *     without it only where the former instance is proven gone and its lock is still there
 */
public record Image(String address, DiskFormat format, boolean locked) {
  /** An image that is locked, as every image is in an ordinary start. */
  public Image(String address, DiskFormat format) {
    this(address, format, true);
  }

  /** Whether the host itself has it, as a file or a device. */
  public boolean isLocal() {
    return address.startsWith("/");
  }

  /** Whether a node that QEMU tells of as {@code file} is the volume at that address. */
  public static boolean isShownAs(String address, String file) {
    return address.equals(file)
        || NetworkDisk.isOne(address) && NetworkDisk.isShownAs(address, file);
  }

  /**
   * The lowest layer of its block node.
   *
   * @param cdrom whether a device is a CD drive
   */
  public Map<String, String> layer(boolean cdrom) {
    Map<String, String> layer = new LinkedHashMap<>();
    if (NetworkDisk.isOne(address)) {
      return NetworkDisk.layer(address);
    }
    String device = cdrom ? "host_cdrom" : "host_device";
    boolean isDevice = address.startsWith("/dev/") && !address.startsWith("/dev/shm/");
    layer.put("driver", isDevice ? device : "file");
    layer.put("locking", locked ? "on" : "off");
    layer.put("filename", address);
    return layer;
  }

  /** The same on a command line, below {@code at}. */
  String file(String at, boolean cdrom) {
    StringBuilder text = new StringBuilder();
    layer(cdrom)
        .forEach(
            (key, value) ->
                text.append(',')
                    .append(at)
                    .append('.')
                    .append(key)
                    .append('=')
                    .append(CommandLine.escaped(value)));
    return text.toString();
  }
}
