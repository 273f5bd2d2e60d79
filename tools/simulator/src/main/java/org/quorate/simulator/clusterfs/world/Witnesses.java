package org.quorate.simulator.clusterfs.world;

import org.quorate.clusterfs.FileChange;
import org.quorate.clusterfs.Input;

/** The observers that check a run. */
public interface Witnesses {
  /** A step of this process changed its tree. */
  void changed(Engine process, Input cause);

  /** A user received the result of a request. */
  void answered(Engine process, Request request, Request.Answer answer);

  /** A process changed a path of its tree; called in the order of the changes. */
  default void applied(Engine process, FileChange change) {}

  /** What readers see on this host may have changed: a batch of steps or the process has ended. */
  default void published(Host host) {}
}
