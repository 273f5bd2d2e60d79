package org.quorate.guest;

import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.quorate.model.NodeName;
import org.quorate.model.VmId;

/**
 * What a start needs to know of the cluster: whether this node sees, at this moment, which guests
 * are its own. A node that is cut off, or that just came back, may show files of yesterday.
 */
public interface Quorum {
  /** That of somebody who knows only yes and no. */
  static Quorum of(BooleanSupplier quorate) {
    return () ->
        quorate.getAsBoolean()
            ? new View(State.PRESENT, "")
            : new View(State.MISSING, "this node has no quorum, see 'pvecm status'");
  }

  /** Asks now; nothing that was known before is given as an answer. */
  View look();

  /** Another member that says that it runs the guest, some seconds ago at most. */
  default Optional<NodeName> runsOn(VmId vmid) {
    return Optional.empty();
  }

  /** How far the files under /etc/pve can be believed. */
  enum State {
    /** They are what a majority has. */
    PRESENT,
    /** Not yet, or nobody answers: ask again. */
    SETTLING,
    /** This node is without quorum, or its files are not the cluster's. */
    MISSING
  }

  /**
   * One answer.
   *
   * @param because why not {@link State#PRESENT}, with the remedy; else empty
   */
  record View(State state, String because) {}
}
