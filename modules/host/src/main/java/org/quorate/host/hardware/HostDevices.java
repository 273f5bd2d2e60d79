package org.quorate.host.hardware;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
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
  public List<HostPciDevice> pci() throws IOException {
    List<HostPciDevice> devices = new ArrayList<>();
    PciNames known = PciNames.read(names);
    for (String address : entries("bus/pci/devices")) {
      pci(address, known).ifPresent(devices::add);
    }
    return devices;
  }

  /** The device at an address, {@code 0000:01:00.0}, without its names; empty when none is. */
  public Optional<HostPciDevice> pci(String address) throws IOException {
    return pci(address, new PciNames(Map.of()));
  }

  private Optional<HostPciDevice> pci(String address, PciNames known) throws IOException {
    Path device = sys.resolve("bus/pci/devices").resolve(address);
    String vendor = word(device, VENDOR);
    if (vendor.isEmpty()) {
      return Optional.empty();
    }
    String model = word(device, DEVICE);
    String subsystemVendor = word(device, "subsystem_vendor");
    String subsystemDevice = word(device, "subsystem_device");
    Path group = device.resolve("iommu_group");
    return Optional.of(
        new HostPciDevice(
            address,
            word(device, "class"),
            vendor,
            model,
            Files.exists(group)
                ? Integer.parseInt(String.valueOf(group.toRealPath().getFileName()))
                : -1,
            subsystemVendor,
            subsystemDevice,
            Files.isDirectory(device.resolve("mdev_supported_types"))
                || Files.exists(device.resolve(NVIDIA_TYPES)),
            known.of(vendor),
            known.of(vendor, model),
            known.of(subsystemVendor),
            known.of(subsystemVendor, subsystemDevice)));
  }

  /** The mediated device types of a device; none for most. */
  public List<MediatedType> parts(String address) throws IOException {
    List<MediatedType> types = new ArrayList<>();
    String all = "bus/pci/devices/" + address + "/mdev_supported_types";
    for (String type : entries(all)) {
      Path directory = sys.resolve(all).resolve(type);
      types.add(
          new MediatedType(
              type,
              number(directory, "available_instances", 10),
              word(directory, "name"),
              word(directory, "description")));
    }
    Path nvidia = sys.resolve("bus/pci/devices").resolve(address).resolve(NVIDIA_TYPES);
    if (Files.exists(nvidia)) {
      for (String line : ReadLimit.DEFAULT.readLines(nvidia)) {
        Matcher type = NVIDIA_TYPE.matcher(line);
        if (type.matches()) {
          types.add(new MediatedType("nvidia-" + type.group(1), 1, type.group(2), ""));
        }
      }
    }
    return types;
  }

  /** All USB devices, hubs included. */
  public List<HostUsbDevice> usb() throws IOException {
    List<HostUsbDevice> devices = new ArrayList<>();
    for (String name : entries("bus/usb/devices")) {
      Path device = sys.resolve("bus/usb/devices").resolve(name);
      String vendor = word(device, "idVendor");
      if (vendor.isEmpty()) { // an interface of a device
        continue;
      }
      boolean root = name.startsWith("usb");
      devices.add(
          new HostUsbDevice(
              number(device, "busnum", 10),
              number(device, "devnum", 10),
              number(device, "bDeviceClass", 16),
              root ? 0 : name.split("\\.", -1).length,
              root ? 0 : Integer.parseInt(name.replaceFirst(".*[-.]", "")),
              vendor,
              word(device, "idProduct"),
              word(device, "speed"),
              root ? "" : name,
              word(device, "manufacturer"),
              word(device, "product"),
              word(device, "serial")));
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
