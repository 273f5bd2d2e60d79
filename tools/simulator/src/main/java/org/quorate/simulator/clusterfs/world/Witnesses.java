package org.quorate.simulator.clusterfs.world;

import org.quorate.clusterfs.Input;

/** The observers that check a run. */
public interface Witnesses {
  /** A step of this process changed its tree. */
  void changed(Engine process, Input cause);

  /** A user received the result of a request. */
  void answered(Engine process, Request request, Request.Answer answer);
}
