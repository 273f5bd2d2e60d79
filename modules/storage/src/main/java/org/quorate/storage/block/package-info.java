/** Storages whose volumes are block devices of the host: LVM, thin LVM and ZFS. */
@org.jspecify.annotations.NullMarked
package org.quorate.storage.block;
