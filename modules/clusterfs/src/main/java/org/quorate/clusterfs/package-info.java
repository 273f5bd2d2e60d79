/**
 * The replicated /etc/pve: a pure {@link org.quorate.clusterfs.Machine} with its inputs, commands
 * and the view readers get. It is put together in {@code machine} from {@code wire}, {@code tree},
 * {@code sync}, {@code epoch}, {@code kvstore} and {@code log}; the other sub-packages touch what
 * they are named after.
 *
 * <p>What other members and the database expect is in docs/internals/pmxcfs-protocol.md: "section
 * 3.1" in a comment of these packages is a section of that page.
 */
@org.jspecify.annotations.NullMarked
package org.quorate.clusterfs;
