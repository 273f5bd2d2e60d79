package org.quorate.host.disks;

/**
 * What else is removed along with a volume group, pool or mount.
 *
 * @param storage remove this node from the storage's definition
 * @param disks wipe the disks
 */
public record DiskCleanup(boolean storage, boolean disks) {}
