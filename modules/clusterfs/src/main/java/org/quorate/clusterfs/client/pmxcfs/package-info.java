/**
 * Cluster access on a host that runs Proxmox VE's cluster file system: membership from Corosync,
 * status values and log through the libqb service {@code pve2}, changes by polling the files, and
 * lock holders from the file system's database. The entry point is {@link
 * org.quorate.clusterfs.client.pmxcfs.PmxcfsClient}.
 *
 * <p>Source: docs/internals/pmxcfs-protocol.md, sections 5, 8 and 11.
 */
@NullMarked
package org.quorate.clusterfs.client.pmxcfs;

import org.jspecify.annotations.NullMarked;
