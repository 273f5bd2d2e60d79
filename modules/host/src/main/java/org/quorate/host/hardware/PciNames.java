package org.quorate.host.hardware;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.quorate.model.io.ReadLimit;

/**
 * The display names of PCI devices, by {@code VENDOR} and {@code VENDOR:DEVICE}. Source: the list
 * in Debian's package {@code pci.ids}, which has a line for each vendor, followed by its
 * tab-indented devices.
 */
record PciNames(Map<String, String> names) {
  static PciNames read(Path file) throws IOException {
    Map<String, String> names = new HashMap<>();
    String vendor = "";
    for (String line : lines(file)) {
      if (line.startsWith("C ")) { // classes follow
        break;
      }
      if (line.matches("[0-9a-f]{4}  .*")) {
        vendor = line.substring(0, 4);
        names.put(vendor, line.substring(6));
      } else if (line.matches("\t[0-9a-f]{4}  .*")) {
        names.put(vendor + ":" + line.substring(1, 5), line.substring(7));
      }
    }
    return new PciNames(names);
  }

  private static List<String> lines(Path file) throws IOException {
    try {
      return new String(ReadLimit.DEFAULT.readBytes(file), StandardCharsets.UTF_8).lines().toList();
    } catch (NoSuchFileException none) {
      return List.of();
    }
  }

  /** The name of a vendor, or of a vendor's device; null if it is not listed. */
  @Nullable String of(String... numbers) {
    return names.get(String.join(":", numbers).replace("0x", ""));
  }
}
