/** Compares operations on guests' disks with the same work done by QEMU's tools alone. */
@org.jspecify.annotations.NullMarked
package org.quorate.bench.storage;
