package org.quorate.storage.node;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.quorate.linux.process.Uninterruptible;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.io.ExplainedIOException;
import org.quorate.model.io.ReadLimit;
import org.quorate.model.json.StoredJson;
import org.quorate.storage.VolumeId;
import org.quorate.tree.Batch;
import org.quorate.tree.Mount;
import org.quorate.tree.ReplicatedFiles;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * The {@link VolumeReservations} of all nodes in {@code /etc/pve}: one file for each operation,
 * which only its node writes. Neither the configuration's history nor a restore covers their
 * directory, and a plain file there is no lock.
 */
record ReservationFiles(Path etcPve, NodeName node) {
  private static final String DIRECTORY = "priv/lock";
  private static final String PREFIX = "volumes.";
  private static final String SUFFIX = ".json";

  /**
   * What one operation has reserved.
   *
   * @param operation the ID of its journal record, if it has one
   * @param task its UPID; empty outside of a task
   */
  record Entry(String node, String operation, String task, Use use, List<String> volumes) {
    List<VolumeId> ids() {
      return volumes.stream().map(VolumeId::parse).toList();
    }
  }

  /** What an operation does with its volumes. */
  enum Use {
    READ,
    WRITE,
    REMOVAL
  }

  enum Presence {
    ONLINE,
    OFFLINE,
    /** It was removed from the cluster, or renamed. */
    GONE
  }

  private String path(String operation) {
    return DIRECTORY + "/" + PREFIX + node + "." + operation.replace('/', '.') + SUFFIX;
  }

  void write(Entry entry) throws IOException {
    Batch batch = new Batch();
    if (!Files.isDirectory(etcPve.resolve(DIRECTORY))) {
      batch.directories(DIRECTORY);
    }
    apply(batch.replace(path(entry.operation()), StoredJson.text(entry) + "\n"));
  }

  void remove(String operation) throws IOException {
    if (Mount.read(etcPve.resolve(path(operation)), Files::size).isPresent()) {
      apply(new Batch().remove(path(operation)));
    }
  }

  private void apply(Batch batch) throws IOException {
    Uninterruptible.run(() -> ReplicatedFiles.at(etcPve).apply(batch));
  }

  /** Bypasses the cache of {@code /etc/pve}: callers rely on the order of their reads. */
  List<Entry> read() throws IOException {
    Path directory = etcPve.resolve(DIRECTORY);
    List<Entry> entries = new ArrayList<>();
    for (Path file : Mount.read(directory, ReservationFiles::list).orElse(List.of())) {
      Optional<String> text = Mount.read(file, ReadLimit.DEFAULT::readString);
      if (text.isPresent()) {
        entries.add(parse(file, text.get()));
      }
    }
    return entries;
  }

  private static List<Path> list(Path directory) throws IOException {
    try (var files = Files.list(directory)) {
      return files.filter(file -> isReservation(String.valueOf(file.getFileName()))).toList();
    }
  }

  private static boolean isReservation(String name) {
    return name.startsWith(PREFIX) && name.endsWith(SUFFIX);
  }

  private static Entry parse(Path file, String text) throws IOException {
    try {
      return StoredJson.read(text, Entry.class);
    } catch (JacksonException damaged) {
      throw new ExplainedIOException(
          Message.of(
              "volume.reservation-damaged",
              "the list of volumes in use '{file}' is damaged: delete it once 'quorate operations' shows nothing on the node in its name",
              file),
          damaged);
    }
  }

  /** Another node's state; it counts as online unless the member list says otherwise. */
  Presence presence(String other) throws IOException {
    Optional<String> text = Mount.read(etcPve.resolve(".members"), ReadLimit.DEFAULT::readString);
    if (text.isEmpty()) {
      return Presence.ONLINE;
    }
    JsonNode members = JsonMapper.shared().readTree(text.get());
    if (members.path("cluster").path("quorate").asInt(1) == 0) {
      return Presence.ONLINE; // it may be part of the majority
    }
    JsonNode member = members.path("nodelist").path(other);
    if (member.isMissingNode()) {
      return Presence.GONE;
    }
    return member.path("online").asInt(1) == 1 ? Presence.ONLINE : Presence.OFFLINE;
  }
}
