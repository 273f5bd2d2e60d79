package org.quorate.ceph.status;

import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.PropertyNamingStrategies.SnakeCaseStrategy;
import tools.jackson.databind.annotation.JsonNaming;

/**
 * A monitor, manager or metadata server.
 *
 * @param quorum only of a monitor
 * @param fsName only of a metadata server that serves a file system
 */
@JsonNaming(SnakeCaseStrategy.class)
public record CephDaemon(
    String name,
    String state,
    String host,
    @Nullable String addr,
    @Nullable String cephVersion,
    @Nullable String cephVersionShort,
    @Nullable Boolean quorum,
    @Nullable String fsName,
    @Nullable Long rank) {
  static CephDaemon of(JsonNode metadata, String name, String state) {
    return new CephDaemon(
        name,
        state,
        metadata.path("hostname").asString(""),
        CephJson.text(metadata.path("addr")),
        CephJson.text(metadata.path("ceph_version")),
        CephJson.text(metadata.path("ceph_version_short")),
        null,
        null,
        null);
  }

  /** With its entry in the monitor map. */
  CephDaemon asMonitor(JsonNode entry, boolean inQuorum) {
    return new CephDaemon(
        name,
        state,
        host,
        entry.has("addr") ? CephJson.text(entry.path("addr")) : addr,
        cephVersion,
        cephVersionShort,
        inQuorum,
        null,
        CephJson.integer(entry.path("rank")));
  }

  /** With its entry in a file system's map. */
  CephDaemon serving(String fileSystem, JsonNode entry) {
    return new CephDaemon(
        name,
        state,
        host,
        addr,
        cephVersion,
        cephVersionShort,
        null,
        fileSystem,
        CephJson.integer(entry.path("rank")));
  }
}
