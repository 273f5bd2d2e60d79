package org.quorate.api.lxc;

/** The usage of a container's file system, in bytes. */
public record MountUsage(
    String mp, String volume, String path, long total, long used, long avail) {}
