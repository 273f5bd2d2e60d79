/** Disk images as they are passed to QEMU: with explicit formats and no hidden references. */
@org.jspecify.annotations.NullMarked
package org.quorate.storage.image;
