/** Directories that the node mounts itself: NFS, CIFS and CephFS. */
@org.jspecify.annotations.NullMarked
package org.quorate.storage.mount;
