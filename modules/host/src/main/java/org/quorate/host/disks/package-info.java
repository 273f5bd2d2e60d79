/**
 * The node's local disks: inventory, SMART health, and the LVM, ZFS and directory storages made of
 * them.
 */
@org.jspecify.annotations.NullMarked
package org.quorate.host.disks;
