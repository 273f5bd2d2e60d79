package org.quorate.clusterfs.daemon;

import java.util.List;
import org.quorate.clusterfs.Command;
import org.quorate.clusterfs.DiscardedFile;
import org.quorate.clusterfs.FileChange;
import org.quorate.clusterfs.View;

/**
 * A listener that the engine calls after each batch, in one thread at a time. It must not block,
 * except in {@link #keepCopy} and {@link #discarded}, which the thread of the transaction calls
 * meanwhile.
 */
interface EngineListener {
  /**
   * Makes a new state visible to readers by running {@code publish}.
   *
   * @param changes the changes between the old state and {@code next}
   */
  default void publish(View next, List<FileChange> changes, Runnable publish) {
    publish.run();
  }

  void infoChanged(View view);

  void changed(FileChange change);

  /** The database is about to be overwritten by a sync. */
  void keepCopy();

  /** These changes are about to be overwritten and exist nowhere else. */
  void discarded(List<DiscardedFile> files);

  void corosyncConf(Command.WriteCorosyncConf command);

  /**
   * The state machine has failed permanently: reads continue, and changes fail until the daemon is
   * restarted.
   */
  void fatal(String reason);

  /** The engine itself has failed and executes nothing more. */
  void failed(String reason);
}
