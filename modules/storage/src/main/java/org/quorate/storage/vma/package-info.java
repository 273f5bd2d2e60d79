/**
 * Proxmox VE's archive format for VMs, read and written as a stream. See
 * docs/internals/design/0015-backup-format.md.
 */
@org.jspecify.annotations.NullMarked
package org.quorate.storage.vma;
