/** Disks on an NFS server for a host whose kernel cannot mount it, through libnfs. */
@NullMarked
package org.quorate.storage.nfs;

import org.jspecify.annotations.NullMarked;
