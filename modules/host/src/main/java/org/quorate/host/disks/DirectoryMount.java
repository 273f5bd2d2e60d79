package org.quorate.host.disks;

/** A disk's systemd mount unit; a setting that it lacks is empty. */
public record DirectoryMount(
    String unitfile, String path, String device, String type, String options) {}
