/**
 * The service {@code pve2} for programs that talk to pmxcfs over libqb
 * (docs/internals/pmxcfs-protocol.md, section 11). The entry point is {@link
 * org.quorate.clusterfs.ipc.IpcService}; the C library is optional and bound through the Foreign
 * Function API.
 */
@NullMarked
package org.quorate.clusterfs.ipc;

import org.jspecify.annotations.NullMarked;
