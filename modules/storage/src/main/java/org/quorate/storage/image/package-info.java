/** Disk images as QEMU is told to open them: with explicit formats and no hidden references. */
@org.jspecify.annotations.NullMarked
package org.quorate.storage.image;
