package org.quorate.host.hardware;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.quorate.host.hardware.ResourceMapping.MappingFault;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Quoted;
import org.quorate.model.Refused;
import org.quorate.model.config.MappingFile;
import org.quorate.model.config.MappingFile.Entry;
import org.quorate.model.config.PropertyString;
import org.quorate.tree.FileLock;
import org.quorate.tree.FileReserve;
import org.quorate.tree.TextDigest;
import org.quorate.tree.Tree;

/** Cluster-wide names for a PCI device, USB device or directory on each node. */
public final class ResourceMappings {

  private final Tree tree;
  private final FileLock lock;
  private final HostDevices devices;

  public ResourceMappings(Tree tree, FileLock lock, HostDevices devices) {
    this.tree = tree;
    this.lock = lock;
    this.devices = devices;
  }

  /** All mappings of a kind. */
  public List<ResourceMapping> list(MappingKind kind) throws IOException {
    List<ResourceMapping> rows = new ArrayList<>();
    mappings(kind).entries().forEach((id, entry) -> rows.add(ResourceMapping.of(id, entry, null)));
    return rows;
  }

  /** All mappings of a kind, each with what this node lacks of it. */
  public List<ResourceMapping> check(MappingKind kind, NodeName self) throws IOException {
    List<ResourceMapping> rows = new ArrayList<>();
    for (Map.Entry<String, Entry> one : mappings(kind).entries().entrySet()) {
      rows.add(
          ResourceMapping.of(one.getKey(), one.getValue(), null)
              .checked(kind, faults(kind, one.getValue(), self)));
    }
    return rows;
  }

  private MappingFile mappings(MappingKind kind) throws IOException {
    return MappingFile.read(kind.word(), this::text);
  }

  private String text(String path) throws IOException {
    return tree.read(path).orElse("");
  }

  /** What the digest covers: all files of the kind. */
  private String text(MappingKind kind) throws IOException {
    StringBuilder all = new StringBuilder();
    for (String path : MappingFile.paths(kind.word())) {
      all.append(text(path));
    }
    return all.toString();
  }

  /** The file that defines the mapping; for a new one, the first in use, else Proxmox VE's. */
  private String path(MappingKind kind, String id) throws IOException {
    List<String> inUse = new ArrayList<>();
    for (String path : MappingFile.paths(kind.word())) {
      MappingFile file = MappingFile.parse(text(path));
      if (file.find(id).isPresent()) {
        return path;
      } else if (!file.entries().isEmpty()) {
        inUse.add(path);
      }
    }
    return inUse.isEmpty() ? MappingFile.paths(kind.word()).getLast() : inUse.getFirst();
  }

  private List<MappingFault> faults(MappingKind kind, Entry entry, NodeName self)
      throws IOException {
    List<PropertyString> here = entry.on(self);
    if (here.isEmpty()) {
      return List.of(
          new MappingFault(
              "warning",
              Message.of(
                  "host.mapping.no-entry", "the mapping has no entry for node '{node}'", self)));
    }
    List<MappingFault> faults = new ArrayList<>();
    for (PropertyString map : here) {
      for (Message fault : kind.faults(map, devices)) {
        faults.add(new MappingFault("error", fault));
      }
    }
    return faults;
  }

  private static Entry known(MappingKind kind, MappingFile file, String id) {
    return file.find(id)
        .orElseThrow(() ->
            Refused.missing(
                Message.of(
                    "host.mapping.missing",
                    "no such {kind} mapping '{id}': it does not exist",
                    kind.word(),
                    Quoted.of(id))));
  }

  public ResourceMapping get(MappingKind kind, String id) throws IOException {
    String text = text(kind);
    return ResourceMapping.of(id, known(kind, mappings(kind), id), TextDigest.of(text));
  }

  private void edit(
      MappingKind kind, String id, Optional<String> seen, UnaryOperator<MappingFile> change) {
    lock.edit(
        MappingFile.paths(kind.word()).getFirst(),
        () -> {
          TextDigest.require(seen, text(kind));
          String path = path(kind, id);
          String before = text(path);
          tree.directories("mapping");
          FileReserve.write(tree, path, before, change.apply(MappingFile.parse(before)).text());
        });
  }

  /** Adds a mapping. The entries of the setting {@code map} are separated by NUL. */
  public void create(MappingKind kind, String id, Map<String, String> settings) {
    Entry entry = changed(kind, new Entry(List.of(), Map.of()), settings, List.of());
    edit(
        kind,
        id,
        Optional.empty(),
        file -> {
          if (file.find(id).isPresent()) {
            throw new Refused(
                Message.of(
                    "host.mapping.exists",
                    "{kind} mapping '{id}' already exists",
                    kind.word(),
                    id));
          }
          return file.with(id, entry);
        });
  }

  public void update(
      MappingKind kind,
      String id,
      Map<String, String> settings,
      List<String> deleted,
      Optional<String> digest) {
    edit(
        kind,
        id,
        digest,
        file -> file.with(id, changed(kind, known(kind, file, id), settings, deleted)));
  }

  private static Entry changed(
      MappingKind kind, Entry before, Map<String, String> settings, List<String> deleted) {
    Map<String, String> properties = new LinkedHashMap<>(before.properties());
    for (String key : List.of("description", "mdev", "live-migration-capable")) {
      Optional.ofNullable(settings.get(key)).ifPresent(value -> properties.put(key, value));
    }
    properties.values().removeIf(String::isBlank);
    deleted.forEach(properties::remove);
    Optional<String> given = Optional.ofNullable(settings.get("map"));
    List<String> maps =
        given.isPresent()
            ? Arrays.stream(given.get().split("\0", -1)).filter(map -> !map.isBlank()).toList()
            : deleted.contains("map") ? List.of() : before.maps();
    if (maps.isEmpty()) {
      throw Refused.parameter(
          "map",
          Message.of("host.mapping.empty", "specify at least one node: {form}", kind.form()));
    }
    maps.forEach(kind::require);
    return new Entry(maps, properties);
  }

  public void delete(MappingKind kind, String id) {
    edit(
        kind,
        id,
        Optional.empty(),
        file -> {
          var unused = known(kind, file, id);
          return file.without(id);
        });
  }
}
