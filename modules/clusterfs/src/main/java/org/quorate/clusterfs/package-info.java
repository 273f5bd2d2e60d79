/**
 * The replicated /etc/pve: a pure {@link org.quorate.clusterfs.Machine} with its inputs, commands
 * and the readers' view. It is assembled in {@code machine} from {@code wire}, {@code tree}, {@code
 * sync}, {@code epoch}, {@code kvstore} and {@code log}; the other sub-packages are adapters for
 * what they are named after.
 *
 * <p>The wire protocol and the database format are described in docs/internals/pmxcfs-protocol.md:
 * "section 3.1" in a comment of these packages refers to that page.
 */
@org.jspecify.annotations.NullMarked
package org.quorate.clusterfs;
