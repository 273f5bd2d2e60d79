package org.quorate.vm.config;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Quoted;
import org.quorate.model.config.MappingFile;
import org.quorate.model.config.PropertyString;

/**
 * Resolves cluster-wide names for one node: the devices and directories in {@code mapping/}, and
 * custom CPU models. A configuration that uses them migrates unchanged.
 */
public record NodeMappings(
    NodeName node, MappingFile pci, MappingFile usb, MappingFile directories, CpuModels models) {
  private static final String MAPPING = "mapping";

  /** Reads a file below {@code /etc/pve}; one that does not exist is empty. */
  @FunctionalInterface
  public interface Source {
    String text(String path) throws IOException;
  }

  /** The definitions in these files, for one node. */
  public static NodeMappings read(NodeName node, Source files) throws IOException {
    return new NodeMappings(
        node,
        MappingFile.read("pci", files::text),
        MappingFile.read("usb", files::text),
        MappingFile.read("dir", files::text),
        CpuModels.parse(files.text("virtual-guest/cpu-models.conf")));
  }

  /** Whether these options may refer to a definition; most guests' do not. */
  public static boolean areNeeded(Map<String, String> values) {
    return values.getOrDefault("cpu", "").contains("custom-")
        || values.keySet().stream()
            .anyMatch(key ->
                key.startsWith("hostpci") || key.startsWith("usb") || key.startsWith("virtiofs"));
  }

  /**
   * Checks that the mapping that an option names has an entry for the node.
   *
   * @throws InvalidInput if it has none
   */
  public void requireEntry(String key, String value) {
    asked(key, value)
        .ifPresent(name -> on(key, file(name.getKey()), name.getValue(), name.getKey()));
  }

  /** The state of this node's PCI devices. */
  public interface Devices {
    /** {@code VENDOR:DEVICE} in four hexadecimal digits each; empty when there is none there. */
    Optional<String> kind(String address);

    /** Whether no running guest uses the device. */
    boolean isFree(String address);

    /**
     * The number of available instances of that mediated device type, including the caller's own;
     * -1 if the device does not offer the type.
     *
     * @param key the guest's option
     */
    int left(String address, String part, String key);
  }

  /**
   * The options with all cluster-wide names resolved.
   *
   * @throws InvalidInput naming the option and what this node lacks
   */
  public SortedMap<String, String> resolved(SortedMap<String, String> values, Devices devices) {
    return resolved(
        values,
        devices,
        missing -> {
          throw missing;
        });
  }

  /**
   * As {@link #resolved(SortedMap, Devices)}, omitting the options that this node cannot resolve.
   *
   * @param missing receives their errors
   */
  public SortedMap<String, String> resolved(
      SortedMap<String, String> values, Devices devices, Consumer<InvalidInput> missing) {
    SortedMap<String, String> resolved = new TreeMap<>();
    List<String> taken = new ArrayList<>();
    values.forEach((key, value) -> {
      try {
        resolved.put(key, resolved(key, value, devices, taken));
      } catch (InvalidInput unknown) {
        missing.accept(unknown);
      }
    });
    return resolved;
  }

  private String resolved(String key, String value, Devices devices, List<String> taken) {
    return switch (key.replaceFirst("[0-9]+$", "")) {
      case "cpu" -> models.resolved(value);
      case "hostpci" -> pci(key, value, devices, taken);
      case "usb" -> usb(key, value);
      case "virtiofs" -> directory(key, value);
      default -> value;
    };
  }

  /** The first free device: a mapping may list several per node. */
  private String pci(String key, String value, Devices devices, List<String> taken) {
    PropertyString given = PropertyString.parse(value, "host");
    Optional<String> name = given.get(MAPPING);
    if (name.isEmpty()) {
      return value;
    }
    Optional<String> part = given.get("mdev");
    Message wrong = Message.EMPTY;
    for (PropertyString map : on(key, pci, name.get(), "pci")) {
      for (String path : map.get("path").orElse("").split(";")) {
        String address = path.matches("[0-9a-f]{4}:.*") ? path : "0000:" + path;
        String first = address.contains(".") ? address : address + ".0";
        Optional<String> kind = devices.kind(first);
        Optional<String> wanted = map.get("id");
        int left = part.map(type -> devices.left(first, type, key)).orElse(-1);
        if (kind.isEmpty()) {
          wrong = Message.of("option.mapping.no-device", "no device found at {address}", address);
        } else if (wanted.isPresent() && !wanted.get().equals(kind.get())) {
          wrong =
              Message.of(
                  "option.mapping.other-device",
                  "the device at {address} has ID {id}, not {wanted}",
                  address,
                  kind.get(),
                  wanted.get());
        } else if (left == 0) {
          wrong =
              Message.of(
                  "option.mapping.no-instance",
                  "PCI device {address} has no free instance of mediated device type '{type}'",
                  address,
                  part.orElse(""));
        } else if (left < 0 && (taken.contains(address) || !devices.isFree(address))) {
          wrong = Message.of("option.mapping.in-use", "{address} is in use by another VM", address);
        } else {
          taken.add(address);
          return given.without(MAPPING).with("host", address).toString();
        }
      }
    }
    throw new InvalidInput(
        Message.of(
            "option.mapping.unusable",
            "{key}: mapping '{name}' has no usable device on node '{node}': {reason}",
            key,
            name.get(),
            node,
            wrong));
  }

  private String usb(String key, String value) {
    PropertyString given = PropertyString.parse(value, "host");
    Optional<String> name = given.get(MAPPING);
    if (name.isEmpty()) {
      return value;
    }
    PropertyString map = on(key, usb, name.get(), "usb").getFirst();
    String device = map.get("path").or(() -> map.get("id")).orElse("");
    return given.without(MAPPING).with("host", device).toString();
  }

  private String directory(String key, String value) {
    VirtiofsShare folder = VirtiofsShare.parse(key, value);
    String path = on(key, directories, folder.name(), "dir").getFirst().get("path").orElse("");
    if (!path.startsWith("/")) {
      throw new InvalidInput(
          Message.of(
              "option.mapping.no-directory",
              "{key}: mapping '{name}' has no directory on node '{node}'",
              key,
              folder.name(),
              node));
    }
    return PropertyString.parse(value, "dirid").with(VirtiofsShare.PATH, path).toString();
  }

  private List<PropertyString> on(String key, MappingFile file, String name, String type) {
    List<PropertyString> found =
        file.find(name)
            .map(entry -> entry.on(node))
            .orElseThrow(() ->
                new InvalidInput(
                    Message.of(
                        "option.mapping.undefined",
                        "{key}: mapping '{name}' is not defined in /etc/pve/{file}",
                        key,
                        Quoted.of(name),
                        MappingFile.paths(type).getLast())));
    if (found.isEmpty()) {
      throw new InvalidInput(
          Message.of(
              "option.mapping.no-entry",
              "{key}: mapping '{name}' has no entry for node '{node}': add one",
              key,
              name,
              node));
    }
    return found;
  }

  /** The mapping that an option refers to, with its kind: {@code pci}, … */
  public static Optional<Map.Entry<String, String>> asked(String key, String value) {
    PropertyString given = PropertyString.parse(value, "host");
    return switch (key.replaceFirst("[0-9]+$", "")) {
      case "hostpci" -> given.get(MAPPING).map(name -> Map.entry("pci", name));
      case "usb" -> given.get(MAPPING).map(name -> Map.entry("usb", name));
      case "virtiofs" -> Optional.of(Map.entry("dir", VirtiofsShare.parse(key, value).name()));
      default -> Optional.empty();
    };
  }

  /** The mapping file of that kind. */
  public MappingFile file(String kind) {
    return switch (kind) {
      case "pci" -> pci;
      case "usb" -> usb;
      default -> directories;
    };
  }
}
