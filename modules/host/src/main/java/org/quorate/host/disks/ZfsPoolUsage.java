package org.quorate.host.disks;

/** A row of {@code zpool list}. Sizes are in bytes, and the fragmentation is in percent. */
public record ZfsPoolUsage(
    String name, long size, long alloc, long free, long frag, String dedup, String health) {}
