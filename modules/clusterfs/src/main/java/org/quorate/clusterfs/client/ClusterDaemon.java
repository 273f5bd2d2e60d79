package org.quorate.clusterfs.client;

import java.io.IOException;
import java.util.Optional;
import java.util.function.Consumer;
import org.quorate.model.NodeName;

/**
 * What the HA manager needs of the daemon that serves {@code /etc/pve}, whose ever it is; the files
 * themselves it reads and writes as files. May be used by many threads. An IOException means that
 * the daemon did not answer in time: a question can be asked again, a change may have happened.
 */
public interface ClusterDaemon {
  /** A stream of events; none is handed out after it was closed. */
  interface Events extends AutoCloseable {
    @Override
    void close();
  }

  /**
   * Starts a stream of events; the listener is called on one thread of the stream's own, in order,
   * and should return within milliseconds.
   */
  Events watch(Consumer<ClusterEvent> listener);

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
   * Who holds a lock directory, {@code priv/lock/ha_manager_lock}; empty when nobody does.
   *
   * @param path below {@code /etc/pve}, without a leading slash
   */
  Optional<LockHolder> lockHolder(String path) throws IOException;

  /**
   * Takes a lock away from its holder on every node at once, if it still is in the state that the
   * digest names. Only with proof that the holder is off.
   *
   * @return false when the lock changed or vanished meanwhile: look again
   */
  boolean lockBreak(String path, String digest) throws IOException;
}
