/** Client configuration for the Ceph cluster behind a storage. */
@org.jspecify.annotations.NullMarked
package org.quorate.storage.ceph;
