package org.quorate.guest.bulk.action;

import java.io.IOException;
import java.util.Collection;
import org.quorate.guest.MigrationVerdict;
import org.quorate.guest.TargetChoice;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.VmId;

/** Migrates one type of guest away from this node, by whichever method suits each guest. */
public interface EvacuationDriver {
  /** A guest that is to leave, with its configuration and state at the start of its turn. */
  interface Candidate {
    /** Whether the guest can migrate to the node. */
    MigrationVerdict forecast(NodeName target) throws IOException;

    void migrate(NodeName target, Progress progress) throws IOException, InterruptedException;
  }

  /** The other nodes that could receive guests. */
  Collection<NodeName> targets() throws IOException;

  /**
   * Waits for nodes whose quorate-api is still starting, until the choice succeeds or time is up.
   */
  NodeName awaitAny(Collection<NodeName> targets, TargetChoice choice, Progress progress)
      throws IOException, InterruptedException;

  /**
   * Reads a guest of this node.
   *
   * @param withLocalDisks whether a running guest's local disks may be copied
   */
  Candidate candidate(VmId vmid, boolean withLocalDisks) throws IOException;
}
