/** What is done with guests' disks, beside the same work by QEMU's programs alone. */
@org.jspecify.annotations.NullMarked
package org.quorate.bench.storage;
