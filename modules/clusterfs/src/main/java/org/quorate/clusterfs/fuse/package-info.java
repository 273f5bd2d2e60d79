/**
 * The mount at {@code /etc/pve}. It implements the kernel's FUSE protocol directly (linux/fuse.h,
 * protocol 7.31) over {@code /dev/fuse}, calling mount(2), read(2) and write(2) through the Foreign
 * Function API.
 *
 * <p>Why not libfuse: its path layer renames an open file to {@code .fuse_hidden*} before it is
 * replaced or removed. In a replicated tree that is a visible gap in the atomic replacement of a
 * configuration file, and two more messages for every node. The protocol also lets every read
 * bypass the page cache, so that a change made on another node is seen immediately. The kernel may
 * cache names and attributes, since they are invalidated before a change is published: see {@code
 * KernelCache} and {@code FileNames}.
 *
 * <p>The entry point is {@link org.quorate.clusterfs.fuse.FuseMount}.
 */
@NullMarked
package org.quorate.clusterfs.fuse;

import org.jspecify.annotations.NullMarked;
