package org.quorate.migration.nodes;

import java.time.Instant;
import java.util.Optional;
import org.quorate.model.Message;
import org.quorate.storage.DiskSize;

/**
 * What a node has under the name of a volume of another node's guest.
 *
 * @param changed the last write; empty where the storage does not record it
 * @param copy what it is unless the node has recorded it as the guest's disk: {@code a replica}
 */
public record FoundVolume(DiskSize size, Optional<Instant> changed, Optional<Message> copy) {}
