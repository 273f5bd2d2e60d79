package org.quorate.clusterfs.client;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.quorate.model.NodeName;

/**
 * The HA manager's interface to the daemon that serves {@code /etc/pve}, whether Quorate's or
 * Proxmox VE's. The files themselves are accessed through the file system. Thread-safe. An
 * IOException means that the daemon did not respond in time: a query can be retried, and the
 * outcome of a change is unknown.
 */
public interface ClusterDaemon {
  /** A stream of events; none is delivered after it was closed. */
  interface Events extends AutoCloseable {
    @Override
    void close();
  }

  /**
   * Starts a stream of events; the listener is called on one thread of the stream's own, in order,
   * and should return within milliseconds. The refresh of a lock need not be reported.
   */
  Events watch(Consumer<ClusterEvent> listener);

  /**
   * As {@link #watch(Consumer)}, for a listener that needs only some changes at once. The others
   * are still reported, in order: with the next urgent event, or after 0.1 s.
   *
   * @param urgent paths in which one {@code *} stands for any text, including slashes, and a
   *     leading {@code local/} for this node's directory; temporary files never match
   */
  default Events watch(List<String> urgent, Consumer<ClusterEvent> listener) {
    return watch(listener);
  }

  /** Publishes a value of this node to all nodes; an empty value removes it. At most 32 KiB. */
  void statusSet(String key, byte[] value) throws IOException;

  /** What the node last published under the key. */
  Optional<byte[]> statusGet(NodeName node, String key) throws IOException;

  /**
   * Adds an entry to the cluster log.
   *
   * @param priority syslog's, 0 to 7
   */
  void log(int priority, String ident, String tag, String message) throws IOException;

  /**
   * The holder of a lock directory, {@code priv/lock/ha_manager_lock}; empty if the lock is free.
   *
   * @param path below {@code /etc/pve}, without a leading slash
   */
  Optional<LockHolder> lockHolder(String path) throws IOException;

  /**
   * Breaks a lock on every node at once, if it still matches the digest. Call only with proof that
   * the holder is off.
   *
   * @return false if the lock changed or vanished meanwhile; read it again
   */
  boolean lockBreak(String path, String digest) throws IOException;

  /** The last changes of these entries below {@code /etc/pve}; empty beside pmxcfs. */
  default Optional<EntryVersions> versions(List<String> paths) throws IOException {
    return Optional.empty();
  }
}
