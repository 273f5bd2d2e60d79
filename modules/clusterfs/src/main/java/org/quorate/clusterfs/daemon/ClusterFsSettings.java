package org.quorate.clusterfs.daemon;

import java.nio.file.Path;
import java.util.Properties;
import org.quorate.clusterfs.client.ClusterFsClient;
import org.quorate.clusterfs.sqlite.SqliteStore;
import org.quorate.model.Quoted;

/**
 * All settings of the daemon, with their defaults. Each can be set as a system property, for tests
 * and for several nodes on one machine.
 *
 * @param mountPoint {@code quorate.clusterfs.mount}: where the tree is mounted
 * @param database {@code quorate.clusterfs.database}: where the tree is stored; its directory also
 *     holds the running daemon's lock file
 * @param corosyncConf {@code quorate.clusterfs.corosync-conf}: a node without it is standalone
 * @param socket {@code quorate.clusterfs.socket}: for the other daemons and commands
 * @param history {@code quorate.clusterfs.history}: the record of file changes, their authors and
 *     earlier contents; next to the database by default
 * @param durability {@code quorate.clusterfs.durability}: with {@code full}, a change is on disk
 *     before it is acknowledged; with {@code normal} (as in pmxcfs), for disks with slow flushes, a
 *     simultaneous power failure of all nodes may lose the last changes
 * @param hostname {@code quorate.clusterfs.hostname}: the file that holds this node's name
 * @param realTime {@code quorate.clusterfs.realtime}: {@code on} or {@code off}, whether its
 *     threads get Corosync's priority
 * @param ipc {@code quorate.clusterfs.ipc}: {@code on} or {@code off}, whether it serves pmxcfs
 *     clients over libqb
 * @param ipcReaders {@code quorate.clusterfs.ipc-www-data}: {@code on} or {@code off}, whether the
 *     group www-data may be such a client, and could thereby take over the daemon
 * @param reserve {@code quorate.clusterfs.reserve}: {@code on} or {@code off}, whether the database
 *     reserves disk space in case its file system fills up
 */
record ClusterFsSettings(
    Path mountPoint,
    Path database,
    Path history,
    SqliteStore.Durability durability,
    Path corosyncConf,
    Path socket,
    Path hostname,
    boolean realTime,
    boolean ipc,
    boolean ipcReaders,
    boolean reserve) {
  static final String PREFIX = "quorate.clusterfs.";

  static ClusterFsSettings from(Properties properties) throws StartupFailure {
    Path database = path(properties, "database", "/var/lib/pve-cluster/config.db");
    return new ClusterFsSettings(
        path(properties, "mount", "/etc/pve"),
        database,
        path(properties, "history", database.resolveSibling("history.db").toString()),
        durability(properties.getProperty(PREFIX + "durability", "full")),
        path(properties, "corosync-conf", "/etc/corosync/corosync.conf"),
        path(properties, "socket", ClusterFsClient.SOCKET.toString()),
        path(properties, "hostname", "/proc/sys/kernel/hostname"),
        switchedOn(properties, "realtime", "on"),
        switchedOn(properties, "ipc", "on"),
        switchedOn(properties, "ipc-www-data", "off"),
        switchedOn(properties, "reserve", "on"));
  }

  private static SqliteStore.Durability durability(String word) throws StartupFailure {
    return switch (word) {
      case "full" -> SqliteStore.Durability.FULL;
      case "normal" -> SqliteStore.Durability.NORMAL;
      default ->
          throw new StartupFailure(
              PREFIX + "durability is '" + Quoted.of(word) + "': it must be full or normal");
    };
  }

  private static boolean switchedOn(Properties properties, String key, String fallback)
      throws StartupFailure {
    String word = properties.getProperty(PREFIX + key, fallback);
    return switch (word) {
      case "on" -> true;
      case "off" -> false;
      default ->
          throw new StartupFailure(
              PREFIX + key + " is '" + Quoted.of(word) + "': it must be on or off");
    };
  }

  private static Path path(Properties properties, String key, String fallback) {
    return Path.of(properties.getProperty(PREFIX + key, fallback)).toAbsolutePath();
  }

  /** The directory for database backups taken before a sync overwrites it. */
  Path copies() {
    return database.resolveSibling("backup");
  }

  /** The directory for local changes that the cluster discarded. */
  Path discarded() {
    return database.resolveSibling("discarded");
  }

  Path lockFile() {
    return database.resolveSibling(".quorate-clusterfs.lock");
  }
}
