package org.quorate.ceph.status;

import static org.quorate.ceph.status.CephJson.plain;
import static org.quorate.ceph.status.CephJson.row;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.quorate.ceph.CephNode;
import org.quorate.ceph.DaemonType;
import tools.jackson.databind.JsonNode;

/** The monitors, managers and metadata servers, with their states and versions. */
public final class DaemonStatus {
  private final CephNode place;

  public DaemonStatus(CephNode place) {
    this.place = place;
  }

  public List<CephDaemon> monitors() throws IOException {
    JsonNode status = place.json("quorum_status");
    Set<String> quorum = new HashSet<>();
    status.path("quorum_names").forEach(name -> quorum.add(name.asString("")));
    Map<String, JsonNode> known = metadata(DaemonType.MONITOR);
    List<CephDaemon> rows = new ArrayList<>();
    for (JsonNode monitor : status.path("monmap").path("mons")) {
      String name = monitor.path("name").asString("");
      boolean in = quorum.contains(name);
      rows.add(
          CephDaemon.of(known.getOrDefault(name, monitor), name, in ? "running" : "stopped")
              .asMonitor(monitor, in));
    }
    return rows;
  }

  public List<CephDaemon> managers() throws IOException {
    JsonNode dump = place.json("mgr", "dump");
    Map<String, JsonNode> known = metadata(DaemonType.MANAGER);
    List<CephDaemon> rows = new ArrayList<>();
    String active = dump.path("active_name").asString("");
    if (!active.isEmpty()) {
      rows.add(CephDaemon.of(known.getOrDefault(active, dump), active, "active"));
    }
    for (JsonNode standby : dump.path("standbys")) {
      String name = standby.path("name").asString("");
      rows.add(CephDaemon.of(known.getOrDefault(name, standby), name, "standby"));
    }
    return rows;
  }

  public List<CephDaemon> metadataServers() throws IOException {
    JsonNode dump = place.json("fs", "dump");
    Map<String, JsonNode> known = metadata(DaemonType.METADATA);
    List<CephDaemon> rows = new ArrayList<>();
    for (JsonNode standby : dump.path("standbys")) {
      String name = standby.path("name").asString("");
      rows.add(CephDaemon.of(known.getOrDefault(name, standby), name, "up:standby"));
    }
    for (JsonNode system : dump.path("filesystems")) {
      JsonNode map = system.path("mdsmap");
      for (JsonNode server : map.path("info")) {
        String name = server.path("name").asString("");
        String state = server.path("state").asString("unknown");
        rows.add(
            CephDaemon.of(known.getOrDefault(name, server), name, state)
                .serving(map.path("fs_name").asString(""), server));
      }
    }
    return rows;
  }

  private Map<String, JsonNode> metadata(DaemonType kind) throws IOException {
    Map<String, JsonNode> all = new LinkedHashMap<>();
    for (JsonNode one : CephJson.all(place.json(kind.word(), "metadata"))) {
      all.put(one.path("name").asString(""), one);
    }
    return all;
  }

  /**
   * All daemons by kind.
   *
   * @param whole with all their metadata, not only host and version
   */
  public Map<String, Object> versions(boolean whole) throws IOException {

    Map<String, Object> all = new LinkedHashMap<>();
    for (DaemonType kind : DaemonType.values()) {
      Map<String, Object> rows = new LinkedHashMap<>();
      for (var daemon : CephJson.all(place.json(kind.word(), "metadata"))) {
        String id = daemon.path(kind == DaemonType.OSD ? "id" : "name").asString("");
        Object told =
            whole ? plain(daemon) : row(daemon, "hostname", "ceph_version", "ceph_version_short");
        rows.put(id + "@" + daemon.path("hostname").asString(""), told);
      }
      all.put(kind.word(), rows);
    }
    all.put("versions", plain(place.json("versions")));
    return all;
  }
}
