package org.quorate.host.hardware;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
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

  /** Adds the names to a row that has the numbers. */
  void add(Map<String, Object> row) {
    for (String prefix : List.of("", "subsystem_")) {
      String vendor = String.valueOf(row.get(prefix + "vendor")).replace("0x", "");
      String device = String.valueOf(row.get(prefix + "device")).replace("0x", "");
      put(row, prefix + "vendor_name", vendor);
      put(row, prefix + "device_name", vendor + ":" + device);
    }
  }

  private void put(Map<String, Object> row, String key, String number) {
    String name = names.get(number);
    if (name != null) {
      row.put(key, name);
    }
  }
}
