package org.quorate.host.hardware;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.quorate.model.NodeName;
import org.quorate.model.Quoted;
import org.quorate.model.Refused;
import org.quorate.model.config.MappingFile;
import org.quorate.model.config.MappingFile.Entry;
import org.quorate.model.config.PropertyString;
import org.quorate.model.tree.FileLock;
import org.quorate.model.tree.FileReserve;
import org.quorate.model.tree.TextDigest;
import org.quorate.model.tree.Tree;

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
  public List<Map<String, Object>> list(MappingKind kind) throws IOException {
    List<Map<String, Object>> rows = new ArrayList<>();
    mappings(kind).entries().forEach((id, entry) -> rows.add(row(id, entry)));
    return rows;
  }

  /** All mappings of a kind, each with what this node lacks of it. */
  public List<Map<String, Object>> check(MappingKind kind, NodeName self) throws IOException {
    List<Map<String, Object>> rows = new ArrayList<>();
    for (Map.Entry<String, Entry> one : mappings(kind).entries().entrySet()) {
      Map<String, Object> row = row(one.getKey(), one.getValue());
      row.put(kind.faults(), faults(kind, one.getValue(), self));
      rows.add(row);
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

  private List<Map<String, Object>> faults(MappingKind kind, Entry entry, NodeName self)
      throws IOException {
    List<PropertyString> here = entry.on(self);
    if (here.isEmpty()) {
      return List.of(
          Map.of(
              "severity",
              "warning",
              "message",
              "the mapping has no entry for node '" + self + "'"));
    }
    List<Map<String, Object>> faults = new ArrayList<>();
    for (PropertyString map : here) {
      for (String fault : kind.faults(map, devices)) {
        faults.add(Map.of("severity", "error", "message", fault));
      }
    }
    return faults;
  }

  private static Map<String, Object> row(String id, Entry entry) {
    Map<String, Object> row = new LinkedHashMap<>();
    row.put("id", id);
    entry.properties().forEach((key, value) -> row.put(key, MappingKind.json(key, value)));
    row.putIfAbsent("description", "");
    row.put("map", entry.maps());
    return row;
  }

  private static Entry known(MappingKind kind, MappingFile file, String id) {
    return file.find(id)
        .orElseThrow(
            () ->
                Refused.missing(
                    "no such "
                        + kind.word()
                        + " mapping '"
                        + Quoted.of(id)
                        + "': it does not exist"));
  }

  public Map<String, Object> get(MappingKind kind, String id) throws IOException {
    String text = text(kind);
    Map<String, Object> row = row(id, known(kind, mappings(kind), id));
    row.put("digest", TextDigest.of(text));
    return row;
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
            throw new Refused(kind.word() + " mapping '" + id + "' already exists");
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
      throw Refused.parameter("map", "specify at least one node: " + kind.form());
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
