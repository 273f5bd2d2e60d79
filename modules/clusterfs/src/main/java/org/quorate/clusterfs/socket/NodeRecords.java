package org.quorate.clusterfs.socket;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.quorate.clusterfs.client.DatabaseSpace;
import org.quorate.clusterfs.client.DiscardedMerge;
import org.quorate.clusterfs.client.HistoryContent;
import org.quorate.clusterfs.client.HistoryEntry;
import org.quorate.clusterfs.client.WriteMetrics;

/**
 * The socket's interface to the node's local records (history, discarded changes, metrics); each
 * call may block briefly on disk I/O.
 */
public interface NodeRecords {
  /** The changes of a path, newest first. */
  List<HistoryEntry> history(String path, int limit) throws IOException;

  /** A file as it was after one of its changes. */
  Optional<HistoryContent> content(String path, long number) throws IOException;

  /** The merges that discarded changes, newest first. */
  List<DiscardedMerge> discarded() throws IOException;

  WriteMetrics metrics();

  /** Free space for the database; empty when it is not known. */
  Optional<DatabaseSpace> space();
}
