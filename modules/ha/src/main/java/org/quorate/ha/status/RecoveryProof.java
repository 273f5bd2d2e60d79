package org.quorate.ha.status;

import java.util.Optional;
import org.quorate.model.NodeName;

/**
 * The master's statement that a recovered guest's previous instance can no longer write.
 *
 * @param fencedNode the node that the proof is about; recorded only for containers
 */
public record RecoveryProof(Optional<NodeName> fencedNode) {}
