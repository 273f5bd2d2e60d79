package org.quorate.host.hardware;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Quoted;
import org.quorate.model.Refused;
import org.quorate.model.config.Flag;
import org.quorate.model.config.PropertyString;

/** The kinds of resource mappings, and the format of each. */
public enum MappingKind {
  PCI(
      "PCI devices",
      Map.of(
          "path",
          "(?:[0-9a-f]{4}:)?[0-9a-f]{2}:[0-9a-f]{2}(?:\\.[0-7])?(?:;[0-9a-f:.]+)*",
          "id",
          "[0-9a-f]{4}:[0-9a-f]{4}"),
      Map.of("subsystem-id", "[0-9a-f]{4}:[0-9a-f]{4}", "iommugroup", "-?[0-9]{1,5}")),
  USB(
      "USB devices",
      Map.of("id", "[0-9a-f]{4}:[0-9a-f]{4}"),
      Map.of("path", "[0-9]{1,3}-[0-9]{1,3}(?:\\.[0-9]{1,3})*")),
  DIR("directories", Map.of("path", "/[^\\p{Cntrl}]*"), Map.of());

  private final String things;

  private final Map<String, String> needed;
  private final Map<String, String> possible;

  MappingKind(String things, Map<String, String> needed, Map<String, String> possible) {
    this.things = things;

    this.needed = needed;
    this.possible = possible;
  }

  /** As in paths and file names. */
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  public String things() {
    return things;
  }

  /** An example of one node's entry. */
  public Message form() {
    return switch (this) {
      case PCI ->
          Message.of(
              "host.mapping.pci-form",
              "One entry per node, such as node=node1,path=0000:01:00.0,id=10de:2204");
      case USB ->
          Message.of(
              "host.mapping.usb-form",
              "One entry per node, such as node=node1,id=046d:c542; add path=1-2 to select a port");
      case DIR ->
          Message.of(
              "host.mapping.dir-form", "One entry per node, such as node=node1,path=/srv/media");
    };
  }

  static Object json(String key, String value) {
    boolean flag = key.equals("mdev") || key.equals("live-migration-capable");
    return flag && Flag.parse(value).isPresent() ? (Object) (Flag.isOn(value) ? 1 : 0) : value;
  }

  /** Refuses an entry without a node or device, or with a wrong format. */
  void require(String map) {
    PropertyString given;
    try {
      given = PropertyString.parse(map, "path");
      var unused = new NodeName(given.get("node").orElse(""));
    } catch (InvalidInput wrong) {
      throw refused(map);
    }
    needed.forEach((key, pattern) -> {
      if (!given.get(key).orElse("").matches(pattern)) {
        throw refused(map);
      }
    });
    given
        .asMap()
        .forEach((key, value) -> {
          boolean known =
              key.equals("node")
                  || key.equals("description")
                  || needed.containsKey(key)
                  || value.matches(possible.getOrDefault(key, "(?!)"));
          if (!known) {
            throw refused(map);
          }
        });
  }

  private Refused refused(String map) {
    return Refused.parameter(
        "map",
        Message.of(
            "host.mapping.invalid-entry",
            "'{entry}' is not a valid mapping entry. {form}",
            Quoted.of(map),
            form()));
  }

  /** What this node lacks of it, a sentence each. */
  public List<Message> faults(PropertyString map, HostDevices devices) throws IOException {
    String path = map.get("path").orElse("");
    String id = map.get("id").orElse("");
    return switch (this) {
      case PCI -> pci(path, id, map.get("iommugroup"), devices);
      case USB ->
          devices.usb().stream()
                  .filter(device -> id.equals(device.vendid() + ":" + device.prodid()))
                  .anyMatch(device -> path.isEmpty() || path.equals(device.usbpath()))
              ? List.of()
              : List.of(
                  path.isEmpty()
                      ? Message.of("host.mapping.no-usb-device", "device {id} not found", id)
                      : Message.of(
                          "host.mapping.not-on-port",
                          "device {id} not found on port {port}",
                          id,
                          path));
      case DIR ->
          isDirectory(path)
              ? List.of()
              : List.of(
                  Message.of("host.mapping.no-directory", "directory {path} does not exist", path));
    };
  }

  private static boolean isDirectory(String path) {
    try {
      return Files.isDirectory(Path.of(path));
    } catch (InvalidPathException wrong) {
      return false;
    }
  }

  private static List<Message> pci(
      String paths, String id, Optional<String> group, HostDevices devices) throws IOException {
    List<Message> faults = new ArrayList<>();
    for (String path : paths.split(";", -1)) {
      String domain = path.matches("[0-9a-f]{4}:.*") ? path : "0000:" + path;
      String address = domain.contains(".") ? domain : domain + ".0";
      Optional<HostPciDevice> found = devices.pci(address);
      if (found.isEmpty()) {
        faults.add(Message.of("host.mapping.no-pci-device", "no device found at {path}", path));
        continue;
      }
      String is = (found.get().vendor() + ":" + found.get().device()).replace("0x", "");
      if (!id.isEmpty() && !id.equals(is)) {
        faults.add(
            Message.of(
                "host.mapping.other-device",
                "the device at {path} has ID {found}, not {expected}",
                path,
                is,
                id));
      }
      String now = String.valueOf(found.get().iommugroup());
      if (group.isPresent() && !group.get().equals(now)) {
        faults.add(
            Message.of(
                "host.mapping.other-iommu-group",
                "{path} is in IOMMU group {found}, not {expected}",
                path,
                now,
                group.get()));
      }
    }
    return faults;
  }
}
