package org.quorate.ceph;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Progress;
import org.quorate.model.Quoted;
import tools.jackson.databind.JsonNode;

/** CephFS: a pool for data, one for metadata, and a metadata server. */
public final class FileSystems {
  private final CephNode place;

  public FileSystems(CephNode place) {
    this.place = place;
  }

  /**
   * Creates a file system with its pools.
   *
   * @param groups placement groups of the data pool; the metadata pool gets a quarter
   */
  public void create(String name, int groups, Progress progress) throws IOException {
    if (!name.matches("[A-Za-z0-9][A-Za-z0-9_.-]{0,99}")) {
      throw new InvalidInput(
          Message.of(
              "ceph.fs.invalid-name", "'{name}' is not a valid file system name", Quoted.of(name)));
    }
    JsonNode map = place.json("fs", "dump");
    if (map.path("standbys").isEmpty()) {
      throw new InvalidInput(
          Message.of(
              "ceph.fs.no-metadata-server",
              "no metadata server is available: create one with 'pveceph mds create'"));
    }
    Pools pools = new Pools(place);
    List<String> made = new ArrayList<>();
    boolean whole = false;
    try {
      for (Map.Entry<String, Integer> pool :
          List.of(
              Map.entry(name + "_data", groups),
              Map.entry(name + "_metadata", Math.max(8, groups / 4)))) {
        pools.create(
            pool.getKey(), Map.of("pg_num", pool.getValue().toString()), "cephfs", progress);
        made.add(pool.getKey());
      }
      place.ceph("fs", "new", name, name + "_metadata", name + "_data");
      whole = true;
    } finally {
      if (!whole) {
        for (String pool : made) {
          pools.destroy(pool, true, progress);
        }
      }
    }
    progress.line("created file system '" + name + "'");
  }

  /** Enables standby-replay metadata servers for all file systems. */
  public void followClosely(Progress progress) throws IOException {
    JsonNode all = place.json("fs", "ls");
    for (JsonNode one : all) {
      String name = one.path("name").asString("");
      place.ceph("fs", "set", name, "allow_standby_replay", "true");
      progress.line("enabled standby-replay for file system '" + name + "'");
    }
    if (all.isEmpty()) {
      progress.line(
          "no file system exists yet: after creating one, run 'ceph fs set NAME"
              + " allow_standby_replay true'");
    }
  }

  /**
   * Removes a file system with its files.
   *
   * @param withPools whether to remove its pools too
   */
  public void destroy(String name, boolean withPools, Progress progress) throws IOException {
    for (JsonNode one : place.json("fs", "ls")) {
      if (one.path("name").asString("").equals(name)) {
        place.ceph("fs", "fail", name);
        place.ceph("fs", "rm", name, "--yes-i-really-mean-it");
        if (withPools) {
          Pools pools = new Pools(place);
          for (JsonNode data : one.path("data_pools")) {
            pools.destroy(data.asString(""), true, progress);
          }
          pools.destroy(one.path("metadata_pool").asString(""), true, progress);
        }
        progress.line("removed file system '" + name + "'");
        return;
      }
    }
    throw new InvalidInput(
        Message.of("ceph.fs.missing", "file system '{name}' does not exist", Quoted.of(name)));
  }
}
