package org.quorate.host.hardware;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.quorate.model.io.ReadLimit;

/**
 * The PCI and USB devices of a node, as the kernel shows them.
 *
 * @param sys normally {@code /sys}
 * @param names of vendors and devices, normally {@code /usr/share/misc/pci.ids}; may be missing
 */
public record HostDevices(Path sys, Path names) {
  /** The devices of this node. */
  public static final HostDevices HERE =
      new HostDevices(Path.of("/sys"), Path.of("/usr/share/misc/pci.ids"));

  /**
   * The file that lists the vGPU types of an NVIDIA card, one per line: {@code 602 : NVIDIA
   * A40-4Q}.
   */
  private static final String NVIDIA_TYPES = "nvidia/creatable_vgpu_types";

  private static final Pattern NVIDIA_TYPE = Pattern.compile("\\s*([0-9]{1,6})\\s*:\\s*(.+)");
  private static final String VENDOR = "vendor";
  private static final String DEVICE = "device";

  /** All PCI devices, by address. */
  public List<Map<String, Object>> pci() throws IOException {
    List<Map<String, Object>> devices = new ArrayList<>();
    PciNames known = PciNames.read(names);
    for (String address : entries("bus/pci/devices")) {
      pci(address)
          .ifPresent(
              device -> {
                known.add(device);
                devices.add(device);
              });
    }
    return devices;
  }

  /** The device at an address, {@code 0000:01:00.0}, without its names; empty when none is. */
  public Optional<Map<String, Object>> pci(String address) throws IOException {
    Path device = sys.resolve("bus/pci/devices").resolve(address);
    String vendor = word(device, VENDOR);
    if (vendor.isEmpty()) {
      return Optional.empty();
    }
    Map<String, Object> row = new LinkedHashMap<>();
    row.put("id", address);
    row.put("class", word(device, "class"));
    row.put(VENDOR, vendor);
    row.put(DEVICE, word(device, DEVICE));
    Path group = device.resolve("iommu_group");
    row.put(
        "iommugroup",
        Files.exists(group)
            ? Integer.parseInt(String.valueOf(group.toRealPath().getFileName()))
            : -1);
    for (String part : List.of("subsystem_vendor", "subsystem_device")) {
      String value = word(device, part);
      if (!value.isEmpty()) {
        row.put(part, value);
      }
    }
    if (Files.isDirectory(device.resolve("mdev_supported_types"))
        || Files.exists(device.resolve(NVIDIA_TYPES))) {
      row.put("mdev", 1);
    }
    return Optional.of(row);
  }

  /** The mediated device types of a device; none for most. */
  public List<Map<String, Object>> parts(String address) throws IOException {
    List<Map<String, Object>> types = new ArrayList<>();
    String all = "bus/pci/devices/" + address + "/mdev_supported_types";
    for (String type : entries(all)) {
      Path directory = sys.resolve(all).resolve(type);
      types.add(
          Map.of(
              "type",
              type,
              "available",
              number(directory, "available_instances", 10),
              "name",
              word(directory, "name"),
              "description",
              word(directory, "description")));
    }
    Path nvidia = sys.resolve("bus/pci/devices").resolve(address).resolve(NVIDIA_TYPES);
    if (Files.exists(nvidia)) {
      for (String line : ReadLimit.DEFAULT.readLines(nvidia)) {
        Matcher type = NVIDIA_TYPE.matcher(line);
        if (type.matches()) {
          types.add(
              Map.of(
                  "type",
                  "nvidia-" + type.group(1),
                  "available",
                  1,
                  "name",
                  type.group(2),
                  "description",
                  ""));
        }
      }
    }
    return types;
  }

  /** All USB devices, hubs included. */
  public List<Map<String, Object>> usb() throws IOException {
    List<Map<String, Object>> devices = new ArrayList<>();
    for (String name : entries("bus/usb/devices")) {
      Path device = sys.resolve("bus/usb/devices").resolve(name);
      String vendor = word(device, "idVendor");
      if (vendor.isEmpty()) { // an interface of a device
        continue;
      }
      boolean root = name.startsWith("usb");
      Map<String, Object> row = new LinkedHashMap<>();
      row.put("busnum", number(device, "busnum", 10));
      row.put("devnum", number(device, "devnum", 10));
      row.put("class", number(device, "bDeviceClass", 16));
      row.put("level", root ? 0 : name.split("\\.", -1).length);
      row.put("port", root ? 0 : Integer.parseInt(name.replaceFirst(".*[-.]", "")));
      row.put("vendid", vendor);
      row.put("prodid", word(device, "idProduct"));
      row.put("speed", word(device, "speed"));
      if (!root) {
        row.put("usbpath", name);
      }
      for (String text : List.of("manufacturer", "product", "serial")) {
        String value = word(device, text);
        if (!value.isEmpty()) {
          row.put(text, value);
        }
      }
      devices.add(row);
    }
    return devices;
  }

  private TreeSet<String> entries(String directory) throws IOException {
    TreeSet<String> entries = new TreeSet<>();
    Path path = sys.resolve(directory);
    if (Files.isDirectory(path)) {
      try (DirectoryStream<Path> found = Files.newDirectoryStream(path)) {
        found.forEach(one -> entries.add(String.valueOf(one.getFileName())));
      }
    }
    return entries;
  }

  /** Devices may disappear at any time, and their strings may have any encoding. */
  private static String word(Path device, String file) throws IOException {
    try {
      return new String(ReadLimit.DEFAULT.readBytes(device.resolve(file)), StandardCharsets.UTF_8)
          .strip();
    } catch (NoSuchFileException none) {
      return "";
    }
  }

  private static int number(Path device, String file, int radix) throws IOException {
    String text = word(device, file);
    return text.matches("[0-9a-fA-F]{1,4}") ? Integer.parseInt(text, radix) : 0;
  }
}
