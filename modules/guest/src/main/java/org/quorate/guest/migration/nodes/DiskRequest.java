package org.quorate.guest.migration.nodes;

import java.util.Optional;
import org.quorate.model.StorageId;

/**
 * What a disk needs on the node to which it is copied.
 *
 * @param storage empty for the one that has the name of the disk's own
 */
public record DiskRequest(long bytes, Optional<StorageId> storage) {}
