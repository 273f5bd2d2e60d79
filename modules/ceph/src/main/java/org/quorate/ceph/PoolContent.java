package org.quorate.ceph;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;
import org.quorate.model.io.ErrorText;
import tools.jackson.databind.JsonNode;

/**
 * Checks whether a pool holds any data. It lists objects, because {@code rbd ls} shows one
 * namespace only, and omits the trash, the data of other pools' images, and files.
 */
record PoolContent(CephNode place, String pool) {
  /** What RBD keeps in a pool or namespace that has no images. */
  private static final Set<String> BOOKKEEPING =
      Set.of(
          "rbd_children",
          "rbd_directory",
          "rbd_info",
          "rbd_mirror_leader",
          "rbd_mirror_snapshot_schedule",
          "rbd_mirroring",
          "rbd_namespace",
          "rbd_task",
          "rbd_trash",
          "rbd_trash_purge_schedule");

  /** A pool with more objects is not empty, and listing them would take long. */
  private static final long MAX_LISTED_OBJECTS = 10_000;

  /** Each image has an object of this name plus its own (not while it is in the trash). */
  private static final String IMAGE = "rbd_id.";

  /**
   * @throws InvalidInput when it holds disks or other data
   * @throws IOException when that cannot be found out
   */
  void requireEmpty() throws IOException {
    Optional<Message> content;
    try {
      content = content();
    } catch (IOException unreadable) {
      throw new IOException(
          "pool '%s' cannot be read, so its content is unknown (%s): --force 1 removes it anyway"
              .formatted(pool, ErrorText.describe(unreadable)),
          unreadable);
    }
    if (content.isPresent()) {
      throw new InvalidInput(
          Message.of(
              "ceph.pool.not-empty",
              "pool '{pool}' contains {content}: move the data to another storage, or destroy it with --force 1",
              pool,
              content.get()));
    }
  }

  private Optional<Message> content() throws IOException {
    for (JsonNode one : place.json("df").path("pools")) {
      long objects = one.path("stats").path("objects").asLong(0);
      if (one.path("name").asString("").equals(pool) && objects > MAX_LISTED_OBJECTS) {
        return Optional.of(
            Message.of("ceph.content.many-objects", "data in {count} objects", objects));
      }
    }
    List<String> argv = new ArrayList<>(List.of("rados", "--conf", place.configFile().toString()));
    argv.addAll(List.of("--id", "admin", "--keyring", place.adminKey().toString()));
    argv.addAll(List.of("--pool", pool, "--all", "ls"));
    List<String> images = new ArrayList<>();
    List<String> objects = new ArrayList<>();
    for (String line : place.programs().run(argv).lines().sorted().toList()) {
      int tab = line.indexOf('\t'); // after the namespace
      String namespace = tab > 0 ? line.substring(0, tab) + "/" : "";
      String name = line.substring(tab + 1);
      if (name.startsWith(IMAGE)) {
        images.add(namespace + name.substring(IMAGE.length()));
      } else if (!BOOKKEEPING.contains(name)) {
        objects.add(namespace + name);
      }
    }
    if (!images.isEmpty()) {
      return Optional.of(
          Message.of(
              "ceph.content.disks",
              "{count} {count|disk,|disks, among them} '{first}'",
              images.size(),
              Quoted.of(images.getFirst())));
    }
    return objects.stream()
        .findFirst()
        .map(first ->
            Message.of(
                "ceph.content.objects",
                "data in {count} {count|object,|objects, among them} '{first}'",
                objects.size(),
                Quoted.of(first)));
  }
}
