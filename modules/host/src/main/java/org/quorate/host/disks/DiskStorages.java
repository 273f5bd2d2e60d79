package org.quorate.host.disks;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.config.Section;
import org.quorate.storage.config.StorageFile;

/** The storages in storage.cfg that are made of one node's disks. */
public final class DiskStorages {
  private static final String NODES = "nodes";

  private final StorageFile file;
  private final NodeName node;

  DiskStorages(StorageFile file, NodeName node) {
    this.file = file;
    this.node = node;
  }

  /**
   * Refuses a name that another storage has; an equal storage of another node is extended to this
   * one.
   */
  void requireFree(String type, String name, Map<String, String> where) throws IOException {
    file.read().section(name).ifPresent(there -> requireSame(there, type, where));
  }

  private static void requireSame(Section there, String type, Map<String, String> where) {
    boolean same =
        there.type().equals(type)
            && where.entrySet().stream()
                .allMatch(one -> there.get(one.getKey()).equals(Optional.of(one.getValue())));
    if (!same || there.get(NODES).isEmpty()) {
      throw new Refused(
          Message.of("host.disk.storage-exists", "storage ID '{id}' already defined", there.id()));
    }
  }

  /** Defines the storage for this node. */
  void add(String type, String name, Map<String, String> where, String content) {
    file.edit(
        Optional.empty(),
        config -> {
          Optional<Section> there = config.section(name);
          if (there.isPresent()) {
            requireSame(there.get(), type, where);
            List<String> nodes = new ArrayList<>(nodes(there.get()));
            if (!nodes.contains(node.value())) {
              nodes.add(node.value());
            }
            return config.with(there.get().with(NODES, String.join(",", nodes)));
          }
          Section fresh = Section.of(type, name);
          for (Map.Entry<String, String> one : where.entrySet()) {
            fresh = fresh.with(one.getKey(), one.getValue());
          }
          return config.with(fresh.with("content", content).with(NODES, node.value()));
        });
  }

  private static List<String> nodes(Section storage) {
    return storage.get(NODES).stream()
        .flatMap(text -> Arrays.stream(text.split("[,;\\s]+")))
        .filter(name -> !name.isEmpty())
        .toList();
  }

  /**
   * Removes this node from the storages at that location, and deletes those that have no other
   * node. One without a node list stays, with a warning: other nodes may have disks of the same
   * name.
   */
  void remove(String type, Map<String, String> where, Progress log) {
    file.edit(
        Optional.empty(),
        config -> {
          var changed = config;
          for (Section storage : config.sections()) {
            boolean there =
                storage.type().equals(type)
                    && where.entrySet().stream()
                        .allMatch(
                            one -> storage.get(one.getKey()).equals(Optional.of(one.getValue())));
            List<String> nodes = nodes(storage);
            if (there && (nodes.isEmpty() || nodes.contains(node.value()))) {
              List<String> others =
                  nodes.stream().filter(name -> !name.equals(node.value())).toList();
              if (nodes.isEmpty()) {
                log.warn(
                    "storage '"
                        + storage.id()
                        + "' is configured for all nodes: restrict it to the nodes that have it, with 'pvesm set "
                        + storage.id()
                        + " --nodes ...'");
              } else {
                changed =
                    others.isEmpty()
                        ? changed.without(storage.id())
                        : changed.with(storage.with(NODES, String.join(",", others)));
              }
            }
          }
          return changed;
        });
  }
}
